// The uses of a view: a commit, a transfer to a replica, and its installation there.

#include <algorithm>
#include <chrono>

#include "base/error.h"
#include "mapping/schema.h"
#include "shard/remote_segment.h"
#include "shard/shard.h"
#include "store/directory.h"

namespace diagon {
namespace {

int64_t wall_millis() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

// Whether the commit point and the files of live documents are present and intact. They take one bit for each document.
bool has_intact_commit(const std::string& directory, const std::vector<Segment>& segments) {
  try {
    const std::vector<std::string> names = list_directory(directory);
    for (const Segment& segment : segments) {
      bool is_missing = segment.core()->committed_deletions().generation != 0;
      for (const std::string& name : names) {
        if (!name.starts_with(segment.name()) || !name.ends_with(".live")) continue;
        SectionFile::map(directory + "/" + name)->verify();
        is_missing = false;
      }
      if (is_missing) return false;
    }
    return describe_commit(directory).generation() > 0;
  } catch (const Error&) {
    return false;
  }
}

}  // namespace

std::shared_ptr<const View> Shard::view() const {
  const std::lock_guard lock(snapshot_mutex_);
  return view_;
}

int64_t Shard::commit(const View& view) {
  const std::lock_guard committing(commit_mutex_);
  const bool is_intact = has_intact_commit(directory_, view.segments);
  std::unique_lock state(state_mutex_);
  check_open_locked();
  if (view.generation < committed_view_) return committed_;
  if (!is_intact) {  // the memory has their content, so this commit writes all of them again
    is_commit_stale_ = true;
    for (const Segment& segment : view.segments) {
      if (segment.core()->committed()) segment.core()->mark_committed({});
    }
  }
  is_commit_stale_ |= tombstones_.prune(wall_millis() - kTombstoneMillis);
  if (view.generation == committed_view_ && !is_commit_stale_) return committed_;
  const Commit commit{commit_generation_ + 1, next_segment_, view.checkpoint, view.segments,
                      tombstones_.between(-1, view.checkpoint)};
  state.unlock();
  write_commit(directory_, commit);
  commit_generation_ = commit.generation;
  committed_ = commit.checkpoint;
  committed_view_ = view.generation;
  is_commit_stale_ = false;

  // A segment gets its final name and joins segments_ under one lock. So a listed file that is not there now is unused.
  const std::lock_guard removing(install_mutex_);
  const std::vector<std::string> listed = list_directory(directory_);
  state.lock();
  std::vector<Segment> used = copy_segments_locked();
  used.insert(used.end(), view_->segments.begin(), view_->segments.end());
  if (frozen_) used.insert(used.end(), frozen_->segments.begin(), frozen_->segments.end());
  state.unlock();
  remove_unused(directory_, listed, commit, used);
  return committed_;
}

std::shared_ptr<const ViewTransfer> Shard::transfer(std::shared_ptr<const View> view, const View& base) const {
  std::vector<std::string> upcoming;
  std::unique_lock state(state_mutex_);
  const std::vector<Tombstone> tombstones = tombstones_.between(base.checkpoint, view->checkpoint);
  for (const Segment& segment : segments_) {
    if (std::ranges::find(view->segments, segment.name(), &Segment::name) == view->segments.end())
      upcoming.push_back(segment_file(segment.core()->name()));
  }
  for (const RunningMerge& merge : merges_) {
    if (!merge.inputs.empty()) upcoming.push_back(segment_file(merge.output));
  }
  state.unlock();
  return std::make_shared<const ViewTransfer>(std::move(view), base, tombstones, schema()->mapping().version(),
                                              upcoming);
}

void Shard::install(const v1::ShardView& description, const std::string& incoming) {
  const std::lock_guard installing(install_mutex_);
  std::unique_lock state(state_mutex_);
  check_open_locked();
  if (checkpoint_ != view_->checkpoint) throw Error(ErrorCode::kIllegalState, "shard has writes of its own");
  const std::shared_ptr<const View> current = view_;
  const bool has_base = description.base_generation() != 0;
  tombstones_.prune_oldest(wall_millis() - kTombstoneMillis);
  const uint64_t replaced_bytes = has_base ? 0 : tombstones_.bytes();
  state.unlock();

  const auto deletions =
      description.has_deletions() ? SectionFile::map(incoming + "/" + description.deletions().name()) : nullptr;
  // A refusal fails the copy, so a view that adds no tombstones and no segments always passes.
  const uint64_t added_bytes = deletions == nullptr ? 0 : tombstone_bytes(*deletions);
  if (added_bytes > replaced_bytes) MemoryOwner::admit_within_limit(added_bytes - replaced_bytes);
  std::vector<Tombstone> tombstones = deletions == nullptr ? std::vector<Tombstone>() : read_tombstones(*deletions);
  std::vector<std::shared_ptr<const SegmentCore>> cores;
  std::vector<v1::ViewFile> remote;
  for (const v1::ViewFile& file : description.segments()) {
    if (cores.emplace_back(adopt_segment(incoming, file, find_segment(current->segments, file.name()))) == nullptr)
      remote.push_back(file);
  }
  load_heads(cache_, remote);
  std::vector<Segment> segments;
  for (const v1::ViewFile& file : description.segments()) {
    auto core = cores[segments.size()];
    if (core == nullptr) {
      MemoryOwner::admit_within_limit();
      core = open_remote(cache_, file);
    }
    const Segment* known = has_base ? find_segment(current->segments, file.name()) : nullptr;
    Segment base = known != nullptr ? *known : Segment(core, nullptr);
    base.replace_core(core);
    segments.push_back(deletions == nullptr ? base : with_deletions(base, *deletions));
    if (segments.back().live_doc_count() != file.live_docs())
      throw Error(ErrorCode::kIllegalState, "deletions do not match the base of the view [" + file.name() + "]");
  }

  std::shared_ptr<const ShardSnapshot> replaced;
  const std::lock_guard lock(state_mutex_);
  if (!has_base) tombstones_.clear();
  for (Tombstone& tombstone : tombstones) tombstones_.add(std::move(tombstone));
  for (const Segment& segment : segments)
    next_segment_ = std::max(next_segment_, segment_number(segment.core()->name()) + 1);
  segments_.swap(segments);
  checkpoint_ = description.checkpoint();
  replaced = publish_current_locked(checkpoint_);
}

// An existing file stays, because the last commit may name it and the received one is not synced. A remote segment
// follows the view, because the blob that an earlier primary has named may be deleted.
std::shared_ptr<const SegmentCore> Shard::adopt_segment(const std::string& incoming, const v1::ViewFile& file,
                                                        const Segment* known) const {
  if (known != nullptr && !known->is_remote()) return known->core();
  const std::string name = segment_name_of(file.name()), path = segment_path(directory_, name);
  const bool is_received = !file.has_location() && file_exists(segment_path(incoming, name));
  if (known != nullptr && !is_received)
    return !file.has_location() || *known->core()->file().remote() == blob_range(file) ? known->core() : nullptr;
  if (!file_exists(path)) {
    if (file.has_location()) return nullptr;
    rename_file(segment_path(incoming, name), path);
  }
  MemoryOwner::admit_within_limit();
  return std::make_shared<const SegmentCore>(name, SectionFile::map(path));
}

}  // namespace diagon
