#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "diagon/v1/common.pb.h"
#include "diagon/v1/mapping.pb.h"

namespace diagon {

struct FieldDef;

// A number as the user wrote it, before the type of its field is known.
struct Number {
  enum class Kind { kLong, kUnsigned, kDouble } kind = Kind::kLong;
  int64_t integer = 0;
  uint64_t unsigned_integer = 0;  // kUnsigned: values above 2^63 - 1
  double real = 0;

  double as_double() const noexcept {
    return kind == Kind::kLong       ? static_cast<double>(integer)
           : kind == Kind::kUnsigned ? static_cast<double>(unsigned_integer)
                                     : real;
  }
};

// Parses a decimal integer or a floating-point number. Only spaces may surround it.
std::optional<Number> parse_number(std::string_view text) noexcept;

// Returns the value that the column of a numeric field stores for a number. Throws kMapperParsing if the number is out
// of range, or if it has a fraction and the field does not coerce.
int64_t encode_number(const FieldDef& field, const Number& number);

// One bound of a range query, as an inclusive bound on column values. below_all and above_all say that the bound is
// below or above all values of the type.
struct EncodedBound {
  int64_t value = 0;
  bool below_all = false;
  bool above_all = false;
};
EncodedBound encode_bound(const FieldDef& field, const Number& number, bool is_lower, bool inclusive);

// Throws kNumberFormat with the message: For input string: "abc".
Number number_of(const v1::Value& value);
// Returns the value as the user wrote it.
std::string text_of(const v1::Value& value);

// Return the number as Java writes it, such as 1.0 or 1.5E-7.
std::string float_text(float value);
std::string double_text(double value);

// Truncate towards zero, and clamp to the range of the type. NaN becomes 0.
int64_t to_long(double value) noexcept;
uint64_t to_unsigned_long(double value) noexcept;

// Rounds to the precision of half_float.
double round_to_half(double value) noexcept;

}  // namespace diagon
