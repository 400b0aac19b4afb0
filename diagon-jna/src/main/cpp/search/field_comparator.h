#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "columns/zone_map.h"
#include "mapping/schema.h"
#include "query/context.h"

namespace diagon {

// Sets the value of a column without terms.
inline void set_number(Column::Kind kind, int64_t value, v1::SortValue& out) {
  if (kind == Column::Kind::kDouble)
    out.set_double_value(from_sortable(value));
  else if (kind == Column::Kind::kUnsigned)
    out.set_unsigned_long_value(static_cast<uint64_t>(value));
  else
    out.set_long_value(value);
}

inline v1::ValueFormat format_of(v1::ValueFormat::Kind kind) {
  v1::ValueFormat format;
  format.set_kind(kind);
  return format;
}

struct KeyBounds {
  int64_t least = INT64_MIN, greatest = INT64_MAX;
};

// The sort keys of the values in an index. Each document with a value has the key of one of them.
struct IndexedKeys {
  const ValueIndex& index;
  // Bounds for the keys of a ValueIndex::Cell. They are exact if low == high. Valid as long as the FieldComparator.
  std::function<KeyBounds(int64_t low, int64_t high)> between;
  std::optional<int64_t> missing;  // the key of the documents without a value, if there are any
  bool has_zones;                  // whether SegmentSortKeys::bounds skips
};

// SegmentSortKeys::bounds for a column, which may be null.
class ColumnKeyBounds {
 public:
  explicit ColumnKeyBounds(const Column* column) : column_(column) {
    if (column != nullptr && column->zones) zones_.emplace(*column->zones);
  }

  // key_of(code) ascends or descends.
  template <typename F>
  KeyBounds of(uint32_t first, uint32_t last, int64_t missing_key, F&& key_of) const {
    if (column_ == nullptr) return {missing_key, missing_key};
    if (!zones_) return {};
    const CodeBounds codes = zones_->of_docs(first, last);
    if (codes.least > codes.greatest) return {missing_key, missing_key};
    const int64_t one = key_of(codes.least), other = key_of(codes.greatest),
                  third = column_->is_dense() ? one : missing_key;
    return {std::min({one, other, third}), std::max({one, other, third})};
  }

 private:
  const Column* column_;
  mutable std::optional<ZoneMap::Cursor> zones_;
};

// Maps the documents of one segment to integer sort keys. Lower keys sort first. Keys are comparable within the segment
// only.
class SegmentSortKeys {
 public:
  virtual ~SegmentSortKeys() = default;

  // Writes the key of each document. scores is null unless needs_scores() is true.
  virtual void keys(std::span<const uint32_t> docs, const double* scores, int64_t* out) const = 0;
  // From now on keys() may write any number above this key for documents whose key is above it.
  virtual void set_max_key(int64_t /*key*/) {}
  // The sort value of a key, which is comparable across segments.
  virtual void value(int64_t key, v1::SortValue& out) const = 0;
  // The key of a search_after value. If no document has that value, the key lies between those of its neighbours.
  virtual int64_t key_of(const v1::SortValue& value) const = 0;
  // Bounds for the keys of the documents from `first` to `last`. They may be wider than necessary.
  virtual KeyBounds bounds(uint32_t /*first*/, uint32_t /*last*/) const { return {}; }
  // Empty if no index leads to the lowest keys.
  virtual std::optional<IndexedKeys> indexed() const { return std::nullopt; }
};

// Orders documents by one field of a sort.
class FieldComparator {
 public:
  virtual ~FieldComparator() = default;

  virtual std::unique_ptr<SegmentSortKeys> segment(size_t index) const = 0;
  // Orders two values: the result is < 0, 0 or > 0.
  virtual int compare(const v1::SortValue& a, const v1::SortValue& b) const = 0;
  virtual bool needs_scores() const { return false; }
  // Whether the keys of segments may have bounds or an index. Then segment() is cheap.
  virtual bool has_bounds() const { return false; }
  virtual v1::ValueFormat format() const { return {}; }
};

// Fails with kQueryShard: No mapping found for [x] in order to sort on.
std::unique_ptr<FieldComparator> make_field_comparator(const v1::SortField& field, const QueryContext& context,
                                                       uint32_t shard_ordinal);

// ---- by type of key ----
std::unique_ptr<FieldComparator> score_comparator(bool descending);
// shard: the shard ordinal, which becomes the upper half of the value (_shard_doc); empty: the document number alone.
std::unique_ptr<FieldComparator> doc_comparator(const Snapshot& snapshot, bool descending,
                                                std::optional<uint32_t> shard);
std::unique_ptr<FieldComparator> number_comparator(const v1::SortField& sort, const QueryContext& context,
                                                   const FieldDef& field);
std::unique_ptr<FieldComparator> string_comparator(const v1::SortField& sort, const QueryContext& context,
                                                   const FieldDef& field);
std::unique_ptr<FieldComparator> distance_comparator(const v1::SortField& sort, const QueryContext& context);
std::unique_ptr<FieldComparator> script_comparator(const v1::SortField& sort, const QueryContext& context);
std::unique_ptr<FieldComparator> computed_comparator(const v1::SortField& sort, const QueryContext& context);
std::unique_ptr<FieldComparator> index_comparator(const v1::SortField& sort, const QueryContext& context);

// < 0, 0 or > 0; reversed if descending.
template <typename T>
int compare_values(const T& a, const T& b, bool descending) {
  int order = a < b ? -1 : b < a ? 1 : 0;
  return descending ? -order : order;
}

}  // namespace diagon
