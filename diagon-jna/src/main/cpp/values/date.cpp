#include "values/date.h"

#include <algorithm>
#include <charconv>

#include "base/error.h"
#include "base/text_library.h"

namespace diagon {
namespace {

constexpr int32_t kLastNano = 999'999;  // of a millisecond

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

// Removes the prefix from the text if it has this shape, in which "0" stands for a digit. Its digits are the number.
bool take_shape(std::string_view& text, std::string_view shape, int& number) {
  if (text.size() < shape.size()) return false;
  int value = 0;
  for (size_t i = 0; i < shape.size(); ++i) {
    if (shape[i] == '0' ? !is_decimal_digit(text[i]) : text[i] != shape[i]) return false;
    if (shape[i] == '0') value = value * 10 + (text[i] - '0');
  }
  text.remove_prefix(shape.size());
  number = value;
  return true;
}

// Reads yyyy[-MM[-dd[THH:mm:ss[.fraction][Z|±HH:mm]]]], which the strict and the lenient format read alike.
std::optional<Instant> read_iso(std::string_view text, const ZoneRules& zone, bool round_up) {
  int year = 0, month = 1, day = 1, hour = round_up ? 23 : 0, minute = round_up ? 59 : 0, second = minute;
  int nanos = round_up ? 999'999'999 : 0, hours = 0, minutes = 0, digit = 0;
  std::optional<int64_t> offset;
  if (!take_shape(text, "0000", year)) return std::nullopt;
  if (take_shape(text, "-00", month) && take_shape(text, "-00", day) && take_shape(text, "T00", hour)) {
    if (!take_shape(text, ":00", minute) || !take_shape(text, ":00", second)) return std::nullopt;
    if (take_shape(text, ".0", digit)) {
      nanos = digit * 100'000'000;
      for (int unit = 10'000'000; unit > 0 && take_shape(text, "0", digit); unit /= 10) nanos += digit * unit;
    }
    const int sign = text.starts_with('-') ? -1 : 1;
    if (take_shape(text, "Z", digit)) {
      offset = 0;
    } else if (take_shape(text, sign < 0 ? "-00" : "+00", hours)) {
      if (!take_shape(text, ":00", minutes) || hours > 17 || minutes > 59) return std::nullopt;
      offset = sign * (hours * int64_t{3'600'000} + minutes * 60'000);
    }
  }
  if (!text.empty() || month < 1 || month > 12 || day < 1 || day > days_in_month(year, month) || hour > 23 ||
      minute > 59 || second > 59)
    return std::nullopt;
  const int64_t local = days_from_civil({year, month, day}) * kDayMillis +
                        ((hour * 60 + minute) * 60 + second) * int64_t{1000} + nanos / 1'000'000;
  return Instant{offset ? local - *offset : zone.to_utc(local), nanos % 1'000'000};
}

// A strict year has four digits, or up to ten after a sign. A lenient year has up to ten.
bool is_number_but_no_year(std::string_view text, bool is_strict) {
  const bool is_negative = text.starts_with('-');
  const std::string_view digits = text.substr(is_negative ? 1 : 0);
  return std::ranges::all_of(digits, is_decimal_digit) &&
         (digits.size() > 10 || (is_strict && (is_negative ? digits.size() < 4 : digits.size() != 4)));
}

// Reads a whole number of units. As in OpenSearch, it is a local time of the zone.
std::optional<Instant> read_epoch(std::string_view text, int64_t unit_millis, const ZoneRules& zone, bool round_up) {
  constexpr size_t kMaxDigits = 15;
  int64_t count = 0;
  const char* end = text.data() + text.size();
  if (text.size() > kMaxDigits || std::from_chars(text.data(), end, count).ptr != end || (round_up && text[0] == '-'))
    return std::nullopt;
  return Instant{zone.to_utc(count * unit_millis + (round_up ? unit_millis - 1 : 0)), round_up ? kLastNano : 0};
}

bool within_limits(int64_t millis) { return millis >= -kMaxMillis && millis <= kMaxMillis; }

// The maximum length of the unit.
int64_t millis_of(v1::CalendarUnit unit) {
  switch (unit) {
    case v1::SECOND: return 1000;
    case v1::MINUTE: return 60'000;
    case v1::HOUR: return 3'600'000;
    case v1::DAY: return kDayMillis;
    case v1::WEEK: return 7 * kDayMillis;
    case v1::MONTH: return 31 * kDayMillis;
    default: return 366 * kDayMillis;
  }
}

[[noreturn]] void fail(std::string_view text, const DateFormat& format) {
  throw Error(ErrorCode::kParse,
              "failed to parse date field [" + std::string(text) + "] with format [" + format.pattern() + "]");
}

}  // namespace

DateFormat::DateFormat(std::string patterns, std::string locale)
    : patterns_(std::move(patterns)), locale_(std::move(locale)) {
  for (size_t start = 0, end = 0; start <= patterns_.size(); start = end + 2) {
    end = std::min(patterns_.find("||", start), patterns_.size());
    const std::string_view name = std::string_view(patterns_).substr(start, end - start);
    alternatives_.push_back(name == "strict_date_optional_time" || name == "strict_date_optional_time_nanos"
                                ? Kind::kStrictIso
                            : name == "date_optional_time" ? Kind::kIso
                            : name == "epoch_millis"       ? Kind::kEpochMillis
                            : name == "epoch_second"       ? Kind::kEpochSecond
                                                           : Kind::kOther);
    // A repeated format reads nothing new. So a date takes few steps here, however long the patterns are.
    if (std::ranges::count(alternatives_, alternatives_.back()) > 1) alternatives_.pop_back();
  }
  if (!locale_.empty() || std::ranges::count(alternatives_, Kind::kOther) > 0)
    ask_library(std::nullopt, ZoneRules(), false);
}

int64_t to_nanos(Instant time, std::string_view text) {
  constexpr int64_t kNanosPerMilli = 1'000'000;
  if (time.millis < 0)
    throw Error(ErrorCode::kIllegalArgument, "date[" + std::string(text) +
                                                 "] is before the epoch in 1970 and cannot be stored in nanosecond "
                                                 "resolution");
  int64_t nanos;
  if (__builtin_mul_overflow(time.millis, kNanosPerMilli, &nanos) || __builtin_add_overflow(nanos, time.nanos, &nanos))
    throw Error(ErrorCode::kIllegalArgument, "date[" + std::string(text) +
                                                 "] is after 2262-04-11T23:47:16.854775807 and cannot be stored in "
                                                 "nanosecond resolution");
  return nanos;
}

std::optional<Instant> DateFormat::parse_instant(std::string_view text, const ZoneRules& zone, bool round_up) const {
  // The next format gets its turn only if this one certainly rejects the text.
  const bool may_be_number = !text.empty() && (is_decimal_digit(text[0]) || text[0] == '-' || text[0] == '+');
  for (const Kind kind : alternatives_) {
    if (kind == Kind::kOther) return ask_library(text, zone, round_up);
    if (!may_be_number) continue;
    const bool is_iso = kind == Kind::kStrictIso || kind == Kind::kIso;
    const auto time = is_iso ? read_iso(text, zone, round_up)
                             : read_epoch(text, kind == Kind::kEpochSecond ? 1000 : 1, zone, round_up);
    if (time) return time;
    const bool is_rejected =
        is_iso ? is_number_but_no_year(text, kind == Kind::kStrictIso) : text.find('-', 1) != std::string_view::npos;
    if (!is_rejected) return ask_library(text, zone, round_up);
  }
  return std::nullopt;
}

std::optional<Instant> DateFormat::ask_library(std::optional<std::string_view> text, const ZoneRules& zone,
                                               bool round_up) const {
  constexpr size_t kMaxBytes = 1000;
  if (text && (text->size() > kMaxBytes || !text_library::is_set())) return std::nullopt;
  v1::TextRequest request;
  v1::TextRequest::Date& date = *request.mutable_date();
  date.set_format(patterns_);
  date.set_locale(locale_);
  if (text) date.set_text(std::string(*text));
  date.set_time_zone(zone.id());
  date.set_round_up(round_up);
  const v1::TextResponse response = text_library::call(request);
  if (!response.matches()) return std::nullopt;
  return Instant{response.epoch_millis(), static_cast<int32_t>(response.nanos())};
}

int64_t parse_date_math(std::string_view text, const DateFormat& format, const ZoneRules& zone, int64_t now_millis,
                        bool round_up) {
  std::string_view math;
  int64_t time;
  if (text.starts_with("now")) {
    time = now_millis;
    math = text.substr(3);
  } else {
    size_t bar = text.find("||");
    std::string_view date = text.substr(0, bar);
    if (bar != std::string_view::npos) math = text.substr(bar + 2);
    auto parsed = format.parse(date, zone, round_up && bar == std::string_view::npos);
    if (!parsed) fail(text, format);
    time = *parsed;
  }
  for (size_t i = 0; i < math.size();) {
    char operation = math[i++];
    int64_t count = 0;
    bool digits = false;
    while (i < math.size() && math[i] >= '0' && math[i] <= '9' && count < 1'000'000'000) {
      count = count * 10 + (math[i++] - '0');
      digits = true;
    }
    if (!digits) count = 1;
    if (i == math.size() || (operation != '+' && operation != '-' && operation != '/') ||
        (operation == '/' && count != 1))
      fail(text, format);
    v1::CalendarUnit unit;
    switch (math[i++]) {
      case 'y': unit = v1::YEAR; break;
      case 'M': unit = v1::MONTH; break;
      case 'w': unit = v1::WEEK; break;
      case 'd': unit = v1::DAY; break;
      case 'h':
      case 'H': unit = v1::HOUR; break;
      case 'm': unit = v1::MINUTE; break;
      case 's': unit = v1::SECOND; break;
      default: fail(text, format);
    }
    int64_t moved;
    if (!within_limits(time) || __builtin_mul_overflow(count, millis_of(unit), &moved) || !within_limits(moved))
      fail(text, format);
    int64_t local = zone.to_local(time);
    if (operation == '/') {
      local = floor_local(local, unit);
      if (round_up) local = add_units(local, unit, 1);
      time = zone.to_utc(local) - (round_up ? 1 : 0);
    } else {
      time = zone.to_utc(add_units(local, unit, operation == '+' ? count : -count));
    }
  }
  return time;
}

}  // namespace diagon
