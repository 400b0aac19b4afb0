#include <algorithm>
#include <array>

#include "aggregate/aggregator.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/date_rounding.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "values/number.h"

namespace diagon {
namespace {

struct Unit {
  v1::CalendarUnit unit;
  int64_t millis;  // about
  int64_t most;    // of these units are in one bucket of the response
};

// As in AutoHistogramMerger of the coordinator.
constexpr std::array<Unit, 6> kUnits{{{v1::SECOND, 1'000, 30},
                                      {v1::MINUTE, 60'000, 30},
                                      {v1::HOUR, 3'600'000, 12},
                                      {v1::DAY, kDayMillis, 7},
                                      {v1::MONTH, 30 * kDayMillis, 3},
                                      {v1::YEAR, 365 * kDayMillis, 100}}};

// Remembers the documents of each owner with their lowest and highest time, which decide the unit of its buckets. A
// second pass counts them when the first result is asked for.
class AutoDateHistogramAggregator final : public Aggregator {
 public:
  AutoDateHistogramAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.auto_histogram()),
        source_(spec_.source(), context, "auto_date_histogram", Accepts::kNumbers,
                spec_.has_time_zone() ? ZoneRules(spec_.time_zone()) : ZoneRules()),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context),
        matches_(context.snapshot.segment_count()) {
    if (spec_.buckets() > kMostBuckets)
      throw Error(ErrorCode::kIllegalArgument, "buckets must be less than " + std::to_string(kMostBuckets));
  }

  void begin_segment(size_t segment) override {
    segment_ = segment;
    column_ = source_.column(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    std::vector<Match>& matches = matches_[segment_];
    reserve_memory(context_, docs.size() * sizeof(Match));
    auto add = [&](size_t i, int64_t value) {
      uint32_t owner = owner_at(owners, i);
      make_room(spans_, owner, context_);
      int64_t millis = millis_of(value);
      spans_[owner].min = std::min(spans_[owner].min, millis);
      spans_[owner].max = std::max(spans_[owner].max, millis);
      if (matches.empty() || matches.back().doc != docs[i] || matches.back().owner != owner)
        matches.push_back({docs[i], owner});
    };
    each_value(column_, docs, add, [&](size_t i) {
      if (source_.missing()) add(i, *source_.missing());
    });
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (!counted_) count();
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::HistogramPartial& partial = *out.mutable_histogram();
    partial.set_unit(kUnits[owner < spans_.size() ? spans_[owner].unit : first_unit()].unit);
    auto unordered = buckets_.ords_of_owner(owner);
    consume_buckets(context_, unordered.size());
    std::vector<uint32_t> mine(unordered.begin(), unordered.end());
    std::sort(mine.begin(), mine.end(), [this](uint32_t a, uint32_t b) { return buckets_.key(a) < buckets_.key(b); });
    for (uint32_t bucket : mine) {
      partial.add_long_keys(buckets_.key(bucket));
      partial.add_doc_counts(sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]));
      sub_aggregators_.result(bucket, *partial.mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) const override {
    throw Error(ErrorCode::kIllegalArgument, "buckets cannot be ordered by a histogram");
  }

 private:
  static constexpr uint32_t kMostBuckets = 1 << 16;

  struct Match {
    uint32_t doc, owner;
  };
  struct Span {
    int64_t min = INT64_MAX, max = INT64_MIN;
    size_t unit = 0;  // index in kUnits
  };

  int64_t millis_of(int64_t value) const {
    int64_t millis = source_.kind() == Column::Kind::kLong ? value : to_long(source_.to_double(value));
    return std::clamp(millis, -kMaxMillis, kMaxMillis);
  }

  size_t first_unit() const {
    size_t unit = 0;
    while (spec_.minimum_unit() != v1::CALENDAR_UNIT_UNSPECIFIED && kUnits[unit].unit != spec_.minimum_unit() &&
           unit + 1 < kUnits.size())
      ++unit;
    return unit;
  }
  size_t unit_of(const Span& span) const {
    size_t unit = first_unit();
    while (unit + 1 < kUnits.size() && span.max - span.min > spec_.buckets() * kUnits[unit].millis * kUnits[unit].most)
      ++unit;
    return unit;
  }

  void count() {
    counted_ = true;
    std::vector<DateRounding> roundings;
    for (const Unit& unit : kUnits) {
      v1::DateHistogramAggregation rounding;
      rounding.set_calendar_unit(unit.unit);
      if (spec_.has_time_zone()) *rounding.mutable_time_zone() = spec_.time_zone();
      roundings.emplace_back(rounding);
    }
    for (Span& span : spans_) span.unit = span.min > span.max ? first_unit() : unit_of(span);
    std::vector<uint32_t> docs, buckets;
    for (size_t segment = 0; segment < matches_.size(); ++segment) {
      if (matches_[segment].empty()) continue;
      const Column* column = source_.column(segment);
      sub_aggregators_.begin_segment(segment);
      std::span<const Match> matches = matches_[segment];
      for (size_t from = 0; from < matches.size(); from += kBatch) {
        if (context_.deadline->expired()) return;
        docs.clear();
        buckets.clear();
        for (const Match& match : matches.subspan(from, std::min<size_t>(kBatch, matches.size() - from))) {
          DateRounding& rounding = roundings[spans_[match.owner].unit];
          uint32_t last = kNoBucket;
          auto add = [&](size_t, int64_t value) {
            int64_t key;
            rounding.key_of(millis_of(value), key);
            uint32_t bucket = buckets_.find_or_add(match.owner, rounding.start_of(key));
            if (bucket == last) return;  // a document counts once per bucket
            last = bucket;
            ++buckets_.counts[bucket];
            docs.push_back(match.doc);
            buckets.push_back(bucket);
          };
          each_value(column, {&match.doc, 1}, add, [&](size_t i) { add(i, *source_.missing()); });
        }
        sub_aggregators_.collect(docs, buckets.data());
      }
    }
  }

  const AggregationContext& context_;
  v1::AutoHistogramAggregation spec_;
  ValuesSource source_;
  BucketOrds buckets_;  // by start time
  SubAggregators sub_aggregators_;
  size_t segment_ = 0;
  const Column* column_ = nullptr;
  std::vector<std::vector<Match>> matches_;  // by segment
  std::vector<Span> spans_;                  // by owner
  bool counted_ = false;
};

}  // namespace

std::unique_ptr<Aggregator> make_auto_date_histogram(const v1::Aggregation& aggregation,
                                                     const AggregationContext& context) {
  return std::make_unique<AutoDateHistogramAggregator>(aggregation, context);
}

}  // namespace diagon
