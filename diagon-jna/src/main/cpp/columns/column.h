#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace diagon {

class SectionFile;
class SortedValues;
class ZoneMap;

// The doc values of one field in one segment, in place in the mapped file.
//
// A code is an unsigned integer of 1, 2, 4 or 8 bytes. The value is base + code, with 64-bit wrap-around. Its meaning
// depends on the kind:
//   kLong      an integer, a boolean (0 or 1), a date (milliseconds since the epoch) or a geo_point, see encode_point
//   kUnsigned  an unsigned 64-bit integer
//   kDouble    a sortable double, see from_sortable; also for float, half_float and scaled_float
//   kOrdinal   the index of a keyword, ip or range in the sorted dictionary of this segment; base is 0
//
// Without `offsets`, a document has at most one value. Its code is at index doc, and `present` says whether it has one
// (null: all documents do). With `offsets`, document doc has the codes [offsets[doc], offsets[doc + 1]) in ascending
// order. Ordinals of a document are distinct.
class Column {
 public:
  enum class Kind : uint8_t { kLong, kUnsigned, kDouble, kOrdinal };

  virtual ~Column() = default;

  Kind kind = Kind::kLong;
  uint8_t width = 8;  // bytes per code: 1, 2, 4 or 8
  int64_t base = 0;
  const std::byte* codes = nullptr;
  const uint64_t* present = nullptr;
  const uint32_t* offsets = nullptr;
  uint32_t max_doc = 0;
  uint32_t docs_with_value = 0;
  uint64_t value_count = 0;
  // The lowest and the highest value in the order of the kind. Undefined if there are no values.
  int64_t min = 0;
  int64_t max = 0;
  double sum = 0;  // of the values as numbers; 0 for ordinals

  bool multi_valued() const noexcept { return offsets != nullptr; }
  bool has_value(uint32_t doc) const noexcept {
    if (offsets != nullptr) return offsets[doc] != offsets[doc + 1];
    return present == nullptr || ((present[doc >> 6] >> (doc & 63)) & 1) != 0;
  }
  uint64_t code_at(uint64_t index) const noexcept {
    switch (width) {
      case 1: return reinterpret_cast<const uint8_t*>(codes)[index];
      case 2: return reinterpret_cast<const uint16_t*>(codes)[index];
      case 4: return reinterpret_cast<const uint32_t*>(codes)[index];
      default: return reinterpret_cast<const uint64_t*>(codes)[index];
    }
  }
  int64_t value_at(uint64_t index) const noexcept {
    return static_cast<int64_t>(static_cast<uint64_t>(base) + code_at(index));
  }

  // Only set if no document has several values. `sorted` has the values of a numeric column in ascending order, `zones`
  // the minimum and maximum of blocks of documents.
  const SortedValues* sorted = nullptr;
  const ZoneMap* zones = nullptr;

  // ---- kOrdinal only ----
  // The number of documents for each ordinal, as integers of counts_width bytes. If counts_width is 0, each ordinal has
  // one document.
  const std::byte* counts = nullptr;
  uint8_t counts_width = 0;
  virtual uint32_t ordinal_count() const { return 0; }
  // Valid as long as the column.
  virtual std::string_view term(uint32_t /*ordinal*/) const { return {}; }
  // Returns the first ordinal whose term is >= term, or ordinal_count().
  virtual uint32_t lower_bound(std::string_view /*term*/) const { return 0; }
};

// Map doubles to integers of the same order, and back. -0.0 is less than 0.0, and NaN greater than infinity.
int64_t to_sortable(double value) noexcept;
double from_sortable(int64_t bits) noexcept;

// Calls f with a typed pointer to the codes, so that the compiler creates a loop for each width.
template <typename F>
auto with_codes(const Column& column, F&& f) {
  switch (column.width) {
    case 1: return f(reinterpret_cast<const uint8_t*>(column.codes));
    case 2: return f(reinterpret_cast<const uint16_t*>(column.codes));
    case 4: return f(reinterpret_cast<const uint32_t*>(column.codes));
    default: return f(reinterpret_cast<const uint64_t*>(column.codes));
  }
}

// Calls value(i, v) for every value v of docs[i], ascending, and none(i) if docs[i] has no value.
template <typename V, typename N>
void each_value(const Column* column, std::span<const uint32_t> docs, V&& value, N&& none) {
  if (column == nullptr) {
    for (size_t i = 0; i < docs.size(); ++i) none(i);
    return;
  }
  with_codes(*column, [&](const auto* codes) {
    auto base = static_cast<uint64_t>(column->base);
    auto decode = [&](uint64_t at) { return static_cast<int64_t>(base + codes[at]); };
    if (column->offsets != nullptr) {
      for (size_t i = 0; i < docs.size(); ++i) {
        uint32_t begin = column->offsets[docs[i]], end = column->offsets[docs[i] + 1];
        if (begin == end) none(i);
        for (uint32_t at = begin; at < end; ++at) value(i, decode(at));
      }
    } else if (column->present != nullptr) {
      for (size_t i = 0; i < docs.size(); ++i) {
        if (column->has_value(docs[i]))
          value(i, decode(docs[i]));
        else
          none(i);
      }
    } else {
      for (size_t i = 0; i < docs.size(); ++i) value(i, decode(docs[i]));
    }
  });
}

// Opens what ColumnWriter wrote. Returns null if the file does not have the column. The file must outlive the result.
std::unique_ptr<const Column> open_column(const SectionFile& file, const std::string& field, uint32_t max_doc);

// Checks what open_column does not: that terms ascend, and the values of each document. Throws kCorruptIndex if not.
void verify_column(const Column& column, const std::string& field);

// Returns the hash of each term by ordinal, 8 bytes per term. The hashes are computed on first use, and kept as long as
// the column. The column must come from open_column. Thread-safe.
const uint64_t* term_hashes(const Column& column, uint64_t (*hash)(std::string_view) noexcept);

// An index of the values of a column, which a query builds on first use.
class ColumnIndex {
 public:
  virtual ~ColumnIndex() = default;
};
// Returns the index of a column, and creates it if there is none. It is kept as long as the column. The column must
// come from open_column, and `create` must always be the same. Thread-safe.
const ColumnIndex& index_of(const Column& column, std::unique_ptr<const ColumnIndex> (*create)(const Column&));

}  // namespace diagon
