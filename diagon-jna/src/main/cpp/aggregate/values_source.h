#pragma once

#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "columns/column.h"
#include "mapping/schema.h"
#include "query/context.h"
#include "query/scorers/column_scorer.h"

namespace diagon {

// Stands for a document without a value in a list of numbers.
inline constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();

// The types of fields that an aggregation accepts.
enum class Accepts : uint8_t {
  kAll,
  kKeys,     // all but geo_point and ranges
  kTokens,   // the same, and text fields without fielddata
  kNumbers,  // numbers, dates and booleans
  kRanges,   // the same, and ranges of numbers and dates
  kPoints,   // geo_point
  kShapes    // geo_point and geo_shape
};

// Fails with kIllegalArgument: Field [x] of type [y] is not supported for aggregation [z].
[[noreturn]] void reject_field_type(const std::string& field, const std::string& type, const char* aggregation);

// The doc values that an aggregation reads: the column of each segment, and the value for documents without one.
class ValuesSource {
 public:
  // aggregation: its type, for error messages. zone: the time zone of a date given as missing value. Fails with
  // kIllegalArgument if the field has no doc values, or is of a type that is not accepted.
  ValuesSource(const v1::ValueSource& source, const QueryContext& context, const char* aggregation, Accepts accepts,
               const ZoneRules& zone = ZoneRules());

  // The name of a field without columns. A StreamingAggregator gets its values from a script.
  static constexpr const char* kStreamedField = "..streamed";
  bool is_streamed() const noexcept { return field_ != nullptr && field_->name == kStreamedField; }

  // Null if the field is not mapped.
  const FieldDef* field() const noexcept { return field_; }
  Column::Kind kind() const noexcept { return kind_; }
  bool is_string() const noexcept { return kind_ == Column::Kind::kOrdinal; }
  std::optional<int64_t> missing() const noexcept { return missing_; }
  const std::optional<std::string>& missing_term() const noexcept { return missing_term_; }
  const std::optional<v1::ValueFormat>& format() const noexcept { return format_; }
  const Column* column(size_t segment) const;
  // Whether the values are the tokens of texts in the sources. Then there are no columns.
  bool reads_texts() const noexcept { return reads_texts_; }

  struct Bounds {
    int64_t min, max;  // column values, including the missing value
    uint64_t docs_with_value;
  };
  bool hides_documents() const { return context_.snapshot.hides_documents(); }
  // Covers all segments. Empty if there is no value, or if the values are streamed or have another kind.
  // Also empty if documents are hidden, because the memory of a request would tell their values.
  std::optional<Bounds> bounds(Column::Kind kind = Column::Kind::kLong) const;

  double to_double(int64_t value) const noexcept { return as_double(kind_, value); }
  // For aggregations that sort or interpolate values. Only scripts return values that are not finite.
  double to_finite(int64_t value) const {
    double number = to_double(value);
    if (!std::isfinite(number)) reject(number);
    return number;
  }

 private:
  [[noreturn]] static void reject(double number);

  const QueryContext& context_;
  const FieldDef* field_ = nullptr;
  bool reads_texts_ = false;
  Column::Kind kind_ = Column::Kind::kLong;
  std::optional<int64_t> missing_;           // for numbers: as a column value
  std::optional<std::string> missing_term_;  // for strings
  std::optional<v1::ValueFormat> format_;
};

// Calls f(i, v) for every value v of docs[i], and f(i, *missing) if docs[i] has no value and `missing` is set.
template <typename Values, typename F>
void each_value_or(const Values* column, std::span<const uint32_t> docs, std::optional<int64_t> missing, F&& f) {
  each_value(column, docs, f, [&](size_t i) {
    if (missing) f(i, *missing);
  });
}

// A batch of documents with the owner of each; owners = null: all are 0.
struct OwnedDocs {
  std::span<const uint32_t> docs;
  const uint32_t* owners;
};

// Keeps the documents with a value, for columns with at most one value per document. Copies to `docs` and `owners` only
// if documents are left out.
inline OwnedDocs with_values(const Column& column, OwnedDocs all, std::vector<uint32_t>& docs,
                             std::vector<uint32_t>& owners) {
  if (column.is_dense()) return all;
  ColumnCursor cursor(column);
  size_t kept = 0;
  docs.resize(all.docs.size());
  owners.resize(all.owners == nullptr ? 0 : all.docs.size());
  for (size_t i = 0; i < all.docs.size(); ++i) {
    docs[kept] = all.docs[i];
    if (all.owners != nullptr) owners[kept] = all.owners[i];
    kept += cursor.has_value(all.docs[i]) ? 1 : 0;
  }
  return {{docs.data(), kept}, all.owners == nullptr ? nullptr : owners.data()};
}

// The codes of those documents of a batch that have a value, for columns with at most one value per document. T is
// uint64_t, or uint32_t for narrow columns. Reuses its memory.
template <typename T>
class BatchCodes {
 public:
  // Returns these documents.
  OwnedDocs read(const Column& column, OwnedDocs all) {
    const OwnedDocs with = with_values(column, all, docs_, owners_);
    codes.resize(with.docs.size());
    range_ = {};
    column.codes.gather(with.docs, codes.data());
    return with;
  }
  // Returns the codes of `size` documents, with or without a value. Decodes nothing if the last call had the same
  // range.
  const T* read_range(const Column& column, uint32_t from, uint32_t size) {
    if (const std::tuple range(column.id, from, size); range != range_) {
      codes.resize(size);
      column.codes.read(from, size, codes.data());
      range_ = range;
    }
    return codes.data();
  }

  std::vector<T> codes;

 private:
  std::vector<uint32_t> docs_, owners_;
  std::tuple<uint64_t, uint32_t, uint32_t> range_;  // the arguments of read_range, while `codes` has its result
};

}  // namespace diagon
