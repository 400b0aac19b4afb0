#pragma once

#include <cstdint>
#include <vector>

#include "columns/column.h"
#include "diagon/v1/shard.pb.h"
#include "segment/doc_map.h"
#include "segment/segment.h"

namespace diagon {

// The settings index.sort.*. The first field is the primary sort key.
using IndexSort = std::vector<v1::IndexSortField>;

// Computes the sort key of each document for one field. If a document has several values, the lowest or the highest
// counts.
class SortKeys {
 public:
  SortKeys(const v1::IndexSortField& field, size_t docs);

  void add(size_t at, Column::Kind kind, int64_t value);
  // Call once, after all values are added.
  std::vector<uint64_t> finish();

 private:
  const v1::IndexSortField& field_;
  std::vector<uint64_t> keys_;
  std::vector<bool> present_;
};

// Returns the new number of each document. The first field is the primary sort key, and the sort is stable.
std::vector<uint32_t> order_by_keys(const std::vector<std::vector<uint64_t>>& keys);

// Sorts the documents of a merge.
void sort_doc_map(const IndexSort& sort, const std::vector<Segment>& inputs, DocMap& doc_map);

}  // namespace diagon
