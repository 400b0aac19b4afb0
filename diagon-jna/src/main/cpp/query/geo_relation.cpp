#include "query/geo_relation.h"
#include "base/cancellation.h"

#include <algorithm>
#include <cmath>

namespace diagon {
namespace {

using Part = StoredShape::Part;

// Returns whether f(edge) is true for an edge of the part.
template <typename F>
bool any_edge(const StoredShape& shape, const Part& part, F&& f) {
  const std::vector<Vertex>& vertices = shape.vertices();
  CancellationScope::spend(part.end - part.begin);
  for (size_t i = part.begin + 1; i < part.end; ++i) {
    if (f(Edge{vertices[i - 1], vertices[i]})) return true;
  }
  return false;
}

template <typename F>
bool any_vertex(const StoredShape& shape, const Part& part, F&& f) {
  CancellationScope::spend(part.end - part.begin);
  return std::any_of(shape.vertices().begin() + static_cast<ptrdiff_t>(part.begin),
                     shape.vertices().begin() + static_cast<ptrdiff_t>(part.end), f);
}

// Whether the vertex is in the polygon whose outer ring is the part at this index.
bool encloses(const StoredShape& shape, size_t ring, Vertex v) {
  AreaTest test(v);
  const auto& parts = shape.parts();
  do {
    if (any_edge(shape, parts[ring], [&test](const Edge& edge) { return test.add(edge); })) return true;
  } while (++ring < parts.size() && parts[ring].kind == StoredShape::Kind::kHole);
  return test.is_in();
}

// The box between the stored coordinates that are in the given one.
Extent rounded(const Extent& box) noexcept {
  constexpr double kLatitudeUnit = 180.0 / 4294967296.0, kLongitudeUnit = 360.0 / 4294967296.0;
  GeoPoint high = decode_point(encode_point({box.north, box.east}));
  auto up = [](double value, double unit) { return std::min(std::ceil(value / unit), double{INT32_MAX}) * unit; };
  return {up(box.west, kLongitudeUnit), up(box.south, kLatitudeUnit), high.longitude, high.latitude};
}

}  // namespace

Region::Region(const ShapePart& part) : kind_(part.kind), vertex_(part.lines[0][0]) {
  for (Vertex v : part.lines[0]) extent_.add(v);
  switch (kind_) {
    case Kind::kPoint: {
      // Documents store rounded coordinates. The point must be rounded in the same way to equal one of them.
      GeoPoint stored = decode_point(encode_point({vertex_.y, vertex_.x}));
      vertex_ = {stored.longitude, stored.latitude};
      extent_ = {vertex_.x, vertex_.y, vertex_.x, vertex_.y};
      break;
    }
    case Kind::kBox: {
      const auto& [west, south, east, north] = extent_ = rounded(extent_);
      vertex_ = {west, south};
      edges_ = EdgeTree({{{west, south}, {east, south}, {east, north}, {west, north}, {west, south}}});
      break;
    }
    case Kind::kCircle: {
      half_chord_ = meters_to_haversine(part.radius_meters);
      extent_ = extent_of_circle(vertex_, part.radius_meters);
      // A circle across the date line gets all longitudes. The extent is only a first filter, so it may be too wide.
      if (extent_.east < extent_.west) extent_.west = -180, extent_.east = 180;
      break;
    }
    case Kind::kLine:
    case Kind::kPolygon:
      edges_ = EdgeTree({part.lines[0]});
      for (size_t i = 1; i < part.lines.size(); ++i) holes_.emplace_back(ShapePart{Kind::kPolygon, {part.lines[i]}});
  }
}

bool Region::contains(Vertex v) const {
  if (!extent_.contains(v)) return false;
  switch (kind_) {
    case Kind::kPoint:
    case Kind::kBox: return true;
    case Kind::kCircle: return haversine({vertex_.y, vertex_.x}, {v.y, v.x}) <= half_chord_;
    case Kind::kLine: return edges_.any(v.y, v.y, [v](const Edge& edge) { return is_on(edge, v); });
    case Kind::kPolygon: break;
  }
  return edges_.encloses(v) &&
         std::none_of(holes_.begin(), holes_.end(), [v](const Region& hole) { return hole.contains(v); });
}

size_t Region::size() const noexcept {
  size_t size = edges_.size();
  for (const Region& hole : holes_) size += hole.size();
  return size;
}

bool Region::has_border_in(const Extent& box) const {
  constexpr double kMargin = 1e-9;  // covers rounding errors
  const Extent wide{box.west - kMargin, box.south - kMargin, box.east + kMargin, box.north + kMargin};
  auto enters = [&wide](const Edge& edge) {
    if (!wide.overlaps(edge.extent())) return false;
    int sides = 0;
    for (double x : {wide.west, wide.east})
      sides += turn(edge.a, edge.b, {x, wide.south}) + turn(edge.a, edge.b, {x, wide.north});
    return std::abs(sides) != 4;
  };
  return edges_.any(wide.south, wide.north, enters) ||
         std::ranges::any_of(holes_, [&box](const Region& hole) { return hole.has_border_in(box); });
}

bool Region::contains(const Edge& edge) const {
  if (kind_ == Kind::kPoint || kind_ == Kind::kLine || !contains(edge.a) || !contains(edge.b)) return false;
  return kind_ != Kind::kPolygon ||
         (!edges_.crosses(edge) &&
          std::none_of(holes_.begin(), holes_.end(), [&edge](const Region& hole) { return hole.intersects(edge); }));
}

bool Region::intersects(const Edge& edge) const {
  return touches(edge) &&
         std::none_of(holes_.begin(), holes_.end(), [&edge](const Region& hole) { return hole.contains(edge); });
}

bool Region::touches(const Edge& edge) const {
  if (!extent_.overlaps(edge.extent())) return false;
  switch (kind_) {
    case Kind::kPoint: return is_on(edge, vertex_);
    case Kind::kLine: return edges_.touches(edge);
    case Kind::kCircle: return contains(edge.a) || contains(edge.b) || is_near(edge);
    default: return contains(edge.a) || contains(edge.b) || edges_.touches(edge);
  }
}

// Whether the circle has the point of the edge that is the nearest to its center on the plane.
bool Region::is_near(const Edge& edge) const {
  double dx = edge.b.x - edge.a.x, dy = edge.b.y - edge.a.y, square = dx * dx + dy * dy;
  if (square == 0) return false;
  for (double turned : {0, -360, 360}) {  // the circle may cross the date line
    double along = ((vertex_.x + turned - edge.a.x) * dx + (vertex_.y - edge.a.y) * dy) / square;
    if (along >= 0 && along <= 1 && contains(Vertex{edge.a.x + along * dx, edge.a.y + along * dy})) return true;
  }
  return false;
}

bool intersects(const StoredShape& shape, const Region& region) {
  // If no edge of a polygon meets the region, the region is entirely inside or outside. One vertex then decides.
  for (size_t i = 0; i < shape.parts().size(); ++i) {
    const Part& part = shape.parts()[i];
    if (part.kind == StoredShape::Kind::kPoint) {
      if (any_vertex(shape, part, [&region](Vertex v) { return region.contains(v); })) return true;
    } else if (any_edge(shape, part, [&region](const Edge& edge) { return region.intersects(edge); }) ||
               (part.kind == StoredShape::Kind::kRing && encloses(shape, i, region.vertex()))) {
      return true;
    }
  }
  return false;
}

bool is_within(const StoredShape& shape, const std::vector<Region>& regions) {
  const auto& parts = shape.parts();
  auto has = [&regions](auto&& condition) {
    CancellationScope::spend(regions.size());
    return std::any_of(regions.begin(), regions.end(), condition);
  };
  for (size_t i = 0; i < parts.size(); ++i) {
    const Part& part = parts[i];
    bool within = true;
    if (part.kind == StoredShape::Kind::kPoint) {
      within = !any_vertex(shape, part,
                           [&](Vertex v) { return !has([v](const Region& region) { return region.contains(v); }); });
    } else if (part.kind == StoredShape::Kind::kLine) {
      within = !any_edge(shape, part, [&](const Edge& edge) {
        return !has([&edge](const Region& region) { return region.contains(edge); });
      });
    } else {
      within = has([&](const Region& region) {
        if (any_edge(shape, part, [&region](const Edge& edge) { return !region.contains(edge); })) return false;
        // All edges are in the region, but the polygon may still surround one of the region's holes.
        return part.kind == StoredShape::Kind::kHole ||
               std::none_of(region.holes().begin(), region.holes().end(),
                            [&](const Region& hole) { return encloses(shape, i, hole.vertex()); });
      });
    }
    if (!within) return false;
  }
  return !parts.empty();
}

bool covers(const StoredShape& shape, const Region& region) {
  bool found = false;
  bool is_point = region.kind() == Region::Kind::kPoint;
  for (size_t i = 0; i < shape.parts().size(); ++i) {
    const Part& part = shape.parts()[i];
    bool touches = part.kind == StoredShape::Kind::kPoint
                       ? any_vertex(shape, part, [&region](Vertex v) { return region.contains(v); })
                       : any_edge(shape, part, [&region](const Edge& edge) { return region.touches(edge); });
    if (touches && !is_point) return false;
    found |= touches || (part.kind == StoredShape::Kind::kRing && encloses(shape, i, region.vertex()));
  }
  return found;
}

}  // namespace diagon
