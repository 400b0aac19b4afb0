#include "query/matching_parents.h"

#include "query/clauses/clauses.h"

namespace diagon {

using v1::NestedQuery;

MatchingParents::MatchingParents(const QueryContext& context, const JoinSide& side, const Weight& query,
                                 NestedQuery::ScoreMode mode, Limits limits, const DocSet* among)
    : context_(context), mode_(mode), keys_(side.key_limit()) {
  reserve(side.key_limit() / 8);
  const bool scores = mode != NestedQuery::SCORE_NONE, is_limited = limits.min > 1 || limits.max < UINT32_MAX;
  if (scores || is_limited) pages_.resize(side.key_limit() / kPage + 1);
  auto add_all = [&](const JoinSide::Batch& batch) {
    keys_.add({batch.keys, batch.docs.size()});
    for (size_t i = 0; i < batch.docs.size() && !pages_.empty(); ++i)
      add(batch.keys[i], scores ? static_cast<float>(batch.scores[i]) : 0);
  };
  among == nullptr ? side.for_each_match(query, scores, add_all) : side.for_each_match(*among, &query, scores, add_all);
  keys_.finish();
  if (!is_limited) return;
  const DocSet all = std::exchange(keys_, DocSet(side.key_limit()));
  for (uint32_t key = all.next(0); key != kNoMoreDocs; key = all.next(key + 1)) {
    if (match(key).count >= limits.min && match(key).count <= limits.max) keys_.add(key);
  }
  keys_.finish();
}

float MatchingParents::score(uint32_t parent) const noexcept {
  const Match& found = match(parent);
  return static_cast<float>(mode_ == NestedQuery::SCORE_AVG ? found.score / found.count : found.score);
}

void MatchingParents::reserve(uint64_t bytes) {
  context_.memory->reserve(bytes, "join");
  reserved_ += bytes;
}

void MatchingParents::add(uint32_t parent, double score) {
  std::unique_ptr<Page>& page = pages_[parent / kPage];
  if (page == nullptr) {
    reserve(sizeof(Page));
    page = std::make_unique<Page>();
  }
  Match& found = (*page)[parent % kPage];
  found.score = combine_scores(mode_, found.score, found.count, score);
  ++found.count;
}

}  // namespace diagon
