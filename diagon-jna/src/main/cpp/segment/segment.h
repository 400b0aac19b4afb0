#pragma once

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "columns/global_ordinals.h"
#include "segment/segment_fields.h"
#include "segment/segment_reader.h"
#include "segment/stored_fields.h"
#include "store/section_file.h"

namespace diagon {

class QueryCache;  // segment/query_cache.h

// The immutable part of a segment: its open file. All snapshots share it.
class SegmentCore {
 public:
  // `name` is unique in the shard, and also names the file. Reads only the end of the file. Throws std::bad_alloc in
  // a full process. Any later method may throw kCorruptIndex.
  SegmentCore(std::string name, std::shared_ptr<const SectionFile> file);
  // Writes the last section of a segment: "docs", a u32 with its number of documents.
  static void write_size(uint32_t max_doc, SectionWriter& out);

  // Verifies all checksums, and checks what readers check at their first use.
  void verify() const;

  const std::string& name() const noexcept { return name_; }
  const SectionFile& file() const noexcept { return *file_; }
  uint32_t max_doc() const noexcept { return fields_.max_doc(); }
  // The deletions of the segment in the last commit that has it. Only commits, one at a time, use them.
  struct CommittedDeletions {
    uint64_t generation = 0;  // of the .live file; 0 if there is none
    uint32_t count = 0;
  };
  // Whether a commit has the segment, so that its file is synced.
  bool committed() const noexcept { return committed_; }
  const CommittedDeletions& committed_deletions() const noexcept { return committed_deletions_; }
  void mark_committed(CommittedDeletions deletions) const noexcept {
    committed_deletions_ = deletions;
    committed_ = true;
  }
  const StoredFieldsReader& stored() const {
    return stored_.get([this] { return std::make_unique<StoredFieldsReader>(*file_, fields_, nested_); });
  }
  const SegmentFields& fields() const noexcept { return fields_; }
  // In ascending order of paths.
  const std::vector<NestedDocuments>& nested() const noexcept { return nested_; }
  // Null if no document of the segment has an object at the path.
  const NestedDocuments* nested(std::string_view path) const;
  // Counts the nested documents of live ones. The last count is kept, because statistics ask often. Thread-safe.
  uint64_t live_nested_docs(const BitSet* live, uint32_t live_count) const;
  // Of all fields, including nested ones.
  std::vector<const VectorField*> vectors() const;

 private:
  std::string name_;
  std::shared_ptr<const SectionFile> file_;
  SegmentFields fields_;
  Lazy<StoredFieldsReader> stored_;
  std::vector<NestedDocuments> nested_;
  TrackedMemory held_{MemoryCategory::kShards};
  mutable std::mutex counted_mutex_;
  mutable std::pair<uint32_t, uint64_t> counted_{0, 0};  // live documents, and their nested ones
  mutable std::atomic<bool> committed_{false};
  mutable CommittedDeletions committed_deletions_;
};

// A segment with the deletions of one point in time.
class Segment final : public SegmentReader {
 public:
  // `live` is null if no document is deleted.
  Segment(std::shared_ptr<const SegmentCore> core, std::shared_ptr<const BitSet> live);

  const std::shared_ptr<const SegmentCore>& core() const noexcept { return core_; }
  const std::string& name() const noexcept { return core_->name(); }
  bool is_remote() const noexcept { return core_->file().remote() != nullptr; }
  // The new core has the same content in another place.
  void replace_core(std::shared_ptr<const SegmentCore> core) noexcept { core_ = std::move(core); }
  BitSet copy_live_docs() const { return live_ == nullptr ? BitSet(max_doc(), true) : *live_; }
  // A copy for new deletions, which counts as memory of the shard. Old snapshots keep the earlier ones.
  std::shared_ptr<BitSet> next_live_docs() const;
  // Call after clearing a document in the live bits, which only their owner may do.
  void count_deletion() noexcept { --live_count_; }

  uint32_t max_doc() const override { return core_->max_doc(); }
  uint32_t live_doc_count() const override { return live_count_; }
  const BitSet* live_docs() const override { return live_.get(); }
  const InvertedField* inverted(std::string_view field) const override { return core_->fields().inverted(field); }
  const Column* column(std::string_view field) const override { return core_->fields().column(field); }
  const VectorField* vectors(std::string_view field) const override { return core_->fields().vectors(field); }
  void load_fielddata(const FieldDef& field) const override { core_->fields().load_fielddata(field, *this); }
  std::optional<uint32_t> find_id(std::string_view id) const override;
  std::optional<uint32_t> find_live(const IdKey& id) const;
  std::string id_of(uint32_t doc) const override { return core_->stored().ids().id(doc); }
  int64_t seq_no_of(uint32_t doc) const override { return core_->stored().seq_no(doc); }
  StoredDocument document(uint32_t doc, bool with_source) const override;
  const StoredFieldsReader* stored_fields() const override { return &core_->stored(); }

 private:
  std::shared_ptr<const SegmentCore> core_;
  std::shared_ptr<const BitSet> live_;
  uint32_t live_count_;
};

// The nested documents at one path of a segment, as a segment without deletions: a nested document is deleted with its
// parent.
class NestedSegment final : public SegmentReader {
 public:
  // documents: null if there are none. outer: the segment with their parents.
  NestedSegment(const NestedDocuments* documents, const SegmentReader& outer);

  uint32_t max_doc() const override { return fields_->max_doc(); }
  uint32_t live_doc_count() const override { return fields_->max_doc(); }
  const BitSet* live_docs() const override { return nullptr; }
  const InvertedField* inverted(std::string_view field) const override { return fields_->inverted(field); }
  const Column* column(std::string_view field) const override { return fields_->column(field); }
  const VectorField* vectors(std::string_view field) const override { return fields_->vectors(field); }
  void load_fielddata(const FieldDef& field) const override { fields_->load_fielddata(field, *this); }
  std::optional<uint32_t> find_id(std::string_view) const override { return std::nullopt; }
  // Of the parent.
  std::string id_of(uint32_t doc) const override { return outer_.id_of(parents()[doc]); }
  int64_t seq_no_of(uint32_t doc) const override { return outer_.seq_no_of(parents()[doc]); }
  StoredDocument document(uint32_t doc, bool source) const override { return outer_.document(parents()[doc], source); }
  std::span<const uint32_t> parents() const override {
    return documents_ == nullptr ? std::span<const uint32_t>() : documents_->parents();
  }
  std::span<const uint32_t> nested_starts() const override {
    return documents_ == nullptr ? std::span<const uint32_t>() : documents_->starts();
  }

 private:
  const NestedDocuments* documents_;
  const SegmentFields* fields_;
  const SegmentReader& outer_;
};

// The nested documents at one path of a shard.
class NestedSnapshot final : public Snapshot {
 public:
  NestedSnapshot(const std::string& path, const std::vector<Segment>& segments, const Snapshot& outer);

  uint64_t generation() const override { return outer_.generation(); }
  size_t segment_count() const override { return segments_.size(); }
  const SegmentReader& segment(size_t i) const override { return segments_[i]; }
  uint32_t base_of(size_t i) const override { return bases_[i]; }
  const Schema& schema() const override { return outer_.schema(); }
  const ShardName& name() const override { return outer_.name(); }
  const GlobalOrdinals& ordinals(std::string_view field) const override;
  const Snapshot* nested(std::string_view path) const override { return outer_.nested(path); }

 private:
  const Snapshot& outer_;
  TrackedMemory held_{MemoryCategory::kShards};
  std::vector<NestedSegment> segments_;
  std::vector<uint32_t> bases_;
  GlobalOrdinalsCache ordinals_;
};

class ShardSnapshot final : public Snapshot {
 public:
  ShardSnapshot(uint64_t generation, std::vector<Segment> segments, std::shared_ptr<const Schema> schema,
                ShardName name = {}, std::shared_ptr<RecentOrdinals> recent = nullptr,
                std::shared_ptr<QueryCache> query_cache = nullptr);
  ShardSnapshot(const ShardSnapshot&) = delete;

  uint64_t generation() const override { return generation_; }
  size_t segment_count() const override { return segments_.size(); }
  const SegmentReader& segment(size_t i) const override { return segments_[i]; }
  uint32_t base_of(size_t i) const override { return bases_[i]; }
  const Schema& schema() const override { return *schema_; }
  const ShardName& name() const override { return name_; }
  const GlobalOrdinals& ordinals(std::string_view field) const override;
  const Snapshot* nested(std::string_view path) const override;
  uint64_t id() const noexcept { return id_; }  // unique in this process
  const std::vector<Segment>& segments() const noexcept { return segments_; }
  const std::shared_ptr<const Schema>& shared_schema() const noexcept { return schema_; }
  // Null if filters are not cached.
  QueryCache* query_cache() const noexcept { return query_cache_.get(); }

  // The views of users with a read restriction, the most recently used first. See
  // search/security/restricted_snapshot.h.
  struct Views {
    std::mutex mutex;
    std::list<std::pair<std::string, std::shared_ptr<const Snapshot>>> by_restriction;
  };
  Views& views() const noexcept { return views_; }

 private:
  static inline std::atomic<uint64_t> last_id_{0};

  const uint64_t id_ = ++last_id_;
  uint64_t generation_;
  std::vector<Segment> segments_;
  std::vector<uint32_t> bases_;
  std::shared_ptr<const Schema> schema_;
  ShardName name_;
  mutable std::mutex nested_mutex_;
  mutable std::map<const NestedDef*, NestedSnapshot> nested_;  // built on first use: each has a part for each segment
  GlobalOrdinalsCache ordinals_;
  std::shared_ptr<QueryCache> query_cache_;
  mutable Views views_;
};

}  // namespace diagon
