#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "mapping/number_encoding.h"
#include "mapping/value_range.h"
#include "query/scorers/column_scorer.h"
#include "search/field_comparator.h"
#include "search/sort_values.h"
#include "values/number.h"
#include "values/time_zone.h"

namespace diagon {
namespace {

using Kind = Column::Kind;

// Maps unsigned column values so that signed comparison orders them.
int64_t ordered(Kind kind, int64_t value) { return kind == Kind::kUnsigned ? value ^ INT64_MIN : value; }

// Rounds as OpenSearch does: a signed mean is computed as a double, an unsigned one exactly.
int64_t average(Kind kind, double real_sum, uint64_t whole_sum, size_t count) {
  if (kind == Kind::kUnsigned)
    return static_cast<int64_t>(whole_sum / count + (whole_sum % count >= (count + 1) / 2 ? 1 : 0));
  double mean = real_sum / static_cast<double>(count);
  return kind == Kind::kDouble ? to_sortable(mean) : to_long(std::floor(mean + 0.5));
}

// Whether OpenSearch sorts this type as a 32-bit integer. A missing value then sorts as the 32-bit maximum or minimum.
bool is_int(v1::FieldType type) {
  return type == v1::INTEGER || type == v1::SHORT || type == v1::BYTE || type == v1::BOOLEAN;
}

struct NumberOrder {
  Kind kind;
  bool descending;
  v1::SortField::Mode mode;
  int64_t missing;  // as a column value

  int64_t key(int64_t value) const { return descending ? ~ordered(kind, value) : ordered(kind, value); }
  int64_t value(int64_t key) const { return ordered(kind, descending ? ~key : key); }

  // value(i): the values in ascending order, at least one.
  template <typename Value>
  int64_t pick(size_t count, Value&& value) const {
    if (count == 1) return value(0);
    switch (mode) {
      case v1::SortField::MAX: return value(count - 1);
      case v1::SortField::MEDIAN: {
        if (count % 2 == 1) return value(count / 2);
        int64_t low = value(count / 2 - 1), high = value(count / 2);
        return average(kind, as_double(kind, low) + as_double(kind, high),
                       static_cast<uint64_t>(low) + static_cast<uint64_t>(high), 2);
      }
      case v1::SortField::SUM:
      case v1::SortField::AVG: {
        double real = 0;
        uint64_t whole = 0;
        for (size_t i = 0; i < count; ++i) {
          whole += static_cast<uint64_t>(value(i));
          real += as_double(kind, value(i));
        }
        // Sums of whole numbers overflow, as in OpenSearch.
        if (kind == Kind::kLong) real = static_cast<double>(static_cast<int64_t>(whole));
        if (mode == v1::SortField::AVG) return average(kind, real, whole, count);
        return kind == Kind::kDouble ? to_sortable(real) : static_cast<int64_t>(whole);
      }
      default: return value(0);
    }
  }
};

// The numeric_type of a sort: converts the values of a field to another type.
class NumberConversion {
 public:
  // Changes the field to the type that it is sorted as.
  NumberConversion(const std::string& type, FieldDef& field) : from_(field.type), kind_(field.column_kind()) {
    if (type == "double") {
      field.type = v1::DOUBLE;
    } else if (type == "date_nanos") {
      if (!field.is_date())
        throw Error(ErrorCode::kIllegalArgument,
                    "trying to convert a known date time formatter to a nanosecond one, wrong field used?");
      field.type = v1::DATE_NANOS;
    } else if (type == "date" && field.is_date()) {
      field.type = v1::DATE;
    } else if (!type.empty() && !field.is_date() && kind_ != Kind::kUnsigned) {
      field.type = v1::LONG;
    }
    to_ = field.type;
  }

  // Whether column values stay as they are.
  bool is_identity() const {
    bool from_date = from_ == v1::DATE || from_ == v1::DATE_NANOS;
    return to_ == from_ || (!from_date && (to_ == v1::DOUBLE) == (kind_ == Kind::kDouble));
  }
  int64_t operator()(int64_t value) const {
    if (from_ == v1::DATE_NANOS) value = floor_div(value, kNanosPerMilli);
    if (to_ == v1::DOUBLE) return to_sortable(as_double(kind_, value));
    if (to_ != v1::DATE_NANOS) return kind_ == Kind::kDouble ? to_long(std::trunc(as_double(kind_, value))) : value;
    if (value < 0)
      throw Error(ErrorCode::kIllegalArgument,
                  "milliSeconds [" + std::to_string(value) +
                      "] are before the epoch in 1970 and cannot be converted to nanoseconds");
    if (value > INT64_MAX / kNanosPerMilli)
      throw Error(ErrorCode::kIllegalArgument,
                  "milliSeconds [" + std::to_string(value) +
                      "] are after 2262-04-11T23:47:16.854775807 and cannot be converted to nanoseconds");
    return value * kNanosPerMilli;
  }

 private:
  static constexpr int64_t kNanosPerMilli = 1'000'000;

  v1::FieldType from_, to_;
  Kind kind_;
};

class NumberKeys final : public SegmentSortKeys {
 public:
  // nested: null if the column has the values of the documents themselves. conversion: null: none.
  NumberKeys(const Column* column, std::unique_ptr<const NestedValues> nested, const NumberOrder& order,
             const FieldDef& field, const NumberConversion* conversion)
      : column_(column), nested_(std::move(nested)), order_(order), field_(field), conversion_(conversion) {}

  void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
    int64_t missing = order_.key(order_.missing);
    if (column_ == nullptr) {
      std::fill_n(out, docs.size(), missing);
    } else if (nested_ != nullptr || conversion_ != nullptr) {
      std::vector<int64_t> values;
      for (size_t i = 0; i < docs.size(); ++i) {
        read(docs.subspan(i), values);
        std::sort(values.begin(), values.end(),
                  [&](int64_t a, int64_t b) { return ordered(order_.kind, a) < ordered(order_.kind, b); });
        out[i] = values.empty() ? missing : order_.key(order_.pick(values.size(), [&](size_t v) { return values[v]; }));
      }
    } else if (column_->is_dense()) {
      column_->codes.gather(docs, reinterpret_cast<uint64_t*>(out));
      const int64_t flip = order_.key(0), base = column_->base;  // a key is its value with some bits flipped
      for (size_t i = 0; i < docs.size(); ++i)
        out[i] = static_cast<int64_t>(static_cast<uint64_t>(base) + static_cast<uint64_t>(out[i])) ^ flip;
    } else {
      ColumnCursor cursor(*column_);
      for (size_t i = 0; i < docs.size(); ++i) {
        const Column::Indexes at = cursor.indexes_of(docs[i]);
        auto value = [&](size_t v) { return column_->value_of(cursor.code_at(at.begin + v)); };
        out[i] = at.begin == at.end ? missing : order_.key(order_.pick(at.end - at.begin, value));
      }
    }
  }

  KeyBounds bounds(uint32_t first, uint32_t last) const override {
    if (nested_ != nullptr || conversion_ != nullptr) return {};
    return bounds_.of(first, last, order_.key(order_.missing),
                      [this](uint64_t code) { return order_.key(column_->value_of(code)); });
  }

  std::optional<IndexedKeys> indexed() const override {
    if (nested_ != nullptr || conversion_ != nullptr || column_ == nullptr || !column_->number_index ||
        (column_->multi_valued() && order_.mode != v1::SortField::MIN && order_.mode != v1::SortField::MAX))
      return std::nullopt;
    auto between = [order = order_](int64_t low, int64_t high) {
      return KeyBounds{order.key(order.descending ? high : low), order.key(order.descending ? low : high)};
    };
    return IndexedKeys{
        *column_->number_index, between,
        column_->docs_with_value < column_->max_doc ? std::optional(order_.key(order_.missing)) : std::nullopt,
        column_->zones.has_value()};
  }

  void value(int64_t key, v1::SortValue& out) const override {
    set_number(order_.kind, order_.value(key), out);
    if (has_floats()) out.set_double_value(shortest_float(out.double_value()));
  }

  int64_t key_of(const v1::SortValue& value) const override {
    v1::Value typed;
    switch (value.kind_case()) {
      case v1::SortValue::kLongValue: typed.set_long_value(value.long_value()); break;
      case v1::SortValue::kDoubleValue: typed.set_double_value(value.double_value()); break;
      case v1::SortValue::kUnsignedLongValue: typed.set_unsigned_long_value(value.unsigned_long_value()); break;
      case v1::SortValue::kScore: typed.set_double_value(value.score()); break;
      case v1::SortValue::kStringValue: {
        const std::string& text = value.string_value();
        if (field_.type == v1::BOOLEAN && (text == "true" || text == "false"))
          typed.set_long_value(text == "true" ? 1 : 0);
        else if (field_.is_date())
          typed.set_long_value(date_value(field_, text, *field_.format, ZoneRules(), 0, false));
        else
          typed.set_string_value(text);
        break;
      }
      default: return order_.key(order_.missing);
    }
    Number number = number_of(typed);
    if (has_floats()) return order_.key(to_sortable(static_cast<double>(static_cast<float>(number.as_double()))));
    if (order_.kind == Kind::kDouble) return order_.key(to_sortable(number.as_double()));
    if (number.kind == Number::Kind::kUnsigned)
      return order_.key(order_.kind == Kind::kUnsigned ? static_cast<int64_t>(number.unsigned_integer) : INT64_MAX);
    if (number.kind == Number::Kind::kDouble) {
      // A whole number that JSON wrote as a fraction, or one of the extremes that stand for a missing value.
      if (order_.kind == Kind::kUnsigned) return order_.key(static_cast<int64_t>(to_unsigned_long(number.real)));
      return order_.key(to_long(number.real));
    }
    return order_.key(number.integer);
  }

 private:
  // Reads the values of docs[0].
  void read(std::span<const uint32_t> docs, std::vector<int64_t>& out) const {
    if (nested_ != nullptr) {
      nested_->read(docs, out);
    } else {
      out.clear();
      for (auto [from, to] = column_->indexes_of(docs[0]); from < to; ++from) out.push_back(column_->value_at(from));
    }
    if (conversion_ == nullptr) return;
    for (int64_t& value : out) value = (*conversion_)(value);
  }
  bool has_floats() const { return field_.type == v1::FLOAT || field_.type == v1::HALF_FLOAT; }

  const Column* column_;
  const ColumnKeyBounds bounds_{column_};
  std::unique_ptr<const NestedValues> nested_;
  NumberOrder order_;
  const FieldDef& field_;
  const NumberConversion* conversion_;
};

class NumberComparator final : public FieldComparator {
 public:
  NumberComparator(const v1::SortField& sort, const QueryContext& context, const FieldDef& field)
      : values_(context, sort, field), field_(field), conversion_(sort.numeric_type(), field_) {
    order_.kind = field_.column_kind();
    order_.descending = sort.descending();
    order_.mode = sort.mode() != v1::SortField::MODE_UNSPECIFIED ? sort.mode()
                  : sort.descending()                            ? v1::SortField::MAX
                                                                 : v1::SortField::MIN;
    bool missing_is_max = sort.missing_case() == v1::SortField::kMissingFirst && sort.missing_first()
                              ? sort.descending()
                              : !sort.descending();
    switch (order_.kind) {
      case Kind::kDouble:
        order_.missing = to_sortable(missing_is_max ? std::numeric_limits<double>::infinity()
                                                    : -std::numeric_limits<double>::infinity());
        break;
      case Kind::kUnsigned: order_.missing = missing_is_max ? -1 : 0; break;
      default:
        order_.missing = is_int(field_.type) && (order_.mode != v1::SortField::SUM || sort.has_nested())
                             ? (missing_is_max ? INT32_MAX : INT32_MIN)
                             : (missing_is_max ? INT64_MAX : INT64_MIN);
    }
    if (sort.missing_case() != v1::SortField::kMissingValue) return;
    const v1::Value& value = sort.missing_value();
    if (field_.is_date() && value.has_long_value())  // in the unit of the field, whatever its format
      order_.missing = value.long_value();
    else if (field_.is_date())
      order_.missing = date_value(field_, text_of(value), *field_.format, ZoneRules(), context.now_millis, false);
    else if (field_.type == v1::BOOLEAN)
      order_.missing = text_of(value) == "true" ? 1 : 0;
    else
      order_.missing = encode_number(field_, number_of(value));
  }

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override {
    return std::make_unique<NumberKeys>(values_.column(index), values_.nested(index), order_, field_,
                                        conversion_.is_identity() ? nullptr : &conversion_);
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    switch (order_.kind) {
      case Kind::kDouble:
        return compare_values(to_sortable(a.double_value()), to_sortable(b.double_value()), order_.descending);
      case Kind::kUnsigned: return compare_values(a.unsigned_long_value(), b.unsigned_long_value(), order_.descending);
      default: return compare_values(a.long_value(), b.long_value(), order_.descending);
    }
  }
  bool has_bounds() const override { return !values_.is_nested(); }
  v1::ValueFormat format() const override { return field_.value_format(); }

 private:
  SortValues values_;
  FieldDef field_;  // with the type that it is sorted as
  const NumberConversion conversion_;
  NumberOrder order_{};
};

}  // namespace

std::unique_ptr<FieldComparator> number_comparator(const v1::SortField& sort, const QueryContext& context,
                                                   const FieldDef& field) {
  return std::make_unique<NumberComparator>(sort, context, field);
}

}  // namespace diagon
