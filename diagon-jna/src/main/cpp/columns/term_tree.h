#pragma once

#include <span>
#include <vector>

#include "base/memory.h"
#include "columns/docs_by_ordinal.h"

namespace diagon {

// Finds the terms of a column by their bounds, and the documents that have them. It is for shapes and ranges, whose
// neighbours in the dictionary have similar bounds. Bounds() is empty, Bounds::of reads a term, and add unites two.
//
// It is built in memory. 1,000,000 documents take 5 to 13 MB.
template <typename Bounds>
class TermTree final : public ColumnIndex {
 public:
  struct Ordinals {
    uint32_t begin, end;
    Overlap overlap;
  };

  static const TermTree& of(const Column& column, Kind kind) {
    return static_cast<const TermTree&>(column.index(
        kind,
        [](const Column& source) -> std::unique_ptr<const ColumnIndex> { return std::make_unique<TermTree>(source); }));
  }

  explicit TermTree(const Column& column) : terms_(column.terms.size()), docs_(column) {
    levels_.emplace_back((terms_ - 1) / kTermsPerBlock + 1);
    for (TermIterator terms(column.terms); terms.next();)
      levels_[0][terms.ordinal() / kTermsPerBlock].add(Bounds::of(terms.term()));
    while (levels_.back().size() > 1) {
      std::vector<Bounds> parents((levels_.back().size() - 1) / kChildren + 1);
      for (size_t i = 0; i < levels_.back().size(); ++i) parents[i / kChildren].add(levels_.back()[i]);
      levels_.push_back(std::move(parents));
      root_width_ *= kChildren;
    }
    for (const auto& level : levels_) held_.add(level.size() * sizeof(Bounds));
  }

  // Returns ordinals that have all terms of a query: Overlap overlap(const Bounds&). It descends to the leaves, or to a
  // level where it tests more than `max_nodes`.
  template <typename F>
  std::vector<Ordinals> cover(F&& overlap, size_t max_nodes = SIZE_MAX) const {
    std::vector<Ordinals> found;
    std::vector<uint64_t> open{0};
    for (uint64_t level = levels_.size() - 1, width = root_width_; !open.empty(); --level, width /= kChildren) {
      const bool descends = level > 0 && open.size() <= max_nodes;
      for (uint64_t node : std::exchange(open, {})) {
        const Overlap part = node < levels_[level].size() ? overlap(levels_[level][node]) : Overlap::kNone;
        if (part == Overlap::kPartly && descends) {
          for (uint64_t i = 0; i < kChildren; ++i) open.push_back(node * kChildren + i);
        } else if (part != Overlap::kNone) {
          found.push_back(
              {static_cast<uint32_t>(node * width), static_cast<uint32_t>(std::min((node + 1) * width, terms_)), part});
        }
      }
    }
    return found;
  }

  // The documents of the ordinals [begin, end).
  std::span<const uint32_t> docs(uint32_t begin, uint32_t end) const noexcept { return docs_.docs(begin, end); }

 private:
  static constexpr uint64_t kChildren = 8;

  const uint64_t terms_;
  uint64_t root_width_ = kTermsPerBlock;
  std::vector<std::vector<Bounds>> levels_;  // the leaves first; each is a block of the dictionary
  const DocsByOrdinal docs_;
  TrackedMemory held_{MemoryCategory::kOrdinals};
};

}  // namespace diagon
