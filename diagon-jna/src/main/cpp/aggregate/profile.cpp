#include "aggregate/aggregator.h"
#include "mapping/schema.h"
#include "query/profiler.h"

namespace diagon {
namespace {

enum AggregationStep : int { kInitialize, kBuildLeafCollector, kCollect, kPostCollection, kBuildAggregation };

v1::ProfiledPart::Detail& detail(v1::ProfiledPart& part, const char* name) {
  for (auto& known : *part.mutable_details()) {
    if (known.name() == name) return known;
  }
  v1::ProfiledPart::Detail& added = *part.add_details();
  added.set_name(name);
  added.set_number(0);
  return added;
}

// Measures an aggregator, and tells how it works in the words of OpenSearch.
class ProfiledAggregator final : public Aggregator {
 public:
  ProfiledAggregator(std::unique_ptr<Aggregator> aggregator, const v1::Aggregation& aggregation,
                     const AggregationContext& context, v1::ProfiledPart& part)
      : aggregator_(std::move(aggregator)), context_(context), part_(part) {
    if (aggregation.has_terms()) {
      const FieldDef* field = context.field(aggregation.terms().source().field());
      if (field != nullptr && field->has_column()) detail(part, "result_strategy").set_text(strategy(*field));
    }
    if (!aggregation.has_cardinality()) return;
    counted_ = context.field(aggregation.cardinality().source().field());
    for (const char* name : {"empty_collectors_used", "numeric_collectors_used", "ordinals_collectors_used",
                             "ordinals_collectors_overhead_too_high", "string_hashing_collectors_used"})
      detail(part, name);
  }

  void begin_segment(size_t segment) override {
    if (counted_ != nullptr) {
      const Column* column = context_.snapshot.segment(segment).column(counted_->name);
      auto& used = detail(part_, column == nullptr                        ? "empty_collectors_used"
                                 : column->kind == Column::Kind::kOrdinal ? "ordinals_collectors_used"
                                                                          : "numeric_collectors_used");
      used.set_number(used.number() + 1);
    }
    StepTimer timer(step(kBuildLeafCollector));
    aggregator_->begin_segment(segment);
  }
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    StepTimer timer(step(kCollect), docs.size());
    aggregator_->collect(docs, owners);
  }
  bool try_collect_window(const DocWindow& window) override {
    StepTimer timer(step(kCollect), 0);
    if (!aggregator_->try_collect_window(window)) return false;
    step(kCollect).set_count(step(kCollect).count() + window.count);
    return true;
  }
  bool try_precompute_segment() override {
    StepTimer timer(step(kCollect), 0);
    return aggregator_->try_precompute_segment();
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override {
    // Nothing is left to do between the last document and the results, so this measures the clock alone.
    if (step(kPostCollection).count() == 0) StepTimer timer(step(kPostCollection));
    StepTimer timer(step(kBuildAggregation));
    aggregator_->result(owner, out);
    int buckets = out.terms().buckets_size() + out.histogram().doc_counts_size() + out.range().doc_counts_size() +
                  out.filters().doc_counts_size();
    if (buckets == 0) return;
    auto& total = detail(part_, "total_buckets");
    total.set_number(total.number() + static_cast<uint64_t>(buckets));
  }
  double metric(uint32_t owner, std::string_view property) const override {
    return aggregator_->metric(owner, property);
  }

 private:
  static const char* strategy(const FieldDef& field) {
    switch (field.column_kind()) {
      case Column::Kind::kOrdinal: return "terms";
      case Column::Kind::kDouble: return "double_terms";
      case Column::Kind::kUnsigned: return "unsigned_long_terms";
      default: return "long_terms";
    }
  }

  v1::ProfiledPart::Step& step(AggregationStep index) { return *part_.mutable_steps(index); }

  std::unique_ptr<Aggregator> aggregator_;
  const AggregationContext& context_;
  v1::ProfiledPart& part_;
  const FieldDef* counted_ = nullptr;  // of a cardinality aggregation
};

}  // namespace

std::unique_ptr<Aggregator> profile_aggregator(const v1::Aggregation& aggregation, const AggregationContext& context,
                                               decltype(make_aggregator)& make) {
  v1::ProfiledPart& part = context.profiler->add_aggregation(
      aggregation.kind_case(), aggregation.name(),
      {"initialize", "build_leaf_collector", "collect", "post_collection", "build_aggregation", "reduce"});
  return std::make_unique<ProfiledAggregator>(
      context.profiler->create_aggregation(part, [&] { return make(aggregation, context); }), aggregation, context,
      part);
}

}  // namespace diagon
