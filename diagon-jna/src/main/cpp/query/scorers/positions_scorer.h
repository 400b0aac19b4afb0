#pragma once

#include <memory>
#include <vector>

#include "query/positions/evaluator.h"
#include "query/positions/term_positions.h"
#include "query/scorer.h"
#include "query/similarity.h"

namespace diagon {

// How intervals or spans score a document. The frequency is a sum over all of them that counts long ones less.
struct PositionsScore {
  float weight = 1;
  int32_t min_extent = 1;  // intervals: the least number of positions that one can have
  // Spans only: scored like a phrase. Null: intervals, scored by their frequency alone.
  const Bm25* similarity = nullptr;
  const uint8_t* norms = nullptr;

  float frequency(const Intervals& found) const noexcept;
  float operator()(float frequency, uint32_t doc) const noexcept;
};

// Documents in which a source has intervals or spans. Positions are read only in the documents of the approximation.
class PositionsScorer final : public Scorer, private PositionReader {
 public:
  // terms[i]: the positions of the terms with index i; null if the segment has none of these terms.
  PositionsScorer(const PositionSources& sources, uint32_t root, std::vector<std::unique_ptr<TermPositions>> terms,
                  std::unique_ptr<Scorer> approximation, const PositionsScore& score)
      : terms_(std::move(terms)),
        approximation_(std::move(approximation)),
        evaluator_(sources),
        root_(root),
        compute_score_(score) {}

  uint32_t advance(uint32_t target) override;
  float score() override { return score_; }
  float frequency() const override { return frequency_; }
  uint64_t cost() const override { return approximation_->cost(); }
  Work work() const override;
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  float max_score(uint32_t) override { return compute_score_.weight; }

 private:
  void read(uint32_t terms, std::vector<uint32_t>& positions) override;
  // Keeps the documents that match, and sets their scores unless `scores` is null.
  uint32_t keep_matches(uint32_t* docs, double* scores, uint32_t count);

  std::vector<std::unique_ptr<TermPositions>> terms_;
  std::unique_ptr<Scorer> approximation_;  // refers to terms_
  PositionEvaluator evaluator_;
  uint32_t root_;
  PositionsScore compute_score_;
  uint32_t located_ = 0;  // index of the current document among those that are looked up together
  float score_ = 0, frequency_ = 0;
};

}  // namespace diagon
