#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace diagon {

// Merges take only neighbours. So documents stay in the order of their arrival, and segments of logs keep narrow time
// ranges, which searches skip. A policy that may take any segments, like Lucene's tiered one, writes a little less.

struct SegmentSize {
  uint64_t bytes;
  uint32_t docs, live_docs;
  bool is_merging = false;
  bool is_remote = false;

  uint64_t live_bytes() const noexcept;
};

// Of a merged segment. The limit of documents bounds the memory of a merge.
struct MergeLimits {
  uint64_t bytes = uint64_t{5} << 30;
  uint64_t docs = 64'000'000;
};

// The segments [begin, end).
struct MergeRange {
  size_t begin, end;
  uint64_t bytes;  // of their live documents
};

// Returns the merges that are due, the smallest first. They do not overlap. A merge takes ten segments of about one
// size, like Lucene's LogByteSizeMergePolicy. A segment is also rewritten when a sixth of its documents is deleted.
std::vector<MergeRange> due_merges(std::span<const SegmentSize> segments, const MergeLimits& limits);

// Returns the merges that leave at most `max_segments`, if the limits allow that. If there are no more than that, the
// merges remove all deleted documents instead.
std::vector<MergeRange> forced_merges(std::span<const SegmentSize> segments, size_t max_segments,
                                      const MergeLimits& limits);

}  // namespace diagon
