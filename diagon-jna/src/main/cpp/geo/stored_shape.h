#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "geo/edges.h"
#include "geo/shape.h"

namespace diagon {

// The column value of a geo_shape. Coordinates are rounded down to those of encode_point, as in Lucene.
//
//   u8       the size of the shape, logarithmic
//   u32      big-endian: its place on a Z-order curve. So shapes near each other are neighbours in the dictionary
//   i32 * 4  the bounding box: west, south, east, north
//   parts    for each point, line or ring: u32 the number of vertices * 4 + kind, then i32 x, i32 y of each vertex.
//            Rings are closed. The holes of a polygon follow its outer ring
//
// All other integers are little-endian.
std::string encode_shape(const std::vector<ShapePart>& parts);
// Returns the column value of a collection of these ones.
std::string join_shapes(const std::vector<std::string_view>& values);

// The bounding box of a stored shape in encoded coordinates.
struct StoredExtent {
  int32_t west = INT32_MAX, south = INT32_MAX, east = INT32_MIN, north = INT32_MIN;

  // Of a column value. A damaged value has an empty box.
  static StoredExtent of(std::string_view value) noexcept;
  // The smallest one that contains all stored coordinates within the given box.
  static StoredExtent around(const Extent& extent) noexcept;

  Extent decoded() const noexcept;
  void add(const StoredExtent& other) noexcept;
  bool overlaps(const StoredExtent& other) const noexcept {
    return west <= other.east && other.west <= east && south <= other.north && other.south <= north;
  }
};

// A decoded column value. Reuse it for the next value, so that its memory is allocated once.
class StoredShape {
 public:
  enum class Kind : uint8_t { kPoint, kLine, kRing, kHole };
  struct Part {
    Kind kind;
    size_t begin, end;  // in vertices()
  };

  void decode(std::string_view value);

  const std::vector<Part>& parts() const noexcept { return parts_; }
  const std::vector<Vertex>& vertices() const noexcept { return vertices_; }

 private:
  std::vector<Part> parts_;
  std::vector<Vertex> vertices_;
};

}  // namespace diagon
