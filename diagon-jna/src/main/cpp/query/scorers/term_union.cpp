#include "query/scorers/term_union.h"

#include <algorithm>

#include "query/scorers/term_scorer.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// The number of postings lists that are read lazily.
constexpr size_t kMostLists = 16;

bool rarer_last(const TermPostings& a, const TermPostings& b) { return a.doc_freq > b.doc_freq; }

class TermUnionScorer final : public WindowScorer {
 public:
  TermUnionScorer(std::vector<PostingsWindowReader> lists, const BitSet& rest, uint32_t max_doc, uint64_t cost)
      : WindowScorer(max_doc, cost), lists_(std::move(lists)), rest_(rest) {}

  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    DIAGON_ASSERT(from % 64 == 0);
    evaluate(from, std::min(to, max_doc()), words);
  }

 protected:
  // Unlike other window scorers, it accepts a range of any length.
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    if (rest_.size() != 0) copy_bits(rest_, from, to, words);
    for (PostingsWindowReader& list : lists_) list.into_bit_set(from, to, words);
  }

 private:
  std::vector<PostingsWindowReader> lists_;
  const BitSet& rest_;
};

}  // namespace

void TermUnion::add(const TermPostings& term) {
  postings_ += term.doc_freq;
  most_frequent_.push_back(term);
  std::push_heap(most_frequent_.begin(), most_frequent_.end(), rarer_last);
  if (most_frequent_.size() <= kMostLists) return;
  std::pop_heap(most_frequent_.begin(), most_frequent_.end(), rarer_last);
  mark_rest(most_frequent_.back());
  most_frequent_.pop_back();
}

void TermUnion::mark_rest(const TermPostings& term) {
  if (rest_.size() == 0) rest_ = BitSet(max_doc_);
  PostingsWindowReader(field_.list(term)).into_bit_set(0, max_doc_, rest_.words());
}

std::unique_ptr<Scorer> TermUnion::scorer() const {
  if (postings_ == 0) return nullptr;
  if (most_frequent_.size() == 1) {
    static const Bm25 unused(1, 1);
    return std::make_unique<TermScorer>(field_.postings(most_frequent_[0]), nullptr, unused, 0.0f);
  }
  std::vector<PostingsWindowReader> lists;
  lists.reserve(most_frequent_.size());
  for (const TermPostings& term : most_frequent_) lists.emplace_back(field_.list(term));
  return std::make_unique<TermUnionScorer>(std::move(lists), rest_, max_doc_, postings_);
}

}  // namespace diagon
