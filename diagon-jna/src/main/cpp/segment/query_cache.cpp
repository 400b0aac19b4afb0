#include "segment/query_cache.h"

#include <algorithm>
#include <mutex>

#include "base/memory.h"
#include "diagon/v1/shard.pb.h"
#include "segment/segment.h"

namespace diagon {

struct QueryCache::Shared {
  std::mutex mutex;
  std::list<Filter> filters;  // the most recently used first
  TrackedMemory memory{MemoryCategory::kQueryCache};
};

QueryCache::Shared& QueryCache::shared() {
  static auto& all = *new Shared;  // searches may still run while the process exits
  return all;
}

uint64_t QueryCache::max_bytes() noexcept {
  return native_memory::limit() == 0 ? uint64_t{64} << 20 : native_memory::limit() / 10;
}

std::vector<QueryCache::Slot> QueryCache::find(const Key& key, std::span<const Segment> segments) {
  const std::lock_guard lock(shared().mutex);
  std::list<Filter>& all = shared().filters;
  if (const auto known = filters_.find(key); known != filters_.end()) {
    all.splice(all.begin(), all, known->second);
  } else if (std::ranges::find(recent_, key[0]) != recent_.end()) {
    std::list<Filter> added{{this, key}};  // if an allocation fails, neither the list nor the map has it
    filters_.emplace(key, added.begin());
    all.splice(all.begin(), added);
  } else {
    recent_[next_recent_++ % recent_.size()] = key[0];
    misses_ += segments.size();
    return {};
  }
  std::vector<Slot>& slots = all.front().slots;
  std::erase_if(slots, [](const Slot& slot) { return slot.segment.expired(); });
  // The slots take the order of the segments, so the next search finds each at once.
  for (size_t i = 0; i < segments.size(); ++i) {
    size_t at = i;
    const auto& core = segments[i].core();
    while (at < slots.size() && (core.owner_before(slots[at].segment) || slots[at].segment.owner_before(core))) ++at;
    if (at == slots.size()) slots.push_back({core, std::make_shared<std::atomic<double>>(0)});
    if (at != i) std::swap(slots[i], slots[at]);
    ++(slots[i].matches != nullptr ? hits_ : misses_);
  }
  std::vector<Slot> found(slots.begin(), slots.begin() + std::ssize(segments));
  recount(all.front());
  evict();
  return found;
}

void QueryCache::put(const Key& key, const Slot& filled) {
  const std::lock_guard lock(shared().mutex);
  const auto known = filters_.find(key);
  if (known == filters_.end()) return;
  Filter& filter = *known->second;
  const auto slot = std::ranges::find(filter.slots, filled.spent, &Slot::spent);
  if (slot == filter.slots.end() || slot->matches != nullptr) return;
  *slot = filled;
  ++added_sets_;
  recount(filter);
  evict();
}

void QueryCache::clear() {
  const std::lock_guard lock(shared().mutex);
  while (!filters_.empty()) erase(filters_.begin()->second);
}

void QueryCache::write_stats(v1::QueryCacheStats& out) const {
  const std::lock_guard lock(shared().mutex);
  out.set_bytes(bytes_);
  out.set_hits(hits_);
  out.set_misses(misses_);
  out.set_sets(sets_);
  out.set_evictions(added_sets_ - sets_);
}

void QueryCache::recount(Filter& filter) {
  constexpr uint64_t kSlotBytes = 256;  // with a share of its filter
  uint64_t bytes = 0, sets = 0;
  for (const Slot& slot : filter.slots) {
    bytes += kSlotBytes + slot.bytes;
    sets += slot.matches != nullptr;
  }
  // Negative differences wrap around.
  shared().memory.add(bytes - filter.bytes);
  bytes_ += bytes - std::exchange(filter.bytes, bytes);
  sets_ += sets - std::exchange(filter.sets, sets);
}

void QueryCache::erase(std::list<Filter>::iterator filter) {
  filter->slots.clear();
  recount(*filter);
  filters_.erase(filter->key);
  shared().filters.erase(filter);
}

void QueryCache::evict() {
  constexpr size_t kMaxFilters = 10'000;
  std::list<Filter>& all = shared().filters;
  while (all.size() > kMaxFilters || shared().memory.bytes() > max_bytes()) all.back().cache->erase(--all.end());
}

}  // namespace diagon
