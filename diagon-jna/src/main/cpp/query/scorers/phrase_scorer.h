#pragma once

#include <memory>
#include <vector>

#include "query/scorer.h"
#include "query/scorers/phrase_matcher.h"
#include "query/similarity.h"

namespace diagon {

// One position of a phrase with the postings of its alternative terms.
struct PhrasePosition : PhraseSlot {
  std::vector<std::unique_ptr<PostingsCursor>> cursors{};
  uint64_t cost = 0;               // documents that contain one of the terms
  std::vector<uint32_t> blocks{};  // by cursor: where the search for the next document starts
  // The cursors are at their first documents >= target, which are `docs`. The least of these is `doc`.
  uint32_t target = kNoMoreDocs, doc = 0;
  std::vector<uint32_t> docs{};

  // Returns the first document >= wanted with one of the terms. Going forward, it moves only the cursors that are
  // behind.
  uint32_t seek(uint32_t wanted);
};

// Documents that contain any phrase, also one with several alternatives at a position. BatchPhraseScorer does the
// common case faster.
class PhraseScorer final : public Scorer {
 public:
  PhraseScorer(std::vector<PhrasePosition> positions, uint32_t slop, const uint8_t* norms, const Bm25& similarity,
               float weight);

  float frequency() const override { return frequency_; }
  uint32_t advance(uint32_t target) override;
  float score() override;
  uint64_t cost() const override { return cost_; }
  Work work() const override { return work_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  // No frequency scores more.
  float max_score(uint32_t) override { return weight_; }

 private:
  uint32_t next_candidate(uint32_t target);
  // Sets the bits of the documents in [from, to) that have a term at every position. `from` is a multiple of 64.
  void candidates_into_bit_set(uint32_t from, uint32_t to, uint64_t* words);
  // Whether doc_ contains the phrase. Returns false without reading positions if the score cannot exceed min_score. All
  // cursors are at doc_.
  bool matches(float min_score);
  // Moves to doc and returns whether it matches.
  bool matches_at(uint32_t doc);
  // Calls f for each match from `from` on until it returns false, and moves `from` to where to continue.
  template <typename F>
  void for_each_match(uint32_t& from, uint32_t limit, float min_score, F&& f);
  void load_positions(PhrasePosition& position, std::vector<uint32_t>& found);

  std::vector<PhrasePosition> positions_;
  PhraseMatcher matcher_;
  std::vector<uint32_t> scratch_;
  const uint8_t* norms_;
  const float* norm_inverse_;
  float weight_;
  uint64_t cost_;
  Work work_;
  float frequency_ = 0;
  bool use_bit_sets_ = false;  // whether candidates are found by intersecting bit sets
  float min_competitive_score_ = -1;
};

}  // namespace diagon
