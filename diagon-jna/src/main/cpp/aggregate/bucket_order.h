#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <vector>

#include "aggregate/aggregator.h"
#include "base/cancellation.h"

namespace diagon {

// A bucket that may be among the first ones.
struct Candidate {
  int64_t key;
  uint64_t count;
  uint32_t bucket;  // kNoBucket: it has only a count
};

inline bool by_descending_count(const v1::TermsAggregation& spec) {
  return spec.order_size() > 0 && spec.order(0).path() == "_count" && !spec.order(0).ascending();
}

// Keeps the first `wanted` buckets in the order of the request. compare_keys(a, b) is < 0, 0 or > 0.
template <typename Compare>
void order_buckets(std::vector<Candidate>& all, size_t wanted, const v1::TermsAggregation& spec,
                   const SubAggregators& sub_aggregators, Compare&& compare_keys) {
  struct Criterion {
    enum { kCount, kKey, kMetric } by;
    bool ascending;
    std::vector<double> metrics;  // by index in all
  };
  std::vector<Criterion> criteria;
  for (const auto& order : spec.order()) {
    Criterion criterion{order.path() == "_count" ? Criterion::kCount
                        : order.path() == "_key" ? Criterion::kKey
                                                 : Criterion::kMetric,
                        order.ascending(),
                        {}};
    if (criterion.by == Criterion::kMetric) {
      criterion.metrics.reserve(all.size());
      for (const Candidate& each : all) criterion.metrics.push_back(sub_aggregators.metric(each.bucket, order.path()));
    }
    criteria.push_back(std::move(criterion));
    CancellationScope::spend(all.size());
  }
  std::vector<uint32_t> positions(all.size());
  for (uint32_t i = 0; i < positions.size(); ++i) positions[i] = i;
  auto before = [&](uint32_t a, uint32_t b) {
    if (criteria.size() > 2) CancellationScope::spend(criteria.size());  // short orders skip the check
    for (const Criterion& criterion : criteria) {
      int compared = 0;
      if (criterion.by == Criterion::kKey) {
        compared = compare_keys(all[a].key, all[b].key);
      } else if (criterion.by == Criterion::kCount) {
        compared = all[a].count < all[b].count ? -1 : all[a].count > all[b].count;
      } else {
        double left = criterion.metrics[a], right = criterion.metrics[b];
        // A bucket without a value sorts last in both directions.
        if (std::isnan(left) != std::isnan(right)) return std::isnan(right);
        compared = left < right ? -1 : left > right;
      }
      if (compared != 0) return criterion.ascending ? compared < 0 : compared > 0;
    }
    return compare_keys(all[a].key, all[b].key) < 0;
  };
  const auto end = positions.begin() + static_cast<std::ptrdiff_t>(wanted);
  constexpr size_t kFewOfMany = 64;  // then most buckets lose against the top of a heap at once
  if (wanted < all.size() / kFewOfMany) {
    std::partial_sort(positions.begin(), end, positions.end(), before);
  } else if (!std::is_sorted(positions.begin(), positions.end(), before)) {
    std::nth_element(positions.begin(), end, positions.end(), before);
    std::sort(positions.begin(), end, before);
  }
  std::vector<Candidate> ordered(wanted);
  for (size_t i = 0; i < wanted; ++i) ordered[i] = all[positions[i]];
  all = std::move(ordered);
}

}  // namespace diagon
