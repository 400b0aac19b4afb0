#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "base/hash_map.h"
#include "base/memory.h"
#include "segment/stored_fields.h"
#include "store/section_file.h"

namespace diagon {

// The deletion of a document id. It keeps the version of the id for later writes.
struct Tombstone {
  std::string id;
  DocNumbers numbers;
  int64_t millis = 0;  // time of the deletion, plus the part of index.gc_deletes above kTombstoneMillis
};

// A shard keeps a tombstone for at least this long after its `millis`. This is also the default of index.gc_deletes.
constexpr int64_t kTombstoneMillis = 60'000;

// The recent deletions of a shard. A tombstone stays when its id is written again, because older views need it. So
// callers look for a live document first. Not thread-safe.
class Tombstones {
 public:
  // Sequence numbers must not descend.
  void add(Tombstone tombstone);
  // Returns the last deletion of the id, or null.
  const Tombstone* find(std::string_view id) const;
  // Returns those with a sequence number in (after, last], in order.
  std::vector<Tombstone> between(int64_t after, int64_t last) const;
  // By ascending sequence number.
  const std::list<Tombstone>& all() const noexcept { return all_; }
  // Removes those from before this time. Returns whether there were any.
  bool prune(int64_t millis);
  // Like prune, but ends at the first one that stays.
  void prune_oldest(int64_t millis);
  void clear();
  uint64_t bytes() const noexcept { return held_.bytes(); }

 private:
  std::list<Tombstone>::iterator erase(std::list<Tombstone>::iterator tombstone);

  TrackedMemory held_{MemoryCategory::kShards};
  std::list<Tombstone> all_;
  HashMap<std::string_view, const Tombstone*> last_;
};

// Writes these sections:
//
//   tombstones     i64 for each: sequence number, version, primary term, time, end of its id in tombstone_ids
//   tombstone_ids  the ids, one after the other
void write_tombstones(const std::vector<Tombstone>& tombstones, SectionWriter& out);
// The memory that Tombstones will hold for those of the file.
uint64_t tombstone_bytes(const SectionFile& file);
// Throws kCorruptIndex if the sections are malformed.
std::vector<Tombstone> read_tombstones(const SectionFile& file);

}  // namespace diagon
