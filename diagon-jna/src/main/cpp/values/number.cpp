#include "values/number.h"

#include <charconv>
#include <cmath>
#include <limits>

#include "base/error.h"

namespace diagon {

std::optional<Number> parse_number(std::string_view text) noexcept {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  std::string_view digits = !text.empty() && text.front() == '+' ? text.substr(1) : text;
  if (digits.empty()) return std::nullopt;
  const char* end = digits.data() + digits.size();
  Number number;
  if (auto [at, error] = std::from_chars(digits.data(), end, number.integer); error == std::errc{} && at == end)
    return number;
  if (auto [at, error] = std::from_chars(digits.data(), end, number.unsigned_integer);
      error == std::errc{} && at == end) {
    number.kind = Number::Kind::kUnsigned;
    return number;
  }
  number.kind = Number::Kind::kDouble;
  if (auto [at, error] = std::from_chars(digits.data(), end, number.real); error == std::errc{} && at == end)
    return number;
  return std::nullopt;
}

Number number_of(const v1::Value& value) {
  Number number;
  switch (value.kind_case()) {
    case v1::Value::kLongValue: number.integer = value.long_value(); return number;
    case v1::Value::kUnsignedLongValue:
      number.kind = Number::Kind::kUnsigned;
      number.unsigned_integer = value.unsigned_long_value();
      return number;
    case v1::Value::kDoubleValue:
      number.kind = Number::Kind::kDouble;
      number.real = value.double_value();
      return number;
    default: break;
  }
  std::string text = text_of(value);
  if (auto parsed = parse_number(text)) return *parsed;
  throw Error(ErrorCode::kNumberFormat, "For input string: \"" + text + "\"");
}

std::string text_of(const Number& number) {
  if (number.kind == Number::Kind::kLong) return std::to_string(number.integer);
  if (number.kind == Number::Kind::kUnsigned) return std::to_string(number.unsigned_integer);
  char buffer[32];
  auto [end, error] = std::to_chars(buffer, buffer + sizeof(buffer), number.real);
  return std::string(buffer, end);
}

std::string text_of(const v1::Value& value) {
  switch (value.kind_case()) {
    case v1::Value::kStringValue: return value.string_value();
    case v1::Value::kLongValue: return std::to_string(value.long_value());
    case v1::Value::kUnsignedLongValue: return std::to_string(value.unsigned_long_value());
    case v1::Value::kBoolValue: return value.bool_value() ? "true" : "false";
    case v1::Value::kDoubleValue: {
      Number number;
      number.kind = Number::Kind::kDouble;
      number.real = value.double_value();
      return text_of(number);
    }
    case v1::Value::KIND_NOT_SET: break;
  }
  return "";
}

template <typename Real>
static std::string text_like_java(Real value) {
  if (!std::isfinite(value)) return std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
  Real size = std::fabs(value);
  bool scientific = size != 0 && (size < Real(1e-3) || size >= Real(1e7));
  char buffer[64];
  auto end = std::to_chars(buffer, buffer + sizeof(buffer), value,
                           scientific ? std::chars_format::scientific : std::chars_format::fixed)
                 .ptr;
  std::string text(buffer, end), exponent;
  if (size_t at = text.find('e'); at != std::string::npos) {
    exponent = "E" + std::to_string(std::stoi(text.substr(at + 1)));
    text.resize(at);
  }
  if (text.find('.') == std::string::npos) text += ".0";
  return text + exponent;
}

std::string float_text(float value) { return text_like_java(value); }
std::string double_text(double value) { return text_like_java(value); }

int64_t to_long(double value) noexcept {
  if (std::isnan(value)) return 0;
  if (value >= 9223372036854775808.0) return INT64_MAX;
  return value < -9223372036854775808.0 ? INT64_MIN : static_cast<int64_t>(value);
}

uint64_t to_unsigned_long(double value) noexcept {
  if (!(value > 0)) return 0;
  return value >= 18446744073709551616.0 ? UINT64_MAX : static_cast<uint64_t>(value);
}

double shortest_float(double value) noexcept {
  const auto number = static_cast<float>(value);
  // Most numbers need no text. These products are exact, and below 2^24 a float has all digits before the point.
  for (double scale = 1; scale <= 1e12 && std::abs(number) < 0x1p24F; scale *= 10) {
    const double rounded = std::rint(static_cast<double>(number) * scale) / scale;
    if (static_cast<float>(rounded) == number) return rounded;
  }
  char text[32];
  double result = 0;
  std::from_chars(text, std::to_chars(text, std::end(text), number, std::chars_format::scientific).ptr, result);
  return result;
}

double round_to_half(double value) noexcept {
  if (!std::isfinite(value) || value == 0) return value;
  int exponent;
  std::frexp(value, &exponent);
  // 11 significant bits, down to multiples of 2^-24; rounds half to even.
  double unit = std::ldexp(1.0, std::max(exponent - 11, -24));
  double rounded = std::nearbyint(value / unit) * unit;
  return std::abs(rounded) > 65504 ? std::copysign(std::numeric_limits<double>::infinity(), value) : rounded;
}

std::string_view without_type_suffix(std::string_view text) noexcept {
  const bool has_suffix = text.size() > 1 && std::string_view("fFdD").find(text.back()) != std::string_view::npos &&
                          text[text.size() - 2] >= '0' && text[text.size() - 2] <= '9';
  return has_suffix ? text.substr(0, text.size() - 1) : text;
}

}  // namespace diagon
