#include "query/scorers/score_windows.h"

#include <algorithm>
#include <bit>
#include <functional>

#include "base/also_avx2.h"
#include "postings/kernels.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

DIAGON_ALSO_AVX2 void add_carries(uint64_t* __restrict plane, uint64_t* __restrict carries) noexcept {
#pragma GCC unroll 16
  for (size_t w = 0; w < MatchCounts::kWords; ++w) {
    const uint64_t bits = plane[w];
    plane[w] = bits ^ carries[w];
    carries[w] &= bits;
  }
}

}  // namespace

MatchCounts::MatchCounts(size_t clauses) : planes_(static_cast<size_t>(std::bit_width(clauses))) { clear(); }

void MatchCounts::clear() {
  for (Window& plane : planes_) plane.fill(0);
  added_ = 0;
}

void MatchCounts::add(Window& matches) {
  // A ripple-carry adder for 64 counters per word. No count exceeds the number of clauses, so the last carry is 0.
  for (Window& plane : std::span(planes_).first(std::bit_width(++added_))) add_carries(plane.data(), matches.data());
}

void MatchCounts::at_least(size_t least, uint64_t* __restrict words) const {
  // Compares bit by bit, from the lowest bit up. A higher bit that differs overrules the result so far.
  std::fill_n(words, kWords, ~uint64_t{0});
  for (const Window& plane : planes_) {
    if (least % 2 != 0) {
      for (size_t w = 0; w < kWords; ++w) words[w] &= plane[w];
    } else {
      for (size_t w = 0; w < kWords; ++w) words[w] |= plane[w];
    }
    least /= 2;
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
  if (candidates && !counting_) {
    clause.add_scores(base_, to_, candidates_.data(), sums_.data());
  } else {
    Window one{};
    clause.add_scores(base_, to_, one.data(), sums_.data());
    if (candidates) std::ranges::transform(candidates_, one, candidates_.begin(), std::bit_or());
    if (counting_) counts_.add(one);
  }
  candidates_[0] &= ~uint64_t{0} << (from_ - base_);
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
    uint32_t listed = count_;
    for (uint32_t i = 0, first = from_; i < count; ++i) {
      const uint32_t place = places_[listed] = docs_[i] - first;
      listed += matches_[place]++ == 0;
      sums_[place] += scores_[i];
    }
    count_ = listed;
  }
}

void SparseScoreWindow::keep_competitive(double score, size_t minimum_should_match) {
  // The places are distinct and less than kBatch, so a bit set sorts them without comparisons.
  candidates_.fill(0);
  for (const uint32_t place : std::span(places_).first(count_)) {
    const uint64_t is_kept = uint64_t{sums_[place] > score} & (matches_[place] >= minimum_should_match);
    candidates_[place / 64] |= is_kept << place % 64;
  }
}

uint32_t SparseScoreWindow::take_batch(uint32_t* docs, double* scores) {
  const uint32_t count = list_few_bits(candidates_.data(), MatchCounts::kWords, from_, docs);
  for (uint32_t i = 0; i < count; ++i) scores[i] = sums_[docs[i] - from_];
  return count;
}

}  // namespace diagon
