#include "shard/tombstones.h"

#include <algorithm>

namespace diagon {
namespace {

struct StoredTombstone {
  DocNumbers numbers;
  int64_t millis;
  uint64_t id_end;
};

// A tombstone takes 150 bytes and its id. The rest leaves room for the copies of a commit or a transfer.
uint64_t bytes_with_copies(uint64_t count, uint64_t id_bytes) { return 192 * count + 3 * id_bytes; }

}  // namespace

void Tombstones::add(Tombstone tombstone) {
  held_.add(bytes_with_copies(1, tombstone.id.size()));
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

std::list<Tombstone>::iterator Tombstones::erase(std::list<Tombstone>::iterator tombstone) {
  if (find(tombstone->id) == &*tombstone) last_.erase(tombstone->id);
  held_.set(held_.bytes() - std::min(held_.bytes(), bytes_with_copies(1, tombstone->id.size())));
  return all_.erase(tombstone);
}

bool Tombstones::prune(int64_t millis) {
  const size_t before = all_.size();
  for (auto each = all_.begin(); each != all_.end();) each = each->millis < millis ? erase(each) : std::next(each);
  return all_.size() != before;
}

void Tombstones::prune_oldest(int64_t millis) {
  while (!all_.empty() && all_.front().millis < millis) erase(all_.begin());
}

void Tombstones::clear() {
  while (!all_.empty()) erase(all_.begin());
}

void write_tombstones(const std::vector<Tombstone>& tombstones, SectionWriter& out) {
  uint64_t id_end = 0;
  out.begin("tombstones");
  for (const Tombstone& tombstone : tombstones) {
    const StoredTombstone stored{tombstone.numbers, tombstone.millis, id_end += tombstone.id.size()};
    out.append({reinterpret_cast<const char*>(&stored), sizeof(stored)});
  }
  out.end();
  out.begin("tombstone_ids");
  for (const Tombstone& tombstone : tombstones) out.append(tombstone.id);
  out.end();
}

uint64_t tombstone_bytes(const SectionFile& file) {
  return bytes_with_copies(file.section("tombstones").size() / sizeof(StoredTombstone),
                           file.section("tombstone_ids").size());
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
