#include "query/scorers/term_union.h"

#include <algorithm>

#include "base/cancellation.h"
#include "query/scorers/term_scorer.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

bool rarer_last(const TermPostings& a, const TermPostings& b) { return a.doc_freq > b.doc_freq; }

class TermUnionScorer final : public WindowScorer {
 public:
  TermUnionScorer(std::vector<PostingsWindowReader> lists, const DocSet& rest, uint32_t max_doc, uint64_t cost)
      : WindowScorer(max_doc, cost), lists_(std::move(lists)), rest_(rest) {}

  Work work() const override {
    return {.list = static_cast<double>(cost() - rest_.size()) * kPostingWork + rest_.work().list,
            .test = static_cast<double>(lists_.size() + 1) * 2 * kLookupWork};
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    DIAGON_ASSERT(from % 64 == 0);
    evaluate(from, std::min(to, max_doc()), words);
  }

 protected:
  // Unlike other window scorers, it accepts a range of any length.
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    rest_.into_bit_set(from, to, words);
    for (PostingsWindowReader& list : lists_) list.into_bit_set(from, to, words);
  }

 private:
  std::vector<PostingsWindowReader> lists_;
  const DocSet& rest_;
};

}  // namespace

void TermUnion::add(const TermPostings& term) {
  is_finished_ = false;
  if (++terms_ == 1) return void(first_ = term);
  if (terms_ == 2) place(first_);
  place(term);
}

void TermUnion::place(const TermPostings& term) {
  if (term.doc_freq < kPostingsBlock) return mark_rest(term);  // a reader would decode it at once too
  most_frequent_.push_back(term);
  std::push_heap(most_frequent_.begin(), most_frequent_.end(), rarer_last);
  if (most_frequent_.size() <= kMostLists) return;
  std::pop_heap(most_frequent_.begin(), most_frequent_.end(), rarer_last);
  mark_rest(most_frequent_.back());
  most_frequent_.pop_back();
}

void TermUnion::mark_rest(const TermPostings& term) {
  CancellationScope::spend(term.doc_freq);
  const PostingsList list = field_.list(term);
  BitSet* bits = rest_.grow(list.doc_freq);
  uint32_t block = 0;
  if (bits != nullptr && !list.is_short()) return list.into_bit_set(block, 0, bits->size(), bits->words());
  for (PostingsCursor cursor(list); cursor.to_block(block) != kNoMoreDocs; ++block)
    rest_.add({cursor.docs(), cursor.block_size()});
}

std::unique_ptr<Scorer> TermUnion::scorer() const {
  if (terms_ == 0) return nullptr;
  if (terms_ == 1) {
    static const Bm25 unused(1, 1);
    return std::make_unique<TermScorer>(field_.postings(first_), nullptr, unused, 0.0f);
  }
  if (!std::exchange(is_finished_, true)) rest_.finish();
  if (most_frequent_.empty()) return doc_set_scorer({std::shared_ptr<void>(), &rest_});  // without ownership
  uint64_t cost = rest_.size();
  for (const TermPostings& term : most_frequent_) cost += term.doc_freq;
  std::vector<PostingsWindowReader> lists;
  lists.reserve(most_frequent_.size());
  for (const TermPostings& term : most_frequent_) lists.emplace_back(field_.list(term));
  return std::make_unique<TermUnionScorer>(std::move(lists), rest_, rest_.max_doc(), cost);
}

}  // namespace diagon
