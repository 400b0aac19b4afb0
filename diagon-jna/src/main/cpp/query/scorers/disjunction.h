#pragma once

#include <memory>
#include <vector>

#include "query/scorer.h"
#include "query/scorers/score_windows.h"

namespace diagon {

// Documents that match at least minimum_should_match of the clauses. The score is the sum of the clauses that match.
//
// Without a minimum competitive score, the scores of all clauses are added up window by window.
//
// With one, clauses are pruned by MaxScore (Turtle and Flood, "Query Evaluation: Strategies and Optimizations", 1995)
// with maximum scores per block:
// 1. For a window, each clause has a maximum score. Clauses are sorted by it, ascending.
// 2. The longest prefix whose maximum scores add up to no more than the minimum competitive score is non-essential: a
//    document that matches only these clauses cannot compete.
// 3. Candidates come from the other, essential clauses. The non-essential clauses are applied to them from the highest
//    maximum score down, and a candidate is dropped as soon as its score plus the maximum scores still to come is not
//    competitive.
//
// A candidate is also dropped when it can no longer match minimum_should_match clauses: its matches so far plus the
// clauses still to come are too few. That reads the essential clauses whole. So if few documents match enough clauses,
// they are found by bit sets first.
//
// A maximum score and the number of clauses to come are upper bounds, so the top hits are exactly those of a search
// without pruning.
class DisjunctionScorer final : public Scorer {
 public:
  // Throws kTooManyClauses above kMaxScoredClauses.
  DisjunctionScorer(std::vector<std::unique_ptr<Scorer>> clauses, uint32_t minimum_should_match, uint32_t max_doc);

  uint32_t advance(uint32_t target) override;
  float score() override;
  uint64_t cost() const override { return cost_; }
  Work work() const override;
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  bool can_reread_window() const override { return can_reread_window_; }
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  uint32_t advance_shallow(uint32_t target) override;
  float max_score(uint32_t to) override;

 private:
  // A clause and its maximum score in the window.
  struct BoundedClause {
    double max_score;
    Scorer* scorer;
  };

  uint32_t next_exhaustive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  uint32_t next_minimum_should_match_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  uint32_t next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  // Scores the essential clauses by_max_score_[first, …) in [from, to) and returns the documents that can still compete
  // and can still match enough clauses. If there are so many candidates that applying the next non-essential clause
  // would cost more than adding up its postings, that clause is scored too and `first` moves down.
  uint32_t score_window(uint32_t from, uint32_t to, size_t& first, uint32_t* docs, double* scores);
  // Whether few matches are expected in a window; score_sparse_window is then faster.
  bool is_sparse(size_t first, uint32_t width) const;
  uint32_t score_sparse_window(uint32_t from, uint32_t to, size_t first, uint32_t* docs, double* scores);
  // The most that the clauses by_max_score_[0, count) can add to a score.
  double max_score_of_first(size_t count) const { return count == 0 ? 0 : max_score_sums_[count - 1]; }
  // Chooses window_end_ and computes the maximum scores of the clauses in [from, window_end_).
  void update_window_max_scores(uint32_t from);
  // The index in by_max_score_ of the first essential clause; its size if there is none.
  size_t find_first_essential() const;
  // Finds the documents that match enough clauses by bit sets, and scores only these.
  uint32_t next_batch_by_counting(uint32_t& from, uint32_t to, uint32_t* docs, double* scores);
  // Applies the non-essential clauses by_max_score_[0, clauses) to the candidates. Drops those that cannot reach the
  // minimum competitive score or minimum_should_match. matching[i]: the number of clauses that docs[i] matches so far.
  uint32_t apply_non_essential(size_t clauses, uint32_t* docs, double* scores, uint32_t* matching, uint32_t count);
  // Overwrites the words with the documents in [base, to) that match at least minimum_should_match_ clauses.
  void minimum_should_match_into_bit_set(uint32_t base, uint32_t to, uint64_t* words);

  std::vector<std::unique_ptr<Scorer>> clauses_;
  uint32_t minimum_should_match_;
  uint32_t max_doc_;
  uint64_t cost_ = 0;
  mutable std::optional<Work> work_;
  int64_t counting_gain_ = -1;  // postings that next_batch_by_counting has saved; below 0 it is not used for scores
  float min_competitive_score_ = -1;
  uint32_t window_end_ = 0;                  // the maximum scores hold for documents before this one
  std::vector<BoundedClause> by_max_score_;  // ascending by maximum score
  std::vector<double> max_score_sums_;       // [i]: the sum of the maximum scores of by_max_score_[0, i]
  bool can_reread_window_ = true;            // whether all clauses can
  // Created on first use.
  std::optional<MatchCounts> match_counts_;
  std::unique_ptr<DenseScoreWindow> dense_window_;
  std::unique_ptr<SparseScoreWindow> sparse_window_;
};

}  // namespace diagon
