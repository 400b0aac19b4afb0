#pragma once

#include <optional>
#include <vector>

#include "search/field_comparator.h"

namespace diagon {

// All documents of a segment with a sort key from some start up to max_key, and perhaps others.
struct IndexCandidates {
  std::vector<uint32_t> docs;  // ascending
  int64_t max_key;
};

// Finds the documents of the `wanted` values with the lowest keys within `range`, and of their ties. It visits the
// cells of the index by their best keys. Returns nothing if it would read more than `max_values`, or if documents
// without a value come first.
std::optional<IndexCandidates> find_candidates(const IndexedKeys& keys, KeyBounds range, uint64_t wanted,
                                               uint64_t max_values);

}  // namespace diagon
