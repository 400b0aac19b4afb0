#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "query/scorer.h"

namespace diagon {

// Documents that match any of the clauses. The score is that of the best clause, plus tie_breaker times the sum of the
// others.
//
// For a search for top hits, each clause skips non-competitive documents by itself and buffers its next batch. The best
// clause of a competitive document always reports it, so none is lost; but other clauses may have skipped it. With a
// tie breaker the scores of candidates are therefore computed again, by a second set of scorers that skips nothing. The
// second set also serves all other methods.
class DisMaxScorer final : public Scorer {
 public:
  using Clauses = std::vector<std::unique_ptr<Scorer>>;

  // make creates another set of scorers for the same clauses, more than one. tie_breaker is below 1.
  DisMaxScorer(Clauses clauses, std::function<Clauses()> make, float tie_breaker, uint32_t max_doc);

  uint32_t advance(uint32_t target) override;
  float score() override;
  uint64_t cost() const override { return cost_; }
  Work work() const override { return work_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  void add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) override;
  bool can_reread_window() const override { return can_reread_window_; }
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  uint32_t advance_shallow(uint32_t target) override;
  float max_score(uint32_t to) override;

 private:
  struct BufferedClause {
    std::unique_ptr<Scorer> scorer;
    float max_score = 0;  // of any document in the segment
    uint32_t from = 0;    // where the next batch begins
    std::unique_ptr<uint32_t[]> docs;
    std::unique_ptr<double[]> scores;
    uint32_t at = 0, count = 0;  // docs[at, count) are not used yet
  };
  // The scores of a batch of documents.
  struct ClauseScores {
    std::vector<uint32_t> docs;
    std::vector<double> scores, best, sum;
    std::vector<uint8_t> hit;
  };

  Clauses take_clauses();
  Clauses& clauses();
  void start_buffered();
  void refill(BufferedClause& clause, uint32_t limit);
  uint32_t next_batch_by_bit_sets(uint32_t& from, uint32_t limit, uint32_t* docs);
  // Merging buffers visits each clause for each match, so many clauses are combined in a window instead.
  uint32_t next_batch_by_window(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  // Fills clause_scores_ for docs[0, count). scores = false: only `hit`.
  void score_clauses(const uint32_t* docs, uint32_t count, bool scores);
  double combine(double best, double sum) const { return best + (sum - best) * static_cast<double>(tie_breaker_); }

  Clauses first_clauses_;
  std::function<Clauses()> make_clauses_;
  float tie_breaker_;
  uint32_t max_doc_;
  uint64_t cost_ = 0;
  Work work_;
  bool has_many_clauses_;
  bool can_reread_window_ = true;
  float min_competitive_score_ = -1;
  bool may_have_skipped_ = false;  // whether buffered clauses may have skipped matches
  Clauses clauses_;
  std::vector<BufferedClause> buffered_;
  double max_score_sum_ = 0;  // sum over all clauses
  ClauseScores clause_scores_;
};

}  // namespace diagon
