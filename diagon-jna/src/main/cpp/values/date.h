#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "values/time_zone.h"

namespace diagon {

// A time since the epoch.
struct Instant {
  int64_t millis = 0;
  int32_t nanos = 0;  // within the millisecond
};

// The column value of a date_nanos field. Throws kIllegalArgument if the time is before 1970 or after April 2262.
int64_t to_nanos(Instant time, std::string_view text);

// The format of a date field whose mapping names none.
inline constexpr const char* kDefaultDateFormat = "strict_date_optional_time||epoch_millis";

// Parses dates in one or more formats, separated by "||". A format is a name, such as epoch_millis, or a pattern of
// java.time letters. The text library defines all formats. The usual spellings of ISO 8601 and of epochs are read
// natively, which saves a call into Java for each value.
class DateFormat {
 public:
  // Throws kIllegalArgument if a format or the locale is invalid.
  explicit DateFormat(std::string patterns, std::string locale = "");

  const std::string& pattern() const noexcept { return patterns_; }
  const std::string& locale() const noexcept { return locale_; }
  // Returns milliseconds since the epoch, or nothing if no format matches. Parts missing in the text have their lowest
  // value. With round_up, missing hours, minutes, seconds and milliseconds have their highest value. A date without an
  // offset is in the time zone `zone`.
  std::optional<int64_t> parse(std::string_view text, const ZoneRules& zone, bool round_up) const {
    auto time = parse_instant(text, zone, round_up);
    return time ? std::optional(time->millis) : std::nullopt;
  }
  // The same with nanoseconds.
  std::optional<Instant> parse_instant(std::string_view text, const ZoneRules& zone, bool round_up) const;

 private:
  enum class Kind { kStrictIso, kIso, kEpochMillis, kEpochSecond, kOther };

  // Without a text, it only checks the format.
  std::optional<Instant> ask_library(std::optional<std::string_view> text, const ZoneRules& zone, bool round_up) const;

  std::string patterns_, locale_;
  std::vector<Kind> alternatives_;
};

// Evaluates date math: "now", or a date and "||", then any number of +1d, -2M or /y. The units are y M w d h H m s.
// With round_up, "/" rounds to the last millisecond of the unit. Throws kParse with the message: failed to parse date
// field [x] with format [y].
int64_t parse_date_math(std::string_view text, const DateFormat& format, const ZoneRules& zone, int64_t now_millis,
                        bool round_up);

}  // namespace diagon
