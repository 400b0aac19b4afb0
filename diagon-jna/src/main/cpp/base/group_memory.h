#pragma once

#include <atomic>
#include <cstdint>

#include "diagon/diagon.h"

namespace diagon {

// The memory that one thread holds for a large request, as a part of its workload group. When memory is short, the
// largest request of the group furthest above its share fails. Only its thread uses an object. No function allocates,
// because operator new calls them.
class GroupMemory {
 public:
  // Counts from now on, until close(). Essential work is not revocable.
  void open(const diagon_group& group, bool is_revocable) noexcept;
  void close() noexcept;
  bool is_open() const noexcept { return is_open_; }
  static bool is_any_open() noexcept { return first_.load(std::memory_order_relaxed) != nullptr; }

  // Negative for freed memory. That may be older than open(), so the sum stops at 0.
  void add(int64_t bytes) noexcept {
    const int64_t sum = bytes_.load(std::memory_order_relaxed) + bytes;
    bytes_.store(sum < 0 ? 0 : sum, std::memory_order_relaxed);
  }
  uint64_t bytes() const noexcept { return static_cast<uint64_t>(bytes_.load(std::memory_order_relaxed)); }
  // Whether the request has to fail, because another group needs its memory.
  bool is_revoked() const noexcept { return is_revoked_.load(std::memory_order_relaxed); }
  bool exceeds_enforced_share(uint64_t wanted) const noexcept;

  // Revokes a request of a group that is further above its share than this one would be, and waits for its end.
  // Returns false if there is none, or if it takes over a second.
  bool reclaim(uint64_t wanted) noexcept;

  // Revokes the largest request, and does not wait for its end.
  static void revoke_largest() noexcept;

  static int64_t bytes_of(int64_t key) noexcept;
  static uint64_t total(bool only_revocable) noexcept;

 private:
  // These need the mutex of the list.
  static int64_t sum_of(int64_t key) noexcept;
  double excess() const noexcept;

  static inline std::atomic<GroupMemory*> first_{nullptr};
  std::atomic<GroupMemory*> next_{nullptr};
  diagon_group group_{};
  std::atomic<int64_t> bytes_{0};
  std::atomic<bool> is_revoked_{false};
  bool is_open_ = false, is_revocable_ = false;
};

}  // namespace diagon
