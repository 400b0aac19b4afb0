#pragma once

#include <memory>
#include <span>

#include "query/candidate_filter.h"
#include "query/context.h"

namespace diagon {

// The matches of a filter in one segment, for aggregations and expressions, which ask in any order. It tests the
// documents that they ask for, until listing all matches is cheaper. After a timeout it lists nothing.
class LazyMatches {
 public:
  // The weight and the deadline must outlive it.
  LazyMatches(const Weight& weight, const Snapshot& snapshot, size_t segment, const Deadline& deadline);

  bool runs_scripts() const { return runs_scripts_; }
  // Lets `get` answer for these documents, until the next call. They are at most kBatch, ascend, and may repeat.
  // Scripts run only for them, because they are slow and may fail for others.
  void load(std::span<const uint32_t> docs);
  bool get(uint32_t doc) const noexcept { return (words_[doc / 64] >> (doc % 64) & 1) != 0; }
  // Lists all matches, and returns their bits.
  const uint64_t* load_all();

 private:
  CandidateFilter filter_;
  const Deadline* deadline_;
  uint32_t max_doc_;
  Work work_{.test = 1};
  bool runs_scripts_ = false;
  bool has_matches_ = false, has_all_ = false;
  WayChooser chooser_;
  std::unique_ptr<uint64_t[]> words_;  // only those of loaded documents are initialized
};

}  // namespace diagon
