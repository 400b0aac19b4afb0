#pragma once

#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>

#include "query/scorer.h"

namespace diagon {

// Upper bounds are multiplied by this. Floating-point sums depend on the order of additions, so a score may exceed the
// sum of its clauses' maximum scores by a few units in the last place. The margin makes pruning exact.
inline constexpr double kRoundingMargin = 1 + 1e-6;

// Keeps the documents of a batch with a score > min_score. Returns how many remain.
inline uint32_t drop_non_competitive(double min_score, uint32_t* docs, double* scores, uint32_t count) noexcept {
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    docs[kept] = docs[i];
    scores[kept] = scores[i];
    kept += scores[i] > min_score ? 1 : 0;
  }
  return kept;
}

// Keeps the documents of a batch for which keep(i) is true, with their scores unless these are null. Returns how many
// remain.
template <typename F>
uint32_t keep_if(uint32_t* docs, double* scores, uint32_t count, F&& keep) {
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    bool wanted = keep(i);
    docs[kept] = docs[i];
    if (scores != nullptr) scores[kept] = scores[i];
    kept += wanted ? 1 : 0;
  }
  return kept;
}

// kept[0, count) is a subsequence of docs. Calls f(k, i) for each pair with kept[k] == docs[i].
template <typename F>
void for_each_kept(const uint32_t* docs, const uint32_t* kept, uint32_t count, F&& f) {
  for (uint32_t k = 0, i = 0; k < count; ++k, ++i) {
    while (docs[i] != kept[k]) ++i;
    f(k, i);
  }
}

// Sets the bit doc - from of each document. `from` is a multiple of 64.
inline void set_bits(std::span<const uint32_t> docs, uint32_t from, uint64_t* words) noexcept {
  for (uint32_t doc : docs) words[(doc - from) / 64] |= uint64_t{1} << (doc % 64);
}

// Scorer::into_bit_set for a scorer that finds its matches as lists.
inline void batches_into_bit_set(Scorer& scorer, uint32_t from, uint32_t to, uint64_t* words) {
  std::array<uint32_t, kBatch> docs;
  for (uint32_t at = from; at < to;)
    set_bits({docs.data(), scorer.next_batch(at, to, docs.data(), nullptr)}, from, words);
}

// Rounds the scores of a nested query to float. Every way to evaluate a query does this, so that all of them add up the
// same numbers and return the same scores.
inline void round_to_float(double* scores, uint32_t count) noexcept {
  for (uint32_t i = 0; i < count; ++i) scores[i] = static_cast<double>(static_cast<float>(scores[i]));
}

// The largest float below the number. Used as a minimum score that does not exclude a score equal to the number.
inline float next_float_below(double number) noexcept {
  const auto rounded = static_cast<float>(number);
  if (rounded > 0) return std::bit_cast<float>(std::bit_cast<uint32_t>(rounded) - 1);  // saves the call
  return std::nextafter(rounded, -std::numeric_limits<float>::infinity());
}

}  // namespace diagon
