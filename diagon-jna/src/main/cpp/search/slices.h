#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>

#include "segment/segment_reader.h"

namespace diagon {

// The documents [from, to) of a segment. `from` is a multiple of kBatch.
struct Slice {
  size_t segment;
  uint32_t from, to;
};

// The settings of the process. Tests lower the last two.
struct SliceSettings {
  // Helper threads start only while fewer threads search.
  std::atomic<uint32_t> max_threads{1};
  // A multiple of kBatch. A search checks its deadline once for each slice.
  std::atomic<uint32_t> slice_docs{1 << 16};
  // A helper costs a thread and a merge. It starts only if the remaining slices would take this long.
  std::atomic<std::chrono::nanoseconds> min_remaining{std::chrono::milliseconds(3)};
};
SliceSettings& slice_settings() noexcept;

// Counts its thread among those that search.
class SearchingThread {
 public:
  SearchingThread() noexcept;
  ~SearchingThread();
  SearchingThread(const SearchingThread&) = delete;
};

// Searches one slice. Returns false if no later slice is needed. Each one gets its slices in ascending order.
using SliceSearch = std::function<bool(const Slice&)>;

// Searches each slice of the snapshot once. This thread calls `own`. If the search is long and processors are idle, it
// also calls `new_helper`, and runs the result on a new thread. A helper ends when other searches need its processor.
//
// `new_helper` may be empty. If it throws or returns null, the search goes on without it. It takes `helper_cost`.
// Returns after all helpers have ended, and throws what one of the searches has thrown.
void search_slices(const Snapshot& snapshot, const SliceSearch& own, const std::function<SliceSearch()>& new_helper,
                   std::chrono::nanoseconds helper_cost);

}  // namespace diagon
