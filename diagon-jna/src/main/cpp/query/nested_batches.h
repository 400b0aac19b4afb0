#pragma once

#include <functional>

#include "query/candidate_filter.h"
#include "query/context.h"

namespace diagon {

// Ascending nested documents of one segment, at most kBatch.
struct NestedBatch {
  std::span<const uint32_t> docs;
  const uint32_t* labels;  // of their parents
  const double* scores;    // null if they are not wanted
};

// Passes the nested documents of `docs` that match the filter, in the order of `docs`. Ascending ones are fastest.
// labels: a number for each of `docs`; null: its index. filter: null if all match; then there are no scores.
void for_each_nested(const NestedParents& parents, std::span<const uint32_t> docs, const uint32_t* labels,
                     CandidateFilter* filter, bool scores, const std::function<void(const NestedBatch&)>& use);

}  // namespace diagon
