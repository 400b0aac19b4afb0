#include "query/matching_parents.h"

#include <cmath>

#include "query/clauses/clauses.h"

namespace diagon {

using v1::NestedQuery;

MatchingParents::MatchingParents(const QueryContext& context, const JoinSide& side, const Weight& query,
                                 NestedQuery::ScoreMode mode, Limits limits, const DocSet* among)
    : context_(context), mode_(mode), keys_(side.key_limit()) {
  reserve(side.key_limit() / 8);
  const bool scores = mode != NestedQuery::SCORE_NONE, is_limited = limits.min > 1 || limits.max < UINT32_MAX;
  if (scores) scores_.resize(side.key_limit() / kPage + 1);
  if (is_limited || mode == NestedQuery::SCORE_AVG) counts_.resize(side.key_limit() / kPage + 1);
  auto add_all = [this](const JoinSide::Batch& batch) { add(batch); };
  among == nullptr ? side.for_each_match(query, scores, add_all) : side.for_each_match(*among, &query, scores, add_all);
  keys_.finish();
  if (!is_limited) return;
  const DocSet all = std::exchange(keys_, DocSet(side.key_limit()));
  for (uint32_t key = all.next(0); key != kNoMoreDocs; key = all.next(key + 1)) {
    if (count(key) >= limits.min && count(key) <= limits.max) keys_.add(key);
  }
  keys_.finish();
}

void MatchingParents::reserve(uint64_t bytes) {
  context_.memory->reserve(bytes, "join");
  reserved_ += bytes;
}

template <typename T>
inline T& MatchingParents::slot_of(uint32_t parent, Pages<T>& pages, T initial) {
  auto& page = pages[parent / kPage];
  if (page == nullptr) [[unlikely]] {
    reserve(kPage * sizeof(T));
    page = std::make_unique_for_overwrite<T[]>(kPage);
    std::fill_n(page.get(), kPage, initial);
  }
  return page[parent % kPage];
}

void MatchingParents::add(const JoinSide::Batch& batch) {
  const std::span keys(batch.keys, batch.docs.size());
  keys_.add(keys);
  for (size_t i = 0; i < keys.size() && !counts_.empty(); ++i) ++slot_of(keys[i], counts_, 0u);
  const float neutral = mode_ == NestedQuery::SCORE_MIN ? INFINITY : mode_ == NestedQuery::SCORE_MAX ? -INFINITY : 0;
  for (size_t i = 0; i < keys.size() && !scores_.empty(); ++i) {
    float& combined = slot_of(keys[i], scores_, neutral);
    combined = static_cast<float>(combine_scores(mode_, combined, 1, static_cast<float>(batch.scores[i])));
  }
}

}  // namespace diagon
