#include "geo/shape.h"

#include <charconv>
#include <cmath>
#include <numbers>

#include "base/cancellation.h"
#include "base/error.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

using Geometry = v1::Geometry;

LineString vertices_of(const Geometry& shape) {
  LineString vertices;
  for (int i = 0; i + 1 < shape.coordinates_size(); i += 2)
    vertices.push_back({shape.coordinates(i), shape.coordinates(i + 1)});
  for (double degrees : shape.coordinates()) {
    if (!std::isfinite(degrees)) reject_argument("invalid coordinate [" + format_degrees(degrees) + "]");
  }
  return vertices;
}

std::vector<LineString> rings_of(const Geometry& polygon) {
  std::vector<LineString> rings;
  for (const Geometry& ring : polygon.geometries()) rings.push_back(vertices_of(ring));
  return rings;
}

void check(const char* what, double value, double most) {
  if (!(std::abs(value) <= most))
    reject_argument(std::string("invalid ") + what + " " + format_degrees(value) + "; must be between " +
                    format_degrees(-most) + " and " + format_degrees(most));
}

const LineString& checked(const LineString& vertices) {
  for (Vertex v : vertices) {
    check("latitude", v.y, 90);
    check("longitude", v.x, 180);
  }
  return vertices;
}

Vertex normalized(Vertex v) noexcept {
  if (std::abs(v.y) > 90) {
    double turned = std::remainder(v.y, 360);
    if (std::abs(turned) > 90) v.x += 180;  // the meridian beyond the pole
    v.y = normalize_latitude(v.y);
    v.x = normalize_longitude(v.x);
  }
  return {std::abs(v.x) > 180 ? normalize_longitude(v.x) : v.x, v.y};
}

// Throws if the area of the polygon is not clear.
void check_area(const ShapePart& polygon) {
  const LineString& outer = polygon.lines[0];
  bool has_area = false;
  for (size_t i = 2; i < outer.size(); ++i) has_area |= turn(outer[0], outer[i - 1], outer[i]) != 0;
  if (!has_area) reject_argument("at least three non-collinear points required");
  EdgeTree area({outer}), all(polygon.lines);
  for (size_t hole = 1; hole < polygon.lines.size(); ++hole) {
    CancellationScope::check();
    if (!area.encloses(polygon.lines[hole][0]))
      reject_argument("Illegal hole detected: [" + format_degrees(polygon.lines[hole][0].x) + ", " +
                      format_degrees(polygon.lines[hole][0].y) + "]");
  }
  // A shape with many long edges would take too long. It is not checked to the end.
  size_t comparisons = 100'000'000;
  for (const LineString& ring : polygon.lines) {
    for (size_t i = 1; i < ring.size() && comparisons > 0; ++i) {
      Edge edge{ring[i - 1], ring[i]};
      CancellationScope::check();
      Extent extent = edge.extent();
      bool crosses = false;
      all.any(extent.south, extent.north, [&](const Edge& other) {
        crosses = cross(edge, other);
        return crosses || --comparisons == 0;
      });
      if (crosses) reject_argument("Unable to Tessellate shape. Possible malformed shape detected.");
    }
  }
}

void add_envelope(const Geometry& shape, bool value, std::vector<ShapePart>& parts) {
  LineString corners = vertices_of(shape);
  if (corners.size() != 2) reject_argument("an envelope has two corners");
  double west = corners[0].x, north = corners[0].y, east = corners[1].x, south = corners[1].y;
  checked(corners);
  auto add = [&](double from, double to) {
    if (!value) {
      parts.push_back({ShapePart::Kind::kBox, {{{from, south}, {to, north}}}});
      return;
    }
    parts.push_back(
        {ShapePart::Kind::kPolygon, {{{from, south}, {to, south}, {to, north}, {from, north}, {from, south}}}});
    check_area(parts.back());
  };
  if (west > east) {
    if (west < 180) add(west, 180);
    add(-180, east);
  } else {
    add(west, east);
  }
}

void add_parts(const Geometry& shape, bool value, bool clockwise, std::vector<ShapePart>& parts) {
  size_t first = parts.size();
  switch (shape.type()) {
    case Geometry::POINT:
    case Geometry::MULTIPOINT:
      for (Vertex v : value ? vertices_of(shape) : checked(vertices_of(shape)))
        parts.push_back({ShapePart::Kind::kPoint, {{value ? normalized(v) : v}}});
      break;
    case Geometry::LINESTRING: split_line(vertices_of(shape), parts); break;
    case Geometry::POLYGON:
      split_polygon(rings_of(shape), clockwise, parts);
      for (size_t i = first; value && i < parts.size(); ++i) check_area(parts[i]);
      break;
    case Geometry::ENVELOPE: add_envelope(shape, value, parts); break;
    case Geometry::CIRCLE:
      if (value) reject_argument("circle geometry is not supported");
      if (shape.coordinates_size() != 2 || !(shape.radius_meters() >= 0))
        reject_argument("a circle has a center and a radius");
      parts.push_back({ShapePart::Kind::kCircle, {checked(vertices_of(shape))}, shape.radius_meters()});
      break;
    default:
      for (const Geometry& part : shape.geometries()) add_parts(part, value, clockwise, parts);
  }
}

}  // namespace

std::vector<ShapePart> parts_of_value(const Geometry& shape, bool clockwise) {
  std::vector<ShapePart> parts;
  add_parts(shape, true, clockwise, parts);
  return parts;
}

std::vector<ShapePart> parts_of_query(const Geometry& shape) {
  std::vector<ShapePart> parts;
  add_parts(shape, false, false, parts);
  return parts;
}

Extent extent_of_circle(Vertex center, double radius_meters) noexcept {
  constexpr double kMargin = 1e-6;  // covers rounding errors
  double angle = radius_meters / kEarthRadiusMeters, degrees = angle * 180 / std::numbers::pi;
  double south = center.y - degrees, north = center.y + degrees;
  Extent extent{-180, std::max(south - kMargin, -90.0), 180, std::min(north + kMargin, 90.0)};
  // A circle that contains a pole spans all longitudes.
  if (south <= -90 || north >= 90) return extent;
  // Where the circle touches its outermost meridians.
  double width = std::asin(std::sin(angle) / std::cos(to_radians(center.y))) * 180 / std::numbers::pi + kMargin;
  if (width < 180) {
    extent.west = std::remainder(center.x - width, 360);
    extent.east = std::remainder(center.x + width, 360);
  }
  return extent;
}

std::string format_degrees(double degrees) {
  char shown[32];
  std::string text(shown, std::to_chars(shown, shown + sizeof(shown), degrees).ptr);
  if (text.find_first_of(".en") == std::string::npos) text += ".0";
  return text;
}

double normalize_longitude(double degrees) noexcept {
  double turned = std::remainder(degrees, 360);
  return turned == -180 ? 180 : turned;
}

double normalize_latitude(double degrees) noexcept {
  if (std::abs(degrees) <= 90) return degrees;
  double turned = std::remainder(degrees, 360);
  return std::abs(turned) > 90 ? std::copysign(180, turned) - turned : turned;
}

}  // namespace diagon
