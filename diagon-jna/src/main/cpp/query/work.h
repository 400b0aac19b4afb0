#pragma once

#include <cstdint>

namespace diagon {

// A clause can filter candidates in two ways: it lists its own matches, or it tests each candidate. These are their
// costs in one segment, roughly in nanoseconds.
struct Work {
  double setup = 0;  // once, before the first match is listed; 0 after that
  double list = 0;   // to list all matches; a part of the segment costs its share
  double test = 0;   // to test one document
};

// Typical costs: to decode a posting, to compare a value in a scan, to read a value or find a posting of one document,
// and to find a term in a dictionary.
inline constexpr double kPostingWork = 1, kScanWork = 0.5, kLookupWork = 15, kTermSeekWork = 300;

enum class Way : uint8_t { kCheapest, kList, kTest };

// The way that all clauses of the process take. Both ways give the same answers, and tests force each to prove it. It
// starts as DIAGON_CLAUSE_WAY says: "list" or "test".
Way forced_way() noexcept;
void force_way(Way way) noexcept;

// Chooses the way of one scorer for each batch of candidates.
class WayChooser {
 public:
  // Whether to test the ascending documents docs[0, count). Listing would evaluate each window of `width` documents
  // that has one of them.
  bool should_test(const Work& work, const uint32_t* docs, uint32_t count, uint32_t width, uint32_t max_doc) noexcept;

 private:
  double lost_ = 0;  // what listing would have saved so far, if it needed no setup
};

}  // namespace diagon
