#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "base/memory.h"
#include "diagon/v1/search.pb.h"
#include "segment/segment_reader.h"

namespace diagon {

class Schema;
struct FieldDef;
struct NestedDef;
class PercolatedDocuments;  // query/percolate/documents.h
class Profiler;             // query/profiler.h
class KnnResults;           // query/knn_search.h

// Limits the bytes that one request may hold for hits, bit sets and aggregations. Not thread-safe: each thread of a
// request has its own.
class MemoryBudget {
 public:
  static constexpr uint64_t kDefaultLimit = uint64_t{512} << 20;

  explicit MemoryBudget(uint64_t limit = 0) : limit_(limit == 0 ? kDefaultLimit : limit) {}

  // Fails with kCircuitBreaking, and reserves nothing, if the limit of the request or of the process would be exceeded.
  // The limit of the process does not apply while the request holds at most 1/256 of it.
  void reserve(uint64_t bytes, const char* what);
  void release(uint64_t bytes) noexcept { held_.set(used() - std::min(bytes, used())); }
  uint64_t used() const noexcept { return held_.bytes(); }

 private:
  uint64_t limit_;
  TrackedMemory held_{MemoryCategory::kRequests};
};

// Tells when a request has to stop. Checked every few thousand documents.
class Deadline {
 public:
  Deadline() = default;
  Deadline(int64_t timeout_millis, const volatile int32_t* cancelled);

  // True after the timeout. Fails with kTaskCancelled if the request was cancelled. Waits while the host
  // pauses the request.
  bool expired() const;
  // Whether expired() has returned true. Then some part of the request has stopped early.
  bool was_noticed() const noexcept { return noticed_; }

 private:
  const volatile int32_t* cancelled_ = nullptr;
  bool limited_ = false;
  mutable bool noticed_ = false;
  std::chrono::steady_clock::time_point end_{};
};

// What a query on an unmapped field does. Queries in percolator fields are stricter than others.
enum class UnmappedFields { kMatchNothing, kFail, kAreText };

// What a request is evaluated against. It must outlive everything that is created from it.
struct QueryContext {
  const Snapshot& snapshot;
  int64_t now_millis = 0;
  // Term statistics of the whole index (dfs_query_then_fetch); null: scores use those of the snapshot.
  const v1::TermStatistics* statistics = nullptr;
  uint32_t max_buckets = 0;  // 0: no limit
  MemoryBudget* memory = nullptr;
  const Deadline* deadline = nullptr;
  // The nested object whose documents the snapshot has; null: the documents of the shard.
  const NestedDef* nested = nullptr;
  // The query whose hits are aggregated; null: none, or it matches other documents than those of the snapshot.
  const v1::Query* query = nullptr;
  // The search of that query, whose rescorers and post_filter also apply to top_hits; null: none.
  const v1::ShardSearchRequest* search = nullptr;

  UnmappedFields unmapped = UnmappedFields::kMatchNothing;
  bool explains = false;         // weights have descriptions
  Profiler* profiler = nullptr;  // null: the request is not profiled
  bool is_dls_rule = false;      // it sees hidden documents, so it runs no script
  bool checks_scripts = false;   // scripts are compiled even if no document needs them

  KnnResults* knn_results = nullptr;  // null: each use of a knn query searches again
  const v1::DerivedFields* derived = &v1::DerivedFields::default_instance();
  const v1::SearchRules* rules = &v1::SearchRules::default_instance();

  // Fields that only this request has: paths of flat_object fields, unmapped fields that are text, and script fields.
  mutable std::map<std::string, std::shared_ptr<const FieldDef>> request_fields{};
  // The documents of each percolate query, so that the phases of a search share them.
  mutable std::map<std::string, std::shared_ptr<PercolatedDocuments>> percolated{};

  const Schema& schema() const { return snapshot.schema(); }
  bool has_query() const { return query != nullptr && query->kind_case() != v1::Query::KIND_NOT_SET; }
  // Returns the field with this name, or the one that stands for this path in a flat_object. Null if there is neither.
  const FieldDef* field(const std::string& name) const;
  // The same request on the documents of another nested object; null: on those of the shard.
  QueryContext at(const NestedDef* other) const;
  // The same request, scored by the statistics of the snapshot.
  QueryContext without_statistics() const;
  // The same request for another thread. It shares nothing that a search changes, and has no profiler.
  QueryContext for_thread(MemoryBudget& its_memory, const Deadline& its_deadline) const;
};

// Returns the documents of the shard that a relative frequency refers to. As in Lucene, nested and deleted ones count.
uint64_t documents_with_nested(const Snapshot& snapshot);

struct TermStatistics {
  uint64_t doc_freq = 0, total_term_freq = 0;
};
// Sums the statistics of a term over all segments. Deleted documents count.
TermStatistics term_statistics(const Snapshot& snapshot, std::string_view field, std::string_view term);

// Finds the documents around the nested documents of one segment, over one or more levels.
class NestedParents {
 public:
  // outer: the nested object to go back to, which is around `inner`; null: the documents of the shard.
  NestedParents(const Snapshot& snapshot, size_t segment, const NestedDef& inner, const NestedDef* outer);

  uint32_t parent_of(uint32_t nested) const {
    for (const Level& level : levels_) nested = level.parents[nested];
    return nested;
  }
  struct Range {
    uint32_t begin, end;
  };
  // The nested documents of one parent, or of a range of parents.
  Range nested_of(uint32_t parent) const { return nested_of({parent, parent + 1}); }
  Range nested_of(Range docs) const {
    for (auto level = levels_.rbegin(); level != levels_.rend(); ++level)
      docs = level->starts.empty() ? Range{} : Range{level->starts[docs.begin], level->starts[docs.end]};
    return docs;
  }

 private:
  struct Level {
    std::span<const uint32_t> parents, starts;
  };

  std::vector<Level> levels_;  // from the inside out
};

// Fails with kIllegalArgument if the field has no doc values, which aggregations, sorts and docvalue_fields read. Loads
// the fielddata of a text field, which fails with kCircuitBreaking if it is too large. Returns the field whose columns
// have the values.
const FieldDef& require_doc_values(const QueryContext& context, const FieldDef& field);
// Fails with kIllegalArgument if the field is _id, and the rules refuse to read it as a column.
void check_id_fielddata(const QueryContext& context, std::string_view field);
// Makes columns of the tokens of a text field. Fails with kCircuitBreaking if they are too large.
void load_fielddata(const QueryContext& context, const FieldDef& field);

}  // namespace diagon
