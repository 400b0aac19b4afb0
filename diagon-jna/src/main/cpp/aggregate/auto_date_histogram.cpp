#include <algorithm>
#include <array>
#include <deque>
#include <ranges>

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
    if (docs.empty() || (column_ == nullptr && !source_.missing())) return;
    if (matches_[segment_] == nullptr) matches_[segment_] = std::make_unique<Matches>();
    Matches& matches = *matches_[segment_];
    const uint64_t before = matches.docs.bytes() + matches.owners.bytes();
    matches.docs.add_all(docs);
    if (owners == nullptr)
      matches.owners.add_many(0, docs.size());
    else
      matches.owners.add_all(std::span(owners, docs.size()));
    reserve_memory(context_,
                   3 * (matches.docs.bytes() + matches.owners.bytes() - before));  // with the copies of count()
    make_room(spans_, owners == nullptr ? 0 : std::ranges::max(std::span(owners, docs.size())), context_);
    each_time(column_, docs, [&](size_t i, int64_t millis) {
      Span& span = spans_[owner_at(owners, i)];
      span.min = std::min(span.min, millis);
      span.max = std::max(span.max, millis);
    });
  }

  bool prefers_windows() const override { return sub_aggregators_.prefers_windows(); }
  bool try_collect_window(const DocWindow& window) override { return try_collect_bucket(window, 0); }
  bool try_collect_bucket(const DocWindow& window, uint32_t owner) override {
    if (column_ == nullptr || !column_->is_dense() || column_->kind != Column::Kind::kLong ||
        window.count < kMinWindowDocs || !prefers_windows() || source_.hides_documents())
      return false;
    reserve_memory(context_, sizeof(OwnedWindow));
    make_room(spans_, owner, context_);
    windows_.push_back({segment_, owner, window.from, window.size, window.count, time_bounds(window), {}});
    std::copy_n(window.words, window.word_count(), windows_.back().words.begin());
    return true;
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (!counted_) count();
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::HistogramPartial& partial = *out.mutable_histogram();
    partial.set_unit(kUnits[owner < spans_.size() ? spans_[owner].unit : first_unit()].unit);
    const std::vector<uint32_t> mine = buckets_.sorted_by_key(owner);
    consume_buckets(context_, mine.size());
    for (uint32_t bucket : mine) {
      partial.add_long_keys(buckets_.key(bucket));
      partial.add_doc_counts(sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]));
      sub_aggregators_.result(bucket, *partial.mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a histogram"); }

 private:
  static constexpr uint32_t kMostBuckets = 1 << 16;
  // Fewer documents take less memory as a list.
  static constexpr uint32_t kMinWindowDocs = 64;

  struct TimeBounds {
    int64_t min, max;
  };
  struct OwnedWindow {
    size_t segment;
    uint32_t owner, from, size, count;
    TimeBounds times;  // may be wider than those of its documents
    std::array<uint64_t, kBatch / 64> words;

    DocWindow docs() const noexcept { return {from, size, words.data(), count}; }
  };

  // Documents that follow each other, and few owners, take a few bits each.
  struct Matches {
    PackedLongsWriter docs, owners;
  };
  struct Span {
    int64_t min = INT64_MAX, max = INT64_MIN;
    size_t unit = 0;  // index in kUnits
    // The times [from, to) are in this bucket, which was the last one that the owner needed.
    int64_t from = 0, to = 0;
    uint32_t bucket = kNoBucket;
  };

  int64_t millis_of(int64_t value) const {
    int64_t millis = source_.kind() == Column::Kind::kLong ? value : to_long(source_.to_double(value));
    return std::clamp(millis, -kMaxMillis, kMaxMillis);
  }

  // Calls f(i, milliseconds) for each time of docs[i].
  template <typename F>
  void each_time(const Column* column, std::span<const uint32_t> docs, F&& f) const {
    each_value_or(column, docs, source_.missing(), [&](size_t i, int64_t value) { f(i, millis_of(value)); });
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
    for (const Unit& unit : kUnits) {
      v1::DateHistogramAggregation rounding;
      rounding.set_calendar_unit(unit.unit);
      if (spec_.has_time_zone()) *rounding.mutable_time_zone() = spec_.time_zone();
      roundings_.emplace_back(rounding);
    }
    // In logs, only the first and the last windows of an owner are read here.
    for (const OwnedWindow& window : windows_) {
      if (window.times.min < spans_[window.owner].min) extend_span(window);
    }
    for (const OwnedWindow& window : windows_ | std::views::reverse) {
      if (window.times.max > spans_[window.owner].max) extend_span(window);
    }
    for (Span& span : spans_) span.unit = span.min > span.max ? first_unit() : unit_of(span);
    for (size_t segment = 0; segment < matches_.size(); ++segment) {
      column_ = source_.column(segment);
      auto has_window = [&] { return !windows_.empty() && windows_.front().segment == segment; };
      if (matches_[segment] != nullptr || has_window()) sub_aggregators_.begin_segment(segment);
      if (matches_[segment] != nullptr) count_matches(std::move(matches_[segment]));
      for (; has_window() && !context_.deadline->expired(); windows_.pop_front()) count_window(windows_.front());
    }
  }

  TimeBounds time_bounds(const DocWindow& window) const {
    const CodeBounds codes = column_->zones->of_docs(window.from, window.from + window.size - 1);
    return {millis_of(column_->value_of(codes.least)), millis_of(column_->value_of(codes.greatest))};
  }
  void extend_span(const OwnedWindow& window) {
    const Column& column = *source_.column(window.segment);
    const CodeTotals codes =
        code_kernels().total_64(codes_.read_range(column, window.from, window.size), window.words.data(), window.size);
    Span& span = spans_[window.owner];
    span.min = std::min(span.min, millis_of(column.value_of(codes.least)));
    span.max = std::max(span.max, millis_of(column.value_of(codes.most)));
  }

  void count_window(const OwnedWindow& window) {
    if (try_count_as_one_bucket(window.docs(), window.times, window.owner)) return;
    std::array<uint32_t, ZoneMap::kDocs> owners;
    owners.fill(window.owner);
    window.docs().each_zone_or_list(
        [&](const DocWindow& zone) { return try_count_as_one_bucket(zone, time_bounds(zone), window.owner); },
        [&](std::span<const uint32_t> docs) { count_batch(docs, owners.data()); });
  }
  bool try_count_as_one_bucket(const DocWindow& window, TimeBounds times, uint32_t owner) {
    Span& span = spans_[owner];
    if (span.bucket == kNoBucket || times.min < span.from || times.max >= span.to) {
      DateRounding& rounding = roundings_[span.unit];
      int64_t first, last;
      rounding.key_of(times.min, first);
      rounding.key_of(times.max, last);
      if (first != last || !rounding.ascends()) return false;
      find_bucket(owner, times.min);
    }
    buckets_.counts[span.bucket] += window.count;
    sub_aggregators_.collect_bucket(window, span.bucket);
    return true;
  }

  void count_matches(std::unique_ptr<Matches> matches) {
    const uint64_t size = matches->docs.size();
    SectionWriter out;
    matches->docs.finish("docs", out);
    matches->owners.finish("owners", out);
    matches = nullptr;
    const auto file = SectionFile::of_written(out);
    const PackedLongs all_docs(file->section("docs"), size, UINT32_MAX),
        all_owners(file->section("owners"), size, UINT32_MAX);
    std::array<uint32_t, kBatch> docs, owners;
    for (uint64_t from = 0; from < size; from += kBatch) {
      if (context_.deadline->expired()) return;
      const size_t batch = std::min<uint64_t>(kBatch, size - from);
      all_docs.read(from, batch, docs.data());
      all_owners.read(from, batch, owners.data());
      // A collected batch may begin before the end of the last one, and the sub-aggregations need ascending documents.
      for (uint32_t *run = docs.data(), *end = run + batch, *next; run != end; run = next) {
        next = std::is_sorted_until(run, end);
        count_batch({run, next}, owners.data() + (run - docs.data()));
      }
    }
  }

  void count_batch(std::span<const uint32_t> docs, const uint32_t* owners) {
    const bool is_single = column_ == nullptr || !column_->multi_valued();
    std::vector<uint32_t> matched, buckets;
    size_t last = SIZE_MAX;
    each_time(column_, docs, [&](size_t i, int64_t millis) {
      Span& span = spans_[owners[i]];
      const uint32_t before = span.bucket;
      if (millis < span.from || millis >= span.to) find_bucket(owners[i], millis);
      if (!is_single && std::exchange(last, i) == i && span.bucket == before)
        return;  // a document counts once per bucket
      ++buckets_.counts[span.bucket];
      if (sub_aggregators_.empty()) return;
      matched.push_back(docs[i]);
      buckets.push_back(span.bucket);
    });
    sub_aggregators_.collect(matched, buckets.data());
  }

  [[gnu::noinline]] void find_bucket(uint32_t owner, int64_t millis) {
    Span& span = spans_[owner];
    DateRounding& rounding = roundings_[span.unit];
    int64_t key;
    rounding.key_of(millis, key);
    span.bucket = buckets_.find_or_add(owner, rounding.start_of(key));
    // In UTC, a bucket is at least as long as its unit, or February.
    span.from = spec_.has_time_zone() ? millis : rounding.start_of(key);
    span.to = span.from + (spec_.has_time_zone() ? 1 : std::min(kUnits[span.unit].millis, 28 * kDayMillis));
  }

  const AggregationContext& context_;
  v1::AutoHistogramAggregation spec_;
  ValuesSource source_;
  BucketOrds buckets_;  // by start time
  SubAggregators sub_aggregators_;
  size_t segment_ = 0;
  const Column* column_ = nullptr;
  std::vector<std::unique_ptr<Matches>> matches_;  // by segment
  std::vector<Span> spans_;                        // by owner
  std::deque<OwnedWindow> windows_;                // the other matches, in the order of their segments
  std::vector<DateRounding> roundings_;            // by unit
  BatchCodes<uint64_t> codes_;
  bool counted_ = false;
};

}  // namespace

std::unique_ptr<Aggregator> make_auto_date_histogram(const v1::Aggregation& aggregation,
                                                     const AggregationContext& context) {
  return std::make_unique<AutoDateHistogramAggregator>(aggregation, context);
}

}  // namespace diagon
