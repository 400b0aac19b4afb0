#pragma once

#include <string>

#include "base/error.h"

namespace diagon {

// Bounds the recursion over the input of users. Every function that calls itself once for each level or each element
// of a request or a document begins with a guard. All guards of a thread count together, so recursions within each
// other are bounded too. A count, unlike the free stack, gives the same answer on every copy and in every build.
class DepthGuard {
 public:
  // A thread of the JVM has 1 MiB of stack, which leaves almost 2 KiB for a level.
  static constexpr int kMaxDepth = 512;

  // Throws kIllegalArgument beyond kMaxDepth. `what` names the input in the message.
  explicit DepthGuard(const char* what) {
    if (depth_ == kMaxDepth) fail(what);
    ++depth_;
  }
  ~DepthGuard() { --depth_; }
  DepthGuard(const DepthGuard&) = delete;
  DepthGuard& operator=(const DepthGuard&) = delete;

  // Whether the stack certainly has room for a call into the JVM.
  static bool is_shallow() noexcept { return depth_ < kMaxDepth / 4; }

 private:
  [[noreturn, gnu::cold, gnu::noinline]] static void fail(const char* what) {
    reject_argument(std::string(what) + " is nested too deeply, more than [" + std::to_string(kMaxDepth) + "] levels");
  }

  static inline thread_local int depth_ = 0;
};

}  // namespace diagon
