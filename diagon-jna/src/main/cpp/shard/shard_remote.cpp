// Moves the segments of a shard between its directory and a bucket, or opens them again. Their content and their
// deletions stay the same. Each opening needs admission, because readers may keep the segment that it replaces.

#include "shard/commit.h"
#include "shard/remote_segment.h"
#include "shard/shard.h"
#include "store/directory.h"

namespace diagon {

bool Shard::release_files(const v1::ShardView& uploaded) {
  const auto current = view();
  std::vector<v1::ViewFile> files;
  for (const v1::ViewFile& file : uploaded.segments()) {
    const Segment* segment = find_segment(current->segments, file.name());
    if (file.has_location() && segment != nullptr && !segment->is_remote()) files.push_back(file);
  }
  load_heads(cache_, files);
  for (const v1::ViewFile& file : files) {
    MemoryOwner::admit_within_limit();
    const auto core = open_remote(cache_, file);
    const std::lock_guard installing(install_mutex_);
    replace_core(core);
  }
  return !files.empty();
}

bool Shard::download_file() {
  const auto current = view();
  const auto newest =
      std::find_if(current->segments.rbegin(), current->segments.rend(), std::mem_fn(&Segment::is_remote));
  if (newest == current->segments.rend()) return false;
  MemoryOwner::admit_within_limit();
  const std::string &name = newest->core()->name(), path = segment_path(directory_, name);
  const std::string copy = download_copy(*newest->core());
  try {
    sync_file(copy);  // it may replace a file of the last commit
    const std::lock_guard installing(install_mutex_);
    check_open();
    rename_file(copy, path);
    replace_core(std::make_shared<const SegmentCore>(name, SectionFile::map(path)));
  } catch (...) {
    remove_file(copy);
    throw;
  }
  return true;
}

void Shard::clear_fielddata(const std::string& field) {
  auto is_loaded = [&field](const SegmentFields& fields) {
    const auto loaded = fields.fielddata_bytes();
    return field.empty() ? !loaded.empty() : loaded.contains(field);
  };
  const auto before = view();
  for (const Segment& segment : before->segments) {
    const SegmentCore& old = *segment.core();
    if (!is_loaded(old.fields()) && std::ranges::none_of(old.nested(), is_loaded, &NestedDocuments::fields)) continue;
    MemoryOwner::admit_within_limit();
    auto core = segment.is_remote() ? open_remote(cache_, describe(old)) : nullptr;  // may wait for a bucket
    const std::lock_guard installing(install_mutex_);
    check_open();
    const auto current = view();
    if (std::ranges::count(current->segments, segment.core(), &Segment::core) == 0) continue;
    if (core == nullptr)
      core = std::make_shared<const SegmentCore>(old.name(), SectionFile::map(segment_path(directory_, old.name())));
    if (old.committed()) core->mark_committed({});  // the next commit writes its deletions again
    replace_core(core);
  }
}

std::string Shard::download_copy(const SegmentCore& remote) const {
  const std::string path = unfinished_path(directory_, random_file_id());
  download(remote, path, [this] {
    if (is_closing_) throw Error(ErrorCode::kShardNotFound, "shard is closed");
  });
  return path;
}

// A merge would pin all its pages, and displace those of searches. The copies need as much disk as its result.
std::vector<Segment> Shard::with_local_files(std::vector<Segment> segments) const {
  for (Segment& segment : segments) {
    if (!segment.is_remote()) continue;
    const std::string path = download_copy(*segment.core());
    const auto file = SectionFile::map(path);
    remove_file(path);
    segment.replace_core(std::make_shared<const SegmentCore>(segment.core()->name(), file));
  }
  return segments;
}

void Shard::replace_core(const std::shared_ptr<const SegmentCore>& core) {
  std::shared_ptr<const ShardSnapshot> replaced;
  // A write looks its id up twice. The second lookup must find its pages loaded, because it cannot fail any more.
  const std::lock_guard refreshing(refresh_mutex_), writing(write_mutex_), state(state_mutex_);
  check_open_locked();
  auto replace_in = [&core](std::vector<Segment>& segments) {
    if (const auto found = std::ranges::find(segments, core->name(), &Segment::name); found != segments.end())
      found->replace_core(core);
  };
  std::vector<Segment> searchable = view_->segments;
  replace_in(searchable);
  replace_in(segments_);
  if (frozen_) replace_in(frozen_->segments);
  segments_changed_locked();
  replaced = publish_locked(std::move(searchable), view_->checkpoint);
}

void Shard::load_ids(const std::vector<IdKey>& ids) const {
  const auto current = view();
  // A read takes several ids, so that a cold batch throws a bounded number of exceptions.
  const size_t parts = std::min<size_t>(ids.size(), 128);
  auto read = [&](size_t i) {
    const Segment& segment = current->segments[i / parts];
    for (size_t at = i % parts; segment.is_remote() && at < ids.size(); at += parts) {
      const StoredFieldsReader& stored = segment.core()->stored();
      if (ids[at].counter != 0 && ids[at].counter >= stored.ids().counter_limit(ids[at])) continue;
      if (const auto doc = stored.ids().find(ids[at])) stored.numbers(*doc);
    }
  };
  load_in_rounds(current->segments.size() * parts, read);
}

}  // namespace diagon
