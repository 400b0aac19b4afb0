#include "shard/tombstones.h"

namespace diagon {
namespace {

struct StoredTombstone {
  DocNumbers numbers;
  int64_t millis;
  uint64_t id_end;
};

}  // namespace

void Tombstones::add(Tombstone tombstone) {
  const Tombstone& added = all_.emplace_back(std::move(tombstone));
  last_.erase(added.id);  // its key points into the older tombstone
  last_.emplace(added.id, &added);
}

const Tombstone* Tombstones::find(std::string_view id) const {
  const auto found = last_.find(id);
  return found == last_.end() ? nullptr : found->second;
}

std::vector<Tombstone> Tombstones::between(int64_t after, int64_t last) const {
  auto first_above = [this](auto at, int64_t seq_no) {
    while (at != all_.begin() && std::prev(at)->numbers.seq_no > seq_no) --at;
    return at;
  };
  if (after >= last) return {};
  const auto end = first_above(all_.end(), last);
  return {first_above(end, after), end};
}

bool Tombstones::prune(int64_t millis) {
  std::erase_if(last_, [millis](const auto& entry) { return entry.second->millis < millis; });
  return all_.remove_if([millis](const Tombstone& tombstone) { return tombstone.millis < millis; }) != 0;
}

void write_tombstones(const std::vector<Tombstone>& tombstones, SectionWriter& out) {
  std::vector<StoredTombstone> stored;
  std::string ids;
  for (const Tombstone& tombstone : tombstones) {
    ids += tombstone.id;
    stored.push_back({tombstone.numbers, tombstone.millis, ids.size()});
  }
  out.add_array("tombstones", stored);
  out.add("tombstone_ids", ids);
}

std::vector<Tombstone> read_tombstones(const SectionFile& file) {
  const Section ids = file.section("tombstone_ids");
  std::vector<Tombstone> tombstones;
  uint64_t begin = 0;
  for (const StoredTombstone& stored : file.array<StoredTombstone>("tombstones")) {
    tombstones.push_back({std::string(ids.read(begin, stored.id_end - begin)), stored.numbers, stored.millis});
    begin = stored.id_end;
  }
  return tombstones;
}

}  // namespace diagon
