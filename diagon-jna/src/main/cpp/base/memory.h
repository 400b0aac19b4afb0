#pragma once

#include <cstdint>

namespace diagon {

// What native memory is used for. Mapped files are not tracked: the operating system reclaims their pages when memory
// is short.
enum class MemoryCategory : uint32_t { kWriteBuffers, kMerges, kRequests, kOrdinals, kQueryCache };
inline constexpr uint32_t kMemoryCategories = 5;

// The tracked native memory of this process. Thread-safe.
namespace native_memory {
uint64_t bytes(MemoryCategory category) noexcept;
uint64_t total() noexcept;
// 0 means no limit, which is the default.
void set_limit(uint64_t bytes) noexcept;
uint64_t limit() noexcept;
// Returns whether buffered documents use more than a quarter of the limit.
bool write_buffers_are_full() noexcept;
}  // namespace native_memory

// The tracked memory of one owner. The destructor gives it back. Not thread-safe.
class TrackedMemory {
 public:
  explicit TrackedMemory(MemoryCategory category) noexcept : category_(category) {}
  ~TrackedMemory() { set(0); }
  TrackedMemory(const TrackedMemory&) = delete;
  TrackedMemory& operator=(const TrackedMemory&) = delete;

  // Sets how many bytes the owner uses now.
  void set(uint64_t bytes) noexcept;
  void add(uint64_t bytes) noexcept { set(bytes_ + bytes); }
  uint64_t bytes() const noexcept { return bytes_; }

 private:
  MemoryCategory category_;
  uint64_t bytes_ = 0;
};

}  // namespace diagon
