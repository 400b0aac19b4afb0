#include <algorithm>
#include <array>

#include "query/scorers/batch.h"
#include "search/index_candidates.h"
#include "search/searcher.h"

namespace diagon {

// From one round to the next.
constexpr uint64_t kCandidateGrowth = 8;

float ShardSearcher::find_score_floor() const {
  std::vector<uint32_t> docs;
  // Other clauses may reject most of the documents, so each round takes more.
  for (uint64_t count = uint64_t{2} * top_scores_->capacity(); count <= kBatch; count *= kCandidateGrowth) {
    TopScoreCollector best(top_scores_->capacity());
    bool has_candidates = false;
    for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
      const SegmentReader& reader = context_.snapshot.segment(segment);
      docs.clear();
      weight_->add_likely_top_docs(segment, static_cast<uint32_t>(count), docs);
      const auto scorer = docs.empty() || context_.deadline->expired() ? nullptr : weight_->scorer(segment);
      if (scorer == nullptr || scorer->runs_scripts() || scorer->cost() < count * kCandidateGrowth) continue;
      has_candidates = true;
      std::ranges::sort(docs);
      docs.erase(std::ranges::unique(docs).begin(), docs.end());
      uint32_t size = drop_deleted(reader.live_docs(), docs.data(), nullptr, static_cast<uint32_t>(docs.size()));
      std::vector<double> scores(size);
      if (size != 0) size = scorer->apply(Occur::kMust, docs.data(), scores.data(), size);
      best.collect({docs.data(), size}, scores.data(), context_.snapshot.base_of(segment));
    }
    if (best.full()) return next_float_below(best.min_competitive_score() / kRoundingMargin);
    if (!has_candidates) break;
  }
  return -1;
}

// Each round starts anew with more candidates, because scorers only move forwards.
bool ShardSearcher::try_collect_by_index(size_t segment, std::unique_ptr<Scorer>& scorer) {
  const std::optional<IndexedKeys> keys = top_fields_->indexed_keys();
  if (!keys || groups_ != nullptr || forced_way() == Way::kTest) return false;
  const SegmentReader& reader = context_.snapshot.segment(segment);
  const uint64_t max_doc = reader.max_doc(), matches = std::clamp<uint64_t>(scorer->cost(), 1, max_doc);
  // A candidate costs as much as several matches do in a scan. Zones skip nearly all of these, but only on the first
  // page.
  uint64_t max_values = std::min(matches / 4, max_doc / 32);
  if (keys->has_zones && request_.search_after().empty())
    max_values = std::min(max_values, uint64_t{32} * request_.size());
  if (forced_way() == Way::kList) max_values = max_doc;
  std::array<double, kBatch> score_buffer;
  double* scores = scores_needed_ ? score_buffer.data() : nullptr;
  for (uint64_t wanted = 2 * max_doc * request_.size() / matches; wanted <= max_values;) {
    auto candidates = find_candidates(*keys, top_fields_->competitive_keys(), wanted, max_values);
    if (!candidates) break;
    for (size_t from = 0; from < candidates->docs.size() && !context_.deadline->expired(); from += kBatch) {
      uint32_t* docs = &candidates->docs[from];
      auto count = static_cast<uint32_t>(std::min<size_t>(kBatch, candidates->docs.size() - from));
      count = drop_deleted(reader.live_docs(), docs, nullptr, count);
      if (scores != nullptr) std::fill_n(scores, count, 0.0);
      if (count != 0) top_fields_->collect({docs, scorer->apply(Occur::kMust, docs, scores, count)}, scores);
    }
    if (top_fields_->competitive_keys().greatest <= candidates->max_key || context_.deadline->was_noticed())
      return true;
    top_fields_->restart_segment(segment);
    if ((scorer = weight_->scorer(segment)) == nullptr) return true;
    wanted = kCandidateGrowth * std::max<uint64_t>(wanted, candidates->docs.size());
  }
  return false;
}

}  // namespace diagon
