#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>

namespace diagon {

// What native memory is used for. Mapped files are not tracked: the operating system reclaims their pages when memory
// is short. kOrdinals is all that searches derive from segments. kShards is mappings, open segments and deletions.
enum class MemoryCategory : uint32_t { kWriteBuffers, kMerges, kRequests, kOrdinals, kQueryCache, kShards };
inline constexpr uint32_t kMemoryCategories = 6;

// The tracked native memory of this process. Thread-safe.
namespace native_memory {
uint64_t bytes(MemoryCategory category) noexcept;
uint64_t total() noexcept;
// 0 means no limit, which is the default.
void set_limit(uint64_t bytes) noexcept;
uint64_t limit() noexcept;
// Returns whether buffered documents use more than a quarter of the limit.
bool write_buffers_are_full() noexcept;
// Of mapped files. The default is nine tenths of vm.max_map_count: the JVM ends if it cannot map a stack or its heap.
void set_max_maps(uint64_t count) noexcept;
uint64_t max_maps() noexcept;
}  // namespace native_memory

// An index, as a part of the workload group or user that owns it. It pays for the memory that its shards keep between
// calls: kWriteBuffers, kOrdinals and kShards. It also pays for their mapped files. Thread-safe, and never destroyed.
class MemoryOwner {
 public:
  enum Resource { kBytes, kMaps };
  using Held = std::array<std::atomic<uint64_t>, 2>;  // by Resource

  static MemoryOwner& of(int64_t group, std::string_view index);
  static uint64_t bytes_of(int64_t group) noexcept;
  // Of the shard on which this thread works, or null.
  static inline thread_local MemoryOwner* current = nullptr;

  // Throws std::bad_alloc if the group would hold more than four times what all shards leave of the limit, or the index
  // four times what is left to its group. For kOrdinals the index gets only twice, so that readers stop no writes.
  // For kWriteBuffers the same rule applies to the mapped files, because a buffer becomes one.
  void admit(MemoryCategory category, uint64_t wanted) const;
  // Precedes a new definition of a shard, the new segments and tombstones of a view, and a new opening of a segment:
  // throws std::bad_alloc if the current group would hold more than the whole limit. The masters only estimate
  // definitions, and a primary knows only its own node. Group 0 has the indices without an owner, and always passes.
  static void admit_within_limit(uint64_t wanted = 0);
  // A negative difference wraps around.
  void add(Resource resource, uint64_t amount) noexcept;

 private:
  void admit(Resource resource, uint64_t wanted, uint64_t factor_of_index) const;

  Held held_{};
  Held* of_group_ = nullptr;
  int64_t group_ = 0;
};

// Counts one mapped file for the process and the current MemoryOwner. Throws std::bad_alloc above max_maps.
class TrackedMap {
 public:
  TrackedMap();
  ~TrackedMap();
  TrackedMap(const TrackedMap&) = delete;
  TrackedMap& operator=(const TrackedMap&) = delete;

 private:
  MemoryOwner* const owner_ = MemoryOwner::current;
};

// The tracked memory of one object. The destructor gives it back. Not thread-safe.
class TrackedMemory {
 public:
  explicit TrackedMemory(MemoryCategory category) noexcept : category_(category) {}
  ~TrackedMemory() { set(0); }
  TrackedMemory(const TrackedMemory&) = delete;
  TrackedMemory& operator=(const TrackedMemory&) = delete;

  // Sets how many bytes the object uses now. Within the AllocationGuard of a request, growth needs the admission of the
  // MemoryOwner, and changes nothing without it. All other work only counts.
  void set(uint64_t bytes);
  void add(uint64_t bytes) { set(bytes_ + bytes); }
  uint64_t bytes() const noexcept { return bytes_; }

 private:
  MemoryCategory category_;
  MemoryOwner* owner_ = nullptr;
  uint64_t bytes_ = 0;
};

}  // namespace diagon
