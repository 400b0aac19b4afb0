#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "aggregate/intervals.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "diagon/v1/partial_aggregation.pb.h"
#include "mapping/value_range.h"
#include "values/time_zone.h"

namespace diagon {

inline ZoneRules zone_of(const v1::DateHistogramAggregation& spec) {
  return spec.has_time_zone() ? ZoneRules(spec.time_zone()) : ZoneRules();
}

// The intervals in UTC if all have the same length.
inline std::optional<FixedIntervals> fixed_intervals_of(const v1::DateHistogramAggregation& spec) {
  int64_t offset = spec.offset_millis();
  if (spec.has_fixed_millis()) return FixedIntervals(spec.fixed_millis(), offset);
  switch (spec.calendar_unit()) {
    case v1::SECOND: return FixedIntervals(1'000, offset);
    case v1::MINUTE: return FixedIntervals(60'000, offset);
    case v1::HOUR: return FixedIntervals(3'600'000, offset);
    case v1::DAY: return FixedIntervals(kDayMillis, offset);
    case v1::WEEK: return FixedIntervals(7 * kDayMillis, offset - 3 * kDayMillis);  // 1970-01-01 was a Thursday
    default: return std::nullopt;
  }
}

// Keys are interval numbers if there are fixed or calendar intervals, otherwise the start times of buckets.
class DateRounding {
 public:
  explicit DateRounding(const v1::DateHistogramAggregation& spec) : spec_(spec), zone_(zone_of(spec)) {
    if (spec_.interval_case() == v1::DateHistogramAggregation::INTERVAL_NOT_SET ||
        (spec_.has_fixed_millis() && spec_.fixed_millis() <= 0)) {
      throw Error(ErrorCode::kIllegalArgument, "date_histogram needs a positive interval");
    }
    if (spec_.fixed_millis() > kMaxMillis || !within(spec_.offset_millis()))
      throw Error(ErrorCode::kIllegalArgument, "interval or offset of date_histogram is too long");
    if (zone_.is_utc()) fixed_intervals_ = fixed_intervals_of(spec_);
    // As in OpenSearch, the hard bounds are rounded down, without the offset.
    auto rounded = [&](int64_t bound) {
      int64_t offset = spec_.offset_millis();
      return round(std::clamp(bound, -kMaxMillis, kMaxMillis) + offset) - offset;
    };
    if (spec_.has_hard_min_millis()) spec_.set_hard_min_millis(rounded(spec_.hard_min_millis()));
    if (spec_.has_hard_max_millis()) spec_.set_hard_max_millis(rounded(spec_.hard_max_millis()));
  }

  bool key_of(int64_t millis, int64_t& key) {
    int64_t start = start_of(std::clamp(millis, -kMaxMillis, kMaxMillis), key);
    bool below = spec_.has_hard_min_millis() && start < spec_.hard_min_millis();
    bool above = spec_.has_hard_max_millis() && start >= spec_.hard_max_millis();
    if (below || above) key = below ? INT64_MIN : INT64_MAX;
    return !below && !above;
  }
  // Calls f with the key of each bucket that a range touches, in ascending order.
  template <typename F>
  void each_key(const ValueRange& range, F&& f) const {
    int64_t low = std::max(range.low, -kMaxMillis), high = std::min(range.high, kMaxMillis);
    if (spec_.has_hard_min_millis()) low = std::max(low, spec_.hard_min_millis());
    if (spec_.has_hard_max_millis()) high = std::min(high, spec_.hard_max_millis());
    // As in OpenSearch, the bucket of a bound also has the ranges beyond it.
    if (fixed_intervals_) {
      for (int64_t key = fixed_intervals_->number_of(low); key <= fixed_intervals_->number_of(high); ++key) f(key);
      return;
    }
    // The local start of a short unit is ambiguous while the clocks repeat an hour, so these advance in UTC.
    const bool has_days = !spec_.has_fixed_millis() && spec_.calendar_unit() >= v1::DAY;
    const int64_t step = spec_.has_fixed_millis() ? spec_.fixed_millis()
                         : has_days               ? kDayMillis
                                                  : add_units(0, spec_.calendar_unit(), 1);
    auto start = [this](int64_t time) {
      CancellationScope::spend(kStepsOfRounding);
      return round(time);
    };
    for (int64_t key = round(low), last = round(high); key <= last;) {
      f(key);
      int64_t time = has_days ? next_start(key) : key + step, next = start(time);
      while (next <= key) next = start(time += step);        // the clocks were set back
      while (start(next - 1) > key) next = start(next - 1);  // a change has made a short bucket
      key = next;
    }
  }
  std::optional<FixedIntervals> fixed_intervals(int64_t min, int64_t max) const {
    if (!within(min) || !within(max)) return std::nullopt;
    return spec_.has_hard_min_millis() || spec_.has_hard_max_millis() ? std::nullopt : fixed_intervals_;
  }
  const CalendarIntervals* calendar_intervals(int64_t min, int64_t max, uint64_t documents) {
    bool limited = spec_.has_hard_min_millis() || spec_.has_hard_max_millis();
    if (spec_.has_fixed_millis() || limited || !within(min) || !within(max)) return nullptr;
    std::vector<int64_t> starts{round(min)};
    if (!keeps_order(starts[0], max)) return nullptr;
    for (int64_t last = round(max); starts.back() < last;) {
      int64_t next = next_start(starts.back());
      bool follows = next > starts.back() && round(next) == next && round(next - 1) == starts.back();
      if (!follows || starts.size() >= std::min(kMaxStarts, documents / kDocsPerStart)) return nullptr;
      starts.push_back(next);
    }
    calendar_intervals_ = CalendarIntervals::of(std::move(starts), max);
    return calendar_intervals_ ? &*calendar_intervals_ : nullptr;
  }
  bool ascends() const { return zone_.is_utc() || calendar_intervals_; }
  void add_key(v1::HistogramPartial& partial, int64_t key) const { partial.add_long_keys(start_of(key)); }
  // The time at which the bucket with this key starts.
  int64_t start_of(int64_t key) const {
    return fixed_intervals_      ? fixed_intervals_->begin_of(key)
           : calendar_intervals_ ? calendar_intervals_->start(static_cast<size_t>(key))
                                 : key;
  }

 private:
  // Returns when the bucket begins.
  int64_t start_of(int64_t millis, int64_t& key) {
    if (fixed_intervals_) {
      key = fixed_intervals_->number_of(millis);
      return fixed_intervals_->begin_of(key);
    }
    if (calendar_intervals_) {
      key = calendar_intervals_->number_of(static_cast<uint64_t>(millis - calendar_intervals_->start(0)));
      return calendar_intervals_->start(static_cast<size_t>(key));
    }
    if (known_.empty()) known_.resize(kChunks);
    Span& known = known_[(static_cast<uint64_t>(millis) >> kChunkBits) % kChunks];
    if (millis < known.from || millis >= known.to) known = span_of(millis);
    return key = known.start;
  }

  static bool within(int64_t millis) { return millis >= -kMaxMillis && millis <= kMaxMillis; }
  // All times in [from, to) fall into the bucket that begins at `start`.
  struct Span {
    int64_t from = 0, to = 0, start = 0;
  };
  static constexpr uint64_t kStepsOfRounding = 16;
  // Listing the start of an interval takes as long as rounding this many times.
  static constexpr uint64_t kDocsPerStart = 16;
  // Limits the time to list the starts to 0.1 ms, because the number of matches is not known yet.
  static constexpr uint64_t kMaxStarts = 512;

  int64_t next_start(int64_t start) const {
    int64_t local = floor_local(zone_.to_local(start - spec_.offset_millis()), spec_.calendar_unit());
    return zone_.to_utc(add_units(local, spec_.calendar_unit(), 1)) + spec_.offset_millis();
  }
  // Whether a later time never falls into an earlier bucket. It does if clocks are set back across the start of a
  // bucket.
  bool keeps_order(int64_t min, int64_t max) const {
    const auto& changes = spec_.time_zone().transition_millis();
    return std::all_of(changes.begin(), changes.end(), [&](int64_t change) {
      int64_t millis = change + spec_.offset_millis();
      return millis <= min || millis > max || round(millis - 1) <= round(millis);
    });
  }

  // Caches the bucket of recent times. Times in the same chunk of about 19 hours mostly fall into the same bucket.
  static constexpr int kChunkBits = 26;
  static constexpr size_t kChunks = 1024;

  // The start of the bucket of the time. It is never after the time.
  int64_t round(int64_t millis) const {
    constexpr auto skipped = ZoneRules::SkippedStart::kStartsAtChange;
    const int64_t offset = spec_.offset_millis();
    if (spec_.has_fixed_millis()) return zone_.floor(millis - offset, spec_.fixed_millis(), skipped) + offset;
    int64_t start = round_down(millis - offset, spec_.calendar_unit(), zone_);
    // If the clocks skip midnight, the day starts at the change. round_down may return a later time.
    if (spec_.calendar_unit() >= v1::DAY) start = zone_.floor(start, kDayMillis, skipped);
    return start + offset;
  }
  // The times around this one that have its local interval and its offset. Only those surely share its bucket: clocks
  // that go back across the start of an interval leave a hole in two buckets.
  Span span_of(int64_t millis) const {
    const int64_t shifted = millis - spec_.offset_millis(), local = zone_.to_local(shifted),
                  step = spec_.fixed_millis();
    const int64_t first = step > 0 ? floor_div(local, step) * step : floor_local(local, spec_.calendar_unit());
    const int64_t next = step > 0 ? first + step : add_units(first, spec_.calendar_unit(), 1);
    Span span{millis - (local - first), millis + (next - local), round(millis)};
    const auto& changes = spec_.time_zone().transition_millis();
    const auto change = std::upper_bound(changes.begin(), changes.end(), shifted);
    if (change != changes.begin())
      span.from = std::max(span.from - spec_.offset_millis(), change[-1]) + spec_.offset_millis();
    if (change != changes.end()) span.to = std::min(span.to - spec_.offset_millis(), *change) + spec_.offset_millis();
    return span;
  }

  v1::DateHistogramAggregation spec_;
  ZoneRules zone_;
  std::optional<FixedIntervals> fixed_intervals_;
  std::optional<CalendarIntervals> calendar_intervals_;
  std::vector<Span> known_;  // empty until it is needed
};

}  // namespace diagon
