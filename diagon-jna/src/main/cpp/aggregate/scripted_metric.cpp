#include "aggregate/aggregator.h"
#include "query/hit_scores.h"
#include "query/script/script.h"

namespace diagon {
namespace {

// The script host keeps the state of each bucket.
class ScriptedMetricAggregator final : public Aggregator {
 public:
  ScriptedMetricAggregator(const v1::Script& script, const AggregationContext& context)
      : context_(context), script_(script, context), scores_(context, context.scored_hits(script_.needs_scores())) {}

  void begin_segment(size_t segment) override {
    segment_ = segment;
    scores_.begin_segment(segment);
  }
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    script_.map(segment_, docs, scores_.of(docs), owners);
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override {
    std::string state = script_.combine(owner);
    reserve_memory(context_, state.size());
    out.mutable_scripted_metric()->add_states(std::move(state));
  }
  double metric(uint32_t, std::string_view) override { reject_order_by("a scripted_metric aggregation"); }

 private:
  const AggregationContext& context_;
  Script script_;
  HitScores scores_;
  size_t segment_ = 0;
};

}  // namespace

std::unique_ptr<Aggregator> make_scripted_metric(const v1::Script& script, const AggregationContext& context) {
  return std::make_unique<ScriptedMetricAggregator>(script, context);
}

}  // namespace diagon
