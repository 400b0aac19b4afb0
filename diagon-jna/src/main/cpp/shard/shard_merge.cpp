#include <algorithm>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "shard/shard.h"
#include "store/directory.h"

namespace diagon {
namespace {

// A merge runs beside another one only if that has this many times its bytes.
constexpr uint64_t kSmallMergeRatio = 8;
// As in Lucene, smaller merges are not throttled. They are so many that they would keep the rate at its minimum.
constexpr uint64_t kMinThrottledBytes = 50 << 20;

std::vector<Segment> segments_in(const std::vector<Segment>& all, const MergeRange& range) {
  return {all.begin() + static_cast<ptrdiff_t>(range.begin), all.begin() + static_cast<ptrdiff_t>(range.end)};
}

}  // namespace

std::vector<SegmentSize> Shard::sizes_locked() const {
  std::vector<SegmentSize> sizes;
  const auto forced = forced_.lock();
  for (const Segment& segment : segments_) {
    auto has_it = [&](const RunningMerge& merge) { return std::ranges::count(merge.inputs, segment.name()) > 0; };
    const bool is_forced = forced != nullptr && std::ranges::count(*forced, segment.name(), &Segment::name) > 0;
    sizes.push_back({segment.core()->file().bytes().size(), segment.max_doc(), segment.live_doc_count(),
                     is_forced || std::ranges::any_of(merges_, has_it), segment.is_remote()});
  }
  return sizes;
}

bool Shard::merge(const MergeListener& listener, bool only_small) {
  std::unique_lock first(merge_mutex_, std::defer_lock), second(small_merge_mutex_, std::defer_lock);
  if (!only_small && first.try_lock()) return merge_next(merges_[0], throttle_merges_, listener);
  // Small merges are not throttled: they keep the number of segments low, and are soon over.
  return second.try_lock() && merge_next(merges_[1], false, listener);
}

bool Shard::merge_next(RunningMerge& running, bool throttled, const MergeListener& listener) {
  std::unique_lock lock(state_mutex_);
  check_open_locked();
  const std::vector<MergeRange> due = due_merges(sizes_locked(), merge_limits_);
  const RunningMerge& first = merges_[0];
  const uint64_t small_bytes = first.inputs.empty() ? kMinThrottledBytes : first.bytes / kSmallMergeRatio;
  if (due.empty() || (&running != &first && due[0].bytes > small_bytes)) return false;
  const std::vector<Segment> all = copy_segments_locked(), inputs = segments_in(all, due[0]);
  begin_merge_locked(running, inputs, due[0].bytes);
  if (throttled && running.bytes >= kMinThrottledBytes)
    running.rate.adapt(due.size() > 1);
  else
    running.rate.remove_limit();
  lock.unlock();
  run_merge(running, inputs, all, false, listener);
  return true;
}

void Shard::force_merge(size_t max_segments, bool only_expunge_deletes, const MergeListener& listener) {
  merges_[0].rate.remove_limit();  // the caller waits, maybe for a merge that is already running
  const std::lock_guard first(merge_mutex_);
  std::unique_lock second(small_merge_mutex_);  // the plan needs all segments
  refresh();
  if (max_segments == 0 && !only_expunge_deletes) {
    second.unlock();
    while (merge_next(merges_[0], false, listener)) {
    }
    return;
  }
  std::unique_lock lock(state_mutex_);
  const MergeLimits limits{std::max(merge_limits_.bytes, MergeLimits().bytes), merge_limits_.docs};
  const std::vector<MergeRange> merges =
      forced_merges(sizes_locked(), only_expunge_deletes ? SIZE_MAX : max_segments, limits);
  const auto all = std::make_shared<const std::vector<Segment>>(copy_segments_locked());
  forced_ = all;
  second.unlock();
  merges_[0].rate.remove_limit();
  for (const MergeRange& merge : merges) {
    const std::vector<Segment> inputs = segments_in(*all, merge);
    begin_merge_locked(merges_[0], inputs, merge.bytes);
    lock.unlock();
    run_merge(merges_[0], inputs, *all, merge_options_.reorder, listener);
    lock.lock();
  }
  lock.unlock();
}

void Shard::begin_merge_locked(RunningMerge& running, const std::vector<Segment>& inputs, uint64_t bytes) {
  running.output = new_segment_name(next_segment_++);
  for (const Segment& input : inputs) running.inputs.push_back(input.name());
  running.bytes = bytes;
}

void Shard::run_merge(RunningMerge& running, const std::vector<Segment>& inputs, const std::vector<Segment>& all,
                      bool reorder, const MergeListener& listener) {
  struct End {
    std::mutex& mutex;
    RunningMerge& merge;
    ~End() {
      const std::lock_guard lock(mutex);
      merge.inputs.clear();
    }
  } end{state_mutex_, running};
  const std::string name = running.output, path = unfinished_path(directory_, name);
  FileWriter file(path, &running.rate);
  SectionWriter sections(file);
  const DocMap doc_map = [&, local = with_local_files(inputs)] {
    const AllocationGuard guard(AllocationGuard::Work::kBackground);
    DocMap merged = merge_segments(local, {record_options(all), merge_options_.sort, reorder, schema()}, sections);
    sections.finish();
    return merged;
  }();
  file.close();
  std::shared_ptr<const ShardSnapshot> replaced;
  try {
    auto core =
        std::make_shared<const SegmentCore>(name, SectionFile::map_written(path, segment_path(directory_, name)));
    if (listener) listener(transfer(std::make_shared<const View>(View{.segments = {{core, nullptr}}}), {}));
    const std::lock_guard lock(state_mutex_);
    rename_file(path, segment_path(directory_, name));
    replace_inputs_locked(inputs, doc_map, std::move(core));
    // Searches must not see deletions before the documents that replace the deleted ones.
    if (!unpublished_deletions_ && !frozen_) replaced = publish_current_locked(view_->checkpoint);
  } catch (...) {
    remove_file(path);
    throw;
  }
}

void Shard::replace_inputs_locked(const std::vector<Segment>& inputs, const DocMap& doc_map,
                                  std::shared_ptr<const SegmentCore> core) {
  auto live = std::make_shared<BitSet>(core->max_doc(), true);
  std::optional<ptrdiff_t> position;
  for (size_t i = 0; i < inputs.size(); ++i) {
    const Segment& input = inputs[i];
    merged_docs_ += input.max_doc();
    merged_bytes_ += input.core()->file().bytes().size();
    // Apply the deletions that arrived during the merge. An input is gone if all its documents are deleted.
    const auto now = std::ranges::find(segments_, input.name(), &Segment::name);
    const bool is_gone = now == segments_.end(),
               has_changed = is_gone || now->live_doc_count() != input.live_doc_count();
    for (uint32_t word = 0; has_changed && word < (input.max_doc() + 63) / 64; ++word) {
      const uint64_t before = input.live_docs() == nullptr ? UINT64_MAX : input.live_docs()->words()[word];
      for (uint64_t lost = before & ~(is_gone ? 0 : now->live_docs()->words()[word]); lost != 0; lost &= lost - 1) {
        const uint32_t doc = word * 64 + static_cast<uint32_t>(std::countr_zero(lost));
        if (doc < input.max_doc()) live->clear(doc_map.new_doc(i, doc));
      }
    }
    if (is_gone) continue;
    if (!position) position = now - segments_.begin();
    segments_.erase(now);
  }
  const uint32_t count = live->count();
  if (count > 0)
    segments_.emplace(segments_.begin() + *position, std::move(core), count == live->size() ? nullptr : live);
  segments_changed_locked();
}

}  // namespace diagon
