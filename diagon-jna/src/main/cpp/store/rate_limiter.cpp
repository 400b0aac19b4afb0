#include "store/rate_limiter.h"

#include <algorithm>
#include <thread>

#include "base/error.h"

namespace diagon {

void RateLimiter::acquire(size_t bytes) {
  constexpr Clock::duration kMaxSleep = std::chrono::milliseconds(100);  // how late stop() may be noticed
  auto begin = Clock::now();
  auto now = begin;
  for (;;) {
    if (stopped_) throw Error(ErrorCode::kShardNotFound, "the merge was stopped because its shard was closed");
    double rate = bytes_per_second_;
    if (rate == 0) break;
    if (now >= next_) {
      next_ = now + std::chrono::duration_cast<Clock::duration>(
                        std::chrono::duration<double>(static_cast<double>(bytes) / rate));
      break;
    }
    std::this_thread::sleep_for(std::min(next_ - now, kMaxSleep));
    now = Clock::now();
  }
  waited_nanos_ += static_cast<uint64_t>(std::chrono::nanoseconds(now - begin).count());
}

void RateLimiter::adapt(bool backlog) noexcept {
  adapted_ = std::clamp(adapted_ * (backlog ? 1.2 : 0.9), kMin, kMax);
  bytes_per_second_ = adapted_;
}

}  // namespace diagon
