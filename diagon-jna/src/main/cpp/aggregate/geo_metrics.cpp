#include <algorithm>
#include <limits>

#include "aggregate/aggregator.h"
#include "aggregate/values_source.h"
#include "columns/compensated_sum.h"
#include "geo/stored_shape.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();

struct CoordinateRange {
  double least = kInfinity, greatest = -kInfinity;

  void add(double value) noexcept {
    least = std::min(least, value);
    greatest = std::max(greatest, value);
  }
};

struct GeoBounds {
  static constexpr const char* kName = "geo_bounds";
  static constexpr Accepts kAccepts = Accepts::kShapes;
  CoordinateRange latitudes, west, east;

  void add(GeoPoint point) noexcept {
    latitudes.add(point.latitude);
    (point.longitude < 0 ? west : east).add(point.longitude);
  }
  void write(v1::PartialAggregation& out) const {
    v1::GeoBoundsPartial& partial = *out.mutable_geo_bounds();
    partial.set_top(latitudes.greatest);
    partial.set_bottom(latitudes.least);
    partial.set_west_left(west.least);
    partial.set_west_right(west.greatest);
    partial.set_east_left(east.least);
    partial.set_east_right(east.greatest);
  }
};

struct Centroid {
  static constexpr const char* kName = "geo_centroid";
  static constexpr Accepts kAccepts = Accepts::kPoints;
  uint64_t count = 0;
  CompensatedSum latitude, longitude;

  void add(GeoPoint point) noexcept {
    ++count;
    latitude.add(point.latitude);
    longitude.add(point.longitude);
  }
  void write(v1::PartialAggregation& out) const {
    v1::GeoCentroidPartial& partial = *out.mutable_geo_centroid();
    partial.set_count(count);
    if (count == 0) return;
    partial.set_latitude(latitude.value / static_cast<double>(count));
    partial.set_longitude(longitude.value / static_cast<double>(count));
  }
};

// Adds all points of each owner to a metric. Those of a shape are two corners of its bounding box.
template <typename Metric>
class GeoMetricAggregator final : public Aggregator {
 public:
  GeoMetricAggregator(const v1::ValueSource& source, const AggregationContext& context)
      : context_(context), source_(source, context, Metric::kName, Metric::kAccepts) {}

  void begin_segment(size_t segment) override { column_ = source_.column(segment); }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    auto add = [&](size_t i, int64_t value) {
      make_room(metrics_, owner_at(owners, i), context_);
      Metric& metric = metrics_[owner_at(owners, i)];
      if (!source_.is_string()) return metric.add(decode_point(value));
      const Extent box = StoredExtent::of(column_->term(value)).decoded();
      metric.add({box.south, box.west});
      metric.add({box.north, box.east});
    };
    each_value_or(column_, docs, source_.missing(), add);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    (owner < metrics_.size() ? metrics_[owner] : Metric()).write(out);
  }

  double metric(uint32_t, std::string_view) override {
    reject_order_by(std::string("a ") + Metric::kName + " aggregation");
  }

 private:
  const AggregationContext& context_;
  ValuesSource source_;
  const Column* column_ = nullptr;
  std::vector<Metric> metrics_;  // by owner
};

}  // namespace

std::unique_ptr<Aggregator> make_geo_bounds(const v1::ValueSource& source, const AggregationContext& context) {
  return std::make_unique<GeoMetricAggregator<GeoBounds>>(source, context);
}

std::unique_ptr<Aggregator> make_geo_centroid(const v1::ValueSource& source, const AggregationContext& context) {
  return std::make_unique<GeoMetricAggregator<Centroid>>(source, context);
}

}  // namespace diagon
