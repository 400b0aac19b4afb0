#pragma once

#include <vector>

#include "segment/doc_map.h"
#include "segment/segment.h"

namespace diagon {

// Places documents with similar terms next to each other. This makes the gaps in postings smaller, and lets searches
// skip more blocks. Uses recursive graph bisection on the terms of text fields (Dhulipala et al., Compressing Graphs
// and Indexes with Recursive Graph Bisection, KDD 2016). Needs up to 256 MiB of memory and a lot of CPU time, so only
// forced merges use it.
void reorder_by_terms(const std::vector<Segment>& inputs, DocMap& doc_map);

}  // namespace diagon
