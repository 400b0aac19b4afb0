#include "base/memory.h"

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <new>

#include "base/allocation_guard.h"

namespace diagon {
namespace {

std::atomic<uint64_t> used[kMemoryCategories];
std::atomic<uint64_t> memory_limit{0};

struct OwningGroup {
  std::atomic<uint64_t> bytes{0};
  std::array<MemoryOwner, 256> indices;  // by the hash of their name, so a deleted index leaves nothing
};
std::mutex owners_mutex;
auto& owning_groups = *new std::map<int64_t, OwningGroup>;  // threads may outlive static objects

}  // namespace

namespace native_memory {

uint64_t bytes(MemoryCategory category) noexcept {
  return used[static_cast<uint32_t>(category)].load(std::memory_order_relaxed);
}

uint64_t total() noexcept {
  uint64_t sum = 0;
  for (const auto& category : used) sum += category.load(std::memory_order_relaxed);
  return sum;
}

void set_limit(uint64_t bytes) noexcept { memory_limit = bytes; }
uint64_t limit() noexcept { return memory_limit.load(std::memory_order_relaxed); }

bool write_buffers_are_full() noexcept { return limit() != 0 && bytes(MemoryCategory::kWriteBuffers) > limit() / 4; }

}  // namespace native_memory

MemoryOwner& MemoryOwner::of(int64_t group, std::string_view index) {
  const std::lock_guard lock(owners_mutex);
  auto& [bytes, indices] = owning_groups[group];
  MemoryOwner& owner = indices[std::hash<std::string_view>()(index) % indices.size()];
  if (owner.of_group_ == nullptr) owner.of_group_ = &bytes;
  return owner;
}

uint64_t MemoryOwner::bytes_of(int64_t group) noexcept {
  const std::lock_guard lock(owners_mutex);
  const auto found = owning_groups.find(group);
  return found == owning_groups.end() ? 0 : found->second.bytes.load();
}

void MemoryOwner::admit(MemoryCategory category, uint64_t wanted) const {
  const uint64_t limit = native_memory::limit();
  const uint64_t left_by_index = (bytes_ + wanted) / (category == MemoryCategory::kOrdinals ? 2 : 4);
  const uint64_t needed = (*of_group_ + wanted + left_by_index) / 4 * 5;
  if (limit == 0 || native_memory::total() + needed <= limit) return;
  // Replicas and replays can take a group above its share. Only that group is refused for it.
  uint64_t others = 0;
  const std::lock_guard lock(owners_mutex);
  for (const auto& [key, group] : owning_groups) {
    if (&group.bytes != of_group_) others += std::min(group.bytes.load(), limit / 5 * 4);
  }
  if (others + needed > limit) throw std::bad_alloc();
}

void MemoryOwner::add(uint64_t bytes) noexcept {
  bytes_.fetch_add(bytes, std::memory_order_relaxed);
  of_group_->fetch_add(bytes, std::memory_order_relaxed);
}

void TrackedMemory::set(uint64_t bytes) {
  using enum MemoryCategory;
  if (owner_ == nullptr && (category_ == kWriteBuffers || category_ == kOrdinals || category_ == kShards)) {
    if (bytes_ == 0) owner_ = MemoryOwner::current;
    if (owner_ == nullptr && category_ == kShards) return;  // a file or a mapping that no shard has
  }
  if (owner_ != nullptr && bytes > bytes_ && AllocationGuard::is_in_request()) owner_->admit(category_, bytes - bytes_);
  // If the object shrinks, the difference wraps around, and adding it subtracts.
  if (owner_ != nullptr) owner_->add(bytes - bytes_);
  used[static_cast<uint32_t>(category_)].fetch_add(bytes - bytes_, std::memory_order_relaxed);
  bytes_ = bytes;
}

}  // namespace diagon
