#pragma once

#include <time.h>

#include <cstdint>

namespace diagon {

// A monotonic time that changes with each tick of the kernel. It is cheaper to read than std::chrono::steady_clock.
inline int64_t coarse_nanos() noexcept {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

}  // namespace diagon
