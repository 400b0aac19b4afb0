#include <algorithm>
#include <numeric>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "base/cancellation.h"
#include "query/join_side.h"

namespace diagon {
namespace {

// Collects the parent ids of the documents of each owner. When the first result is asked for, it passes the documents
// of the other side with these ids to the sub-aggregations: they may be in any segment.
class JoinAggregator final : public Aggregator {
 public:
  JoinAggregator(const v1::Aggregation& aggregation, const AggregationContext& context,
                 const JoinDef::Relation& relation)
      : context_(context),
        children_(context, relation, {aggregation.join().type()}),
        parents_(context, relation, {relation.parent}),
        to_parents_(aggregation.join().parent()),
        joined_context_(without_query(context)),
        buckets_(aggregation.sub_aggregations(), joined_context_, 1) {}

  void begin_segment(size_t segment) override { segment_ = segment; }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    size_t before = found_.size();
    keys_.resize(docs.size());
    (to_parents_ ? children_ : parents_).read_keys(segment_, docs, keys_.data());
    for (size_t i = 0; i < docs.size(); ++i) {
      if (keys_[i] != JoinSide::kNoKey) found_.push_back({keys_[i], owner_at(owners, i)});
    }
    reserve_memory(context_, (found_.size() - before) * 3 * sizeof(uint32_t));
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (!joined_) join();
    buckets_.result(owner, *out.mutable_filters());
  }
  double metric(uint32_t owner, std::string_view path) override {
    if (!joined_) join();  // all documents are collected by now
    return buckets_.metric(owner, path);
  }

 private:
  struct Found {
    uint32_t id, owner;
  };

  static AggregationContext without_query(AggregationContext context) {
    context.query = nullptr;
    context.joined = true;
    return context;
  }

  void join() {
    joined_ = true;
    sort_owners();
    DocSet keys(parents_.key_limit());
    for (const Found& found : found_) keys.add(found.id);
    keys.finish();
    size_t segment = SIZE_MAX;
    (to_parents_ ? parents_ : children_).for_each_match(keys, nullptr, false, [&](const JoinSide::Batch& batch) {
      if (context_.deadline->was_noticed()) return;
      if (std::exchange(segment, batch.segment) != batch.segment) buckets_.begin_segment(segment);
      for (size_t i = 0; i < batch.docs.size(); ++i) {
        auto begin = owners_.begin() + ends_[batch.keys[i]], end = owners_.begin() + ends_[batch.keys[i] + 1];
        CancellationScope::spend(static_cast<uint64_t>(end - begin));
        if (to_parents_) {  // an owner may have several children of one parent
          std::sort(begin, end);
          end = std::unique(begin, end);
        }
        for (auto owner = begin; owner != end; ++owner) buckets_.add(batch.docs[i], *owner, 0);
      }
      buckets_.flush();
    });
  }

  // Sorts the owners by parent id.
  void sort_owners() {
    uint32_t size = parents_.key_limit();
    reserve_memory(context_, (size + uint64_t{2}) * sizeof(uint32_t));
    ends_.assign(size + size_t{2}, 0);
    for (const Found& found : found_) ++ends_[found.id + 2];
    std::partial_sum(ends_.begin(), ends_.end(), ends_.begin());
    owners_.resize(found_.size());
    for (const Found& found : found_) owners_[ends_[found.id + 1]++] = found.owner;
  }

  const AggregationContext& context_;
  const JoinSide children_, parents_;
  bool to_parents_;
  const AggregationContext joined_context_;
  FixedBuckets buckets_;
  size_t segment_ = 0;
  std::vector<uint32_t> keys_;  // of a batch
  std::vector<Found> found_;
  std::vector<uint32_t> owners_, ends_;  // the owners with parent id i are owners_[ends_[i], ends_[i + 1])
  bool joined_ = false;
};

}  // namespace

std::unique_ptr<Aggregator> make_join(const v1::Aggregation& aggregation, const AggregationContext& context) {
  const JoinDef* join = context.schema().join();
  const JoinDef::Relation* relation = join == nullptr ? nullptr : join->of_child(aggregation.join().type());
  if (relation == nullptr || context.nested != nullptr) return make_empty(aggregation, context);
  return std::make_unique<JoinAggregator>(aggregation, context, *relation);
}

}  // namespace diagon
