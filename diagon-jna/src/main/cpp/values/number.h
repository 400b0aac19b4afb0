#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "diagon/v1/common.pb.h"

namespace diagon {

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

// Throws kNumberFormat with the message: For input string: "abc".
Number number_of(const v1::Value& value);
// Return the value as the user wrote it.
std::string text_of(const Number& number);
std::string text_of(const v1::Value& value);

// Return the number as Java writes it, such as 1.0 or 1.5E-7.
std::string float_text(float value);
std::string double_text(double value);

// Truncate towards zero, and clamp to the range of the type. NaN becomes 0.
int64_t to_long(double value) noexcept;
uint64_t to_unsigned_long(double value) noexcept;

// Rounds to a float, and returns the shortest decimal number that stands for it. So 1.1f becomes 1.1.
double shortest_float(double value) noexcept;
// Rounds to the precision of half_float.
double round_to_half(double value) noexcept;

// Removes the letter with which a literal of Java names its type, as in "1.5f".
std::string_view without_type_suffix(std::string_view text) noexcept;

}  // namespace diagon
