#pragma once

#include "columns/term_tree.h"
#include "query/scorers/column_scorer.h"

namespace diagon {

// Documents with a shape or a range that a matcher accepts. The matcher has Overlap overlap(const Bounds&) and
// bool matches(std::string_view term).
template <typename Bounds, typename Matcher>
class TermTreeScorer final : public ColumnScorer {
 public:
  // Null if no document matches.
  static std::unique_ptr<ColumnScorer> of(const Column& column, ColumnIndex::Kind kind, Matcher matcher) {
    constexpr size_t kProbedNodes = 128;
    if (column.kind != Column::Kind::kOrdinal) return nullptr;
    const auto& tree = TermTree<Bounds>::of(column, kind);
    Estimate estimate{.matches = 0, .accept = kTermSeekWork, .look_up = 0};
    for (const auto& [begin, end, overlap] : tree.cover(std::bind_front(&Matcher::overlap, &matcher), kProbedNodes)) {
      estimate.matches += tree.docs(begin, end).size();
      if (overlap == Overlap::kPartly) estimate.look_up += (end - begin) * kLookupWork;
    }
    if (estimate.matches == 0) return nullptr;
    estimate.look_up += static_cast<double>(estimate.matches) * kIndexedDocWork;
    return std::make_unique<TermTreeScorer>(column, tree, std::move(matcher), estimate);
  }

  TermTreeScorer(const Column& column, const TermTree<Bounds>& tree, Matcher matcher, const Estimate& estimate)
      : ColumnScorer(column, estimate), tree_(tree), matcher_(std::move(matcher)) {}

 private:
  void accept(std::span<const uint64_t> codes, uint8_t* flags) override {
    for (uint64_t code : codes) *flags++ = matcher_.matches(column().term(static_cast<int64_t>(code)));
  }
  bool look_up(DocSet& docs) override {
    TermIterator terms(column().terms);
    for (const auto& [begin, end, overlap] : tree_.cover(std::bind_front(&Matcher::overlap, &matcher_))) {
      if (overlap == Overlap::kAll) {
        docs.add(tree_.docs(begin, end));
        continue;
      }
      for (uint32_t ordinal = begin; ordinal < end; ++ordinal) {
        terms.seek_ordinal(ordinal);
        if (matcher_.matches(terms.term())) docs.add(tree_.docs(ordinal, ordinal + 1));
      }
    }
    return true;
  }

  const TermTree<Bounds>& tree_;
  Matcher matcher_;
};

}  // namespace diagon
