#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "query/scorer.h"

namespace diagon {

// Counts how many clauses each document of a window matches. All documents are counted at once, with bit-sliced
// counters: plane p holds bit p of every counter.
class MatchCounts {
 public:
  static constexpr uint32_t kWords = kBatch / 64;
  using Window = std::array<uint64_t, kWords>;

  explicit MatchCounts(size_t clauses);

  void clear();
  // Increments the counters of the documents whose bits are set, and clears these bits.
  void add(Window& matches);
  // Sets the bits of the documents with a count of at least `least`, and clears the others.
  void at_least(size_t least, uint64_t* words) const;
  uint32_t count_of(uint32_t place) const noexcept {
    uint32_t count = 0;
    for (size_t p = 0; p < planes_.size(); ++p)
      count |= static_cast<uint32_t>(planes_[p][place >> 6] >> (place & 63) & 1) << p;
    return count;
  }

 private:
  std::vector<Window> planes_;
  size_t added_ = 0;  // clauses since clear
};

// Adds up the scores of several clauses in one window, for windows with many matches. Keeps scores in an array by
// document, and candidates as a bit set.
class DenseScoreWindow {
 public:
  // clauses: the number of clauses if their matches are counted; 0: matches are not counted.
  explicit DenseScoreWindow(size_t clauses) : counts_(clauses), counting_(clauses != 0), sums_(kBatch, 0.0) {}

  // Starts the window [from, to). It ends at most kBatch documents after the last multiple of 64 at or before `from`.
  void begin(uint32_t from, uint32_t to);
  // Adds the scores of a clause. candidates: whether its matches become candidates; otherwise it only adds to the
  // scores of others.
  void add(Scorer& clause, bool candidates);
  // Keeps the candidates that score above `score` and match at least minimum_should_match clauses. Returns how many
  // remain.
  uint32_t keep_competitive(double score, size_t minimum_should_match);
  // Writes the candidates in ascending order and clears the window.
  uint32_t take_batch(uint32_t* docs, double* scores);
  // The number of clauses that a document of the last batch matches.
  uint32_t match_count_of(uint32_t doc) const noexcept { return counts_.count_of(doc - base_); }

 private:
  using Window = MatchCounts::Window;

  uint32_t base_ = 0, from_ = 0, to_ = 0;
  Window candidates_{};
  MatchCounts counts_;
  bool counting_;
  std::vector<double> sums_;
};

// Adds up the scores of several clauses in one window, for windows with few matches. Keeps a list of the documents that
// match, and sorts it after most of them are dropped.
class SparseScoreWindow {
 public:
  SparseScoreWindow() : sums_(kBatch, 0.0), matches_(kBatch, 0) {}

  // Starts the window [from, to), at most kBatch documents.
  void begin(uint32_t from, uint32_t to);
  void add(Scorer& clause);
  // Keeps the documents that score above `score` and match at least minimum_should_match clauses.
  void keep_competitive(double score, size_t minimum_should_match);
  // Writes the remaining documents in ascending order. Returns how many.
  uint32_t take_batch(uint32_t* docs, double* scores);
  // The number of clauses that a document of the last batch matches.
  uint32_t match_count_of(uint32_t doc) const noexcept { return matches_[doc - from_]; }

 private:
  uint32_t from_ = 0, to_ = 0;
  std::vector<double> sums_;                 // by document - from_
  std::vector<uint16_t> matches_;            // by document - from_; 0 unless the document is in places_
  std::array<uint32_t, kBatch + 1> places_;  // one slot more, because add() writes before it decides
  uint32_t count_ = 0;
  MatchCounts::Window candidates_;
  std::array<uint32_t, kBatch> docs_;
  std::array<double, kBatch> scores_;
};

}  // namespace diagon
