#include "query/hit_scores.h"
#include "query/compiler.h"

namespace diagon {

HitScores::HitScores(const QueryContext& context, const QueryContext* hits) : context_(context) {
  if (hits != nullptr && hits->has_query()) weight_ = compile(*hits->query, *hits, true);
}

void HitScores::begin_segment(size_t segment) {
  segment_ = segment;
  last_ = kNoMoreDocs;
  if (context_.nested != nullptr) parents_.emplace(context_.snapshot, segment, *context_.nested, nullptr);
}

const double* HitScores::of(std::span<const uint32_t> docs) {
  for (size_t i = 0; i < docs.size(); ++i) scores_[i] = weight_ == nullptr ? 1 : score(docs[i]);
  return scores_.data();
}

double HitScores::score(uint32_t doc) {
  if (parents_) doc = parents_->parent_of(doc);
  if (doc == last_) return last_score_;
  if (doc < last_) scorer_ = weight_->scorer(segment_);
  last_ = doc;
  return last_score_ = scorer_ == nullptr ? 0 : score_of(*scorer_, doc).value_or(0);
}

}  // namespace diagon
