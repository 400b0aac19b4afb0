#include "search/score_explainer.h"

#include <algorithm>

#include "base/depth_guard.h"
#include "query/compiler.h"
#include "query/explain.h"
#include "search/searcher.h"

namespace diagon {
namespace {

constexpr int kMaxLevels = 80;  // a protobuf reader accepts a hundred nested messages

void limit_depth(v1::Explanation& explanation, int levels) {
  if (levels == 0) explanation.clear_details();
  for (auto& detail : *explanation.mutable_details()) limit_depth(detail, levels - 1);
}

}  // namespace

ScoreExplainer::ScoreExplainer(const QueryContext& context, const v1::FetchSpec& spec) : context_(context) {
  if (!spec.explain()) return;
  context_.explains = true;
  const v1::Query& query = spec.has_explained_query() ? spec.explained_query() : spec.query();
  query_ = compile(query, context_, true);
  for (const auto& rescore : spec.rescores()) rescorers_.emplace_back(context_, rescore);
  if (!rescorers_.empty()) find_windows(spec);
}

// Searches again, because only the best hits of the shard were rescored.
void ScoreExplainer::find_windows(const v1::FetchSpec& spec) {
  v1::ShardSearchRequest request;
  *request.mutable_query() = spec.has_explained_query() ? spec.explained_query() : spec.query();
  if (spec.has_post_filter()) *request.mutable_post_filter() = spec.post_filter();
  for (const auto& rescore : spec.rescores()) request.set_size(std::max(request.size(), rescore.window_size()));
  v1::ShardSearchResponse response;
  ShardSearcher(context_, request, 0).run(response);
  std::vector<ScoreDoc> hits;
  for (int i = 0; i < response.top_hits().docs_size(); ++i)
    hits.push_back({response.top_hits().scores(i), response.top_hits().docs(i)});
  for (int i = 0; i < spec.rescores_size(); ++i) {
    auto& window = windows_.emplace_back();
    for (size_t at = 0; at < std::min<size_t>(spec.rescores(i).window_size(), hits.size()); ++at)
      window.insert(hits[at].doc);
    rescorers_[static_cast<size_t>(i)].rescore(hits);
  }
}

void ScoreExplainer::add(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  if (query_ == nullptr) return;
  const DepthGuard guard("the explanation", 2 * static_cast<int>(rescorers_.size()));  // each wraps it twice
  v1::Explanation& explanation = *out.mutable_explanation();
  explain(*query_, segment, doc, explanation);
  for (size_t i = 0; i < rescorers_.size(); ++i)
    rescorers_[i].explain(segment, doc, windows_[i].contains(context_.snapshot.base_of(segment) + doc), explanation);
  limit_depth(explanation, kMaxLevels);
}

}  // namespace diagon
