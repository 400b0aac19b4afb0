#include <algorithm>
#include "aggregate/streaming_aggregator.h"
#include "aggregate/values_source.h"
#include "query/hit_scores.h"
#include "query/script/scripted_snapshot.h"

namespace diagon {
namespace {

// Whether the aggregation has one script, and its aggregator is a StreamingAggregator.
bool can_stream_results(const v1::Aggregation& a) {
  if (a.script_fields_size() != 1 || !a.script_fields(0).has_script()) return false;
  const std::string& name = a.script_fields(0).name();
  if (a.has_terms()) {
    const v1::TermsAggregation& terms = a.terms();
    return terms.source().field() == name && !terms.has_grid() && terms.key_sources().empty() &&
           !terms.has_adjacency_matrix() && !terms.has_significance() && terms.min_doc_count() != 0;
  }
  const std::array sources{&a.avg(),
                           &a.min(),
                           &a.max(),
                           &a.sum(),
                           &a.stats(),
                           &a.extended_stats().source(),
                           &a.value_count(),
                           &a.cardinality().source(),
                           &a.histogram().source(),
                           &a.date_histogram().source()};
  return std::ranges::any_of(sources, [&](const auto* source) { return !name.empty() && source->field() == name; }) ||
         (a.has_percentiles() && !a.percentiles().has_hdr_digits() && a.percentiles().source().field() == name);
}

// Passes the results of a script to an aggregator as soon as a block has them, and keeps none.
class StreamedScriptAggregator final : public Aggregator {
 public:
  StreamedScriptAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context), plain_(aggregation), script_(aggregation.script_fields(0), context) {
    if (script_.needs_scores()) scores_ = std::make_unique<HitScores>(context, context.scored_hits(true));
    auto field = std::make_shared<FieldDef>(field_of_results(aggregation.script_fields(0), context));
    kind_ = field->column_kind();
    context_.request_fields[std::exchange(field->name, ValuesSource::kStreamedField)] = field;
    context_.profiler = nullptr;  // it measures this aggregator
    plain_.clear_script_fields();
    aggregator_ = make_aggregator(plain_, context_);
  }

  void begin_segment(size_t segment) override {
    segment_ = segment;
    if (scores_ != nullptr) scores_->begin_segment(segment);
    aggregator_->begin_segment(segment);
  }
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    auto& streaming = dynamic_cast<StreamingAggregator&>(*aggregator_);
    for (size_t from = 0, count; from < docs.size(); from += count) {
      count = std::min(script_.block_size(), docs.size() - from);
      const auto block = docs.subspan(from, count);
      const ScriptResults results(script_.values(segment_, block, scores_ == nullptr ? nullptr : scores_->of(block)),
                                  kind_, block.size());
      streaming.collect_results(results, block, owners == nullptr ? nullptr : owners + from);
    }
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override { aggregator_->result(owner, out); }
  double metric(uint32_t owner, std::string_view property) override { return aggregator_->metric(owner, property); }

 private:
  AggregationContext context_;
  v1::Aggregation plain_;
  Script script_;
  std::unique_ptr<HitScores> scores_;
  Column::Kind kind_;
  std::unique_ptr<Aggregator> aggregator_;
  size_t segment_ = 0;
};

// For all other aggregations of scripts and derived fields. It records its documents, computes columns for exactly
// these, and replays them to an ordinary aggregator. The record takes 12 bytes for each document.
class ScriptFieldsAggregator final : public Aggregator {
 public:
  ScriptFieldsAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context), plain_(aggregation) {
    if (!is_significance()) plain_.clear_script_fields();
    for (const auto& field : aggregation.script_fields()) {
      if (field.has_script())
        scripts_.emplace_back(&field, Script(field, context));
      else if (auto derived = DerivedField::find(context, field.name()))
        derived_.push_back(std::move(derived));
    }
  }

  void begin_segment(size_t segment) override { passes_.push_back({segment, {}}); }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    reserve_memory(context_, sizeof(Batch) + docs.size() * 3 * sizeof(uint32_t));
    Batch& batch = passes_.back().batches.emplace_back();
    batch.docs.assign(docs.begin(), docs.end());
    if (owners != nullptr) batch.owners.assign(owners, owners + docs.size());
    aggregator_ = nullptr;  // a parent may have asked for a metric, to check its order
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override { replayed().result(owner, out); }
  double metric(uint32_t owner, std::string_view property) override { return replayed().metric(owner, property); }

 private:
  struct Batch {
    std::vector<uint32_t> docs, owners;
  };
  struct Pass {
    size_t segment;
    std::vector<Batch> batches;
  };

  // Its background needs the field that the script reads.
  bool is_significance() const { return plain_.terms().has_significance(); }

  std::vector<std::vector<uint32_t>> distinct_docs() const {
    std::vector<std::vector<uint32_t>> by_segment(context_.snapshot.segment_count());
    for (const Pass& pass : passes_) {
      auto& docs = by_segment[pass.segment];
      for (const Batch& batch : pass.batches) docs.insert(docs.end(), batch.docs.begin(), batch.docs.end());
      if (!std::is_sorted(docs.begin(), docs.end())) std::sort(docs.begin(), docs.end());
      docs.erase(std::unique(docs.begin(), docs.end()), docs.end());
    }
    return by_segment;
  }

  Aggregator& replayed() {
    if (aggregator_ != nullptr) return *aggregator_;
    snapshot_.emplace(context_);
    auto docs = distinct_docs();
    for (const auto& [field, script] : scripts_) snapshot_->add(*field, script, docs, context_.scored_hits(true));
    for (const auto& derived : derived_) snapshot_->add(*derived, docs);
    scripted_.emplace(AggregationContext{snapshot_->context(), context_.buckets, context_.hits, context_.make_top_hits,
                                         context_.joined, context_.empty});
    aggregator_ = is_significance() ? make_terms(plain_, *scripted_) : make_aggregator(plain_, *scripted_);
    for (const Pass& pass : passes_) {
      aggregator_->begin_segment(pass.segment);
      for (const Batch& batch : pass.batches)
        aggregator_->collect(batch.docs, batch.owners.empty() ? nullptr : batch.owners.data());
    }
    return *aggregator_;
  }

  const AggregationContext& context_;
  v1::Aggregation plain_;
  std::vector<std::pair<const v1::ScriptField*, Script>> scripts_;
  std::vector<std::unique_ptr<const DerivedField>> derived_;
  std::vector<Pass> passes_;
  std::optional<ScriptedSnapshot> snapshot_;
  std::optional<AggregationContext> scripted_;
  std::unique_ptr<Aggregator> aggregator_;
};

}  // namespace

std::unique_ptr<Aggregator> make_with_script_fields(const v1::Aggregation& aggregation,
                                                    const AggregationContext& context) {
  if (can_stream_results(aggregation)) return std::make_unique<StreamedScriptAggregator>(aggregation, context);
  return std::make_unique<ScriptFieldsAggregator>(aggregation, context);
}

}  // namespace diagon
