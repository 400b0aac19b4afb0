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
  std::fill_n(scores_.begin(), docs.size(), 1.0);
  for (size_t done = 0; weight_ != nullptr && done < docs.size();)
    done += score_ascending(docs.subspan(done), &scores_[done]);
  return scores_.data();
}

size_t HitScores::score_ascending(std::span<const uint32_t> docs, double* out) {
  auto hit = [&](size_t i) { return parents_ ? parents_->parent_of(docs[i]) : docs[i]; };
  if (hit(0) == last_) return *out = last_score_, 1;
  if (hit(0) < last_) scorer_ = weight_->scorer(segment_);
  std::vector<uint32_t> hits{hit(0)};
  size_t count = 1;
  for (; count < docs.size() && hit(count) >= hits.back(); ++count) {
    if (hit(count) != hits.back()) hits.push_back(hit(count));
  }
  std::vector<double> scores(hits.size());
  if (scorer_ != nullptr)
    scorer_->apply(Occur::kShould, hits.data(), scores.data(), static_cast<uint32_t>(hits.size()));
  for (size_t i = 0, at = 0; i < count; ++i) out[i] = static_cast<float>(scores[at += hits[at] != hit(i)]);
  last_ = hits.back();
  last_score_ = out[count - 1];
  return count;
}

}  // namespace diagon
