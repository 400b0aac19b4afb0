#include "shard/shard.h"

#include <algorithm>
#include <chrono>

#include "base/error.h"
#include "mapping/schema.h"
#include "store/directory.h"

namespace diagon {
namespace {

constexpr int64_t kTombstoneMillis = 60'000;

int64_t wall_millis() {
  using namespace std::chrono;
  return duration_cast<milliseconds>(system_clock::now().time_since_epoch()).count();
}

}  // namespace

Shard::Shard(std::string directory, const v1::ShardConfig& config)
    : directory_(std::move(directory)),
      name_{config.index_name(), config.shard_number()},
      merge_options_{config.compression_level() == 0 ? 3 : config.compression_level(),
                     {config.index_sort().begin(), config.index_sort().end()},
                     config.reorder()},
      throttle_merges_(config.throttle_merges()),
      max_buffer_bytes_(config.max_buffer_bytes() == 0 ? 64u << 20 : config.max_buffer_bytes()),
      max_merged_bytes_(config.max_merged_segment_bytes() == 0 ? uint64_t{5} << 30 : config.max_merged_segment_bytes()),
      schema_(schema_of(config)) {
  create_directories(directory_);
  Commit commit = read_commit(directory_, config.committed(), config.remote(),
                              config.drop_damaged_segments() ? &dropped_segments_ : nullptr);
  uncommitted_ = !dropped_segments_.empty();
  segments_ = std::move(commit.segments);
  tombstones_ = std::move(commit.tombstones);
  next_segment_ = commit.next_segment;
  commit_generation_ = commit.generation;
  checkpoint_ = commit.checkpoint;
  committed_ = commit.checkpoint;
  max_seq_no_ = commit.max_seq_no;
  publish_snapshot_locked();
}

void Shard::apply_mapping(const v1::IndexMapping& mapping) {
  std::lock_guard lock(write_mutex_);
  const bool is_newer = mapping.version() > schema_->mapping().version();
  if (!is_newer && !mapping.has_settings()) return;
  v1::IndexMapping next = is_newer ? mapping : schema_->mapping();
  *next.mutable_settings() = mapping.has_settings() ? mapping.settings() : schema_->settings();
  if (mapping.has_settings()) *next.mutable_derived() = mapping.derived();  // a setting turns them off
  replace_schema_locked(std::make_shared<const Schema>(std::move(next), schema_->shared_analyzers()));
}

void Shard::apply_analysis(const v1::AnalysisSettings& analysis) {
  auto analyzers = std::make_shared<const AnalyzerRegistry>(analysis, name_.index);
  std::lock_guard lock(write_mutex_);
  replace_schema_locked(std::make_shared<const Schema>(schema_->mapping(), std::move(analyzers)));
}

// Searches resolve fields by the schema of their snapshot, so there has to be a new one.
void Shard::replace_schema_locked(std::shared_ptr<const Schema> schema) {
  std::lock_guard publish(snapshot_mutex_);
  schema_ = std::move(schema);
  snapshot_ = std::make_shared<const ShardSnapshot>(++generation_, snapshot_->segments(), schema_, name_);
}

std::shared_ptr<const ShardSnapshot> Shard::snapshot() const {
  std::lock_guard lock(snapshot_mutex_);
  return snapshot_;
}

std::shared_ptr<const Schema> Shard::schema() const {
  std::lock_guard lock(snapshot_mutex_);
  return schema_;
}

void Shard::check_open() const {
  if (closed_) throw Error(ErrorCode::kShardNotFound, "shard is closed");
}

void Shard::close() {
  merge_rate_.stop();  // fails a merge that is waiting to write
  std::scoped_lock all(merge_mutex_, commit_mutex_, write_mutex_);
  closed_ = true;
}

bool Shard::refresh() {
  std::lock_guard lock(write_mutex_);
  return refresh_locked();
}

std::string Shard::next_segment_name_locked() { return segment_name(next_segment_++); }

// Returns a copy of the segments. From now on, nobody changes their live documents.
std::vector<Segment> Shard::copy_segments_locked() {
  mutable_live_docs_.clear();
  return segments_;
}

bool Shard::refresh_locked() {
  check_open();
  if (buffer_.doc_count() == 0 && !unpublished_deletions_) return false;
  if (buffer_.live_count() > 0) {
    std::string name = next_segment_name_locked(), path = segment_path(directory_, name);
    FileWriter file(path);
    SectionWriter sections(file);
    BitSet live = buffer_.write_segment(merge_options_.sort, sections);
    sections.finish();
    file.close();
    auto core = std::make_shared<const SegmentCore>(name, SectionFile::map(path));
    bool whole = live.count() == live.size();
    segments_.emplace_back(std::move(core), whole ? nullptr : std::make_shared<const BitSet>(std::move(live)));
  }
  buffer_.clear();
  update_buffer_size_locked();
  publish_snapshot_locked();
  return true;
}

void Shard::update_buffer_size_locked() {
  buffer_docs_ = buffer_.live_count();
  buffer_bytes_ = buffer_.memory_bytes();
  buffer_memory_.set(buffer_bytes_);
}

void Shard::publish_snapshot_locked() {
  std::erase_if(segments_, [](const Segment& segment) { return segment.live_doc_count() == 0; });
  unpublished_deletions_ = false;
  auto segments = copy_segments_locked();
  std::lock_guard lock(snapshot_mutex_);
  snapshot_ = std::make_shared<const ShardSnapshot>(++generation_, std::move(segments), schema_, name_);
}

int64_t Shard::flush() {
  std::lock_guard one(commit_mutex_);
  Commit commit;
  {
    std::lock_guard lock(write_mutex_);
    refresh_locked();
    if (!uncommitted_ && checkpoint_ == committed_ && commit_generation_ > 0) return committed_;
    int64_t oldest = wall_millis() - kTombstoneMillis;
    std::erase_if(tombstones_, [&](const auto& entry) {
      return entry.second.millis < oldest && entry.second.seq_no <= checkpoint_;
    });
    commit.generation = commit_generation_ + 1;
    commit.next_segment = next_segment_;
    commit.checkpoint = checkpoint_;
    commit.max_seq_no = max_seq_no_;
    commit.segments = copy_segments_locked();
    commit.tombstones = tombstones_;
    uncommitted_ = false;
  }
  try {
    write_commit(directory_, commit);
  } catch (...) {
    std::lock_guard lock(write_mutex_);
    uncommitted_ = true;
    throw;
  }
  std::lock_guard lock(write_mutex_);
  commit_generation_ = commit.generation;
  committed_ = commit.checkpoint;
  remove_unused(directory_, commit, segments_);
  return committed_;
}

void Shard::verify() const {
  std::lock_guard one(commit_mutex_);
  verify_commit(directory_, commit_generation_ > 0);
}

static uint64_t live_nested_docs(const Segment& segment) {
  const std::vector<NestedDocuments>& all = segment.core()->nested();
  uint64_t count = 0;
  for (const NestedDocuments& nested : all) {
    count += nested.parents.size();
    if (segment.live_docs() == nullptr) continue;
    std::vector<const NestedDocuments*> around;
    for (auto* outer = find_outer(all, nested.path); outer != nullptr; outer = find_outer(all, outer->path))
      around.push_back(outer);
    for (uint32_t doc : nested.parents) {
      for (const NestedDocuments* outer : around) doc = outer->parents[doc];
      count -= segment.live_docs()->get(doc) ? 0 : 1;
    }
  }
  return count;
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
    for (const auto& [field, bytes] : segment.core()->fields().fielddata_bytes()) fielddata[field] += bytes;
    for (const auto& [name, field] : searchable->schema().fields()) {
      if (field.type == v1::COMPLETION) completion[name] += segment.core()->file().bytes_of("i/" + name + "/");
    }
    for (const VectorField* field : segment.core()->vectors()) {
      stats.set_vectors(stats.vectors() + field->count());
      stats.set_vector_graphs(stats.vector_graphs() + (field->graph().links != nullptr));
      stats.set_vector_index_bytes(stats.vector_index_bytes() + field->index_bytes());
    }
    v1::SegmentStats& one = *stats.add_searchable_segments();
    one.set_generation(segment_number(segment.core()->name()));
    one.set_docs(segment.live_doc_count());
    one.set_deleted_docs(segment.max_doc() - segment.live_doc_count());
    one.set_bytes(segment.core()->file().bytes().size());
    one.set_nested_docs(live_nested_docs(segment));
    one.set_committed(segment.core()->committed());
  }
  auto write = [](const std::map<std::string, uint64_t>& fields, auto* out) {
    for (const auto& [field, bytes] : fields) {
      v1::FieldBytes& one = *out->Add();
      one.set_field(field);
      one.set_bytes(bytes);
    }
  };
  write(fielddata, stats.mutable_fielddata());
  write(completion, stats.mutable_completion());
  stats.mutable_dropped_segments()->Add(dropped_segments_.begin(), dropped_segments_.end());
  stats.set_merged_docs(merged_docs_);
  stats.set_merged_bytes(merged_bytes_);
  stats.set_merging_docs(merging_docs_);
  stats.set_merging_bytes(merging_bytes_);
  stats.set_merge_throttled_nanos(merge_rate_.waited_nanos());
  stats.set_merge_bytes_per_second(static_cast<uint64_t>(merge_rate_.bytes_per_second()));
  stats.set_docs(docs);
  stats.set_deleted_docs(deleted);
  stats.set_segments(searchable->segment_count());
  stats.set_store_bytes(mapped);
  stats.set_buffer_docs(buffer_docs_);
  stats.set_buffer_bytes(buffer_bytes_);
  stats.set_memory_bytes(buffer_bytes_);
  stats.set_mapped_bytes(mapped);
  stats.set_max_seq_no(max_seq_no_);
  stats.set_committed_seq_no(committed_);
  stats.set_reader_generation(searchable->generation());
  stats.set_commit_generation(commit_generation_);
  stats.set_pending_merges(choose_merge(searchable->segments(), max_merged_bytes_).empty() ? 0 : 1);
  return stats;
}

}  // namespace diagon
