#pragma once

#include <cstdint>
#include <vector>

#include "aggregate/aggregator.h"
#include "base/error.h"

namespace diagon {

// The buckets of an aggregation that has the same number of buckets for every owner: slot s of an owner is bucket owner
// * width + s.
class FixedBuckets {
 public:
  FixedBuckets(const Aggregations& sub_aggregations, const AggregationContext& context, uint32_t width = 0)
      : context_(context), sub_aggregators_(sub_aggregations, context), width_(width) {}
  // For a width that is known only later. Must be called before documents are added.
  void set_width(uint32_t width) noexcept { width_ = width; }

  bool counts_only() const noexcept { return sub_aggregators_.empty(); }
  void begin_segment(size_t segment) { sub_aggregators_.begin_segment(segment); }

  // Adds one document of a batch. Flushes when most_docs documents are buffered.
  void add(uint32_t doc, uint32_t owner, uint32_t slot, size_t most_docs = kMostDocs) {
    uint64_t bucket = uint64_t{owner} * width_ + slot;
    if (bucket >= counts_.size()) grow(owner);
    ++counts_[bucket];
    if (sub_aggregators_.empty()) return;
    docs_.push_back(doc);
    buckets_.push_back(static_cast<uint32_t>(bucket));
    if (docs_.size() >= most_docs) flush();
  }
  // Adds each document to its slot, unless that is the width. Replaces add() and flush().
  void add_all(std::span<const uint32_t> docs, const uint32_t* owners, const uint32_t* slots) {
    const uint32_t last_owner = owners == nullptr || docs.empty() ? 0 : *std::max_element(owners, owners + docs.size());
    if ((last_owner + uint64_t{1}) * width_ > counts_.size()) grow(last_owner);
    docs_.resize(docs.size());
    buckets_.resize(docs.size());
    size_t kept = 0;
    for (size_t i = 0; i < docs.size(); ++i) {
      docs_[kept] = docs[i];
      buckets_[kept] = owner_at(owners, i) * width_ + slots[i];
      kept += slots[i] < width_ ? 1 : 0;
    }
    docs_.resize(kept);
    for (size_t i = 0; i < kept; ++i) ++counts_[buckets_[i]];
    flush();
  }
  // The same for the width 1. Owners are null in all calls or in none.
  void add_all(std::span<const uint32_t> docs, const uint32_t* owners) {
    if (owners == nullptr) root_counts()[0] += docs.size();
    for (size_t i = 0; owners != nullptr && i < docs.size(); ++i) {
      if (owners[i] >= counts_.size()) grow(owners[i]);
      ++counts_[owners[i]];
    }
    sub_aggregators_.collect(docs, owners);
  }
  // Adds a window to a slot of owner 0. Several slots may get the same range of documents only if prefers_windows().
  void add_window(const DocWindow& window, uint32_t slot) {
    root_counts()[slot] += window.count;
    sub_aggregators_.collect_bucket(window, slot);
  }
  bool prefers_windows() const { return sub_aggregators_.prefers_windows(); }
  // Passes the documents of the batch to the sub-aggregations. Must be called at the end of each batch.
  void flush() {
    sub_aggregators_.collect(docs_, buckets_.data());
    docs_.clear();
    buckets_.clear();
  }
  // The counts of owner 0, by slot.
  uint64_t* root_counts() {
    if (counts_.empty()) grow(0);
    return counts_.data();
  }

  // See Aggregator::merge.
  bool can_merge() const { return sub_aggregators_.can_merge(); }
  void merge(FixedBuckets& other, std::span<const uint32_t> owners) {
    std::vector<uint32_t> buckets(other.counts_.size());
    for (uint32_t i = 0; i < buckets.size(); ++i) {
      const uint32_t owner = owners[i / width_];
      if ((owner + uint64_t{1}) * width_ > counts_.size()) grow(owner);
      buckets[i] = owner * width_ + i % width_;
      counts_[buckets[i]] += other.counts_[i];
    }
    sub_aggregators_.merge(other.sub_aggregators_, buckets);
  }

  // Writes doc_counts and sub_aggregations of a RangePartial or FiltersPartial.
  template <typename Partial>
  void result(uint32_t owner, Partial& partial) {
    consume_buckets(context_, width_);
    for (uint32_t slot = 0; slot < width_; ++slot) {
      uint64_t bucket = uint64_t{owner} * width_ + slot;
      bool counted = bucket < counts_.size();
      partial.add_doc_counts(counted ? sub_aggregators_.doc_count(static_cast<uint32_t>(bucket), counts_[bucket]) : 0);
      sub_aggregators_.result(counted ? static_cast<uint32_t>(bucket) : kNoBucket, *partial.mutable_sub_aggregations());
    }
  }

  // The metric of the only bucket of an owner, if there is one.
  double metric(uint32_t owner, std::string_view path) const {
    if (width_ != 1) reject_order_by("an aggregation with several buckets");
    bool counted = owner < counts_.size();
    return sub_aggregators_.single_bucket_metric(counted ? owner : kNoBucket, counted ? counts_[owner] : 0, path);
  }

 private:
  // Limits the buffer, because a document may fall into every bucket.
  static constexpr size_t kMostDocs = 1 << 16;

  // Not inlined: it is called rarely, and add() runs for each document.
  [[gnu::noinline]] void grow(uint32_t owner) {
    uint64_t size = (owner + uint64_t{1}) * width_;
    reserve_memory(context_, (size - counts_.size()) * sizeof(uint64_t));
    if (size > kNoBucket) throw Error(ErrorCode::kCircuitBreaking, "too many aggregation buckets");
    counts_.resize(size);
  }

  const AggregationContext& context_;
  SubAggregators sub_aggregators_;
  uint32_t width_;
  std::vector<uint64_t> counts_;
  std::vector<uint32_t> docs_, buckets_;  // of the current batch
};

}  // namespace diagon
