#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "segment/index_sort.h"
#include "segment/merge_state.h"
#include "segment/segment.h"

namespace diagon {

struct MergeOptions {
  int compression_level = 3;
  IndexSort sort;
  // Place documents with similar terms next to each other. Ignored if there is a sort.
  bool reorder = false;
};

// Chooses the next merge by a tiered policy: ten segments of similar size, measured by their live documents. Returns
// their indexes in ascending order, or nothing if no merge is needed.
std::vector<size_t> choose_merge(const std::vector<Segment>& segments, uint64_t max_merged_bytes);

// Merges the live documents of the inputs into one segment, and returns their new numbers.
DocMap merge_segments(const std::vector<Segment>& inputs, const MergeOptions& options, SectionWriter& out);

// Trains a zstd dictionary on a sample of the sources. With a dictionary, small blocks compress as well as large ones,
// and reading a document decompresses less. Returns an empty string if there is too little data.
std::string train_dictionary(const std::vector<Segment>& inputs);

}  // namespace diagon
