#pragma once

#include <array>
#include <memory>
#include <optional>
#include <span>

#include "query/scorer.h"
#include "query/scorers/max_score_cache.h"
#include "query/similarity.h"

namespace diagon {

// The documents that contain one term, scored by BM25.
//
// With a minimum competitive score, it skips blocks whose maximum score is too low, and within the other blocks the
// postings whose frequency is too low.
class TermScorer final : public Scorer {
 public:
  // norms: null if the field has none. weight: boost * idf.
  TermScorer(std::unique_ptr<PostingsCursor> cursor, const uint8_t* norms, const Bm25& similarity, float weight)
      : cursor_(std::move(cursor)),
        list_(cursor_->list()),
        doc_freq_(cursor_->list().doc_freq),
        norms_(norms),
        norm_inverse_(similarity.norm_inverse.data()),
        feature_(similarity.feature ? &*similarity.feature : nullptr),
        weight_(weight) {}

  uint32_t advance(uint32_t target) override;
  float score() override { return score_of(doc_, cursor_->freq()); }
  float frequency() const override { return static_cast<float>(cursor_->freq()); }
  uint64_t cost() const override { return doc_freq_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  void add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) override;
  bool can_reread_window() const override { return true; }
  bool set_accept_docs(uint32_t from, const uint64_t* words) override {
    accept_from_ = from;
    accept_docs_ = words;
    return min_competitive_score_ >= 0 && !list_.is_short();
  }
  void set_min_competitive_score(float score) override { min_competitive_score_ = score; }
  uint32_t advance_shallow(uint32_t target) override;
  float max_score(uint32_t to) override;

 private:
  using Floats = std::array<float, kPostingsBlock>;

  float norm_inverse_of(uint32_t doc) const noexcept {
    return norm_inverse_[norms_ == nullptr ? kNoNorm : norms_[doc]];
  }
  float score_of(uint32_t doc, uint32_t freq) const noexcept {
    if (feature_ != nullptr) return feature_->score(weight_, freq);
    return Bm25::score(weight_, static_cast<float>(freq), norm_inverse_of(doc));
  }
  void score_all(const uint32_t* docs, const uint32_t* freqs, uint32_t count, Floats& scores) const;
  // The block that contains the first document >= doc; block_count if there is none.
  uint32_t block_of(uint32_t doc);
  uint32_t last_doc(uint32_t block) const noexcept;
  // Moves the cursor to the block and returns the size of the block.
  uint32_t load(uint32_t block) {
    if (cursor_->block() != block) cursor_->to_block(block);
    return cursor_->block_size();
  }
  // Calls f(begin, end) for the part of each block that lies in [from, to), with the cursor at that block, until f
  // returns false. Returns the document to continue from.
  template <typename F>
  uint32_t for_each_block(uint32_t from, uint32_t to, F&& f);
  uint32_t next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores);
  // Writes the block's documents in [from, limit) whose bits are set in `frequent`, and that are accepted, to docs.
  // Moves their frequencies to the front. Returns how many.
  uint32_t list_competitive(uint32_t block, uint32_t from, uint32_t limit, const uint64_t* frequent, uint32_t* freqs,
                            uint32_t* docs);
  MaxScoreCache& max_scores();
  float short_max_score();
  // Writes the indexes of the documents that have the term to `hits`, and returns their number. Writes their
  // frequencies too, unless `freqs` is null.
  uint32_t look_up(const uint32_t* docs, uint32_t count, uint32_t* hits, uint32_t* freqs);
  // Replaces indexes in a block by the frequencies there.
  void read_freqs(uint32_t block, std::span<uint32_t> values);

  std::unique_ptr<PostingsCursor> cursor_;
  const PostingsList& list_;
  uint32_t doc_freq_;
  const uint8_t* norms_;
  const float* norm_inverse_;
  const FeatureFunction* feature_;  // null: BM25
  float weight_;
  float min_competitive_score_ = -1;
  uint32_t block_ = 0;          // where block_of starts its search
  uint32_t bit_set_block_ = 0;  // where into_bit_set starts its search
  uint32_t accept_from_ = 0;
  const uint64_t* accept_docs_ = nullptr;
  uint32_t shallow_block_ = 0;  // moved by advance_shallow
  float short_max_score_ = -1;  // below 0: not computed
  std::optional<MaxScoreCache> max_scores_;
};

}  // namespace diagon
