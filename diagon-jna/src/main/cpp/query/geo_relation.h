#pragma once

#include <vector>

#include "geo/shape.h"
#include "geo/stored_shape.h"
#include "values/geo_point.h"

namespace diagon {

// A part of the shape of a query. It relates to single points and edges as a Component2D of Lucene does. Polygons and
// lines are exact, the corners of boxes are rounded to the coordinates of documents.
class Region {
 public:
  explicit Region(const ShapePart& part);

  using Kind = ShapePart::Kind;
  Kind kind() const noexcept { return kind_; }
  const Extent& extent() const noexcept { return extent_; }
  Vertex vertex() const noexcept { return vertex_; }  // one that is in the region
  const std::vector<Region>& holes() const noexcept { return holes_; }
  // The number of edges.
  size_t size() const noexcept;

  // Whether the region has the vertex, inside or on its border.
  bool contains(Vertex v) const;
  // Whether an edge of a polygon or a box may have a point in the given box.
  bool has_border_in(const Extent& box) const;
  // Whether the whole edge is in the region. Lines and points contain no edge.
  bool contains(const Edge& edge) const;
  bool intersects(const Edge& edge) const;
  // The same, but holes do not matter to edges that cross the outer ring.
  bool touches(const Edge& edge) const;

 private:
  bool is_near(const Edge& edge) const;

  Kind kind_;
  Extent extent_;
  Vertex vertex_;
  EdgeTree edges_;
  std::vector<Region> holes_;
  double half_chord_ = 0;  // the square, see haversine()
};

// Relate the shape of a document to that of a query. Lucene divides polygons into triangles. The relations to whole
// polygons are the same, except for a polygon that only several overlapping parts of the query cover together.
bool intersects(const StoredShape& shape, const Region& region);
bool is_within(const StoredShape& shape, const std::vector<Region>& regions);
// Whether the shape contains the region. False if an edge of the shape touches it.
bool covers(const StoredShape& shape, const Region& region);

}  // namespace diagon
