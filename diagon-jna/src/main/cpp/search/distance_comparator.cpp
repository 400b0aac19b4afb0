#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "geo/shape.h"
#include "search/field_comparator.h"
#include "search/sort_values.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

constexpr double kNoDistance = std::numeric_limits<double>::infinity();

// Orders documents by the distances of their points from one or more origins.
class DistanceComparator final : public FieldComparator {
 public:
  DistanceComparator(const v1::SortField& sort, const QueryContext& context, const FieldDef* field)
      : descending_(sort.descending()),
        mode_(sort.mode() != v1::SortField::MODE_UNSPECIFIED ? sort.mode()
              : sort.descending()                            ? v1::SortField::MAX
                                                             : v1::SortField::MIN),
        unit_(sort.distance().unit_meters()),
        is_plane_(sort.distance().plane()) {
    if (field != nullptr) values_.emplace(context, sort, *field);
    for (const auto& origin : sort.distance().origins()) origins_.push_back({origin.latitude(), origin.longitude()});
  }

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override {
    if (!values_) return std::make_unique<Keys>(*this, nullptr, nullptr);
    return std::make_unique<Keys>(*this, values_->column(index), values_->nested(index));
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(a.double_value(), b.double_value(), descending_);
  }
  v1::ValueFormat format() const override { return format_of(v1::ValueFormat::DOUBLE); }

 private:
  class Keys final : public SegmentSortKeys {
   public:
    // nested: null if the column has the values of the documents themselves.
    Keys(const DistanceComparator& order, const Column* column, std::unique_ptr<const NestedValues> nested)
        : order_(order), column_(column), nested_(std::move(nested)) {}

    void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
      std::vector<double> distances;
      std::vector<int64_t> points;
      const auto meters = order_.is_plane_ ? plane_distance_meters : distance_meters;
      auto add = [&](int64_t point) {
        if (near_ && !near_->contains(point)) return;
        for (const GeoPoint& origin : order_.origins_)
          distances.push_back(meters(origin, decode_point(point)) / order_.unit_);
      };
      std::optional<ColumnCursor> values;
      if (column_ != nullptr) values.emplace(*column_);
      for (size_t i = 0; i < docs.size(); ++i) {
        distances.clear();
        if (nested_ != nullptr) {
          nested_->read(docs[i], points);
          std::for_each(points.begin(), points.end(), add);
        } else if (values) {
          values->each_value(docs[i], add);
        }
        out[i] = key(order_.pick(distances));
      }
    }
    // The distances of points outside of the box around the origin need not be computed if the nearest point counts.
    void set_max_key(int64_t key) override {
      if (order_.descending_ || order_.is_plane_ || order_.mode_ != v1::SortField::MIN || order_.origins_.size() > 1 ||
          key >= max_key_)
        return;
      max_key_ = key;
      GeoPoint origin = order_.origins_[0];
      Extent box = extent_of_circle({origin.longitude, origin.latitude}, from_sortable(key) * order_.unit_);
      near_.emplace(box.south, box.west, box.north, box.east);
    }
    void value(int64_t key, v1::SortValue& out) const override {
      out.set_double_value(from_sortable(order_.descending_ ? ~key : key));
    }
    int64_t key_of(const v1::SortValue& value) const override {
      switch (value.kind_case()) {
        case v1::SortValue::kDoubleValue: return key(value.double_value());
        case v1::SortValue::kLongValue: return key(static_cast<double>(value.long_value()));
        default: return key(kNoDistance);
      }
    }

   private:
    int64_t key(double distance) const { return order_.descending_ ? ~to_sortable(distance) : to_sortable(distance); }

    const DistanceComparator& order_;
    const Column* column_;
    std::unique_ptr<const NestedValues> nested_;
    int64_t max_key_ = to_sortable(kNoDistance);
    std::optional<GeoBox> near_;
  };

  double pick(std::vector<double>& distances) const {
    if (distances.empty()) return kNoDistance;
    size_t count = distances.size();
    switch (mode_) {
      case v1::SortField::MAX: return *std::max_element(distances.begin(), distances.end());
      case v1::SortField::AVG: {
        double sum = 0;
        for (double distance : distances) sum += distance;
        return sum / static_cast<double>(count);
      }
      case v1::SortField::MEDIAN:
        std::sort(distances.begin(), distances.end());
        return count % 2 == 1 ? distances[count / 2] : (distances[count / 2 - 1] + distances[count / 2]) / 2;
      default: return *std::min_element(distances.begin(), distances.end());
    }
  }

  std::optional<SortValues> values_;  // unset if the field is not mapped
  bool descending_;
  v1::SortField::Mode mode_;
  double unit_;  // meters
  bool is_plane_;
  std::vector<GeoPoint> origins_;
};

}  // namespace

std::unique_ptr<FieldComparator> distance_comparator(const v1::SortField& sort, const QueryContext& context) {
  const FieldDef* field = context.schema().find(sort.field());
  if (field == nullptr && !sort.ignore_unmapped())
    throw Error(ErrorCode::kIllegalArgument,
                "failed to find mapper for [" + sort.field() + "] for geo distance based sort");
  if (field != nullptr) {
    if (field->type != v1::GEO_POINT)
      throw Error(ErrorCode::kIllegalArgument,
                  "Field [" + field->name + "] of type [" + field->type_name() + "] has no distances to sort by");
    require_doc_values(context, *field);
  }
  return std::make_unique<DistanceComparator>(sort, context, field);
}

}  // namespace diagon
