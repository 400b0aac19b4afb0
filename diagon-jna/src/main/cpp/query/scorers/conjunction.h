#pragma once

#include <memory>
#include <vector>

#include "query/scorers/clause_plan.h"

namespace diagon {

// Documents that match all required clauses and not the prohibited clause. The score is the sum of the scoring required
// clauses and of the optional clause.
//
// The cheapest clause leads: it supplies a batch of candidates, and the others are applied to the batch. If all clauses
// are frequent, a window is intersected as bit sets instead.
//
// With a minimum competitive score, a range of documents is skipped if the maximum scores of the clauses in that range
// do not add up to more (block-max pruning: Ding and Suel, "Faster Top-k Document Retrieval Using Block-Max Indexes",
// 2011). Within a range, a candidate is dropped as soon as its score so far, plus the maximum scores of the clauses not
// yet applied, is not competitive. No competitive document is lost, because every bound is an upper bound.
class ConjunctionScorer final : public Scorer {
 public:
  // required must not be empty; optional and prohibited may be null.
  ConjunctionScorer(std::vector<RequiredClause> required, std::unique_ptr<Scorer> optional,
                    std::unique_ptr<Scorer> prohibited, uint32_t max_doc);

  uint32_t advance(uint32_t target) override;
  float score() override;
  uint64_t cost() const override { return cost_; }
  Work work() const override { return work_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  void set_min_competitive_score(float score) override;
  uint32_t advance_shallow(uint32_t target) override;
  float max_score(uint32_t to) override;

 private:
  // For advance: returns the document if the clause matches it, and else a later one, before which it has no match.
  uint32_t probe(RequiredClause& clause, uint32_t doc);
  // Applies the clauses from `first` on, also the optional one.
  uint32_t apply_all(size_t first, uint32_t* docs, double* scores, uint32_t count);
  uint32_t next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  // Sets the bits of the documents in [from, to), at most window_size_ of them, that match all required clauses.
  void required_into_bit_set(uint32_t from, uint32_t to, uint64_t* words);
  // next_competitive_batch with the optional clause as lead.
  uint32_t next_batch_by_optional(uint32_t& from, uint32_t end, uint32_t* docs, double* scores);
  uint32_t next_batch_by_bit_sets(uint32_t& from, uint32_t end, uint32_t* docs, double* scores);
  // The most that the clauses other than the lead can add to a score in [from, end). Fills max_score_from_.
  double max_score_of_others(uint32_t from, uint32_t end);
  // Applies all clauses but the lead, and drops documents that cannot compete any more. filters_applied: the
  // non-scoring required clauses were applied before.
  uint32_t apply_others(bool filters_applied, uint32_t* docs, double* scores, uint32_t count);
  // Applies the required clauses from `first` on, and the prohibited clause.
  uint32_t apply_required(size_t first, uint32_t* docs, double* scores, uint32_t count);

  std::vector<RequiredClause> required_;  // see order_clauses
  std::unique_ptr<Scorer> optional_;
  RequiredClause prohibited_;
  uint32_t max_doc_;
  uint64_t cost_ = UINT64_MAX;
  Work work_;
  std::vector<Scorer*> scoring_;        // the scoring clauses of required_, and optional_
  std::vector<double> max_score_from_;  // [i]: maximum score of required_[i], those behind it and optional_
  size_t lead_;                         // index in required_ of the clause that leads a search for top hits
  uint32_t window_size_;                // documents per window when clauses are intersected as bit sets
  bool use_bit_sets_ = false;           // whether clauses are intersected as bit sets
  bool use_bit_sets_for_top_ = false;   // the same for a search for top hits
  float min_competitive_score_ = -1;
};

}  // namespace diagon
