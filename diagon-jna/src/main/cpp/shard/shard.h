#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/memory.h"
#include "diagon/v1/shard.pb.h"
#include "diagon/v1/write.pb.h"
#include "segment/merger.h"
#include "segment/segment.h"
#include "segment/write_buffer.h"
#include "shard/commit.h"
#include "shard/logged_definition.h"
#include "shard/merge_policy.h"
#include "shard/prepared_batch.h"
#include "shard/view.h"
#include "store/rate_limiter.h"

namespace diagon {

// One shard on disk. Thread-safe.
//
// Documents are parsed without a lock, and added to the buffer one at a time. A refresh freezes the buffer, and writes
// its segment while writes go on in a new one. Gets wait only for the lookup of an id. Searches use snapshots, so they
// never wait.
//
// A replica only installs the views of its primary. It may begin to write at any time, without being reopened.
class Shard {
 public:
  // Gets a merged segment before a view has it, so that replicas can copy it. The merge waits for the call.
  using MergeListener = std::function<void(std::shared_ptr<const ViewTransfer>)>;

  // With remote segments, all calls but merges and download_file need a CachePin, and all may throw RemoteFailure.
  Shard(std::string directory, const v1::ShardConfig& config, std::shared_ptr<PageCache> cache = nullptr);

  void apply_mapping(const v1::IndexMapping& mapping);
  // Replaces the analyzers. Documents that are in the index keep their terms.
  void apply_analysis(const v1::AnalysisSettings& analysis);
  // Parses the documents for a later write. It also writes a full buffer, so that the write does not have to.
  std::shared_ptr<PreparedBatch> prepare(v1::WriteBatch batch, QueryIndexer index_query = nullptr);
  // Without index_query, percolator fields are not indexed. `prepared` may be null.
  v1::WriteBatchResult write(v1::WriteBatch batch, QueryIndexer index_query = nullptr,
                             PreparedBatch* prepared = nullptr);
  // Ignores `refresh`, which the caller does.
  v1::GetResponse get(const v1::GetRequest& request) const;
  bool refresh();
  std::shared_ptr<const View> view() const;
  // Makes a view of this shard durable, and returns the checkpoint of the commit. A commit deletes the files of earlier
  // views, so no other one may run between view() and this call.
  int64_t commit(const View& view);
  std::shared_ptr<const ViewTransfer> transfer(std::shared_ptr<const View> view, const View& base) const;
  // Replaces the view by one of the primary, whose base is the current view or none. The directory `incoming` has the
  // files that the current view lacks, unless they have a location. After a failure the view is unchanged.
  void install(const v1::ShardView& description, const std::string& incoming);
  // Makes the local segments remote that have a location in the view. The next commit deletes their files. Returns
  // whether there were any.
  bool release_files(const v1::ShardView& uploaded);
  // Makes the newest remote segment local. Returns whether there was one.
  bool download_file();
  // Opens the segments again that have fielddata of this field, or of any if it is empty. All their fielddata ends with
  // the snapshots that still use it.
  void clear_fielddata(const std::string& field);
  void clear_query_cache();

  // Runs one merge that is due, and returns whether there was one. Beside another merge, also a forced one, it runs
  // only a much smaller one. With only_small it never begins a large one.
  bool merge(const MergeListener& listener = nullptr, bool only_small = false);
  void force_merge(size_t max_segments, bool only_expunge_deletes, const MergeListener& listener = nullptr);
  // For a search. Like a get, it first expires the pages if their time is over; see Pages.
  std::shared_ptr<const ShardSnapshot> snapshot() const;
  std::shared_ptr<const Schema> schema() const;
  v1::EngineStats stats() const;
  // Waits for a running merge and commit. Later calls fail, and nothing changes the files any more.
  void close();

 private:
  // What is known of a document id.
  struct DocVersion {
    bool exists = false;            // as a live document
    bool known = false;             // exists, or was deleted recently
    DocNumbers numbers{-2, -1, 0};  // UNASSIGNED and NOT_FOUND
  };
  struct Buffer {
    WriteBuffer documents;
    std::shared_ptr<const Schema> logged;  // of the last WriteResult.definition
    TrackedMemory memory{MemoryCategory::kWriteBuffers};
  };
  // A buffer whose segment is being written, and the shard as of the moment at which it was frozen.
  struct Frozen {
    std::unique_ptr<Buffer> buffer;
    size_t removed;  // documents of the buffer
    std::vector<Segment> segments;
    int64_t checkpoint;
  };
  struct SegmentDoc {
    size_t segment;
    uint32_t doc;
  };
  struct RunningMerge {
    std::vector<std::string> inputs;  // their names; empty: none is running
    uint64_t bytes = 0;               // of their live documents
    std::string output;
    RateLimiter rate;
  };
  // The documents of one write.
  struct Parsing {
    PreparedBatch* prepared;
    QueryIndexer index_query;
    ParsedDocuments own;
    // The last schema with new fields. The rejected documents of a batch mostly need the same one.
    std::shared_ptr<const Schema> extended{}, extended_from{};
    std::string extension{};
  };

  // ---- shard_write.cpp ----
  // Returns false if the mapping lacks fields of the document.
  bool apply(v1::WriteOperation& operation, const v1::WriteBatch& batch, Parsing& parsing, v1::WriteResult& result,
             v1::IndexMapping& missing);
  const StoredDocument* find_buffered_locked(std::string_view id) const;
  std::optional<SegmentDoc> find_in_segments_locked(const IdKey& id) const;
  // Ignores a tombstone whose `millis` are not after `expired_millis`.
  DocVersion find_version_locked(std::string_view id, int64_t expired_millis) const;
  void remove_locked(std::string_view id);
  void answer(const v1::GetRequest::Document& wanted, bool realtime, v1::GetResponse::Document& answer) const;

  // ---- shard.cpp ----
  bool is_buffer_full(size_t max_bytes) const noexcept;
  void refresh_if_full(size_t max_bytes);
  // These two need refresh_mutex_.
  bool refresh_exclusively();
  void write_frozen();
  // Return the snapshot that they replace. Its last reference may unmap files, so the caller drops it after its locks.
  std::shared_ptr<const ShardSnapshot> publish_locked(std::vector<Segment> segments, int64_t checkpoint);
  std::shared_ptr<const ShardSnapshot> publish_current_locked(int64_t checkpoint);
  // Needs snapshot_mutex_ too.
  void next_view_locked(int64_t checkpoint);
  void replace_schema_locked(std::shared_ptr<const Schema> schema);
  void segments_changed_locked();
  std::vector<Segment> copy_segments_locked();
  RecordOptions record_options(const std::vector<Segment>& segments) const;
  std::string next_segment_name();
  void expire_pages() const;
  void check_open_locked() const;
  void check_open() const;

  // ---- shard_views.cpp ----
  // Returns null if the segment has to be read from its location.
  std::shared_ptr<const SegmentCore> adopt_segment(const std::string& incoming, const v1::ViewFile& file,
                                                   const Segment* known) const;

  // ---- shard_remote.cpp ----
  // Returns the path of a temporary file.
  std::string download_copy(const SegmentCore& remote) const;
  std::vector<Segment> with_local_files(std::vector<Segment> segments) const;
  // Needs install_mutex_.
  void replace_core(const std::shared_ptr<const SegmentCore>& core);
  // Loads the pages that the lookups of the ids need, so that no thread waits for a bucket under a lock.
  void load_ids(const std::vector<IdKey>& ids) const;

  // ---- shard_merge.cpp ----
  std::vector<SegmentSize> sizes_locked() const;
  bool merge_next(RunningMerge& running, bool throttled, const MergeListener& listener);
  void begin_merge_locked(RunningMerge& running, const std::vector<Segment>& inputs, uint64_t bytes);
  void run_merge(RunningMerge& running, const std::vector<Segment>& inputs, const std::vector<Segment>& all,
                 bool reorder, const MergeListener& listener);
  void replace_inputs_locked(const std::vector<Segment>& inputs, const DocMap& doc_map,
                             std::shared_ptr<const SegmentCore> core);

  const std::string directory_;
  const std::shared_ptr<PageCache> cache_;
  const ShardName name_;
  const MergeOptions merge_options_;
  const MergeLimits merge_limits_;
  const bool throttle_merges_;
  const size_t max_buffer_bytes_;
  const uint64_t max_docs_;
  const std::shared_ptr<QueryCache> query_cache_;  // may be null

  // The locks, in the order in which they are taken.
  std::mutex merge_mutex_;             // held by the thread of merges_[0], which may be forced
  std::mutex small_merge_mutex_;       // held by the thread of merges_[1]
  mutable std::mutex commit_mutex_;    // one commit at a time
  std::mutex install_mutex_;           // keeps a commit from deleting a file that install() uses
  std::mutex refresh_mutex_;           // one refresh at a time
  std::mutex write_mutex_;             // one operation at a time; guards the fields of buffer_
  mutable std::mutex state_mutex_;     // guards the stored documents of the buffers, and the members down to closed_
  mutable std::mutex snapshot_mutex_;  // guards schema_, snapshot_ and view_, whose changes need state_mutex_ too

  std::unique_ptr<Buffer> buffer_ = std::make_unique<Buffer>();
  std::optional<Frozen> frozen_;
  std::vector<Segment> segments_;  // with all deletions
  uint64_t segment_docs_ = 0;      // also deleted and frozen ones
  // The live documents of segments that no snapshot and no merge shares, so that they can be changed in place. Cleared
  // whenever segments_ is copied.
  std::unordered_map<const SegmentCore*, std::shared_ptr<BitSet>> mutable_live_docs_;
  // No segment has an id with this stem and a counter of at least this limit. New generated ids need no other lookup.
  mutable std::optional<std::pair<std::string, uint64_t>> counter_limit_;
  bool unpublished_deletions_ = false;  // segments_ or frozen_ has deletions that searches must not see yet
  Tombstones tombstones_;
  int64_t checkpoint_ = -1;  // the last operation
  uint64_t next_segment_ = 0;
  std::array<RunningMerge, 2> merges_;
  std::weak_ptr<const std::vector<Segment>> forced_;  // the segments that a running force_merge has found
  uint64_t merged_docs_ = 0, merged_bytes_ = 0;       // the inputs of all finished merges
  uint64_t generation_ = 0;
  bool closed_ = false;

  LoggedDefinition logged_;    // the last WriteResult.definition; guarded by write_mutex_
  LoggedDefinition replayed_;  // the last WriteOperation.definition; no other write runs beside a replay

  RateLimiter refresh_rate_;  // has no limit, and only ends a long refresh when the shard closes
  std::atomic<bool> is_closing_{false}, has_remote_segments_{false};
  std::atomic<uint64_t> buffer_bytes_{0};
  std::atomic<uint64_t> commit_generation_{0};
  std::atomic<int64_t> committed_{-1};
  uint64_t committed_view_ = 0;                // its generation; guarded by commit_mutex_, like the next member
  bool is_commit_stale_ = false;               // the same view needs a new commit
  std::vector<std::string> dropped_segments_;  // see ShardConfig.drop_damaged_segments
  const std::shared_ptr<RecentOrdinals> recent_ordinals_ = std::make_shared<RecentOrdinals>();
  std::shared_ptr<const Schema> schema_;
  std::shared_ptr<const ShardSnapshot> snapshot_;
  std::shared_ptr<const View> view_ = std::make_shared<const View>();  // has the segments of snapshot_
  mutable std::chrono::steady_clock::time_point pages_expired_ = std::chrono::steady_clock::now();
};

// Calls `get` for the documents of the request, up to its max_source_bytes.
using DocumentGetter = std::function<void(const v1::GetRequest::Document&, v1::GetResponse::Document&)>;
v1::GetResponse answer_gets(const v1::GetRequest& request, const DocumentGetter& get);
// Writes a document into the response of a get, or the failure of its version check.
void answer_get(const v1::GetRequest::Document& wanted, StoredDocument found, v1::GetResponse::Document& answer);

}  // namespace diagon
