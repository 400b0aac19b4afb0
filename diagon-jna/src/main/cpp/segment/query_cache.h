#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <span>
#include <vector>

namespace diagon {

class DocSet;       // query/scorers/doc_set.h
class Segment;      // segment/segment.h
class SegmentCore;  // segment/segment.h
namespace v1 {
class QueryCacheStats;
}

// Keeps the matches of repeated filters in the segments of one shard, including deleted documents. So they stay valid
// as long as their segment. query/cached_filter.h decides which filters to keep. Thread-safe.
//
// The caches of all shards share their limits, and evict the filter that was used least recently.
class QueryCache {
 public:
  // A cryptographic hash of a filter and of everything else that decides its matches.
  using Key = std::array<uint64_t, 4>;
  // One filter in one segment.
  struct Slot {
    std::weak_ptr<const SegmentCore> segment;
    // The work that searches have spent on the filter, as a share of the work to list all its matches.
    std::shared_ptr<std::atomic<double>> spent;
    std::shared_ptr<const DocSet> matches{};  // null: not cached
    uint64_t bytes = 0;                       // of the matches
  };

  // For all shards together.
  static uint64_t max_bytes() noexcept;

  QueryCache() = default;
  QueryCache(const QueryCache&) = delete;
  ~QueryCache() { clear(); }

  // Returns a slot for each segment, or none if no recent search had the filter.
  std::vector<Slot> find(const Key& key, std::span<const Segment> segments);
  // Keeps the matches of a slot from `find`, unless the filter was evicted since.
  void put(const Key& key, const Slot& filled);
  void clear();
  void write_stats(v1::QueryCacheStats& out) const;

 private:
  struct Filter {
    QueryCache* cache;
    Key key;
    std::vector<Slot> slots{};
    uint64_t bytes = 0, sets = 0;  // as last counted
  };
  struct Shared;

  static Shared& shared();
  // These need the shared mutex, and so do all members.
  void recount(Filter& filter);
  void erase(std::list<Filter>::iterator filter);
  static void evict();

  std::map<Key, std::list<Filter>::iterator> filters_;
  // A ring with the first words of the last unknown keys. So filters that never repeat evict nothing.
  std::array<uint64_t, 256> recent_{};
  size_t next_recent_ = 0;
  uint64_t bytes_ = 0, sets_ = 0, added_sets_ = 0, hits_ = 0, misses_ = 0;
};

}  // namespace diagon
