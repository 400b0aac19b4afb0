#pragma once

#include <string>

#include "base/error.h"
#include "base/event_loop.h"

namespace diagon {

// Bounds the recursion over the input of users. Every function that calls itself once for each level or each element
// of a request or a document begins with a guard, and so does a loop that nests its own result. All guards of a thread
// count together, so recursions within each other are bounded too. A count, unlike the free stack, gives the same
// answer on every copy and in every build.
class DepthGuard {
 public:
  // A level of scorers or aggregators keeps up to 50 KiB of batches on the stack. So the host searches on threads with
  // 32 MiB, and an event loop with its 1 MiB takes only a few levels. Other levels need less than 2 KiB.
  static constexpr int kMaxDepth = 512, kMaxDepthOfEventLoop = 6;

  // Throws kIllegalArgument beyond kMaxDepth, and leaves an event loop. `what` names the input in the message.
  explicit DepthGuard(const char* what, int levels = 1) : levels_(levels) {
    if (depth_ + levels > kMaxDepthOfEventLoop) check(what, depth_ + levels);
    depth_ += levels;
  }
  ~DepthGuard() { depth_ -= levels_; }
  DepthGuard(const DepthGuard&) = delete;
  DepthGuard& operator=(const DepthGuard&) = delete;

  // Whether the stack certainly has room for a call into the JVM.
  static bool is_shallow() noexcept { return depth_ < kMaxDepth / 4; }

 private:
  [[gnu::noinline]] static void check(const char* what, int depth) {
    if (depth <= kMaxDepth) return EventLoop::leave();
    reject_argument(std::string(what) + " is nested too deeply, more than [" + std::to_string(kMaxDepth) + "] levels");
  }

  const int levels_;
  static inline thread_local int depth_ = 0;
};

}  // namespace diagon
