#pragma once

#include <memory>
#include <span>
#include <vector>

#include "aggregate/bucket_order.h"
#include "aggregate/key_counts.h"
#include "columns/compensated_sum.h"

namespace diagon {

// The sum, min, max or avg that orders a terms aggregation, in an array by key. It finds the few keys that need
// buckets and sub-aggregations. A bucket for each key would take six times the memory, and clearing new pages would
// take most of the time.
class OrderMetric {
 public:
  // Null unless the first criterion is such a metric of a field, and a document has at most one key.
  static std::unique_ptr<OrderMetric> of(const v1::Aggregation& terms, const ValuesSource& source, BucketKeys& keys,
                                         const AggregationContext& context);
  OrderMetric(v1::Aggregation::KindCase kind, const v1::ValueSource& values, bool ascending, BucketKeys& keys,
              const AggregationContext& context);

  // key_column: of the segment, which the keys are at.
  void collect(size_t segment, const Column* key_column, std::span<const uint32_t> docs);
  void merge(const OrderMetric& other);

  // Adds a key to the candidates, unless `wanted` earlier ones have a better metric.
  void offer(const Candidate& candidate, size_t wanted, std::vector<Candidate>& all);
  // Removes the candidates that later ones have displaced. Ties remain.
  void drop_displaced(std::vector<Candidate>& all) const;

 private:
  size_t slot_of(int64_t key) const noexcept {
    return static_cast<uint64_t>(key) - static_cast<uint64_t>(keys_.first());
  }
  void add(size_t slot, double value, uint64_t count) noexcept;
  // Lower ranks come first.
  double rank_of(int64_t key) const noexcept;

  const v1::Aggregation::KindCase kind_;
  const ValuesSource source_;
  const bool ascending_;
  BucketKeys& keys_;
  // By slot; the last one is that of documents without a key. A minimum or maximum is the `value`.
  std::vector<CompensatedSum> values_;
  std::vector<uint64_t> counts_;  // only for avg
  std::vector<size_t> slots_;     // of the current batch
  std::vector<double> best_;      // a heap of the best ranks, with the worst on top
};

}  // namespace diagon
