#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/event_loop.h"
#include "base/memory.h"
#include "columns/column.h"

namespace diagon {

// Numbers the distinct terms of the ordinal columns of several segments, in ascending order. It may keep the terms of
// removed segments. Immutable.
class GlobalOrdinals {
 public:
  // Takes one column per segment, or null if a segment does not have the field. If only one segment has it, its
  // ordinals are the global ones, and its column must outlive this.
  //
  // `earlier` may be null. Otherwise only its own terms and those of new columns are read. If these have no new terms,
  // the maps of the other columns are shared with it.
  explicit GlobalOrdinals(const std::vector<const Column*>& columns, const GlobalOrdinals* earlier = nullptr);

  uint32_t size() const noexcept { return terms_.size(); }
  const TermDictionary& terms() const noexcept { return terms_; }
  // Maps the ordinals of a segment to global ordinals. Null if they are the same.
  const uint32_t* of_segment(size_t segment) const noexcept {
    const Map* map = maps_[segment].get();
    return map == nullptr || map->ordinals.empty() ? nullptr : map->ordinals.data();
  }
  // Whether it is valid without its columns.
  bool owns_terms() const noexcept { return file_ != nullptr; }

 private:
  struct Map {
    Map(uint64_t column_id, std::vector<uint32_t> global);

    uint64_t column;
    std::vector<uint32_t> ordinals;  // empty if they are the global ones
    TrackedMemory held{MemoryCategory::kOrdinals};
  };

  // Reads the terms of `earlier`, and of the columns that have no map of it yet.
  void merge(const std::vector<const Column*>& columns, const GlobalOrdinals* earlier);

  std::shared_ptr<const SectionFile> file_;
  TermDictionary terms_;
  std::vector<std::shared_ptr<const Map>> maps_;  // by segment
  TrackedMemory held_{MemoryCategory::kOrdinals};
};

// The latest global ordinals of each field of a shard, from which the next snapshot derives its own. Thread-safe.
class RecentOrdinals {
 public:
  std::shared_ptr<const GlobalOrdinals> build(std::string_view field, const std::vector<const Column*>& columns);
  // Call for each new snapshot. Drops the ordinals that no search has needed for a long time.
  void count_snapshot();

 private:
  struct Entry {
    std::shared_ptr<const GlobalOrdinals> ordinals;
    uint32_t age;  // in snapshots
  };

  std::mutex mutex_;
  std::map<std::string, Entry, std::less<>> fields_;
  TrackedMemory names_{MemoryCategory::kOrdinals};
};

// The global ordinals of one snapshot, by field. They are built on first use, and kept as long as the snapshot. They
// need 4 bytes per term and segment, and a copy of the terms. A build has no deadline, so the first search may exceed
// its timeout. With one, searches with a short timeout would begin the build again and again. Thread-safe.
class GlobalOrdinalsCache {
 public:
  explicit GlobalOrdinalsCache(std::shared_ptr<RecentOrdinals> recent = nullptr) : recent_(std::move(recent)) {}

  template <typename F>
  const GlobalOrdinals& get(std::string_view field, F&& columns_of) const {
    const std::vector<const Column*> columns = columns_of(field);
    const Key key(field, std::ranges::count(columns, nullptr));
    const auto lock = EventLoop::lock_or_leave(mutex_);
    auto found = fields_.find(key);
    if (found != fields_.end()) return *found->second;
    auto built = recent_ == nullptr ? std::make_shared<const GlobalOrdinals>(columns) : recent_->build(field, columns);
    names_.add(field.size());
    return *fields_.emplace(key, std::move(built)).first->second;
  }

 private:
  // The field, and the number of segments without its column. Fielddata adds columns later.
  using Key = std::pair<std::string, int64_t>;

  const std::shared_ptr<RecentOrdinals> recent_;
  mutable std::mutex mutex_;
  mutable std::map<Key, std::shared_ptr<const GlobalOrdinals>> fields_;
  mutable TrackedMemory names_{MemoryCategory::kOrdinals};
};

}  // namespace diagon
