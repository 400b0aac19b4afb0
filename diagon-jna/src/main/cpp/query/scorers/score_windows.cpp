#include "query/scorers/score_windows.h"

#include <algorithm>
#include <bit>

#include "postings/kernels.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

MatchCounts::MatchCounts(size_t clauses) : planes_(static_cast<size_t>(std::bit_width(clauses))) { clear(); }

void MatchCounts::clear() {
  for (Window& plane : planes_) plane.fill(0);
}

void MatchCounts::add(const Window& matches) {
  // A ripple-carry adder for 64 counters per word. No count exceeds the number of clauses, so the last carry is 0.
  Window carries = matches;
  for (Window& plane : planes_) {
    for (uint32_t w = 0; w < kWords; ++w) {
      uint64_t carry = plane[w] & carries[w];
      plane[w] ^= carries[w];
      carries[w] = carry;
    }
  }
}

void MatchCounts::at_least(size_t least, uint64_t* words) const {
  for (uint32_t w = 0; w < kWords; ++w) {
    // Compares bit by bit, from the highest bit down.
    uint64_t more = 0, equal = ~uint64_t{0};
    for (size_t p = planes_.size(); p-- > 0;) {
      if ((least >> p & 1) != 0) {
        equal &= planes_[p][w];
      } else {
        more |= equal & planes_[p][w];
        equal &= ~planes_[p][w];
      }
    }
    words[w] = more | equal;
  }
}

void DenseScoreWindow::begin(uint32_t from, uint32_t to) {
  base_ = from & ~63u;
  from_ = from;
  to_ = to;
  candidates_.fill(0);
  if (counting_) counts_.clear();
}

void DenseScoreWindow::add(Scorer& clause, bool candidates) {
  Window one{};
  clause.add_scores(base_, to_, one.data(), sums_.data());
  if (counting_) counts_.add(one);
  if (!candidates) return;
  one[0] &= ~uint64_t{0} << (from_ - base_);
  for (uint32_t w = 0; w < one.size(); ++w) candidates_[w] |= one[w];
}

uint32_t DenseScoreWindow::keep_competitive(double score, size_t minimum_should_match) {
  if (counting_ && minimum_should_match > 1) {
    Window enough;
    counts_.at_least(minimum_should_match, enough.data());
    for (uint32_t w = 0; w < enough.size(); ++w) candidates_[w] &= enough[w];
  }
  if (score >= 0) kernels().keep_above(sums_.data(), score, MatchCounts::kWords, candidates_.data());
  return count_bits(candidates_.data(), candidates_.size());
}

uint32_t DenseScoreWindow::take_batch(uint32_t* docs, double* scores) {
  uint32_t count = list_bits(candidates_.data(), MatchCounts::kWords, base_, docs);
  for (uint32_t i = 0; i < count; ++i) scores[i] = sums_[docs[i] - base_];
  std::fill(sums_.begin(), sums_.end(), 0.0);
  return count;
}

void SparseScoreWindow::begin(uint32_t from, uint32_t to) {
  for (uint32_t i = 0; i < count_; ++i) sums_[places_[i]] = matches_[places_[i]] = 0;
  count_ = 0;
  from_ = from;
  to_ = to;
}

void SparseScoreWindow::add(Scorer& clause) {
  // The clause may still have the minimum score of an earlier window, but a sum needs all of its matches.
  clause.set_min_competitive_score(-1);
  for (uint32_t at = from_; at < to_;) {
    uint32_t count = clause.next_batch(at, to_, docs_.data(), scores_.data());
    for (uint32_t i = 0; i < count; ++i) {
      uint32_t place = docs_[i] - from_;
      places_[count_] = place;
      count_ += matches_[place]++ == 0 ? 1 : 0;
      sums_[place] += scores_[i];
    }
  }
}

void SparseScoreWindow::keep_competitive(double score, size_t minimum_should_match) {
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count_; ++i) {
    uint32_t place = places_[i];
    if (sums_[place] > score && matches_[place] >= minimum_should_match)
      places_[kept++] = place;
    else
      sums_[place] = matches_[place] = 0;
  }
  count_ = kept;
}

uint32_t SparseScoreWindow::take_batch(uint32_t* docs, double* scores) {
  // The places are distinct and less than kBatch, so a bit set sorts them without comparisons.
  std::array<uint64_t, kBatch / 64> words{};
  for (uint32_t i = 0; i < count_; ++i) words[places_[i] / 64] |= uint64_t{1} << (places_[i] % 64);
  list_few_bits(words.data(), kBatch / 64, from_, docs);
  for (uint32_t i = 0; i < count_; ++i) scores[i] = sums_[docs[i] - from_];
  return count_;
}

}  // namespace diagon
