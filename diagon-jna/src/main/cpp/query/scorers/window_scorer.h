#pragma once

#include <array>

#include "query/scorer.h"

namespace diagon {

// Base of filters that are evaluated for a window of documents at once: columns, bit sets, expressions. The score is 0.
// For each batch of candidates, apply chooses between evaluate and keep_matches by their work.
class WindowScorer : public Scorer {
 public:
  // width: the documents that advance and apply evaluate at once, a multiple of 64 and at most kBatch.
  WindowScorer(uint32_t max_doc, uint64_t cost, uint32_t width = kBatch)
      : max_doc_(max_doc), cost_(cost), width_(width) {}

  uint32_t advance(uint32_t target) override;
  float score() override { return 0; }
  uint64_t cost() const override { return cost_; }
  // The default fits a scan of a column.
  Work work() const override { return {.list = max_doc_ * kScanWork, .test = kLookupWork}; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override;
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override;
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override;
  bool can_reread_window() const override { return true; }
  float max_score(uint32_t) override { return 0; }

 protected:
  // Sets the bit doc - from for every match in [from, to). `from` is a multiple of 64, the range has at most kBatch
  // documents, and to <= max_doc.
  virtual void evaluate(uint32_t from, uint32_t to, uint64_t* words) = 0;
  // Tests the ascending documents docs[0, count), at most kBatch, without the setup that listing needs. Moves the
  // matches to the front and returns their number. A call may go back to earlier documents. The default evaluates the
  // 64 documents around each.
  virtual uint32_t keep_matches(uint32_t* docs, uint32_t count);
  // Lets listing skip: no document in [from, result) matches. from < max_doc; the result may be kNoMoreDocs.
  virtual uint32_t next_candidate(uint32_t from) { return from; }

  uint32_t max_doc() const noexcept { return max_doc_; }

 private:
  bool matches(uint32_t doc);
  void load(uint32_t doc);

  uint32_t max_doc_;
  uint64_t cost_;
  uint32_t width_;
  WayChooser chooser_;
  uint32_t loaded_from_ = UINT32_MAX;
  std::array<uint64_t, kBatch / 64> words_{};
};

// All documents.
class MatchAllScorer final : public WindowScorer {
 public:
  explicit MatchAllScorer(uint32_t max_doc) : WindowScorer(max_doc, max_doc) {}
  uint32_t advance(uint32_t target) override { return doc_ = target < max_doc() ? target : kNoMoreDocs; }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override;
};

// Sets the bit doc - from for every set bit in [from, to). `from` is a multiple of 64.
void copy_bits(const BitSet& bits, uint32_t from, uint32_t to, uint64_t* words) noexcept;
// Sets the bits [0, count).
void set_first_bits(uint64_t* words, uint32_t count) noexcept;
// Writes base + i for every set bit i and returns how many. docs must have room for all bits, whether set or not.
uint32_t list_bits(const uint64_t* words, uint32_t word_count, uint32_t base, uint32_t* docs) noexcept;
// The same, for few bits. docs needs room for the set bits only.
uint32_t list_few_bits(const uint64_t* words, uint32_t word_count, uint32_t base, uint32_t* docs) noexcept;

}  // namespace diagon
