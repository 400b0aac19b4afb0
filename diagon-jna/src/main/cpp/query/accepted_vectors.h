#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "query/context.h"
#include "query/scorer.h"
#include "vectors/vector_field.h"

namespace diagon {

// The filter of a knn query.
struct KnnFilter {
  const Weight* weight = nullptr;  // null: there is none
  bool matches_roots = false;      // it matches the documents of the shard, and not their nested documents
};

// The vectors of one segment that a knn query may find: those of live documents that match its filter.
class AcceptedVectors {
 public:
  AcceptedVectors(const QueryContext& context, size_t segment, const VectorField& vectors, KnnFilter filter);
  AcceptedVectors(const AcceptedVectors&) = delete;

  // Whether the filter leaves so few vectors that the search must be exact.
  bool are_few() const noexcept { return are_few_; }
  bool accepts_all() const noexcept { return docs_ == nullptr && roots_ == nullptr && !listed_; }
  bool accepts(uint32_t ordinal) const {
    if (listed_) return std::ranges::binary_search(*listed_, ordinal);
    const uint32_t doc = vectors_.doc(ordinal);
    return (docs_ == nullptr || docs_->get(doc)) && (roots_ == nullptr || roots_->get(parents_->parent_of(doc)));
  }
  // Exact if every document has a vector and none is nested. 0 only if no vector is accepted.
  double estimated_count() const noexcept { return count_; }
  // Writes the next accepted ordinals, at most kBatch, and moves `from` on: from 0 to the number of vectors.
  uint32_t next_batch(uint32_t& from, uint32_t* ordinals) const;

 private:
  // Returns the live documents that match the filter, or null for all.
  const BitSet* select(const SegmentReader& reader, size_t segment, const Weight* filter);
  void list(const SegmentReader& reader, Scorer* filter);

  const VectorField& vectors_;
  BitSet matches_;
  const BitSet *docs_ = nullptr, *roots_ = nullptr;  // null: all are accepted
  std::optional<NestedParents> parents_;
  // The ordinals, instead of the bit sets. For a filter with few matches, this is faster than to set and to find bits.
  std::optional<std::vector<uint32_t>> listed_;
  double count_;
  bool are_few_ = false;
};

}  // namespace diagon
