#include <array>
#include <limits>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "aggregate/values_source.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "columns/code_kernels.h"
#include "columns/sorted_values.h"
#include "geo/origin.h"
#include "postings/kernels.h"
#include "values/date.h"

namespace diagon {
namespace {

struct Bounds {
  double from = -std::numeric_limits<double>::infinity();
  double to = std::numeric_limits<double>::infinity();
};

const char* type_of(const v1::RangeAggregation& range) {
  return range.has_distance() ? "geo_distance" : range.date() ? "date_range" : "range";
}

class RangeAggregator final : public Aggregator {
 public:
  RangeAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        source_(aggregation.range().source(), context, type_of(aggregation.range()),
                aggregation.range().has_distance() ? Accepts::kPoints : Accepts::kNumbers),
        buckets_(aggregation.sub_aggregations(), context) {
    const v1::RangeAggregation& spec = aggregation.range();
    if (spec.has_distance()) {
      if (spec.distance().origins_size() != 1)
        throw Error(ErrorCode::kParsing, std::string("a geo_distance aggregation has one origin"));
      origin_.emplace(GeoPoint{spec.distance().origins(0).latitude(), spec.distance().origins(0).longitude()});
      unit_ = spec.distance().unit_meters();
      if (spec.distance().plane()) meters_ = plane_distance_meters;
    }
    ZoneRules zone = spec.has_time_zone() ? ZoneRules(spec.time_zone()) : ZoneRules();
    const DateFormat format = !spec.date()                      ? DateFormat("epoch_millis")
                              : !spec.source().format().empty() ? DateFormat(spec.source().format())
                              : source_.field() != nullptr && source_.field()->format ? *source_.field()->format
                                                                                      : DateFormat(kDefaultDateFormat);
    for (const auto& range : spec.ranges()) {
      Bounds bounds;
      if (range.has_from()) bounds.from = range.from();
      if (range.has_to()) bounds.to = range.to();
      if (!range.from_date().empty())
        bounds.from = static_cast<double>(parse_date_math(range.from_date(), format, zone, context.now_millis, false));
      if (!range.to_date().empty())
        bounds.to = static_cast<double>(parse_date_math(range.to_date(), format, zone, context.now_millis, false));
      bounds_.push_back(bounds);
    }
    std::vector<Bounds> sorted = bounds_;
    std::ranges::sort(sorted, {}, &Bounds::from);
    are_disjoint_ = std::ranges::adjacent_find(
                        sorted, [](const Bounds& a, const Bounds& b) { return !(a.to <= b.from); }) == sorted.end();
    if (origin_ && are_disjoint_ && !spec.distance().plane() && unit_ > 0) {
      auto limit = [this](double distance) { return distance <= 0 ? -1 : meters_to_haversine(distance * unit_); };
      for (const Bounds& bounds : bounds_) rings_.push_back({limit(bounds.from), limit(bounds.to)});
    }
    buckets_.set_width(static_cast<uint32_t>(bounds_.size()));
  }

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
    buckets_.begin_segment(segment);
    code_ranges_.clear();
    // Bounds are converted to codes once per segment, so values need no conversion to double. A range ends at up to
    // max_code + 1, which must not overflow.
    if (column_ == nullptr || column_->multi_valued() || source_.missing() || origin_ ||
        column_->max_code == UINT64_MAX)
      return;
    for (const Bounds& bounds : bounds_) code_ranges_.push_back({codes_below(bounds.from), codes_below(bounds.to)});
  }

  bool try_collect_window(const DocWindow& window) override {
    if (code_ranges_.empty() || !column_->is_narrow()) return false;
    if (!buckets_.counts_only()) return try_split(ValueWindow(*column_, window).docs());
    std::array<uint32_t, kBatch + kCodePadding> codes;
    ValueWindow with(*column_, window);
    select_codes(*column_, with.docs(), codes.data());
    count(std::span<const uint32_t>(codes.data(), with.docs().count));
    return true;
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (!rings_.empty() && column_ != nullptr && !column_->multi_valued() && !source_.missing())
      return collect_rings({docs, owners});
    if (!code_ranges_.empty() && column_->is_narrow() && collect_codes({docs, owners}, narrow_)) return;
    if (!code_ranges_.empty() && !column_->is_narrow() && collect_codes({docs, owners}, wide_)) return;
    auto ranges = static_cast<uint32_t>(bounds_.size());
    last_doc_.assign(ranges, SIZE_MAX);
    auto add = [&](size_t i, int64_t encoded) {
      CancellationScope::spend(ranges);
      double value = origin_ ? distance_to(decode_point(encoded)) : source_.to_double(encoded);
      for (uint32_t r = 0; r < ranges; ++r) {
        if (!(value >= bounds_[r].from && value < bounds_[r].to) || last_doc_[r] == i) continue;
        last_doc_[r] = i;  // a document counts once per range
        buckets_.add(docs[i], owner_at(owners, i), r);
      }
    };
    each_value_or(column_, docs, source_.missing(), add);
    buckets_.flush();
  }

  bool can_precompute_segment() const override {
    return buckets_.counts_only() && !origin_ && (column_ == nullptr || column_->sorted);
  }
  void precompute_segment() override {
    uint64_t* counts = buckets_.root_counts();
    uint64_t without = max_doc_ - (column_ == nullptr ? 0 : column_->docs_with_value);
    for (size_t r = 0; r < bounds_.size(); ++r) {
      if (!(bounds_[r].from < bounds_[r].to)) continue;
      if (column_ != nullptr) counts[r] += values_below(bounds_[r].to) - values_below(bounds_[r].from);
      if (!source_.missing()) continue;
      double value = source_.to_double(*source_.missing());
      if (value >= bounds_[r].from && value < bounds_[r].to) counts[r] += without;
    }
  }

  bool can_merge() const override { return buckets_.can_merge(); }
  void merge(Aggregator& other, std::span<const uint32_t> owners) override {
    buckets_.merge(static_cast<RangeAggregator&>(other).buckets_, owners);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::RangePartial& partial = *out.mutable_range();
    buckets_.result(owner, partial);
    for (const Bounds& bounds : bounds_) {
      partial.add_from(bounds.from);
      partial.add_to(bounds.to);
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a range aggregation"); }

 private:
  // The codes in [from, to).
  struct CodeRange {
    uint64_t from, to;
  };

  // The number of codes whose value is below the bound.
  uint64_t codes_below(double bound) const {
    auto base = static_cast<uint64_t>(column_->base);
    uint64_t low = 0, high = static_cast<uint64_t>(column_->max) - base;
    if (source_.to_double(column_->max) < bound) return high + 1;
    // Several large longs round to the same double. A search with to_double agrees with the comparison in collect().
    while (low < high) {
      uint64_t middle = low + (high - low) / 2;
      if (source_.to_double(static_cast<int64_t>(base + middle)) < bound)
        low = middle + 1;
      else
        high = middle;
    }
    return low;
  }

  template <typename Code>
  void count(std::span<const Code> codes) {
    uint64_t* counts = buckets_.root_counts();
    for (size_t r = 0; r < code_ranges_.size(); ++r) {
      const CodeRange& range = code_ranges_[r];
      if (range.from >= range.to) continue;
      auto from = static_cast<Code>(range.from);
      auto last = static_cast<Code>(range.to - 1 - range.from);
      uint32_t in = 0;
      for (Code code : codes) in += static_cast<Code>(code - from) <= last ? 1 : 0;
      counts[r] += in;
    }
  }

  // Passes the documents of each range on as a bit set. That reads the whole window once for each range, but with
  // vectors. A list reads only the matches, one by one.
  bool try_split(const DocWindow& window) {
    constexpr uint64_t kCodesPerListedDoc = 12;
    if (window.count * kCodesPerListedDoc < code_ranges_.size() * window.size || !buckets_.prefers_windows())
      return false;
    const uint32_t* codes = narrow_.read_range(*column_, window.from, window.size);
    for (uint32_t r = 0; r < code_ranges_.size(); ++r) {
      const auto [from, to] = code_ranges_[r];
      if (from >= to) continue;
      std::array<uint64_t, kBatch / 64> words{};
      kernels().in_range_32(codes, static_cast<uint32_t>(from), static_cast<uint32_t>(to - 1 - from), window.size,
                            words.data());
      for (uint32_t w = 0; w < window.word_count(); ++w) words[w] &= window.words[w];
      buckets_.add_window({window.from, window.size, words.data(), count_bits(words.data(), window.word_count())}, r);
    }
    return true;
  }

  // Returns false if a document may be in several buckets that are not only counted.
  template <typename Code>
  bool collect_codes(OwnedDocs all, BatchCodes<Code>& batch) {
    const bool only_counts = all.owners == nullptr && buckets_.counts_only();
    if (!only_counts && !are_disjoint_) return false;
    const OwnedDocs with = batch.read(*column_, all);
    const std::span<const Code> codes = batch.codes;
    if (only_counts) {
      count(codes);
      return true;
    }
    slots_.assign(codes.size(), static_cast<uint32_t>(code_ranges_.size()));
    uint32_t* __restrict slots = slots_.data();
    for (uint32_t r = 0; r < code_ranges_.size(); ++r) {
      const CodeRange& range = code_ranges_[r];
      if (range.from >= range.to) continue;
      const auto from = static_cast<Code>(range.from), last = static_cast<Code>(range.to - 1 - range.from);
      for (size_t i = 0; i < codes.size(); ++i) slots[i] = codes[i] - from <= last ? r : slots[i];
    }
    buckets_.add_all(with.docs, with.owners, slots);
    return true;
  }

  double distance_to(GeoPoint point) const { return meters_(origin_->point(), point) / unit_; }

  // Only the points at the border of a ring need their exact distances.
  void collect_rings(OwnedDocs all) {
    const OwnedDocs with = wide_.read(*column_, all);
    const std::span<const uint64_t> codes = wide_.codes;
    const auto width = static_cast<uint32_t>(rings_.size());
    std::vector<GeoPoint> points(codes.size());
    std::vector<GeoOrigin::Haversines> haversines(codes.size());
    for (size_t i = 0; i < codes.size(); ++i) points[i] = decode_point(column_->value_of(codes[i]));
    origin_->to_points(points, haversines.data());
    slots_.resize(codes.size());
    for (size_t i = 0; i < codes.size(); ++i) {
      const auto [least, greatest] = haversines[i];
      slots_[i] = width;
      for (uint32_t r = 0; r < width; ++r) {
        if (least > rings_[r].to || greatest < rings_[r].from) continue;
        if (!(least > rings_[r].from && greatest < rings_[r].to)) {
          const double distance = distance_to(points[i]);
          if (!(distance >= bounds_[r].from && distance < bounds_[r].to)) continue;
        }
        slots_[i] = r;
      }
    }
    buckets_.add_all(with.docs, with.owners, slots_.data());
  }

  uint64_t values_below(double bound) const {
    const PackedLongs& codes = column_->sorted->codes;
    return codes.partition_point(0, codes.size(),
                                 [&](uint64_t code) { return source_.to_double(column_->value_of(code)) < bound; });
  }

  const AggregationContext& context_;
  ValuesSource source_;
  std::optional<GeoOrigin> origin_;  // set if the ranges are those of distances
  double unit_ = 1;                  // meters
  decltype(&distance_meters) meters_ = distance_meters;
  FixedBuckets buckets_;
  std::vector<Bounds> bounds_;
  std::vector<Bounds> rings_;  // as haversines; only for disjoint ranges of distances
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<CodeRange> code_ranges_;  // only if documents have single values, and none is missing
  bool are_disjoint_ = false;
  BatchCodes<uint32_t> narrow_;
  BatchCodes<uint64_t> wide_;
  std::vector<uint32_t> slots_;
  std::vector<size_t> last_doc_;
};

}  // namespace

std::unique_ptr<Aggregator> make_range(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<RangeAggregator>(aggregation, context);
}

}  // namespace diagon
