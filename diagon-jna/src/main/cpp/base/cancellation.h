#pragma once

#include <cstdint>
#include <new>
#include <utility>

#include "base/allocation_guard.h"
#include "base/event_loop.h"
#include "base/group_memory.h"

namespace diagon {

// It is a std::bad_alloc, because operator new throws it too. So lenient queries do not ignore it either.
struct Cancelled final : std::bad_alloc {
  const char* what() const noexcept override { return "task cancelled"; }
};

// Lets code without a Deadline end a cancelled request, or an overdue call on an EventLoop. Guarded allocations, the
// decoding of postings blocks and Scorer::seek check for a cancellation. Any other long loop must call check or spend.
class CancellationScope {
 public:
  // The host sets the flag, which may be null.
  explicit CancellationScope(const volatile int32_t* flag) noexcept : outer_(std::exchange(flag_, flag)) {}
  ~CancellationScope() { flag_ = outer_; }
  CancellationScope(const CancellationScope&) = delete;

  static const volatile int32_t* flag() noexcept { return flag_; }
  // Also throws std::bad_alloc if the request has to give up its memory.
  static void check() {
    if ((flag_ != nullptr && *flag_ != 0) || EventLoop::is_overdue()) throw Cancelled();
    if (GroupMemory::is_any_open()) AllocationGuard::check_revoked();
  }
  // For an inner loop whose length the user chooses. A step takes about a nanosecond.
  static void spend(uint64_t steps) {
    if ((steps_ += steps) < kStepsPerCheck) return;
    steps_ = 0;
    check();
  }

 private:
  // A check takes a few nanoseconds. With 16,384 steps, a loop whose steps took 2 ms each held a thread for 33 s.
  static constexpr uint64_t kStepsPerCheck = 1 << 9;
  static inline thread_local uint64_t steps_ = 0;
  static inline thread_local const volatile int32_t* flag_ = nullptr;
  const volatile int32_t* outer_;
};

}  // namespace diagon
