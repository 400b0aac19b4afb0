#include "mapping/number_encoding.h"

#include <cmath>

#include "base/error.h"
#include "columns/column.h"
#include "mapping/schema.h"

namespace diagon {
namespace {

struct IntegerRange {
  int64_t min, max;
  const char* name;
};

std::optional<IntegerRange> integer_range(v1::FieldType type) {
  switch (type) {
    case v1::LONG: return IntegerRange{INT64_MIN, INT64_MAX, "a long"};
    case v1::INTEGER: return IntegerRange{INT32_MIN, INT32_MAX, "an integer"};
    case v1::SHORT: return IntegerRange{INT16_MIN, INT16_MAX, "a short"};
    case v1::BYTE: return IntegerRange{INT8_MIN, INT8_MAX, "a byte"};
    default: return std::nullopt;
  }
}

[[noreturn]] void out_of_range(const std::string& value, const char* what) {
  throw Error(ErrorCode::kMapperParsing, "Value [" + value + "] is out of range for " + what);
}

// -1.5 becomes -1, as in Java, and -0.0 becomes 0.
double round_half_up(double value) {
  double below = std::floor(value);
  return (value - below >= 0.5 ? below + 1 : below) + 0.0;
}

double real_value(const FieldDef& field, double value) {
  switch (field.type) {
    case v1::FLOAT: return static_cast<double>(static_cast<float>(value));
    case v1::HALF_FLOAT: return round_to_half(value);
    case v1::SCALED_FLOAT: return round_half_up(value * field.scaling_factor) / field.scaling_factor;
    default: return value;
  }
}

}  // namespace

int64_t encode_number(const FieldDef& field, const Number& number) {
  if (auto range = integer_range(field.type)) {
    int64_t value = number.integer;
    if (number.kind == Number::Kind::kUnsigned) out_of_range(text_of(number), range->name);
    if (number.kind == Number::Kind::kDouble) {
      if (!field.coerce && number.real != std::trunc(number.real)) {
        throw Error(ErrorCode::kMapperParsing,
                    text_of(number) + " cannot be converted to " + range->name + " without data loss");
      }
      if (!(number.real >= -9223372036854775808.0 && number.real < 9223372036854775808.0))
        out_of_range(text_of(number), range->name);
      value = static_cast<int64_t>(number.real);
    }
    if (value < range->min || value > range->max) out_of_range(text_of(number), range->name);
    return value;
  }
  if (field.type == v1::UNSIGNED_LONG) {
    if (number.kind == Number::Kind::kUnsigned) return static_cast<int64_t>(number.unsigned_integer);
    if (number.kind == Number::Kind::kLong && number.integer >= 0) return number.integer;
    if (number.kind == Number::Kind::kDouble && number.real >= 0 && number.real < 18446744073709551616.0) {
      if (!field.coerce && number.real != std::trunc(number.real))
        throw Error(ErrorCode::kMapperParsing, "Value [" + text_of(number) + "] has a decimal part");
      return static_cast<int64_t>(static_cast<uint64_t>(number.real));
    }
    out_of_range(text_of(number), "an unsigned long");
  }
  double value = real_value(field, number.as_double());
  if (!std::isfinite(value)) {
    throw Error(ErrorCode::kMapperParsing,
                "[" + field.type_name() + "] supports only finite values, but got [" + text_of(number) + "]");
  }
  return to_sortable(value);
}

EncodedBound encode_bound(const FieldDef& field, const Number& number, bool is_lower, bool inclusive) {
  EncodedBound bound;
  auto step = [&](int64_t value) {
    if (inclusive) {
      bound.value = value;
    } else if (is_lower) {
      bound.above_all = value == INT64_MAX;
      bound.value = value + (bound.above_all ? 0 : 1);
    } else {
      bound.below_all = value == INT64_MIN;
      bound.value = value - (bound.below_all ? 0 : 1);
    }
  };
  bool whole = field.column_kind() == Column::Kind::kLong;
  if (field.column_kind() == Column::Kind::kUnsigned) {
    double real = number.as_double();
    uint64_t value = 0;
    if (number.kind == Number::Kind::kUnsigned)
      value = number.unsigned_integer;
    else if (real < 0)
      return {0, true, false};
    else if (number.kind == Number::Kind::kLong)
      value = static_cast<uint64_t>(number.integer);
    else if (real >= 18446744073709551616.0)
      return {0, false, true};
    else {
      value = static_cast<uint64_t>(is_lower ? std::ceil(real) : std::floor(real));
      if (real != std::trunc(real)) inclusive = true;
    }
    if (inclusive)
      bound.value = static_cast<int64_t>(value);
    else if (is_lower) {
      bound.above_all = value == UINT64_MAX;
      bound.value = static_cast<int64_t>(value + 1);
    } else {
      bound.below_all = value == 0;
      bound.value = static_cast<int64_t>(value - 1);
    }
    return bound;
  }
  if (!whole) {
    double real = number.as_double();
    // Bounds are rounded as the values are, so that a float of 2.1 is within [2.1, 3].
    if (field.type == v1::FLOAT || field.type == v1::SCALED_FLOAT) real = real_value(field, real);
    // The encoding sorts -0.0 below 0.0. A bound of zero includes both or excludes both.
    if (is_lower && real == 0) real = inclusive ? -0.0 : 0.0;
    if (!is_lower && real == 0) real = inclusive ? 0.0 : -0.0;
    step(to_sortable(real));
    return bound;
  }
  if (number.kind == Number::Kind::kUnsigned) return {0, false, true};
  if (number.kind == Number::Kind::kLong) {
    step(number.integer);
    return bound;
  }
  if (number.real >= 9223372036854775808.0) return {0, false, true};
  if (number.real < -9223372036854775808.0) return {0, true, false};
  double rounded = is_lower ? std::ceil(number.real) : std::floor(number.real);
  // Rounding has already moved the bound into the range: x > 1.5 means x >= 2.
  if (rounded != number.real) inclusive = true;
  step(static_cast<int64_t>(rounded));
  return bound;
}

}  // namespace diagon
