#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "vectors/graph_search.h"

namespace diagon {

// The graph of a segment that is merged.
struct InputGraph {
  Graph graph;
  std::vector<uint32_t> old_to_new;  // by its ordinal; Graph::kNoLink: the vector is deleted
};

// Returns the links of a graph over all codes, see Graph. Keeps the input graph with the most live vectors, and inserts
// the other vectors, starting at their neighbors in their own graph. The result depends only on the arguments.
// Calls `check` every few milliseconds, which may throw.
std::vector<uint32_t> build_graph(const Codes& codes, uint32_t count, const VectorType& type,
                                  std::span<const InputGraph> inputs, const std::function<void()>& check);

}  // namespace diagon
