#pragma once

#include <cstddef>
#include <cstdint>

namespace diagon {

// The reason of the kCircuitBreaking that a std::bad_alloc becomes.
inline constexpr const char* kMemoryExhausted =
    "[parent] Data too large, the memory of the node or of the workload group is exhausted";

// Keeps a request from ending the process with memory that no MemoryBudget knows about. The library's operator new
// counts the bytes of each thread. While a guard exists, its thread compares the resident memory of the process with
// the limit after every 8 MB. From the first comparison on, it also charges its GroupMemory. Above the limit, an
// allocation of the group furthest above its share throws std::bad_alloc.
//
// So a guard never refuses small work; admit_growth and admit_call bound the sum of what such work keeps. The guarded
// code must not change state that outlives it, unless it is exception-safe. Builds with sanitizers keep their own
// operator new, and count nothing.
class AllocationGuard {
 public:
  // Only a request loses its memory to another group. Essential work may exceed the limit by a sixteenth, so that
  // large requests do not make it fail. Large background work leaves an eighth to the writes and searches of others.
  enum class Work { kRequest, kBackground, kEssential };

  explicit AllocationGuard(Work work = Work::kRequest) noexcept;
  ~AllocationGuard();
  AllocationGuard(const AllocationGuard&) = delete;
  AllocationGuard& operator=(const AllocationGuard&) = delete;

  // Suspends the guard of the thread, for small changes of shared state that cannot be undone. Their bytes count
  // for the next check.
  class Pause {
   public:
    Pause() noexcept;
    ~Pause();
    Pause(const Pause&) = delete;

   private:
    size_t bytes_until_check_;
    uint64_t allocated_bytes_;
  };

  // Within a guard: throws std::bad_alloc unless the process has room for this many bytes, which the thread will
  // allocate later or with malloc. Few bytes pass until the next check is due.
  static void admit(size_t bytes);

  // These precede a call, and throw std::bad_alloc if the process is full without its large requests: the first at the
  // limit, the second a sixteenth above it. So writes and new shards end before searches do. They measure the process
  // once for each MB that the thread has allocated.
  static void admit_growth();
  static void admit_call();

  // Whether the outermost guard of this thread is that of a request.
  static bool is_in_request() noexcept;

  // See GroupMemory::reclaim. Returns false outside of a guard.
  static bool reclaim(uint64_t wanted) noexcept;
  // Throws std::bad_alloc if the memory of this thread is revoked. The heap and the network buffers of the host grow
  // without a check. So a large request measures the process here, every 10 ms. A sixteenth above the limit, it revokes
  // the largest request.
  static void check_revoked();

  // A check takes about 10 us, and filling this many bytes takes milliseconds.
  static constexpr size_t kCheckInterval = size_t{8} << 20;

  // bytes: of resident memory without mapped files. 0 means no limit, which is the default. Thread-safe.
  // unchecked_bytes: of a guard before its first check. Fault injection chooses the refused allocation with it.
  static void set_process_limit(uint64_t bytes, size_t unchecked_bytes = kCheckInterval) noexcept;

 private:
  bool is_outermost_;
};

// The sum of all sizes that this thread has passed to operator new.
uint64_t thread_allocated_bytes() noexcept;

// The memory of a parsed message, measured on a copy. With many short texts, it is twenty times the encoded size.
template <class Message>
uint64_t parsed_bytes(const Message& message) {
  const uint64_t before = thread_allocated_bytes();
  const Message copy = message;
  return thread_allocated_bytes() - before;
}

}  // namespace diagon
