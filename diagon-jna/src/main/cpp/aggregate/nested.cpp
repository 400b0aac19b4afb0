#include <algorithm>
#include <optional>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "base/error.h"
#include "mapping/schema.h"
#include "query/nested_batches.h"

namespace diagon {
namespace {

// The context for documents of another level than the owner's: its nested documents, or the documents around it.
// at: the nested object of the level; null: the documents of the shard.
AggregationContext level_context(const AggregationContext& context, const NestedDef* at) {
  return {context.at(at), context.buckets, context.hits, context.make_top_hits, context.joined};
}

class NestedAggregator final : public Aggregator {
 public:
  NestedAggregator(const v1::Aggregation& aggregation, const AggregationContext& context, const NestedDef& nested)
      : context_(context),
        nested_(nested),
        level_(level_context(context, &nested)),
        buckets_(aggregation.sub_aggregations(), level_, 1) {}

  void begin_segment(size_t segment) override {
    parents_.emplace(context_.snapshot, segment, nested_, context_.nested);
    buckets_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (std::ranges::adjacent_find(docs) == docs.end()) {
      return for_each_nested(*parents_, docs, owners, nullptr, false, [&](const NestedBatch& batch) {
        buckets_.add_all(batch.docs, owners == nullptr ? nullptr : batch.labels);
      });
    }
    for (size_t i = 0, next; i < docs.size(); i = next) {
      next = i + 1;
      while (next < docs.size() && docs[next] == docs[i]) ++next;  // the same document for other owners
      for (auto [nested, end] = parents_->nested_of(docs[i]); nested < end; ++nested) {
        for (size_t at = i; at < next; ++at) buckets_.add(nested, owner_at(owners, at), 0, kBatch);
      }
    }
    buckets_.flush();
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override { buckets_.result(owner, *out.mutable_filters()); }
  double metric(uint32_t owner, std::string_view path) override { return buckets_.metric(owner, path); }

 private:
  const AggregationContext& context_;
  const NestedDef& nested_;
  std::optional<NestedParents> parents_;
  const AggregationContext level_;
  FixedBuckets buckets_;
};

class ReverseNestedAggregator final : public Aggregator {
 public:
  // to: null: the documents of the shard.
  ReverseNestedAggregator(const v1::Aggregation& aggregation, const AggregationContext& context, const NestedDef* to)
      : context_(context),
        to_(to),
        level_(level_context(context, to)),
        buckets_(aggregation.sub_aggregations(), level_, 1) {}

  void begin_segment(size_t segment) override {
    parents_.emplace(context_.snapshot, segment, *context_.nested, to_);
    std::ranges::fill(ends_, 0);
    buckets_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    docs_.resize(docs.size());
    owners_.resize(docs.size());
    // In a loop of their own, the cache misses overlap.
    for (size_t i = 0; i < docs.size(); ++i) docs_[i] = parents_->parent_of(docs[i]);
    size_t kept = 0;
    for (size_t i = 0; i < docs.size(); ++i) {
      const uint32_t owner = owners_[kept] = owner_at(owners, i), parent = docs_[kept] = docs_[i];
      if (owner >= ends_.size()) make_room(ends_, owner, context_);
      kept += std::exchange(ends_[owner], parent + 1) != parent + 1 ? 1 : 0;
    }
    buckets_.add_all({docs_.data(), kept}, owners_.data());
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override { buckets_.result(owner, *out.mutable_filters()); }
  double metric(uint32_t owner, std::string_view path) override { return buckets_.metric(owner, path); }

 private:
  const AggregationContext& context_;
  const NestedDef* to_;
  std::optional<NestedParents> parents_;
  // By owner: 1 + the last document of this segment in its bucket. The documents ascend, so each is counted once.
  std::vector<uint32_t> ends_;
  std::vector<uint32_t> docs_, owners_;  // of the current batch
  const AggregationContext level_;
  FixedBuckets buckets_;
};

// There are no documents: the path is not mapped, or not a part of the current nested object.
class EmptyAggregator final : public Aggregator {
 public:
  EmptyAggregator(const v1::Aggregation& aggregation, AggregationContext context)
      : context_((context.empty = true, std::move(context))), buckets_(aggregation.sub_aggregations(), context_, 1) {}
  void begin_segment(size_t) override {}
  void collect(std::span<const uint32_t>, const uint32_t*) override {}
  void result(uint32_t owner, v1::PartialAggregation& out) override { buckets_.result(owner, *out.mutable_filters()); }
  double metric(uint32_t owner, std::string_view path) override { return buckets_.metric(owner, path); }

 private:
  const AggregationContext context_;
  FixedBuckets buckets_;
};

}  // namespace

std::unique_ptr<Aggregator> make_nested(const v1::Aggregation& aggregation, const AggregationContext& context) {
  const std::string& path = aggregation.nested().path();
  const auto& all = context.schema().nested();
  auto found = all.find(path);
  const NestedDef* nested = found == all.end() ? nullptr : &found->second;
  if (aggregation.nested().reverse()) {
    if (context.nested == nullptr && !context.empty)
      throw Error(ErrorCode::kIllegalArgument, "Reverse nested aggregation [" + aggregation.name() +
                                                   "] can only be used inside a [nested] aggregation");
    if (!context.empty && (nested != nullptr || path.empty()) && context.nested->is_within(nested))
      return std::make_unique<ReverseNestedAggregator>(aggregation, context, nested);
  } else if (nested != nullptr && nested->is_within(context.nested)) {
    return std::make_unique<NestedAggregator>(aggregation, context, *nested);
  }
  return make_empty(aggregation, context);
}

std::unique_ptr<Aggregator> make_empty(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<EmptyAggregator>(aggregation, context);
}

}  // namespace diagon
