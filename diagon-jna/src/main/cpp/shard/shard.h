#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "analysis/library_tokens.h"
#include "base/memory.h"
#include "diagon/v1/shard.pb.h"
#include "diagon/v1/write.pb.h"
#include "segment/index_sort.h"
#include "segment/merger.h"
#include "segment/segment.h"
#include "segment/write_buffer.h"
#include "shard/commit.h"
#include "store/rate_limiter.h"

namespace diagon {

// One shard on disk. Thread-safe. Writes, refreshes and the beginning and end of merges and commits exclude each other.
// Searches use snapshots, so they never wait for any of these.
class Shard {
 public:
  Shard(std::string directory, const v1::ShardConfig& config);

  void apply_mapping(const v1::IndexMapping& mapping);
  // Replaces the analyzers. Documents that are in the index keep their terms.
  void apply_analysis(const v1::AnalysisSettings& analysis);
  // Asks the text library for the tokens of the documents. Takes no lock.
  std::shared_ptr<const PreparedTokens> prepare(const v1::WriteBatch& batch) const;
  // Without index_query, percolator fields are not indexed. Without tokens, it prepares them first.
  v1::WriteBatchResult write(v1::WriteBatch batch, QueryIndexer index_query = nullptr,
                             std::shared_ptr<const PreparedTokens> tokens = nullptr);
  v1::GetResponse get(const v1::GetRequest& request);
  bool refresh();
  // Commits all operations. Returns the sequence number up to which every operation is in the commit.
  int64_t flush();
  bool merge();
  void force_merge(size_t max_segments, bool only_expunge_deletes);
  std::shared_ptr<const ShardSnapshot> snapshot() const;
  std::shared_ptr<const Schema> schema() const;
  v1::EngineStats stats() const;
  void verify() const;
  // Waits for a running merge and commit. Later calls fail, and nothing changes the files any more.
  void close();

 private:
  // What is known of a document id.
  struct DocVersion {
    bool exists = false;   // as a live document
    bool known = false;    // exists, or was deleted recently
    int64_t seq_no = -2;   // UNASSIGNED
    int64_t version = -1;  // NOT_FOUND
    int64_t primary_term = 0;
  };

  DocVersion find_version(std::string_view id) const;
  void check_version(const v1::WriteOperation& operation, const DocVersion& current) const;
  // Returns false if the mapping lacks fields of the document. Moves the source out of the operation.
  bool apply(v1::WriteOperation& operation, const v1::WriteBatch& batch, QueryIndexer index_query,
             v1::WriteResult& result, v1::IndexMapping& missing);
  void remove_from_segments(std::string_view id);
  void mark_processed(int64_t seq_no);
  bool refresh_locked();
  void refresh_if_full_locked();
  void update_buffer_size_locked();
  void publish_snapshot_locked();
  void replace_schema_locked(std::shared_ptr<const Schema> schema);
  std::vector<Segment> copy_segments_locked();
  std::string next_segment_name_locked();
  void check_open() const;
  bool merge_next(bool throttled);
  bool merge_into_one(const std::vector<Segment>& inputs, bool reorder);
  void replace_inputs_locked(const std::vector<Segment>& inputs, const DocMap& doc_map,
                             std::shared_ptr<const SegmentCore> core);
  std::optional<StoredDocument> find_document(const v1::GetRequest::Document& wanted, bool realtime,
                                              std::unique_lock<std::mutex>& lock) const;

  const std::string directory_;
  const ShardName name_;
  const MergeOptions merge_options_;
  const bool throttle_merges_;
  const size_t max_buffer_bytes_;
  const uint64_t max_merged_bytes_;

  mutable std::mutex write_mutex_;
  WriteBuffer buffer_;
  std::vector<Segment> segments_;  // with all deletions
  // The live documents of segments that no snapshot and no merge shares, so that they can be changed in place. Cleared
  // whenever segments_ is copied.
  std::unordered_map<const SegmentCore*, std::shared_ptr<BitSet>> mutable_live_docs_;
  // The inputs of all merges, those of the running one, and the size of buffer_. Atomic, so that statistics do not
  // wait.
  std::atomic<uint64_t> merged_docs_{0}, merged_bytes_{0}, merging_docs_{0}, merging_bytes_{0};
  std::atomic<uint64_t> buffer_docs_{0};
  std::atomic<uint64_t> buffer_bytes_{0};
  TrackedMemory buffer_memory_{MemoryCategory::kWriteBuffers};
  bool unpublished_deletions_ = false;  // segments_ has deletions that searches do not see yet
  std::map<std::string, Tombstone, std::less<>> tombstones_;
  std::atomic<int64_t> max_seq_no_{-1};
  int64_t checkpoint_ = -1;
  std::set<int64_t> processed_ahead_;  // processed operations above the checkpoint
  uint64_t next_segment_ = 0;
  std::atomic<uint64_t> commit_generation_{0};
  std::atomic<int64_t> committed_{-1};
  bool uncommitted_ = false;
  std::vector<std::string> dropped_segments_;  // see ShardConfig.drop_damaged_segments
  uint64_t generation_ = 0;

  bool closed_ = false;

  // Locked before write_mutex_.
  std::mutex merge_mutex_;           // one merge at a time
  RateLimiter merge_rate_;           // of the current merge
  mutable std::mutex commit_mutex_;  // one commit at a time

  mutable std::mutex snapshot_mutex_;
  std::shared_ptr<const Schema> schema_;
  std::shared_ptr<const ShardSnapshot> snapshot_;
};

// Writes a document into the response of a get, or the failure of its version check.
void answer_get(const v1::GetRequest::Document& wanted, const StoredDocument& found, v1::GetResponse::Document& answer);

}  // namespace diagon
