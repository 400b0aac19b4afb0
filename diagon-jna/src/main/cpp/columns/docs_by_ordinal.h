#pragma once

#include <algorithm>
#include <numeric>
#include <span>
#include <vector>

#include "base/memory.h"
#include "columns/column.h"

namespace diagon {

// The documents of each ordinal of a column, in memory. It takes up to 4 bytes for each term and value. Postings have
// the same documents, but finding those of one term takes a hundred times as long. Immutable.
class DocsByOrdinal final : public ColumnIndex {
 public:
  static const DocsByOrdinal& of(const Column& column) {
    return static_cast<const DocsByOrdinal&>(
        column.index(kDocsByOrdinal, [](const Column& source) -> std::unique_ptr<const ColumnIndex> {
          return std::make_unique<DocsByOrdinal>(source);
        }));
  }

  explicit DocsByOrdinal(const Column& column) {
    auto each = [&column](auto&& f) {
      ColumnCursor cursor(column);
      for (uint32_t doc = 0; doc < column.max_doc; ++doc)
        cursor.each_value(doc, [&](int64_t ordinal) { f(doc, static_cast<size_t>(ordinal)); });
    };
    std::vector<uint32_t> begins(column.terms.size() + size_t{2});
    each([&begins](uint32_t, size_t ordinal) { ++begins[ordinal + 2]; });
    const bool are_unique = std::all_of(begins.begin() + 2, begins.end(), [](uint32_t count) { return count == 1; });
    std::partial_sum(begins.begin(), begins.end(), begins.begin());
    docs_.resize(begins.back());
    each([&](uint32_t doc, size_t ordinal) { docs_[begins[ordinal + 1]++] = doc; });
    if (!are_unique) begins_ = std::move(begins);
    held_.set((docs_.size() + begins_.size()) * sizeof(uint32_t));
  }

  // The documents of the ordinals [begin, end).
  std::span<const uint32_t> docs(size_t begin, size_t end) const noexcept {
    if (begins_.empty()) return {docs_.data() + begin, docs_.data() + end};
    return {docs_.data() + begins_[begin], docs_.data() + begins_[end]};
  }
  std::span<const uint32_t> operator[](size_t ordinal) const noexcept { return docs(ordinal, ordinal + 1); }

 private:
  std::vector<uint32_t> docs_;    // by ordinal
  std::vector<uint32_t> begins_;  // by ordinal, in docs_; empty if each ordinal has one document
  TrackedMemory held_{MemoryCategory::kOrdinals};
};

}  // namespace diagon
