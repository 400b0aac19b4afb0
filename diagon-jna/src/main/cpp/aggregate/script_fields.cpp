#include <algorithm>
#include "aggregate/aggregator.h"
#include "query/script/scripted_snapshot.h"

namespace diagon {
namespace {

// An aggregation over the results of scripts. It records its documents, runs the scripts for exactly these, and replays
// them to an ordinary aggregator. This takes 12 bytes for each document, but no aggregator has to run scripts.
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
  double metric(uint32_t owner, std::string_view property) const override { return replayed().metric(owner, property); }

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

  Aggregator& replayed() const {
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
  mutable std::optional<ScriptedSnapshot> snapshot_;
  mutable std::optional<AggregationContext> scripted_;
  mutable std::unique_ptr<Aggregator> aggregator_;
};

}  // namespace

std::unique_ptr<Aggregator> make_with_script_fields(const v1::Aggregation& aggregation,
                                                    const AggregationContext& context) {
  return std::make_unique<ScriptFieldsAggregator>(aggregation, context);
}

}  // namespace diagon
