#include "segment/printed_values.h"

#include <algorithm>
#include <charconv>

#include "values/time_zone.h"

namespace diagon {
namespace {

char* print_two_digits(int number, char after, char* out) {
  out[0] = static_cast<char>('0' + number / 10);
  out[1] = static_cast<char>('0' + number % 10);
  out[2] = after;
  return out + 3;
}

// A time outside of the years 0 to 9999 prints wrong digits, so it is never cut.
char* print_time(Hole hole, int64_t millis, char* out) {
  const auto flags = static_cast<uint8_t>(hole);
  millis = std::clamp(millis, -kMaxMillis, kMaxMillis);
  const int64_t days = floor_div(millis, kDayMillis);
  const CivilDate date = civil_from_days(days);
  const auto year = static_cast<int>(date.year % 10'000), time = static_cast<int>(millis - days * kDayMillis);
  print_two_digits(year / 100, 0, out);
  out = print_two_digits(date.month, '-', print_two_digits(year % 100, '-', out + 2));
  out = print_two_digits(date.day, (flags & kTimeHasSpace) != 0 ? ' ' : 'T', out);
  if (hole == Hole::kDay) return out - 1;
  out = print_two_digits(time / 60'000 % 60, ':', print_two_digits(time / 3'600'000, ':', out));
  out = print_two_digits(time / 1000 % 60, (flags & kTimeHasMillis) != 0 ? '.' : 'Z', out);
  if ((flags & kTimeHasMillis) != 0) {
    *out = static_cast<char>('0' + time / 100 % 10);
    out = print_two_digits(time % 100, 'Z', out + 1);
  }
  return (flags & kTimeHasZone) != 0 ? out : out - 1;
}

template <typename Real>
char* print_real(Real number, bool with_point, char* out) {
  // Prices need no search for the shortest decimal: no two decimals of six digits are the same float.
  const int cents = number > 0 && number < 10'000 ? static_cast<int>(static_cast<double>(number) * 100 + 0.5) : 0;
  if (cents != 0 && static_cast<Real>(cents) / 100 == number) {
    out = std::to_chars(out, out + sizeof(Printed), cents / 100).ptr;
    *out = '.';
    print_two_digits(cents % 100, 0, out + 1);
    return out + (cents % 10 != 0 ? 3 : cents % 100 != 0 || with_point ? 2 : 0);
  }
  char* end = std::to_chars(out, out + sizeof(Printed) - 2, number).ptr;
  const bool lacks_point = with_point && std::none_of(out, end, [](char c) { return c == '.' || c == 'e'; });
  return lacks_point ? std::copy_n(".0", 2, end) : end;
}

}  // namespace

char* print_number(Hole hole, int64_t value, char* out) {
  switch (hole) {
    case Hole::kLong: return std::to_chars(out, out + sizeof(Printed), value).ptr;
    case Hole::kBoolean: return value != 0 ? std::copy_n("true", 4, out) : std::copy_n("false", 5, out);
    case Hole::kDouble:
    case Hole::kDoubleWithPoint: return print_real(from_sortable(value), hole != Hole::kDouble, out);
    case Hole::kFloat:
    case Hole::kFloatWithPoint: return print_real(static_cast<float>(from_sortable(value)), hole != Hole::kFloat, out);
    default: return print_time(hole, value, out);
  }
}

char* print_ipv4(std::string_view address, char* out) {
  constexpr std::string_view kPrefix("\0\0\0\0\0\0\0\0\0\0\xFF\xFF", 12);
  if (address.size() != 16 || !address.starts_with(kPrefix)) return std::copy_n("?", 1, out);
  for (char byte : address.substr(kPrefix.size())) {
    out = std::to_chars(out, out + 3, static_cast<uint8_t>(byte)).ptr;
    *out++ = '.';
  }
  return out - 1;
}

}  // namespace diagon
