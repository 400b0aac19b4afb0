#include "search/suggest/best_completions.h"

#include <bit>

#include "base/cancellation.h"
#include "postings/inverted_reader.h"

namespace diagon {
namespace {

Completion completion_of_term(std::string_view term, bool has_contexts) {
  return Completion::parse(has_contexts ? term.substr(term.find(Completion::kContextEnd) + 1) : term);
}

struct BestInput {
  uint32_t weight = 0, ordinal = UINT32_MAX;  // there is no term yet
  std::string input;

  void offer(const Completion& other, uint32_t its_ordinal) {
    if (ordinal != UINT32_MAX && !is_better_completion(other, {input, weight})) return;
    weight = other.weight;
    ordinal = its_ordinal;
    input = other.input;
  }
};

// Reads the terms below the node.
BestInput fill_completion_tree(size_t node, TermIterator& terms, bool has_contexts, std::vector<uint32_t>& tree) {
  BestInput best;
  if (4 * node < tree.size()) {
    best = fill_completion_tree(2 * node, terms, has_contexts, tree);
    const BestInput right = fill_completion_tree(2 * node + 1, terms, has_contexts, tree);
    if (right.ordinal != UINT32_MAX) best.offer({right.input, right.weight}, right.ordinal);
  } else {
    for (uint32_t i = 0; i < kTermsPerBlock && terms.next(); ++i)
      best.offer(completion_of_term(terms.term(), has_contexts), terms.ordinal());
  }
  tree[2 * node] = best.weight;
  tree[2 * node + 1] = best.ordinal;
  return best;
}

}  // namespace

BestCompletions::BestCompletions(const InvertedField& field, bool has_contexts)
    : field_(field), has_contexts_(has_contexts), terms_(field.stored().dictionary()) {}

void BestCompletions::search(OrdinalRange range, Collector& collector) {
  // Hidden inputs would decide which blocks are read, and so which contexts a restricted user gets.
  if (range.size() <= 4 * kTermsPerBlock || &field_ != &field_.stored()) return scan(range, collector);
  tree_ = field_.stored().summary(InvertedReader::kBestCompletions, [this](const TermDictionary& dictionary) {
    std::vector<uint32_t> tree(4 * std::bit_ceil(dictionary.size() / kTermsPerBlock + size_t{1}));
    TermIterator terms(dictionary);
    fill_completion_tree(1, terms, has_contexts_, tree);
    return tree;
  });
  descend(1, 0, tree_.size() / 4 * kTermsPerBlock, range, collector);
}

void BestCompletions::descend(size_t node, uint64_t first, uint64_t count, OrdinalRange range, Collector& collector) {
  const uint64_t begin = std::max<uint64_t>(first, range.begin), end = std::min<uint64_t>(first + count, range.end);
  const uint32_t weight = tree_[2 * node];
  if (begin >= end || !collector.wants({"", weight})) return;
  // The input matters only for a tie with the worst that is wanted. Without weights, all inputs tie.
  if (!collector.wants({"\xFF", weight})) {
    terms_.seek_ordinal(tree_[2 * node + 1]);
    if (!collector.wants(completion_of_term(terms_.term(), has_contexts_))) return;
  }
  if (count == kTermsPerBlock) return scan({static_cast<uint32_t>(begin), static_cast<uint32_t>(end)}, collector);
  const size_t better = tree_[2 * node + 1] >= first + count / 2;
  for (size_t side : {better, 1 - better})
    descend(2 * node + side, first + side * count / 2, count / 2, range, collector);
}

void BestCompletions::scan(OrdinalRange range, Collector& collector) {
  for (uint32_t ordinal = range.begin; ordinal < range.end; ++ordinal) {
    CancellationScope::spend(1);
    terms_.seek_ordinal(ordinal);
    collector.collect(completion_of_term(terms_.term(), has_contexts_), ordinal);
  }
}

}  // namespace diagon
