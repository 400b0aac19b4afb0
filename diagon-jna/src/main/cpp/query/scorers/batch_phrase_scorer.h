#pragma once

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "postings/position_finder.h"
#include "query/scorer.h"
#include "query/scorers/max_score_cache.h"
#include "query/scorers/phrase_matcher.h"
#include "query/similarity.h"

namespace diagon {

// One term of a phrase.
struct PhraseTerm : PhraseSlot {
  PostingsList list;
};

// Documents that contain a phrase with one term per position. PhraseScorer does all other phrases.
//
// Works on batches, in three steps:
// 1. Find the documents that contain the two rarest terms.
// 2. Drop those that could not compete even if the phrase occurred as often as the less frequent of the two. Compare
//    the positions of the two terms in the rest.
// 3. Look up the other terms only in the documents where the two rarest are at the right distance.
//
// The frequency of a sloppy phrase can exceed that of its terms, so it skips no blocks.
class BatchPhraseScorer final : public Scorer {
 public:
  // terms: at least two, the rarest first.
  BatchPhraseScorer(const std::vector<PhraseTerm>& terms, uint32_t slop, uint32_t max_doc, const uint8_t* norms,
                    const Bm25& similarity, float weight);
  // A filter for at least the documents in which the terms are at most `slop` away from their offsets to the rarest.
  static std::unique_ptr<Scorer> of_near_terms(const std::vector<PhraseTerm>& terms, uint32_t slop, uint32_t max_doc);

  uint32_t advance(uint32_t target) override;
  float score() override { return score_; }
  uint64_t cost() const override { return terms_[0]->finder.list().doc_freq; }
  Work work() const override {
    return {.list = static_cast<double>(cost()) * kPositionsWork, .test = kLookupWork + kPositionsWork};
  }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  uint32_t advance_shallow(uint32_t target) override;
  float max_score(uint32_t to) override;

 private:
  // The number of documents that are looked up together, and whose positions are compared together.
  static constexpr uint32_t kChunk = 256;

  struct Term {
    Term(const PhraseTerm& term, uint32_t last_offset) : finder(term.list), shift(last_offset - term.offset) {}
    // Resizes the arrays below; their contents are lost.
    void make_room(uint32_t count);
    // Writes the shifted positions of candidate i, and returns their number.
    uint32_t read(uint32_t i, std::vector<uint32_t>& positions);

    PositionFinder finder;
    uint32_t shift;                                // position + shift is the same for all terms of one match
    std::optional<MaxScoreCache> max_score_cache;  // of a long postings list; created on first use
    uint32_t window_block = 0;                     // where the search for the next window starts
    uint32_t shallow_block = 0;                    // moved by advance_shallow
    float short_max_score = -1;                    // of a short postings list; below 0: not computed
    std::array<uint64_t, kBatch / 64> words;       // its documents in the current window
    // Of the current candidates: index in the postings list, frequency, and start of the positions.
    uint32_t room = 0;
    std::unique_ptr<uint32_t[]> places, freqs, starts;
  };

  float score_of(uint32_t doc, float freq) const noexcept {
    return Bm25::score(weight_, freq, norm_inverse_[norms_ == nullptr ? kNoNorm : norms_[doc]]);
  }
  // Returns documents of [from, limit) that contain the two rarest terms and may score above min_score. Moves `from` to
  // where to continue.
  uint32_t candidates(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs);
  uint32_t candidates_by_bit_sets(uint32_t& from, uint32_t limit, uint32_t* docs);
  uint32_t candidates_by_lead(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs);
  // Keeps the documents that contain the terms [first, end), and finds their positions. The places of the terms before
  // `first` are known already.
  uint32_t keep_docs_with_terms(uint32_t* docs, uint32_t count, size_t first, size_t end);
  // Keeps the documents that contain the phrase and may score above min_score. All of them contain the two rarest
  // terms. Sets frequencies_.
  uint32_t keep_matches(uint32_t* docs, uint32_t count, float min_score);
  // The same for the phrase of the first `terms` terms. With a slop and not all terms, it only tests whether they are
  // near enough.
  uint32_t keep_matches_of_first(size_t terms, uint32_t* docs, uint32_t count, float min_score);
  // Runs the sloppy matcher on candidate i, unless it cannot score above min_score.
  float sloppy_frequency(uint32_t i, uint32_t doc, float min_score);
  // Sets frequencies_ for the documents which[0, count), at most kChunk. Each term occurs at most kFewPositions times
  // in them.
  void count_few_positions(size_t terms, const uint32_t* which, uint32_t count);
  uint32_t count_many_positions(size_t terms, uint32_t i);
  // Returns the next documents of [from, limit) that contain the phrase and may score above min_score.
  uint32_t next_matches(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs);
  // The maximum score of the term in the blocks from `first` to the one that covers document `to`.
  float max_score_of(Term& term, uint32_t first, uint32_t to);
  MaxScoreCache& max_score_cache(Term& term);

  std::vector<std::unique_ptr<Term>> terms_;
  uint32_t slop_, max_doc_;
  const uint8_t* norms_;
  const float* norm_inverse_;
  float weight_;
  bool use_bit_sets_;  // whether candidates are found by intersecting bit sets
  float min_competitive_score_ = -1;
  std::optional<PhraseMatcher> sloppy_;
  std::vector<float> frequencies_;  // of the phrase, by candidate
  std::array<uint32_t, kChunk * kFewPositions> few_, other_few_;
  std::vector<uint32_t> many_, other_many_;  // positions in one document
  // Matches behind doc_ that advance has found already.
  uint32_t buffer_from_ = 0;
  size_t buffer_at_ = 0;
  std::vector<uint32_t> buffered_docs_;
  std::vector<float> buffered_scores_;
  float score_ = 0;
};

}  // namespace diagon
