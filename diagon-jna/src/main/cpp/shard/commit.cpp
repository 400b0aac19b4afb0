#include "shard/commit.h"

#include <algorithm>
#include <cstring>
#include <random>

#include "base/error.h"
#include "shard/remote_segment.h"
#include "store/directory.h"

namespace diagon {
namespace {

constexpr const char* kCommitFile = "commit";

std::string live_file(const std::string& name, uint64_t generation) {
  return name + "." + std::to_string(generation) + ".live";
}

BitSet read_live(const SectionFile& file, const SegmentCore& core) {
  auto words = file.array<uint64_t>("live");
  BitSet live(core.max_doc());
  bool fits = words.size() == live.word_count();
  if (fits && !words.empty()) {
    std::memcpy(live.words(), words.data(), words.size_bytes());
    fits = core.max_doc() % 64 == 0 || words.back() >> (core.max_doc() % 64) == 0;
  }
  if (!fits) throw Error(ErrorCode::kCorruptIndex, "live documents do not match segment [" + core.name() + "]");
  return live;
}

// Checks that new operations and segments can get numbers of their own.
bool has_valid_numbers(const Commit& commit) {
  constexpr int64_t kMaxOperations = INT64_MAX / 2;
  constexpr uint64_t kMaxSegments = 8'000'000'000;  // names have ten digits
  if (commit.checkpoint < -1 || commit.checkpoint > kMaxOperations || commit.next_segment > kMaxSegments) return false;
  uint64_t docs = 0;
  for (const Segment& segment : commit.segments) {
    if (segment_number(segment.core()->name()) >= commit.next_segment) return false;
    docs += segment.max_doc();
  }
  return docs < UINT32_MAX;  // a replay may exceed kMaxDocs
}

struct SegmentEntry {
  uint64_t live_generation, live_docs, position;
};

std::vector<std::pair<std::string, SegmentEntry>> segment_entries(const SectionFile& commit) {
  std::vector<std::pair<std::string, SegmentEntry>> entries;
  for (std::string_view name : commit.children("segment/"))
    entries.emplace_back(segment_name_of(segment_file(std::string(name))),
                         commit.value<SegmentEntry>("segment/" + std::string(name)));
  std::ranges::stable_sort(entries, {}, [](const auto& entry) { return entry.second.position; });
  return entries;
}

// A local segment has only its name.
v1::ViewFile file_of(const SectionFile& commit, const std::string& name) {
  v1::ViewFile file;
  if (!file.ParseFromString(std::string(commit.section("remote/" + name).read())))
    fail_corrupt("the location of a segment is malformed [" + name + "]");
  file.set_name(segment_file(name));
  return file;
}

std::span<const int64_t> head_of(const SectionFile& commit, const std::string& path) {
  commit.verify();
  const auto head = commit.array<int64_t>("head");
  if (head.size() != 3) fail_corrupt("commit is malformed [" + path + "]");
  return head;
}

Segment read_segment(const std::string& directory, const v1::ViewFile& stored, uint64_t live_generation,
                     const std::shared_ptr<PageCache>& cache) {
  const std::string name = segment_name_of(stored.name());
  auto core = stored.has_location()
                  ? open_remote(cache, stored)
                  : std::make_shared<const SegmentCore>(name, SectionFile::map(segment_path(directory, name)));
  std::shared_ptr<const BitSet> live;
  if (live_generation != 0) {
    auto file = SectionFile::map(directory + "/" + live_file(name, live_generation));
    live = std::make_shared<const BitSet>(read_live(*file, *core));
  }
  Segment segment(core, std::move(live));
  core->mark_committed({live_generation, segment.max_doc() - segment.live_doc_count()});
  return segment;
}

Commit read(const std::string& directory, bool required, const std::shared_ptr<PageCache>& cache,
            std::vector<std::string>* dropped, const std::set<std::string>& lost) {
  Commit commit;
  std::string path = directory + "/" + kCommitFile;
  if (!file_exists(path)) {
    if (required) throw Error(ErrorCode::kCorruptIndex, "commit is missing [" + path + "]");
    return commit;
  }
  auto file = SectionFile::map(path);
  const auto head = head_of(*file, path);
  commit.generation = static_cast<uint64_t>(head[0]);
  commit.next_segment = static_cast<uint64_t>(head[1]);
  commit.checkpoint = head[2];
  std::vector<v1::ViewFile> remote;
  for (std::string_view name : file->children("remote/")) remote.push_back(file_of(*file, std::string(name)));
  std::erase_if(remote, [&](const v1::ViewFile& segment) { return lost.contains(segment.name()); });
  load_heads(cache, remote);
  for (const auto& [name, entry] : segment_entries(*file)) {
    try {
      if (lost.contains(segment_file(name))) throw Error(ErrorCode::kCorruptIndex, "it is beyond repair");
      Segment segment = read_segment(directory, file_of(*file, name), entry.live_generation, cache);
      if (dropped != nullptr && !segment.is_remote()) segment.core()->verify();
      commit.segments.push_back(std::move(segment));
    } catch (const Error& error) {
      if (dropped == nullptr || error.code() != ErrorCode::kCorruptIndex) throw;
      dropped->push_back("[" + std::to_string(entry.live_docs) + "] documents of segment [" + name +
                         "]: " + error.what());
    }
  }
  commit.tombstones = read_tombstones(*file);
  if (!has_valid_numbers(commit)) throw Error(ErrorCode::kCorruptIndex, "commit is malformed [" + path + "]");
  return commit;
}

std::set<std::string> files_of(const Commit& commit) {
  std::set<std::string> files{kCommitFile};
  for (const Segment& segment : commit.segments) {
    const std::string& name = segment.core()->name();
    if (!segment.is_remote()) files.insert(segment_file(name));
    if (const uint64_t generation = segment.core()->committed_deletions().generation)
      files.insert(live_file(name, generation));
  }
  return files;
}

void remove_others(const std::string& directory, const std::vector<std::string>& listed,
                   const std::set<std::string>& files, const std::vector<std::string_view>& endings) {
  for (const std::string& name : listed) {
    bool ours =
        std::any_of(endings.begin(), endings.end(), [&](std::string_view ending) { return name.ends_with(ending); });
    if (ours && !files.contains(name)) remove_file(directory + "/" + name);
  }
}

}  // namespace

constexpr uint64_t kFirstSegment = 1'000'000'000;  // names have the same length, so that they sort by number
std::string random_file_id() {
  std::random_device random;
  std::string id;
  for (uint64_t bits = uint64_t{random()} << 32 | random(); id.size() < 16; bits >>= 4)
    id += "0123456789abcdef"[bits % 16];
  return id;
}

std::string new_segment_name(uint64_t number, const std::string& id) {
  return "s" + std::to_string(kFirstSegment + number) + "-" + id;
}

std::string segment_file(const std::string& name) { return name + ".seg"; }

std::string segment_name_of(std::string_view file) {
  if (file.size() != 32 || file[0] != 's' || file.find_first_not_of("0123456789", 1) != 11 || file[11] != '-' ||
      file.find_first_not_of("0123456789abcdef", 12) != 28 || !file.ends_with(".seg"))
    fail_corrupt("the name of a segment is malformed");
  return std::string(file.substr(0, 28));
}

uint64_t segment_number(const std::string& name) { return std::stoull(name.substr(1)) - kFirstSegment; }
std::string segment_path(const std::string& directory, const std::string& name) {
  return directory + "/" + segment_file(name);
}
std::string unfinished_path(const std::string& directory, const std::string& name) {
  return directory + "/" + name + ".tmp";
}

Commit read_commit(const std::string& directory, bool required, const std::shared_ptr<PageCache>& cache,
                   std::vector<std::string>* dropped, const std::set<std::string>& lost) {
  Commit commit = read(directory, required, cache, dropped, lost);
  if (dropped == nullptr || dropped->empty())
    remove_others(directory, list_directory(directory), files_of(commit), {".seg", ".live", ".tmp"});
  return commit;
}

v1::ShardView describe_commit(const std::string& directory) {
  v1::ShardView view;
  view.set_checkpoint(-1);
  const std::string path = directory + "/" + kCommitFile;
  if (!file_exists(path)) return view;
  const auto file = SectionFile::map(path);
  const auto head = head_of(*file, path);
  view.set_generation(static_cast<uint64_t>(head[0]));
  view.set_checkpoint(head[2]);
  for (const auto& [name, entry] : segment_entries(*file)) {
    v1::ViewFile& segment = *view.add_segments() = file_of(*file, name);
    segment.set_live_docs(static_cast<uint32_t>(entry.live_docs));
    if (entry.live_generation != 0) segment.set_live_file(live_file(name, entry.live_generation));
  }
  return view;
}

Commit skip_commit(const std::string& directory) {
  const v1::ShardView view = describe_commit(directory);
  std::set<std::string> files;
  for (const v1::ViewFile& file : view.segments()) {
    if (!file.has_location()) files.insert(file.name());
  }
  remove_others(directory, list_directory(directory), files, {".seg", ".tmp"});
  Commit commit;
  commit.generation = view.generation();
  return commit;
}

void remove_unused(const std::string& directory, const std::vector<std::string>& listed, const Commit& commit,
                   const std::vector<Segment>& segments) {
  std::set<std::string> files = files_of(commit);
  for (const Segment& segment : segments) {
    if (!segment.is_remote()) files.insert(segment_file(segment.name()));
  }
  remove_others(directory, listed, files, {".seg", ".live"});
}

void write_commit(const std::string& directory, const Commit& commit) {
  SectionWriter out;
  std::vector<int64_t> head{static_cast<int64_t>(commit.generation), static_cast<int64_t>(commit.next_segment),
                            commit.checkpoint};
  out.add_array("head", head);
  std::vector<SegmentCore::CommittedDeletions> deletions;
  for (const Segment& segment : commit.segments) {
    const std::string& name = segment.core()->name();
    if (segment.is_remote())
      out.add("remote/" + name, describe(*segment.core()).SerializeAsString());
    else if (!segment.core()->committed())
      sync_file(segment_path(directory, name));
    auto& [generation, count] = deletions.emplace_back(segment.core()->committed_deletions());
    if (const uint32_t deleted = segment.max_doc() - segment.live_doc_count(); deleted != count) {  // it only grows
      generation = commit.generation;
      count = deleted;
      const BitSet live = segment.copy_live_docs();
      SectionWriter bits;
      bits.add("live", {reinterpret_cast<const char*>(live.words()), live.word_count() * sizeof(uint64_t)});
      const std::string path = directory + "/" + live_file(name, generation);
      write_file(path, bits.finish());
      sync_file(path);
    }
    out.add_value("segment/" + name, SegmentEntry{generation, segment.live_doc_count(), deletions.size() - 1});
  }
  write_tombstones(commit.tombstones, out);
  sync_directory(directory);  // makes the names of the new files durable
  replace_file(directory, kCommitFile, out.finish());
  for (size_t i = 0; i < deletions.size(); ++i) commit.segments[i].core()->mark_committed(deletions[i]);
}

}  // namespace diagon
