#include <cmath>

#include "aggregate/aggregator.h"
#include "aggregate/histogram_aggregator.h"

namespace diagon {
namespace {

// Up to this number all integers are exact as doubles.
constexpr int64_t kExact = int64_t{1} << 53;

// Keys are interval numbers.
class NumberRounding {
 public:
  NumberRounding(const v1::HistogramAggregation& spec, Column::Kind kind) : spec_(spec), kind_(kind) {
    if (!(spec_.interval() > 0))
      throw Error(ErrorCode::kIllegalArgument, "[interval] must be >0 for histogram aggregation");
  }

  bool key_of(int64_t encoded, int64_t& key) const {
    key = interval_of(as_double(kind_, encoded));
    // As in OpenSearch, the bounds are those of keys without the offset.
    double bounded = static_cast<double>(key) * spec_.interval();
    bool below = spec_.has_hard_min() && bounded < spec_.hard_min();
    bool above = spec_.has_hard_max() && bounded > spec_.hard_max();
    if (below || above) key = below ? INT64_MIN : INT64_MAX;
    return !below && !above;
  }
  template <typename F>
  void each_key(const ValueRange& range, F&& f) const {
    double low = as_double(kind_, range.low), high = as_double(kind_, range.high);
    if (spec_.has_hard_min()) low = std::max(low, spec_.hard_min());
    if (spec_.has_hard_max()) high = std::min(high, spec_.hard_max());
    // As in OpenSearch, the bucket of a bound also has the ranges beyond it.
    for (int64_t key = interval_of(low), last = interval_of(high); key <= last; ++key) f(key);
  }
  std::optional<FixedIntervals> fixed_intervals(int64_t min, int64_t max) const {
    auto exact = [](double number) { return number == std::trunc(number) && std::abs(number) < double{kExact / 2}; };
    if (spec_.has_hard_min() || spec_.has_hard_max() || !exact(spec_.interval()) || !exact(spec_.offset()))
      return std::nullopt;
    if (min < -kExact / 2 || max > kExact / 2) return std::nullopt;
    return FixedIntervals(static_cast<int64_t>(spec_.interval()), static_cast<int64_t>(spec_.offset()));
  }
  std::optional<RealIntervals> real_intervals() const {
    if (spec_.has_hard_min() || spec_.has_hard_max()) return std::nullopt;
    return RealIntervals{spec_.interval(), spec_.offset()};
  }
  const CalendarIntervals* calendar_intervals(int64_t, int64_t, uint64_t) const { return nullptr; }
  bool ascends() const { return true; }
  void add_key(v1::HistogramPartial& partial, int64_t key) const {
    partial.add_keys(static_cast<double>(key) * spec_.interval() + spec_.offset());
  }

 private:
  int64_t interval_of(double value) const {
    const RealIntervals intervals{spec_.interval(), spec_.offset()};
    if (!intervals.has_number(value))
      throw Error(ErrorCode::kIllegalArgument, "histogram interval is too small for the values");
    return intervals.number_of(value);
  }

  v1::HistogramAggregation spec_;
  Column::Kind kind_;
};

}  // namespace

std::unique_ptr<Aggregator> make_histogram(const v1::Aggregation& aggregation, const AggregationContext& context) {
  const v1::HistogramAggregation& spec = aggregation.histogram();
  ValuesSource source(spec.source(), context, "histogram", Accepts::kRanges);
  const FieldDef* field = source.field();
  bool ranges = field != nullptr && field->is_range();
  if (ranges && field->type == v1::IP_RANGE)
    throw Error(ErrorCode::kIllegalArgument, "Expected numeric range type but found non-numeric range [ip_range]");
  Column::Kind kind = ranges ? field->bound->column_kind() : source.kind();
  return std::make_unique<HistogramAggregator<NumberRounding>>(aggregation, spec.source(), "histogram",
                                                               NumberRounding(spec, kind), context);
}

}  // namespace diagon
