#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/cancellation.h"
#include "base/lazy.h"
#include "columns/sorted_values.h"
#include "columns/value_index.h"
#include "columns/zone_map.h"
#include "encoding/packed_longs.h"
#include "encoding/term_dictionary.h"

namespace diagon {

// An index of the values of a column, which a query builds on first use.
class ColumnIndex {
 public:
  enum Kind { kShapes, kRanges, kTermHashes, kTermLengths, kDocsByOrdinal, kOrdinalsByDoc, kDocsByKind, kKinds };

  virtual ~ColumnIndex() = default;
};

// The doc values of one field in one segment, in place in the mapped file; see ColumnWriter. Immutable and thread-safe.
// Reading it may throw what Section::need throws.
//
// A value is base + code, with 64-bit wrap-around. Its meaning depends on the kind:
//   kLong      an integer, a boolean (0 or 1), a date (milliseconds since the epoch) or a geo_point, see encode_point
//   kUnsigned  an unsigned 64-bit integer
//   kDouble    a sortable double, see from_sortable; also for float, half_float and scaled_float
//   kOrdinal   the ordinal of a keyword, ip or range in the dictionary of this segment; base is 0
//
// Unless the column is multi-valued, the code of a document is at the index doc, and any code if it has no value.
// Otherwise its codes are at indexes_of(doc), in ascending order. Ordinals of a document are distinct.
class Column {
 public:
  enum class Kind : uint8_t { kLong, kUnsigned, kDouble, kOrdinal };
  struct Indexes {
    uint64_t begin, end;
  };

  // Throws kCorruptIndex if the file does not have the column. The file must outlive this.
  Column(const SectionFile& file, std::string_view field, uint32_t documents);
  Column(const Column&) = delete;

  Kind kind;
  int64_t base;
  uint64_t max_code;  // no code is greater, even in a forged file
  uint32_t max_doc;
  uint32_t docs_with_value;
  uint64_t value_count;
  int64_t min, max;   // in the order of the kind
  double sum;         // of the values as numbers; 0 for ordinals
  const uint64_t id;  // unique in this process

  PackedLongs codes;
  TermDictionary terms;  // only kOrdinal
  // Only if the column is not multi-valued. Only numbers are sorted.
  std::optional<SortedValues> sorted;
  std::optional<ZoneMap> zones;
  // At most one of them, see ColumnWriter.
  std::optional<ValueIndex> number_index, point_index;

  bool multi_valued() const noexcept { return offsets_.size() != 0; }
  // Whether every document has exactly one value, and the column is not multi-valued.
  bool is_dense() const noexcept { return is_dense_; }
  // Whether codes fit into 32 bits.
  bool is_narrow() const noexcept { return max_code <= UINT32_MAX; }

  bool has_value(uint32_t doc) const {
    if (is_dense_) return true;
    return multi_valued() ? offsets_[doc] < offsets_[doc + uint64_t{1}] : (present_[doc / 64] >> (doc % 64) & 1) != 0;
  }
  // The bits of has_value for the documents from 64 * word on, if the column is not multi-valued. Those beyond max_doc
  // may be set.
  uint64_t present_word(uint32_t word) const { return is_dense_ ? UINT64_MAX : present_[word]; }
  // Empty if the document has no value.
  Indexes indexes_of(uint32_t doc) const {
    if (!multi_valued()) return {doc, doc + uint64_t{has_value(doc)}};
    return array(offsets_[doc], offsets_[doc + uint64_t{1}]);
  }
  // Passes the codes of the documents of a multi-valued column to `use`, at most kArrayStep at once. Code i is one of
  // docs[owners[i]].
  static constexpr uint32_t kArrayStep = 512;
  void gather_arrays(std::span<const uint32_t> docs,
                     const std::function<void(std::span<const uint64_t> codes, const uint32_t* owners)>& use) const;
  int64_t value_of(uint64_t code) const noexcept { return static_cast<int64_t>(static_cast<uint64_t>(base) + code); }
  int64_t value_at(uint64_t index) const { return value_of(codes[index]); }
  // The lowest value of a document that has one.
  int64_t first_value(uint32_t doc) const {
    return value_at(multi_valued() ? std::min(offsets_[doc], value_count - 1) : doc);
  }
  std::string term(int64_t ordinal) const { return terms.term(static_cast<uint32_t>(ordinal)); }

  // Returns the index of a kind, and creates it if there is none. It is kept as long as the column. A kind always has
  // the same `create`.
  const ColumnIndex& index(ColumnIndex::Kind of, std::unique_ptr<const ColumnIndex> (*create)(const Column&)) const {
    return indexes_[of].get([&] { return create(*this); });
  }

 private:
  friend class ColumnCursor;

  // A writer chooses the length of an array, so a long one spends for the loop of its reader.
  static Indexes array(uint64_t begin, uint64_t end) {
    constexpr uint64_t kFewValues = 16;
    if (end > begin + kFewValues) CancellationScope::spend(end - begin);
    return {begin, std::max(begin, end)};
  }

  bool is_dense_;
  PackedLongs present_, offsets_;
  std::array<Lazy<ColumnIndex>, ColumnIndex::kKinds> indexes_;
};

// Reads the values of documents that are mostly near each other.
class ColumnCursor {
 public:
  explicit ColumnCursor(const Column& column) : column_(column), offsets_(column.offsets_), codes_(column.codes) {}

  bool has_value(uint32_t doc) {
    const Column::Indexes indexes = indexes_of(doc);
    return indexes.begin != indexes.end;
  }
  Column::Indexes indexes_of(uint32_t doc) {
    if (column_.multi_valued()) {
      const uint64_t begin = offsets_[doc];
      return Column::array(begin, offsets_[doc + uint64_t{1}]);
    }
    if (doc / 64 != word_) {
      present_ = column_.present_word(doc / 64);
      word_ = doc / 64;
    }
    return {doc, doc + (present_ >> (doc % 64) & 1)};
  }
  uint64_t code_at(uint64_t index) { return codes_[index]; }
  // Calls f(value) for each value of the document, ascending. Returns whether it has one.
  template <typename F>
  bool each_value(uint32_t doc, F&& f) {
    const auto [begin, end] = indexes_of(doc);
    for (uint64_t at = begin; at < end; ++at) f(column_.value_of(codes_[at]));
    return begin != end;
  }

 private:
  const Column& column_;
  PackedLongs::Cursor offsets_, codes_;
  uint32_t word_ = UINT32_MAX;
  uint64_t present_ = 0;
};

// Map doubles to integers of the same order, and back. -0.0 is less than 0.0, and NaN greater than infinity.
int64_t to_sortable(double value) noexcept;
inline double from_sortable(int64_t bits) noexcept { return std::bit_cast<double>(bits ^ ((bits >> 63) & INT64_MAX)); }

// Maps a value to an unsigned integer of the same order.
inline uint64_t in_unsigned_order(Column::Kind kind, int64_t value) noexcept {
  return static_cast<uint64_t>(value) ^ (kind == Column::Kind::kUnsigned ? 0 : uint64_t{1} << 63);
}

// Calls value(i, v) for every value v of docs[i], ascending, and none(i) if docs[i] has no value.
template <typename V, typename N>
void each_value(const Column* column, std::span<const uint32_t> docs, V&& value, N&& none) {
  CancellationScope::spend(docs.size());
  if (column == nullptr) {
    for (size_t i = 0; i < docs.size(); ++i) none(i);
  } else if (column->is_dense()) {
    std::array<uint64_t, 512> codes;
    for (size_t from = 0; from < docs.size(); from += codes.size()) {
      const size_t count = std::min(codes.size(), docs.size() - from);
      column->codes.gather(docs.subspan(from, count), codes.data());
      for (size_t i = 0; i < count; ++i) value(from + i, column->value_of(codes[i]));
    }
  } else {
    ColumnCursor cursor(*column);
    for (size_t i = 0; i < docs.size(); ++i) {
      if (!cursor.each_value(docs[i], [&](int64_t each) { value(i, each); })) none(i);
    }
  }
}

}  // namespace diagon
