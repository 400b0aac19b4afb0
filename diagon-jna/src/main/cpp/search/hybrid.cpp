#include "search/hybrid.h"

#include <unordered_set>

#include "search/searcher.h"

namespace diagon {
namespace {

// Aliases, slices and search pipelines put bool queries with filters around the hybrid query.
v1::BoolQuery& find_hybrid(v1::Query& query) {
  if (query.bool_().hybrid()) return *query.mutable_bool_();
  if (query.bool_().must().empty()) throw Error(ErrorCode::kIllegalArgument, "hybrid query must be a top level query");
  return find_hybrid(*query.mutable_bool_()->mutable_must(0));
}

v1::TopHits top_hits(const QueryContext& context, const v1::ShardSearchRequest& request) {
  v1::ShardSearchResponse response;
  ShardSearcher(context, request, 0).run(response);
  return std::move(*response.mutable_top_hits());
}

// The best document of a group after the combination may not be the best one of any query. So these are the best hits,
// and the best one of each of the best groups, which fill the page.
v1::TopHits hits_with_groups(const QueryContext& context, v1::ShardSearchRequest request) {
  v1::TopHits hits = top_hits(context, request);
  const std::unordered_set<uint32_t> known(hits.docs().begin(), hits.docs().end());
  std::vector<std::unique_ptr<FieldComparator>> by_score;
  by_score.push_back(score_comparator(true));
  const CollapsingCollector groups(std::move(by_score), 1, {}, context.snapshot, request.collapse_field());
  request.clear_collapse_field();
  const v1::TopHits best = top_hits(context, request);
  for (int i = 0; i < best.docs_size(); ++i) {
    if (known.contains(best.docs(i))) continue;
    hits.add_docs(best.docs(i));
    hits.add_scores(best.scores(i));
    *hits.add_collapse_values() = groups.value_of(best.docs(i));
  }
  return hits;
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
  const v1::BoolQuery all = hybrid;
  for (const v1::Query& query : all.should()) {
    hybrid.clear_should();
    *hybrid.add_should() = query;
    const v1::TopHits hits = part.collapse_field().empty() ? top_hits(context, part) : hits_with_groups(context, part);
    response.add_hybrid_hits()->CopyFrom(hits);
  }
}
}  // namespace diagon
