#include "query/scorers/positions_scorer.h"

#include <algorithm>
#include <array>

#include "query/scorers/batch.h"

namespace diagon {

float PositionsScore::frequency(const Intervals& found) const noexcept {
  float sum = 0;
  for (const Interval& each : found) {
    sum = similarity == nullptr
              ? sum + 1.0f / static_cast<float>(std::max(each.end - each.start + 2 - min_extent, 1))
              : static_cast<float>(static_cast<double>(sum) + 1.0 / (1.0 + static_cast<double>(each.width)));
  }
  return sum;
}

float PositionsScore::operator()(float frequency, uint32_t doc) const noexcept {
  if (similarity == nullptr) return weight * (1.0f - 1.0f / (1.0f + frequency));
  // With field_masking_span, a document may match without having the field of the norms.
  const uint8_t norm = norms == nullptr || norms[doc] == 0 ? kNoNorm : norms[doc];
  return Bm25::score(weight, frequency, similarity->norm_inverse[norm]);
}

void PositionsScorer::read(uint32_t terms, std::vector<uint32_t>& positions) {
  if (terms_[terms] == nullptr)
    positions.clear();
  else
    terms_[terms]->read(located_, positions);
}

uint32_t PositionsScorer::keep_matches(uint32_t* docs, double* scores, uint32_t count) {
  uint32_t kept = 0;
  for (uint32_t from = 0; from < count; from += TermPositions::kBatch) {
    uint32_t size = std::min(count - from, TermPositions::kBatch);
    for (auto& terms : terms_) {
      if (terms != nullptr) terms->locate(docs + from, size);
    }
    for (located_ = 0; located_ < size; ++located_) {
      uint32_t doc = docs[from + located_];
      evaluator_.next_document();
      const Intervals& found = evaluator_.evaluate(root_, *this);
      if (found.empty()) continue;
      if (scores != nullptr) scores[kept] = compute_score_(frequency_ = compute_score_.frequency(found), doc);
      docs[kept++] = doc;
    }
  }
  return kept;
}

Work PositionsScorer::work() const {
  const Work work = approximation_->work();
  const double positions = static_cast<double>(terms_.size()) * 4 * kLookupWork;
  return {work.setup, work.list + static_cast<double>(cost()) * positions, work.test + positions};
}

uint32_t PositionsScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  for (uint32_t doc = approximation_->seek(target); doc != kNoMoreDocs; doc = approximation_->advance(doc + 1)) {
    double score;
    if (keep_matches(&doc, &score, 1) == 0) continue;
    score_ = static_cast<float>(score);
    return doc_ = doc;
  }
  return doc_ = kNoMoreDocs;
}

uint32_t PositionsScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  uint32_t count = 0;
  while (count == 0 && from < limit)
    count = keep_matches(docs, scores, approximation_->next_batch(from, limit, docs, nullptr));
  return count;
}

uint32_t PositionsScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  if (occur == Occur::kShould && scores == nullptr) return count;
  std::array<uint32_t, diagon::kBatch> found;
  std::array<double, diagon::kBatch> own;
  std::copy_n(docs, count, found.begin());
  uint32_t matching = approximation_->apply(Occur::kMust, found.data(), nullptr, count);
  bool scoring = scores != nullptr && occur != Occur::kMustNot;
  matching = keep_matches(found.data(), scoring ? own.data() : nullptr, matching);
  return apply_matches(occur, docs, scores, count, found.data(), scoring ? own.data() : nullptr, matching);
}

void PositionsScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  batches_into_bit_set(*this, from, to, words);
}

}  // namespace diagon
