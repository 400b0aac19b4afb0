#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace diagon {

// Limits the write rate of a merge, so that searches and the translog get their share of the disk. The minimum and
// maximum are those of Lucene's merge scheduler. One thread calls acquire(); any thread may change the rate or stop the
// limiter.
class RateLimiter {
 public:
  static constexpr double kMin = 5.0 * 1024 * 1024, kMax = 10240.0 * 1024 * 1024;  // bytes a second

  // Waits until this many bytes may be written. Throws kShardNotFound after stop().
  void acquire(size_t bytes);
  // Removes the limit. A new limiter has none.
  void remove_limit() noexcept { bytes_per_second_ = 0; }
  // Sets the rate of the next merge: 20 % higher if more merges are pending, otherwise 10 % lower. Starts at 20 MiB/s.
  void adapt(bool backlog) noexcept;
  void stop() noexcept { stopped_ = true; }

  // 0 if there is no limit.
  double bytes_per_second() const noexcept { return bytes_per_second_; }
  uint64_t waited_nanos() const noexcept { return waited_nanos_; }

 private:
  using Clock = std::chrono::steady_clock;

  std::atomic<double> bytes_per_second_{0};
  std::atomic<bool> stopped_{false};
  std::atomic<uint64_t> waited_nanos_{0};
  Clock::time_point next_{};  // when the bytes acquired so far are written
  double adapted_ = 20.0 * 1024 * 1024;
};

}  // namespace diagon
