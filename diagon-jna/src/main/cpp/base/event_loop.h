#pragma once

#include <pthread.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>

#include "base/clock.h"
#include "base/error.h"

namespace diagon {

// The limits of a call on an event loop of the host, which serves many users. The host chooses such calls by the times
// of earlier ones, and the next one may be costly. So each check for a cancellation also checks the time, and small
// inputs bound the work between two checks. The host repeats a refused call in a pool.
class EventLoop {
 public:
  static constexpr int64_t kMaxNanos = 10'000'000;
  static constexpr size_t kMaxInputBytes = 32 << 10;

  explicit EventLoop(int64_t max_nanos = kMaxNanos) noexcept { end_nanos_ = coarse_nanos() + max_nanos; }
  ~EventLoop() { end_nanos_ = 0; }
  EventLoop(const EventLoop&) = delete;

  static bool is_current() noexcept { return end_nanos_ != 0; }
  static bool is_overdue() noexcept { return is_current() && coarse_nanos() >= end_nanos_; }

  // Precedes work that is known to be long. Throws WorkerThreadRequired on an event loop.
  static void leave() {
    if (is_current()) throw WorkerThreadRequired();
  }
  // The same for work on a request or a document of this size.
  static void leave_if_large(size_t bytes) {
    if (bytes > kMaxInputBytes) leave();
  }
  // Locks a mutex that another thread may hold for long. An event loop waits only for a moment, and then leaves.
  static std::unique_lock<std::mutex> lock_or_leave(std::mutex& mutex) {
    if (!is_current()) return std::unique_lock(mutex);
    if (!mutex.try_lock() && (is_overdue() || !lock_soon(mutex))) throw WorkerThreadRequired();
    return {mutex, std::adopt_lock};
  }

 private:
  // Readers hold a mutex for microseconds. After each refusal, the host sends dozens of calls to its pool.
  static constexpr std::chrono::milliseconds kMaxLockWait{1};

  static bool lock_soon(std::mutex& mutex) {
    const std::chrono::nanoseconds end = std::chrono::system_clock::now().time_since_epoch() + kMaxLockWait;
    const timespec time{.tv_sec = end.count() / std::nano::den, .tv_nsec = end.count() % std::nano::den};
    return pthread_mutex_timedlock(mutex.native_handle(), &time) == 0;
  }

  static inline thread_local int64_t end_nanos_ = 0;
};

}  // namespace diagon
