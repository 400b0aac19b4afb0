#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <utility>

#include "query/scorers/window_scorer.h"

namespace diagon {

// Converts a column value to a double.
inline double as_double(Column::Kind kind, int64_t value) noexcept {
  switch (kind) {
    case Column::Kind::kDouble: return from_sortable(value);
    case Column::Kind::kUnsigned: return static_cast<double>(static_cast<uint64_t>(value));
    default: return static_cast<double>(value);
  }
}

// Packs bytes that are 0 or 1 into bits.
inline void pack_flags(const uint8_t* flags, uint32_t count, uint64_t* words) noexcept {
  for (uint32_t i = 0; i < count; i += 8) {
    uint64_t eight;
    std::memcpy(&eight, flags + i, 8);
    words[i >> 6] |= ((eight * 0x0102040810204080u) >> 56) << (i & 63);
  }
}

// Sets those of `count` bits in `words` whose documents, from `from` on, have a value. The column is not multi-valued.
inline void add_present(const Column& column, uint32_t from, uint32_t count, const uint64_t* bits, uint64_t* words) {
  for (uint32_t w = 0; w < (count + 63) / 64; ++w)
    words[w] |= bits[w] == 0 ? 0 : bits[w] & column.present_word(from / 64 + w);
}

// Documents with a value whose code is accepted: bool accept(uint64_t code).
template <typename Accept>
class ColumnScorer final : public WindowScorer {
 public:
  ColumnScorer(const Column& column, Accept accept, uint64_t cost)
      : WindowScorer(column.max_doc, cost), column_(column), accept_(std::move(accept)) {}

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    if (column_.multi_valued()) {
      ColumnCursor cursor(column_);
      for (uint32_t doc = from; doc < to; ++doc) {
        bool any = false;
        for (auto [i, end] = cursor.indexes_of(doc); i < end && !any; ++i) any = accept_(cursor.code_at(i));
        words[(doc - from) >> 6] |= uint64_t{any} << ((doc - from) & 63);
      }
      return;
    }
    const uint32_t count = to - from;
    std::array<uint64_t, kBatch> codes;
    column_.codes.read(from, count, codes.data());
    alignas(8) std::array<uint8_t, kBatch> flags;
    for (uint32_t i = 0; i < count; ++i) flags[i] = accept_(codes[i]) ? 1 : 0;
    std::fill(flags.begin() + count, flags.begin() + (count + 7) / 8 * 8, uint8_t{0});
    std::array<uint64_t, kBatch / 64> bits{};
    pack_flags(flags.data(), count, bits.data());
    add_present(column_, from, count, bits.data(), words);
  }

 private:
  const Column& column_;
  Accept accept_;
};

template <typename Accept>
std::unique_ptr<Scorer> column_scorer(const Column& column, Accept accept, uint64_t cost) {
  return std::make_unique<ColumnScorer<Accept>>(column, std::move(accept), cost);
}

// Documents that have a value in the column; null if there is none.
std::unique_ptr<Scorer> exists_scorer(const Column& column);
// Documents with a value in [low, high], or null if there is none. Values compare as unsigned for kUnsigned, otherwise
// as signed. For string columns they are ordinals.
std::unique_ptr<Scorer> range_scorer(const Column& column, int64_t low, int64_t high);
// Returns the range_scorer of the documents in both, which may be null. So `a >= x AND a < y` costs as much as one
// range. Empty unless both are ranges of one column with at most one value per document.
std::optional<std::unique_ptr<Scorer>> intersect_ranges(const Scorer& one, const Scorer& other);
// The number of documents that range_scorer matches, if it is known without reading the column.
std::optional<uint64_t> count_in_range(const Column& column, int64_t low, int64_t high);
// Documents with one of the values, which ascend as signed numbers; null if there is none.
std::unique_ptr<Scorer> in_set_scorer(const Column& column, std::vector<int64_t> values);

}  // namespace diagon
