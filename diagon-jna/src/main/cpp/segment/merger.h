#pragma once

#include <vector>

#include "segment/doc_map.h"
#include "segment/index_sort.h"
#include "segment/records.h"
#include "segment/segment.h"

namespace diagon {

struct MergeOptions {
  RecordOptions records;  // without a dictionary, the merge trains one
  IndexSort sort;
  // Place documents with similar terms next to each other. Ignored if there is a sort.
  bool reorder = false;
  // Tells which columns get an index, and which texts offsets. Null: none.
  std::shared_ptr<const Schema> schema = nullptr;
};

// Merges the live documents of the inputs into one segment, and returns their new numbers. It streams one field after
// the other. Unless documents move or have vectors, it needs about 6 bytes of memory for each.
DocMap merge_segments(const std::vector<Segment>& inputs, const MergeOptions& options, SectionWriter& out);

}  // namespace diagon
