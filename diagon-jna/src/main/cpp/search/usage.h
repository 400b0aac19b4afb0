#pragma once

#include <cstdint>
#include <ctime>

#include "base/allocation_guard.h"

namespace diagon {

// The cost of the search of one shard.
struct SearchUsage {
  // Elapsed time. The query phase includes its compilation, its aggregations and its waits for pages.
  int64_t compile_nanos = 0, query_nanos = 0, fetch_nanos = 0;
  // These include the helper threads. Bytes that were freed again count too.
  int64_t cpu_nanos = 0, allocated_bytes = 0;
};

// Of the running or last search of this thread.
inline thread_local SearchUsage search_usage;

inline int64_t clock_nanos(clockid_t clock) noexcept {
  timespec now{};
  ::clock_gettime(clock, &now);
  return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

// The CPU time and the allocations of this thread since its start.
inline SearchUsage thread_usage(int64_t cpu_nanos = clock_nanos(CLOCK_THREAD_CPUTIME_ID)) noexcept {
  return {.cpu_nanos = cpu_nanos, .allocated_bytes = static_cast<int64_t>(thread_allocated_bytes())};
}

// Adds the work of a thread between two of its thread_usage() to the search of this thread.
inline void add_usage(const SearchUsage& before, const SearchUsage& after) noexcept {
  search_usage.cpu_nanos += after.cpu_nanos - before.cpu_nanos;
  search_usage.allocated_bytes += after.allocated_bytes - before.allocated_bytes;
}

}  // namespace diagon
