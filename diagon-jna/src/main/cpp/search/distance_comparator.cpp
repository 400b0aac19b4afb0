#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "base/cancellation.h"
#include "geo/origin.h"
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
    for (const auto& origin : sort.distance().origins())
      origins_.emplace_back(GeoPoint{origin.latitude(), origin.longitude()});
  }

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override {
    if (!values_) return std::make_unique<Keys>(*this, nullptr, nullptr);
    return std::make_unique<Keys>(*this, values_->column(index), values_->nested(index));
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(a.double_value(), b.double_value(), descending_);
  }
  bool has_bounds() const override {
    return values_ && !values_->is_nested() && !is_plane_ && unit_ > 0 &&
           (mode_ == v1::SortField::MIN || mode_ == v1::SortField::MAX) && !origins_.empty() &&
           std::ranges::all_of(origins_, &GeoOrigin::is_valid);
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
        CancellationScope::spend(order_.origins_.size());
        for (const GeoOrigin& origin : order_.origins_)
          distances.push_back(meters(origin.point(), decode_point(point)) / order_.unit_);
      };
      std::optional<ColumnCursor> values;
      if (column_ != nullptr) values.emplace(*column_);
      for (size_t i = 0; i < docs.size(); ++i) {
        distances.clear();
        if (nested_ != nullptr) {
          nested_->read(docs.subspan(i), points);
          std::for_each(points.begin(), points.end(), add);
        } else if (values) {
          values->each_value(docs[i], add);
        }
        out[i] = order_.key(order_.pick(distances));
      }
    }
    // The distances of points outside of the box around the origin need not be computed if the nearest point counts.
    void set_max_key(int64_t key) override {
      if (order_.descending_ || order_.is_plane_ || order_.mode_ != v1::SortField::MIN || order_.origins_.size() > 1 ||
          key >= max_key_)
        return;
      max_key_ = key;
      near_ = order_.origins_[0].box_around(from_sortable(key) * order_.unit_);
    }
    std::optional<IndexedKeys> indexed() const override {
      if (column_ == nullptr || !column_->point_index || !order_.has_bounds()) return std::nullopt;
      return IndexedKeys{
          *column_->point_index, std::bind_front(&DistanceComparator::keys_between, &order_),
          column_->docs_with_value < column_->max_doc ? std::optional(order_.key(kNoDistance)) : std::nullopt, false};
    }
    void value(int64_t key, v1::SortValue& out) const override {
      out.set_double_value(from_sortable(order_.descending_ ? ~key : key));
    }
    int64_t key_of(const v1::SortValue& value) const override {
      switch (value.kind_case()) {
        case v1::SortValue::kDoubleValue: return order_.key(value.double_value());
        case v1::SortValue::kLongValue: return order_.key(static_cast<double>(value.long_value()));
        default: return order_.key(kNoDistance);
      }
    }

   private:
    const DistanceComparator& order_;
    const Column* column_;
    std::unique_ptr<const NestedValues> nested_;
    int64_t max_key_ = to_sortable(kNoDistance);
    std::optional<GeoBox> near_;
  };

  int64_t key(double distance) const { return descending_ ? ~to_sortable(distance) : to_sortable(distance); }

  KeyBounds keys_between(int64_t low, int64_t high) const {
    const bool takes_min = mode_ == v1::SortField::MIN;
    double nearest = takes_min ? kNoDistance : 0, farthest = nearest;
    auto add = [&](double& picked, double value) {
      const double distance = haversine_to_meters(std::max(value, 0.0)) / unit_;
      picked = takes_min ? std::min(picked, distance) : std::max(picked, distance);
    };
    CancellationScope::spend(origins_.size());
    for (const GeoOrigin& origin : origins_) {
      if (low == high) {
        add(nearest, haversine(origin.point(), decode_point(low)));
        farthest = nearest;
      } else {
        const auto [least, greatest] = origin.to_box(decode_point(low), decode_point(high));
        add(nearest, least);
        add(farthest, greatest);
      }
    }
    return {key(descending_ ? farthest : nearest), key(descending_ ? nearest : farthest)};
  }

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
  std::vector<GeoOrigin> origins_;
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
