#pragma once

#include <functional>
#include <memory>
#include <vector>
#include "query/scorer.h"

namespace diagon {

// Runs scripts in a second phase, on batches of the live documents that an approximation matches.
class TwoPhaseScorer final : public Scorer {
 public:
  // Moves the documents that match to the front, changes their scores unless these are null, and returns their number.
  using Verify = std::function<uint32_t(uint32_t* docs, double* scores, uint32_t count)>;
  enum class Scores : uint8_t {
    kNone,  // the approximation has no scores, and all are 0
    kOnRequest,
    kAlways  // scores decide whether a document matches
  };

  // approximation: null stands for all documents.
  TwoPhaseScorer(const SegmentReader& reader, std::unique_ptr<Scorer> approximation, Scores scores, Verify verify);

  uint32_t advance(uint32_t target) override;
  float score() override { return static_cast<float>(scores_[position_]); }
  uint64_t cost() const override { return kScriptCost; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;

  // Returns the approximation as a filter for the conjunction around this clause, which it may then lead; null if that
  // is not possible. Afterwards, this scorer takes only `apply` with matches of the filter, and must outlive it.
  std::unique_ptr<Scorer> share_approximation(bool scoring);

 private:
  // `advance` reads a batch ahead. The approximation can not go back, so all other methods then use `advance` too.
  bool has_read_ahead() const noexcept { return doc_ != kBeforeFirst; }
  double* score_buffer(bool requested);
  // Both leave the matches in docs_ and scores_, and return their number.
  uint32_t read(uint32_t& from, uint32_t limit, bool scores);
  uint32_t verify(double* scores, uint32_t count);

  const SegmentReader& reader_;
  std::unique_ptr<Scorer> approximation_;
  Scores mode_;
  Verify verify_;
  std::vector<uint32_t> docs_;
  std::vector<double> scores_;
  uint32_t position_ = 0, size_ = 0, next_ = 0;  // of `advance`
};

}  // namespace diagon
