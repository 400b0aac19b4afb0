#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/accepted_vectors.h"

namespace diagon {

struct KnnMatch {
  uint32_t doc;  // of its segment
  float score;
};
// The matches of each segment, in ascending order of documents.
using KnnMatches = std::vector<std::vector<KnnMatch>>;

// The matches of the knn queries of one request, by the address of the query's snapshot and the encoded query. Inner
// hits, explanations and hybrid queries compile a query again, and do not search again.
class KnnResults : public std::map<std::pair<const Snapshot*, std::string>, std::shared_ptr<const KnnMatches>> {};

struct KnnOptions {
  uint32_t k = 0;  // 0: all vectors with at least min_score
  float min_score = 0;
  uint32_t ef_search = 0;  // how many candidates the graphs of all segments give together; at least k
  bool expands_nested = false;
  KnnFilter filter;
};

// Finds the nearest vectors of a field in a shard. Of the nested documents of one parent, only the nearest one counts.
// Scores are exact. Stops early when the deadline has expired.
KnnMatches search_nearest(const QueryContext& context, const FieldDef& field, VectorScorer& scorer,
                          const KnnOptions& options);

// The vectors of a field in a segment, or null. Fails with kCorruptIndex if they are not those of the mapping.
const VectorField* vectors_of(const SegmentReader& reader, const FieldDef& field);

}  // namespace diagon
