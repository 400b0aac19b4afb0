#pragma once

#include <cstdint>

#include "diagon/v1/aggregation.pb.h"
#include "diagon/v1/common.pb.h"

namespace diagon {

// A date in the proleptic Gregorian calendar.
struct CivilDate {
  int64_t year = 1970;
  int month = 1;  // [1, 12]
  int day = 1;    // [1, 31]
};

// Convert between dates and days since 1970-01-01. The algorithm is Howard Hinnant's, "chrono-Compatible Low-Level Date
// Algorithms".
int64_t days_from_civil(const CivilDate& date) noexcept;
CivilDate civil_from_days(int64_t days) noexcept;
int days_in_month(int64_t year, int month) noexcept;

inline constexpr int64_t kDayMillis = 86'400'000;
// The limit for times and durations (63 million years), so that the sum of a few still fits into 64 bits.
inline constexpr int64_t kMaxMillis = 2'000'000'000'000'000'000;

inline int64_t floor_div(int64_t value, int64_t by) noexcept { return value / by - (value % by < 0 ? 1 : 0); }

// Converts between UTC and local time by the transitions of a TimeZone message. UTC if there is none.
class ZoneRules {
 public:
  ZoneRules() = default;
  // Throws kIllegalArgument if transitions and offsets are inconsistent.
  explicit ZoneRules(const v1::TimeZone& zone);
  const std::string& id() const noexcept { return zone_.id(); }
  bool is_utc() const noexcept { return zone_.offset_seconds().empty(); }
  int64_t offset_millis(int64_t utc) const noexcept;
  int64_t to_local(int64_t utc) const noexcept { return utc + offset_millis(utc); }
  // A local time in a gap moves forward, and one in an overlap is the earlier of the two, as in java.time.
  int64_t to_utc(int64_t local) const noexcept;

  // Decides about an interval whose local start the clocks skip. OpenSearch uses the first for fixed intervals, and the
  // second for calendar units.
  enum class SkippedStart { kStartsAtChange, kJoinsPrevious };
  // The last UTC time, up to this one, whose local time is a multiple of `step` milliseconds. A local time that occurs
  // twice starts two intervals.
  int64_t floor(int64_t utc, int64_t step, SkippedStart skipped) const noexcept;

 private:
  v1::TimeZone zone_;
};

// Rounds a UTC time down to the start of its calendar unit in the time zone.
int64_t round_down(int64_t utc, v1::CalendarUnit unit, const ZoneRules& zone) noexcept;
// Both take and return local milliseconds.
int64_t floor_local(int64_t local, v1::CalendarUnit unit) noexcept;
int64_t add_units(int64_t local, v1::CalendarUnit unit, int64_t count) noexcept;

}  // namespace diagon
