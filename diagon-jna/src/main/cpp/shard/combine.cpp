#include "shard/combine.h"

#include <algorithm>
#include <bit>

#include "base/hash_map.h"
#include "base/utf8.h"
#include "shard/commit.h"
#include "shard/remote_segment.h"
#include "store/directory.h"

namespace diagon {
namespace {

uint32_t mix(uint32_t block) { return std::rotl(block * 0xcc9e2d51u, 15) * 0x1b873593u; }

std::shared_ptr<const BitSet> routed_documents(const Segment& segment, const v1::CombineRequest& request) {
  auto live = std::make_shared<BitSet>(segment.copy_live_docs());
  const StoredFieldsReader& stored = segment.core()->stored();
  const int64_t slots = request.routing_shards();
  for (uint32_t doc = 0; slots > 0 && doc < segment.max_doc(); ++doc) {
    const std::string routing = stored.routing(doc);
    int64_t slot = (routing_hash(routing.empty() ? stored.ids().id(doc) : routing) % slots + slots) % slots;
    if (slot < request.first_slot() || slot >= request.end_slot()) live->clear(doc);
  }
  return live;
}

}  // namespace

int32_t routing_hash(std::string_view utf8) {
  uint32_t hash = 0, units = 0, block = 0;
  auto add = [&](uint32_t unit) {
    block |= unit << (units % 2 * 16);
    if (++units % 2 != 0) return;
    hash = std::rotl(hash ^ mix(block), 13) * 5 + 0xe6546b64u;
    block = 0;
  };
  for (size_t at = 0; at < utf8.size();) {
    char32_t c;
    at = decode_utf8(utf8, at, c);
    if (c > 0xFFFF) add(0xD800 + ((c - 0x10000) >> 10));
    add(c > 0xFFFF ? 0xDC00 + (c & 0x3FF) : c);
  }
  hash ^= mix(block) ^ (2 * units);
  hash = (hash ^ hash >> 16) * 0x85ebca6bu;
  hash = (hash ^ hash >> 13) * 0xc2b2ae35u;
  return static_cast<int32_t>(hash ^ hash >> 16);
}

void combine(const v1::CombineRequest& request, const std::shared_ptr<PageCache>& cache) {
  create_directories(request.directory());
  Commit combined;
  combined.generation = 1;
  for (const std::string& directory : request.source_directories()) {
    Commit source = read_commit(directory, true, cache);
    combined.checkpoint = std::max(combined.checkpoint, source.checkpoint);
    std::ranges::move(source.tombstones, std::back_inserter(combined.tombstones));
    for (const Segment& segment : source.segments) {
      const CachePin pin;
      auto live = routed_documents(segment, request);
      if (live->count() == 0) continue;
      const std::string name =
          new_segment_name(combined.next_segment++, segment.name().substr(segment.name().find('-') + 1));
      const std::string path = segment_path(request.directory(), name);
      v1::ViewFile file = describe(*segment.core());
      file.set_name(segment_file(name));
      if (!segment.is_remote()) link_file(segment_path(directory, segment.name()), path);
      combined.segments.emplace_back(segment.is_remote()
                                         ? open_remote(cache, file)
                                         : std::make_shared<const SegmentCore>(name, SectionFile::map(path)),
                                     live->count() == live->size() ? nullptr : live);
    }
  }
  uint64_t docs = 0;
  for (const Segment& segment : combined.segments) docs += segment.max_doc();
  if (docs > kMaxDocs)
    reject_argument("number of documents in the shard cannot exceed [" + std::to_string(kMaxDocs) + "]");
  std::ranges::stable_sort(combined.tombstones, {}, [](const Tombstone& each) { return each.numbers.seq_no; });
  HashSet<std::string> seen;  // a split gives each shard all tombstones, and a shrink needs one for each id
  const auto older = std::remove_if(combined.tombstones.rbegin(), combined.tombstones.rend(),
                                    [&](const Tombstone& each) { return !seen.insert(each.id).second; });
  combined.tombstones.erase(combined.tombstones.begin(), older.base());
  write_commit(request.directory(), combined);
}

}  // namespace diagon
