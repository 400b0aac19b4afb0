#pragma once

#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "query/context.h"
#include "segment/segment.h"

namespace diagon {

// The documents of a percolate query as an index in memory, with the mapping of the shard. Runs stored queries on them,
// each once. Belongs to the context of one request, which must outlive it. Not thread-safe.
class PercolatedDocuments {
 public:
  // The stored queries of one field in one segment.
  struct Queries {
    const Column* queries = nullptr;
    std::vector<uint32_t> candidates;           // ascending; no other document has a query that matches
    std::unordered_map<int64_t, float> scores;  // by ordinal of the query; below 0: it does not match
  };

  // Fails if the mapping does not accept a document.
  PercolatedDocuments(const QueryContext& outer, const google::protobuf::RepeatedPtrField<std::string>& documents);

  // Returns those that the context already has, if there are any.
  static PercolatedDocuments& of(const QueryContext& context, const v1::PercolateQuery& query);

  Queries& queries(const SegmentReader& segment, const FieldDef& field);
  // The highest score that the query of a candidate gives to a document; below 0 if it matches none.
  float score(Queries& queries, uint32_t candidate);
  // The positions of the documents that the query matches, in ascending order.
  std::vector<uint32_t> matches(const v1::Query& query) const;
  const QueryContext& context() const noexcept { return *context_; }

  // The query that a document of the shard has in a percolator field. Returns false if it has none.
  static bool read_query(const SegmentReader& segment, const FieldDef& field, uint32_t doc, v1::Query& query);

 private:
  std::unique_ptr<const ShardSnapshot> snapshot_;
  std::unique_ptr<const QueryContext> context_;
  std::vector<uint64_t> terms_;  // of the documents, see NeededTerms
  std::unordered_map<const Column*, Queries> queries_;
  uint32_t evaluated_ = 0;
};

// Fails if there is no such percolator field.
const FieldDef& percolator_field(const QueryContext& context, const v1::PercolateQuery& query);

}  // namespace diagon
