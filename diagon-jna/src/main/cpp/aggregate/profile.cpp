#include "aggregate/aggregator.h"
#include "query/profiler.h"

namespace diagon {
namespace {

enum AggregationStep : int { kInitialize, kBuildLeafCollector, kCollect, kBuildAggregation };

// Measures an aggregator and counts its buckets.
class ProfiledAggregator final : public Aggregator {
 public:
  ProfiledAggregator(std::unique_ptr<Aggregator> aggregator, v1::ProfiledPart& part)
      : aggregator_(std::move(aggregator)), part_(part) {}

  void begin_segment(size_t segment) override {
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
  bool can_precompute_segment() const override { return aggregator_->can_precompute_segment(); }
  void precompute_segment() override {
    StepTimer timer(step(kCollect), 0);
    aggregator_->precompute_segment();
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override {
    StepTimer timer(step(kBuildAggregation));
    aggregator_->result(owner, out);
    int buckets = out.terms().buckets_size() + out.histogram().doc_counts_size() + out.range().doc_counts_size() +
                  out.filters().doc_counts_size();
    part_.set_buckets(part_.buckets() + static_cast<uint64_t>(buckets));
  }
  double metric(uint32_t owner, std::string_view property) override { return aggregator_->metric(owner, property); }

 private:
  v1::ProfiledPart::Step& step(AggregationStep index) { return *part_.mutable_steps(index); }

  std::unique_ptr<Aggregator> aggregator_;
  v1::ProfiledPart& part_;
};

}  // namespace

std::unique_ptr<Aggregator> profile_aggregator(const v1::Aggregation& aggregation, const AggregationContext& context,
                                               decltype(make_aggregator)& make) {
  v1::ProfiledPart& part =
      context.profiler->add_aggregation(aggregation.kind_case(), aggregation.name(),
                                        {"initialize", "build_leaf_collector", "collect", "build_aggregation"});
  return std::make_unique<ProfiledAggregator>(
      context.profiler->create_aggregation(part, [&] { return make(aggregation, context); }), part);
}

}  // namespace diagon
