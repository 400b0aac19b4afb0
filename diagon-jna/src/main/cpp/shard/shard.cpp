#include "shard/shard.h"

#include <set>

#include <algorithm>
#include <chrono>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "mapping/schema.h"
#include "segment/query_cache.h"
#include "shard/segment_stats.h"
#include "store/directory.h"
#include "store/page_cache.h"

namespace diagon {
namespace {

// The kernel seldom evicts a page this soon after a read. A shorter time would cost more system calls.
constexpr std::chrono::seconds kPageLifetime{10};

bool is_empty(const Segment& segment) { return segment.live_doc_count() == 0; }

}  // namespace

Shard::Shard(std::string directory, const v1::ShardConfig& config, std::shared_ptr<PageCache> cache)
    : directory_(std::move(directory)),
      cache_(std::move(cache)),
      name_{config.index_name(), config.shard_number()},
      merge_options_{{config.compression_level() == 0 ? RecordOptions().level : config.compression_level(), {}},
                     {config.index_sort().begin(), config.index_sort().end()},
                     config.reorder()},
      merge_limits_{config.max_merged_segment_bytes() == 0 ? MergeLimits().bytes : config.max_merged_segment_bytes()},
      throttle_merges_(config.throttle_merges()),
      max_buffer_bytes_(config.max_buffer_bytes() == 0 ? 64u << 20 : config.max_buffer_bytes()),
      max_docs_(config.max_docs() == 0 ? kMaxDocs : std::min(config.max_docs(), kMaxDocs)),
      query_cache_(config.caches_queries() ? std::make_shared<QueryCache>() : nullptr),
      schema_(schema_of(config)) {
  create_directories(directory_);
  Commit commit = config.has_view() ? skip_commit(directory_)
                                    : read_commit(directory_, config.committed(), cache_,
                                                  config.drop_damaged_segments() ? &dropped_segments_ : nullptr,
                                                  {config.lost_segments().begin(), config.lost_segments().end()});
  is_commit_stale_ = commit.generation == 0 || !dropped_segments_.empty();
  segments_ = std::move(commit.segments);
  for (Tombstone& tombstone : commit.tombstones) tombstones_.add(std::move(tombstone));
  next_segment_ = commit.next_segment;
  commit_generation_ = commit.generation;
  checkpoint_ = commit.checkpoint;
  committed_ = commit.checkpoint;
  generation_ = config.last_generation();
  view_ = std::make_shared<const View>(View{generation_, -1, {}});
  publish_current_locked(checkpoint_);
  committed_view_ = view_->generation;
  if (config.has_view()) install(config.view(), config.incoming());
}

// A new schema may wait for the text library, so it is built without the lock, and again if another one was faster.
void Shard::apply_mapping(const v1::IndexMapping& mapping) {
  while (true) {
    const auto current = schema();
    const bool is_newer = mapping.version() > current->mapping().version();
    if (!is_newer && !mapping.has_settings()) return;
    v1::IndexMapping next = is_newer ? mapping : current->mapping();
    *next.mutable_settings() = mapping.has_settings() ? mapping.settings() : current->settings();
    if (mapping.has_settings()) *next.mutable_derived() = mapping.derived();  // a setting turns them off
    auto built = std::make_shared<const Schema>(std::move(next), current->shared_analyzers());
    std::lock_guard lock(state_mutex_);
    if (schema_ == current) return replace_schema_locked(std::move(built));
  }
}

void Shard::apply_analysis(const v1::AnalysisSettings& analysis) {
  const auto analyzers = std::make_shared<const AnalyzerRegistry>(analysis, name_.index);
  while (true) {
    const auto current = schema();
    auto built = std::make_shared<const Schema>(current->mapping(), analyzers);
    std::lock_guard lock(state_mutex_);
    if (schema_ == current) return replace_schema_locked(std::move(built));
  }
}

// Searches resolve fields by the schema of their snapshot, so there has to be a new one.
void Shard::replace_schema_locked(std::shared_ptr<const Schema> schema) {
  clear_query_cache();  // its keys have the old schema
  auto next = std::make_shared<const ShardSnapshot>(++generation_, snapshot_->segments(), schema, name_,
                                                    recent_ordinals_, query_cache_);
  const std::lock_guard publish(snapshot_mutex_);  // event loops wait for it, so the old ones are freed afterwards
  schema_.swap(schema);
  snapshot_.swap(next);
}

void Shard::clear_query_cache() {
  if (query_cache_ != nullptr) query_cache_->clear();
}

void Shard::expire_pages() const {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(snapshot_mutex_);
  if (now - pages_expired_ <= kPageLifetime) return;
  pages_expired_ = now;
  for (const Segment& segment : snapshot_->segments()) segment.core()->file().expire_pages();
}

std::shared_ptr<const ShardSnapshot> Shard::snapshot() const {
  expire_pages();
  const std::lock_guard lock(snapshot_mutex_);
  return snapshot_;
}

std::shared_ptr<const Schema> Shard::schema() const {
  std::lock_guard lock(snapshot_mutex_);
  return schema_;
}

void Shard::check_open_locked() const {
  if (closed_) throw Error(ErrorCode::kShardNotFound, "shard is closed");
}

void Shard::check_open() const {
  const std::lock_guard lock(state_mutex_);
  check_open_locked();
}

void Shard::close() {
  is_closing_ = true;
  refresh_rate_.stop();
  for (RunningMerge& merge : merges_) merge.rate.stop();  // fails a merge that is waiting to write
  const std::scoped_lock merging(merge_mutex_, small_merge_mutex_);
  const std::lock_guard committing(commit_mutex_), installing(install_mutex_), refreshing(refresh_mutex_),
      writing(write_mutex_), state(state_mutex_);
  closed_ = true;
}

std::string Shard::next_segment_name() {
  const std::lock_guard lock(state_mutex_);
  check_open_locked();
  return new_segment_name(next_segment_++);
}

// Returns a copy of the segments. From now on, nobody changes their live documents.
std::vector<Segment> Shard::copy_segments_locked() {
  mutable_live_docs_.clear();
  return segments_;
}

void Shard::segments_changed_locked() {
  mutable_live_docs_.clear();
  counter_limit_.reset();
  has_remote_segments_ = std::ranges::any_of(segments_, &Segment::is_remote);
  segment_docs_ = frozen_ ? frozen_->buffer->documents.doc_count() : 0;
  for (const Segment& segment : segments_) segment_docs_ += segment.max_doc();
}

RecordOptions Shard::record_options(const std::vector<Segment>& segments) const {
  RecordOptions options = merge_options_.records;
  for (size_t i = 0; i < segments.size() && options.dictionary.empty(); ++i) {
    if (!segments[i].is_remote()) options.dictionary = RecordReader::dictionary_of(segments[i].core()->file());
  }
  return options;
}

bool Shard::is_buffer_full(size_t max_bytes) const noexcept {
  constexpr size_t kWorthASegment = 256 * 1024;
  return buffer_bytes_ > max_bytes || (buffer_bytes_ > kWorthASegment && native_memory::write_buffers_are_full());
}

void Shard::refresh_if_full(size_t max_bytes) {
  if (!is_buffer_full(max_bytes)) return;
  const std::lock_guard refreshing(refresh_mutex_);
  if (is_buffer_full(max_bytes)) refresh_exclusively();
}

bool Shard::refresh() {
  const std::lock_guard refreshing(refresh_mutex_);
  return refresh_exclusively();
}

bool Shard::refresh_exclusively() {
  const bool is_retry = frozen_.has_value();  // its file could not be written
  if (is_retry) write_frozen();
  std::shared_ptr<const ShardSnapshot> replaced;
  {
    const std::lock_guard writing(write_mutex_), state(state_mutex_);
    check_open_locked();
    if (buffer_->documents.doc_count() == 0) {
      if (unpublished_deletions_) {
        replaced = publish_current_locked(checkpoint_);
      } else if (checkpoint_ != view_->checkpoint) {  // only missing documents were deleted
        const std::lock_guard lock(snapshot_mutex_);
        next_view_locked(checkpoint_);
      }
      return is_retry || replaced != nullptr;
    }
    const size_t removed = buffer_->documents.removed().size();
    frozen_ = {std::exchange(buffer_, std::make_unique<Buffer>()), removed, copy_segments_locked(), checkpoint_};
    buffer_bytes_ = 0;
    unpublished_deletions_ = false;
    segments_changed_locked();
  }
  write_frozen();
  return true;
}

void Shard::write_frozen() {
  const WriteBuffer& documents = frozen_->buffer->documents;
  const std::string name = next_segment_name(), path = unfinished_path(directory_, name);
  std::shared_ptr<const SegmentCore> core;
  std::vector<uint32_t> old_to_new;
  if (frozen_->removed < documents.doc_count()) {
    FileWriter file(path, &refresh_rate_);
    SectionWriter sections(file);
    try {
      const CachePin::Pause unpinned;  // a graph may take minutes, and a pin stops the eviction for all shards
      const AllocationGuard guard(AllocationGuard::Work::kEssential);
      old_to_new = documents.write_segment(merge_options_.sort, record_options(frozen_->segments), sections);
      sections.finish();
    } catch (const std::bad_alloc&) {  // the buffer stays frozen, as on a full disk
      throw Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
    }
    file.close();
    core = std::make_shared<const SegmentCore>(name, SectionFile::map_written(path, segment_path(directory_, name)));
  }
  auto without_removed = [&](size_t count) {
    auto live = count == 0 ? nullptr : std::make_shared<BitSet>(core->max_doc(), true);
    for (uint32_t doc : std::span(documents.removed()).first(count))
      live->clear(old_to_new.empty() ? doc : old_to_new[doc]);
    return Segment(core, std::move(live));
  };
  std::optional<Frozen> finished;  // freed after the lock
  std::shared_ptr<const ShardSnapshot> replaced;
  const std::lock_guard lock(state_mutex_);
  if (core != nullptr) {
    rename_file(path, segment_path(directory_, name));
    segments_.push_back(without_removed(documents.removed().size()));
    frozen_->segments.push_back(without_removed(frozen_->removed));
  }
  finished.swap(frozen_);
  segments_changed_locked();
  // The documents that replace those deleted in the meantime are in the new buffer. So these deletions have to wait.
  replaced = unpublished_deletions_ ? publish_locked(finished->segments, finished->checkpoint)
                                    : publish_current_locked(finished->checkpoint);
}

std::shared_ptr<const ShardSnapshot> Shard::publish_current_locked(int64_t checkpoint) {
  std::erase_if(segments_, is_empty);
  segments_changed_locked();
  unpublished_deletions_ = false;
  return publish_locked(segments_, checkpoint);
}

std::shared_ptr<const ShardSnapshot> Shard::publish_locked(std::vector<Segment> segments, int64_t checkpoint) {
  std::erase_if(segments, is_empty);
  recent_ordinals_->count_snapshot();
  auto next = std::make_shared<const ShardSnapshot>(++generation_, std::move(segments), schema_, name_,
                                                    recent_ordinals_, query_cache_);
  const std::lock_guard lock(snapshot_mutex_);
  snapshot_.swap(next);
  next_view_locked(checkpoint);
  return next;
}

void Shard::next_view_locked(int64_t checkpoint) {
  view_ = std::make_shared<const View>(View{view_->generation + 1, checkpoint, snapshot_->segments()});
}

v1::EngineStats Shard::stats() const {
  v1::EngineStats stats;
  auto searchable = snapshot();
  uint64_t docs = 0, deleted = 0, mapped = 0;
  std::map<std::string, uint64_t> fielddata, completion;  // bytes by field
  for (const Segment& segment : searchable->segments()) {
    docs += segment.live_doc_count();
    deleted += segment.max_doc() - segment.live_doc_count();
    mapped += segment.core()->file().bytes().size();
    if (segment.is_remote()) stats.set_remote_bytes(stats.remote_bytes() + segment.core()->file().bytes().size());
    for (const auto& [field, bytes] : segment.core()->fields().fielddata_bytes()) fielddata[field] += bytes;
    for (const VectorField* field : segment.core()->vectors()) {
      stats.set_vectors(stats.vectors() + field->count());
      stats.set_vector_graphs(stats.vector_graphs() + field->has_graph());
      stats.set_vector_index_bytes(stats.vector_index_bytes() + field->index_bytes());
    }
    *stats.add_searchable_segments() = segment_stats(segment);
  }
  for (const auto& [name, field] : searchable->schema().fields()) {
    if (field.type != v1::COMPLETION || searchable->segments().empty()) continue;
    const std::string prefix = "i/" + name + "/";
    uint64_t& bytes = completion[name];
    for (const Segment& segment : searchable->segments()) bytes += segment.core()->file().bytes_of(prefix);
  }
  auto write = [](const std::map<std::string, uint64_t>& fields, auto* out) {
    for (const auto& [field, bytes] : fields) {
      v1::FieldBytes& one = *out->Add();
      one.set_field(field);
      one.set_bytes(bytes);
    }
  };
  add_time_ranges(*searchable, stats);
  if (query_cache_ != nullptr) query_cache_->write_stats(*stats.mutable_query_cache());
  write(fielddata, stats.mutable_fielddata());
  write(completion, stats.mutable_completion());
  stats.mutable_dropped_segments()->Add(dropped_segments_.begin(), dropped_segments_.end());
  stats.set_merge_throttled_nanos(merges_[0].rate.waited_nanos());
  stats.set_merge_bytes_per_second(static_cast<uint64_t>(merges_[0].rate.bytes_per_second()));
  stats.set_docs(docs);
  stats.set_deleted_docs(deleted);
  stats.set_segments(searchable->segment_count());
  stats.set_store_bytes(mapped);
  stats.set_mapped_bytes(mapped);
  stats.set_committed_seq_no(committed_);
  stats.set_reader_generation(searchable->generation());
  stats.set_commit_generation(commit_generation_);
  const std::lock_guard lock(state_mutex_);
  stats.set_max_seq_no(checkpoint_);
  stats.set_buffer_docs(buffer_->documents.live_count() + (frozen_ ? frozen_->buffer->documents.live_count() : 0));
  stats.set_buffer_bytes(buffer_bytes_ + (frozen_ ? frozen_->buffer->memory.bytes() : 0));
  stats.set_memory_bytes(stats.buffer_bytes());
  stats.set_merged_docs(merged_docs_);
  stats.set_merged_bytes(merged_bytes_);
  const std::vector<SegmentSize> sizes = sizes_locked();
  for (const SegmentSize& size : sizes) {
    stats.set_merging_docs(stats.merging_docs() + (size.is_merging ? size.docs : 0));
    stats.set_merging_bytes(stats.merging_bytes() + (size.is_merging ? size.bytes : 0));
  }
  for (const MergeRange& merge : due_merges(sizes, merge_limits_)) {
    stats.set_pending_merges(stats.pending_merges() + 1);
    stats.set_waiting_segments(stats.waiting_segments() + static_cast<uint32_t>(merge.end - merge.begin));
  }
  return stats;
}

}  // namespace diagon
