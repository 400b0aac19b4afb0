#include "base/memory.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <map>
#include <mutex>
#include <new>

#include "base/allocation_guard.h"

namespace diagon {
namespace {

std::atomic<uint64_t> used[kMemoryCategories];
std::atomic<uint64_t> memory_limit{0};

uint64_t max_maps_of_kernel() {
  uint64_t count = 0;
  return std::ifstream("/proc/sys/vm/max_map_count") >> count ? count : 65'530;
}
std::atomic<uint64_t> map_count{0};
std::atomic<uint64_t> maps_limit{max_maps_of_kernel() / 10 * 9};

struct OwningGroup {
  MemoryOwner::Held held{};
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

void set_max_maps(uint64_t count) noexcept { maps_limit = count; }
uint64_t max_maps() noexcept { return maps_limit.load(std::memory_order_relaxed); }

}  // namespace native_memory

MemoryOwner& MemoryOwner::of(int64_t group, std::string_view index) {
  const std::lock_guard lock(owners_mutex);
  auto& [held, indices] = owning_groups[group];
  MemoryOwner& owner = indices[std::hash<std::string_view>()(index) % indices.size()];
  if (owner.of_group_ == nullptr) {
    owner.of_group_ = &held;
    owner.group_ = group;
  }
  return owner;
}

uint64_t MemoryOwner::bytes_of(int64_t group) noexcept {
  const std::lock_guard lock(owners_mutex);
  const auto found = owning_groups.find(group);
  return found == owning_groups.end() ? 0 : found->second.held[kBytes].load();
}

void MemoryOwner::admit(MemoryCategory category, uint64_t wanted) const {
  admit(kBytes, wanted, category == MemoryCategory::kOrdinals ? 2 : 4);
  if (category == MemoryCategory::kWriteBuffers) admit(kMaps, 0, 4);
}

void MemoryOwner::admit(Resource resource, uint64_t wanted, uint64_t factor_of_index) const {
  const uint64_t limit = resource == kBytes ? native_memory::limit() : native_memory::max_maps();
  const uint64_t total = resource == kBytes ? native_memory::total() : map_count.load();
  const uint64_t left_by_index = (held_[resource] + wanted) / factor_of_index;
  const uint64_t needed = ((*of_group_)[resource] + wanted + left_by_index) / 4 * 5;
  if (limit == 0 || total + needed <= limit) return;
  // Replicas and replays can take a group above its share. Only that group is refused for it.
  uint64_t others = 0;
  const std::lock_guard lock(owners_mutex);
  for (const auto& [key, group] : owning_groups) {
    if (&group.held != of_group_) others += std::min(group.held[resource].load(), limit / 5 * 4);
  }
  if (others + needed > limit) throw std::bad_alloc();
}

void MemoryOwner::admit_within_limit(uint64_t wanted) {
  const uint64_t limit = native_memory::limit();
  if (current == nullptr || current->group_ == 0 || limit == 0) return;
  if ((*current->of_group_)[kBytes] + wanted > limit) throw std::bad_alloc();
}

void MemoryOwner::add(Resource resource, uint64_t amount) noexcept {
  held_[resource].fetch_add(amount, std::memory_order_relaxed);
  (*of_group_)[resource].fetch_add(amount, std::memory_order_relaxed);
}

TrackedMap::TrackedMap() {
  if (map_count++ >= native_memory::max_maps()) {
    --map_count;
    throw std::bad_alloc();
  }
  if (owner_ != nullptr) owner_->add(MemoryOwner::kMaps, 1);
}

TrackedMap::~TrackedMap() {
  --map_count;
  if (owner_ != nullptr) owner_->add(MemoryOwner::kMaps, -uint64_t{1});
}

void TrackedMemory::set(uint64_t bytes) {
  using enum MemoryCategory;
  if (owner_ == nullptr && (category_ == kWriteBuffers || category_ == kOrdinals || category_ == kShards)) {
    if (bytes_ == 0) owner_ = MemoryOwner::current;
    if (owner_ == nullptr && category_ == kShards) return;  // a file or a mapping that no shard has
  }
  if (owner_ != nullptr && bytes > bytes_ && AllocationGuard::is_in_request()) owner_->admit(category_, bytes - bytes_);
  // If the object shrinks, the difference wraps around, and adding it subtracts.
  if (owner_ != nullptr) owner_->add(MemoryOwner::kBytes, bytes - bytes_);
  used[static_cast<uint32_t>(category_)].fetch_add(bytes - bytes_, std::memory_order_relaxed);
  bytes_ = bytes;
}

}  // namespace diagon
