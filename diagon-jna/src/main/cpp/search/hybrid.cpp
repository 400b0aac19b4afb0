#include "search/hybrid.h"

#include "search/searcher.h"

namespace diagon {
namespace {

// Aliases, slices and search pipelines put bool queries with filters around the hybrid query.
v1::BoolQuery& find_hybrid(v1::Query& query) {
  if (query.bool_().hybrid()) return *query.mutable_bool_();
  if (query.bool_().must().empty()) throw Error(ErrorCode::kIllegalArgument, "hybrid query must be a top level query");
  return find_hybrid(*query.mutable_bool_()->mutable_must(0));
}

}  // namespace

void search_hybrid(const QueryContext& context, const v1::ShardSearchRequest& request, uint32_t ordinal,
                   v1::ShardSearchResponse& response) {
  v1::ShardSearchRequest part = request;
  part.set_size(0);
  part.clear_min_score();  // it applies to the combined scores
  ShardSearcher(context, part, ordinal).run(response);

  part.set_size(request.hybrid_depth());
  part.set_track_total_hits_up_to(0);
  part.clear_aggregations();
  part.clear_sort();
  v1::BoolQuery& hybrid = find_hybrid(*part.mutable_query());
  const auto queries = hybrid.should();
  for (const v1::Query& query : queries) {
    hybrid.clear_should();
    *hybrid.add_should() = query;
    v1::ShardSearchResponse found;
    ShardSearcher(context, part, ordinal).run(found);
    *response.add_hybrid_hits() = found.top_hits();
  }
}

}  // namespace diagon
