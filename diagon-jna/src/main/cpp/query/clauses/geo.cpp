#include <algorithm>
#include <cmath>
#include <memory>
#include <vector>

#include "base/depth_guard.h"
#include "geo/origin.h"
#include "geo/shape.h"
#include "query/clauses/clauses.h"
#include "query/geo_relation.h"
#include "query/scorers/point_scorer.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

GeoPoint geo_point_of(const v1::GeoPoint& point) { return {point.latitude(), point.longitude()}; }

WeightPtr region_weight(Compiler& compiler, const FieldDef& field, const PointRegion& region) {
  if (region.box.empty()) return match_none_weight();
  return column_filter_weight(compiler, field, [region, deadline = compiler.context().deadline](const Column& column) {
    return point_scorer(column, region, deadline);
  });
}

WeightPtr circle_weight(Compiler& compiler, const FieldDef& field, GeoPoint center, double radius_meters) {
  const GeoOrigin origin(center);
  const double limit = meters_to_haversine(radius_meters);
  auto contains = [origin, limit](GeoPoint point) {
    const auto [least, greatest] = origin.to_point(point);
    return greatest <= limit || (least <= limit && haversine(origin.point(), point) <= limit);
  };
  auto is_uniform = [origin, limit](GeoPoint low, GeoPoint high) {
    const auto [least, greatest] = origin.to_box(low, high);
    return greatest <= limit || least > limit;
  };
  return region_weight(compiler, field, {origin.box_around(radius_meters), contains, is_uniform});
}

// A closed line of points. If it crosses the date line, the longitudes behind it continue beyond 180 degrees.
class Ring {
 public:
  explicit Ring(const v1::GeoQuery::Ring& ring) {
    for (const auto& point : ring.points()) points_.push_back(geo_point_of(point));
    for (size_t i = 1; i < points_.size(); ++i)
      crosses_date_line_ |= std::abs(points_[i].longitude - points_[i - 1].longitude) > 180;
    for (GeoPoint& point : points_) {
      if (crosses_date_line_ && point.longitude < 0) point.longitude += 360;
    }
  }

  bool contains(GeoPoint point) const {
    if (crosses_date_line_ && point.longitude < 0) point.longitude += 360;
    // Counts the edges that a line from the point to the east crosses. Points on an edge are inside.
    bool inside = false;
    for (size_t i = 0, before = points_.size() - 1; i < points_.size(); before = i++) {
      const GeoPoint &a = points_[before], &b = points_[i];
      if (std::min(a.latitude, b.latitude) > point.latitude || std::max(a.latitude, b.latitude) < point.latitude)
        continue;
      double side = (b.longitude - a.longitude) * (point.latitude - a.latitude) -
                    (b.latitude - a.latitude) * (point.longitude - a.longitude);
      bool within = std::min(a.longitude, b.longitude) <= point.longitude &&
                    point.longitude <= std::max(a.longitude, b.longitude);
      if (side == 0 && within) return true;
      // An edge includes only its southern end, so a line that crosses the ring at a vertex counts once.
      if ((a.latitude > point.latitude) != (b.latitude > point.latitude))
        inside ^= (side > 0) == (b.latitude > a.latitude);
    }
    return inside;
  }

  GeoBox bounds() const {
    GeoPoint low{90, 360}, high{-90, -180};
    for (const GeoPoint& point : points_) {
      low = {std::min(low.latitude, point.latitude), std::min(low.longitude, point.longitude)};
      high = {std::max(high.latitude, point.latitude), std::max(high.longitude, point.longitude)};
    }
    return {low.latitude, low.longitude, high.latitude, high.longitude > 180 ? high.longitude - 360 : high.longitude};
  }

 private:
  std::vector<GeoPoint> points_;
  bool crosses_date_line_ = false;
};

WeightPtr polygon_weight(Compiler& compiler, const FieldDef& field, const v1::GeoQuery::Polygon& polygon) {
  if (polygon.outer().points_size() < 3) throw Error(ErrorCode::kParsing, "a polygon has at least three points");
  auto ring = std::make_shared<const Ring>(polygon.outer());
  return region_weight(compiler, field, {ring->bounds(), [ring](GeoPoint point) { return ring->contains(point); }});
}

// The box or the circle.
std::vector<ShapePart> parts_of(const v1::GeoQuery& query) {
  v1::Geometry shape;
  auto add = [&shape](double longitude, double latitude) {
    shape.add_coordinates(longitude);
    shape.add_coordinates(latitude);
  };
  if (query.has_box()) {
    shape.set_type(v1::Geometry::ENVELOPE);
    add(query.box().left(), query.box().top());
    add(query.box().right(), query.box().bottom());
  } else {
    shape.set_type(v1::Geometry::CIRCLE);
    shape.set_radius_meters(query.circle().radius_meters());
    add(query.circle().center().longitude(), query.circle().center().latitude());
  }
  return parts_of_query(shape);
}

WeightPtr part_weight(Compiler& compiler, const FieldDef& field, const ShapePart& part) {
  if (part.kind == ShapePart::Kind::kCircle)
    return circle_weight(compiler, field, {part.lines[0][0].y, part.lines[0][0].x}, part.radius_meters);
  auto region = std::make_shared<const Region>(part);
  const Extent& extent = region->extent();
  auto contains = [region](GeoPoint point) { return region->contains(Vertex{point.longitude, point.latitude}); };
  auto is_uniform = [region](GeoPoint low, GeoPoint high) {
    return !region->has_border_in({low.longitude, low.latitude, high.longitude, high.latitude});
  };
  return region_weight(compiler, field, {{extent.south, extent.west, extent.north, extent.east}, contains, is_uniform});
}

}  // namespace

WeightPtr points_in_shape_weight(Compiler& compiler, const FieldDef& field, const v1::Geometry& shape) {
  auto fail = [&field](const char* type) {
    throw Error(ErrorCode::kQueryShard, "Field [" + field.name + "] does not support " + type + " queries");
  };
  switch (shape.type()) {
    case v1::Geometry::POINT: fail("point"); break;
    case v1::Geometry::MULTIPOINT: fail("multipoint"); break;
    case v1::Geometry::LINESTRING: fail("linestring"); break;
    case v1::Geometry::MULTILINESTRING: fail("multilinestring"); break;
    case v1::Geometry::GEOMETRYCOLLECTION: {
      const DepthGuard guard("the shape");
      BoolClauses all;
      for (const v1::Geometry& each : shape.geometries())
        all.filter.push_back(points_in_shape_weight(compiler, field, each));
      return all.filter.empty() ? match_none_weight() : bool_weight(compiler, std::move(all));
    }
    default: break;
  }
  std::vector<WeightPtr> parts;
  for (const ShapePart& part : parts_of_query(shape)) parts.push_back(part_weight(compiler, field, part));
  return parts.empty() ? match_none_weight() : disjunction_weight(compiler, std::move(parts));
}

WeightPtr compile_geo(Compiler& compiler, const v1::GeoQuery& query, float boost) {
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) {
    if (query.ignore_unmapped()) return match_none_weight();
    throw Error(ErrorCode::kQueryShard, "failed to find geo field [" + query.field() + "]");
  }
  if (field->type == v1::GEO_SHAPE && query.region_case() != v1::GeoQuery::kPolygon)
    return constant_score_weight(shape_weight(compiler, *field, parts_of(query), v1::GeoShapeQuery::INTERSECTS), boost);
  if (field->type != v1::GEO_POINT) {
    throw Error(ErrorCode::kQueryShard,
                "Field [" + field->name + "] is of unsupported type [" + field->type_name() + "] for geo queries");
  }
  if (!field->has_column()) fail_not_indexed(*field);
  switch (query.region_case()) {
    case v1::GeoQuery::kBox: {
      const auto& box = query.box();
      return constant_score_weight(
          region_weight(compiler, *field, {{box.bottom(), box.left(), box.top(), box.right()}}), boost);
    }
    case v1::GeoQuery::kCircle:
      return constant_score_weight(
          circle_weight(compiler, *field, geo_point_of(query.circle().center()), query.circle().radius_meters()),
          boost);
    case v1::GeoQuery::kPolygon: return constant_score_weight(polygon_weight(compiler, *field, query.polygon()), boost);
    case v1::GeoQuery::REGION_NOT_SET: break;
  }
  throw Error(ErrorCode::kParsing, std::string("geo query without a region"));
}

}  // namespace diagon
