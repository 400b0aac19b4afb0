#include "geo/shape.h"

#include <gtest/gtest.h>

#include <random>

#include "base/error.h"
#include "geo/stored_shape.h"
#include "query/geo_relation.h"
#include "suite.h"

namespace diagon {
namespace {

v1::Geometry polygon(const std::vector<LineString>& rings) {
  v1::Geometry shape;
  shape.set_type(v1::Geometry::POLYGON);
  for (const LineString& ring : rings) {
    v1::Geometry& line = *shape.add_geometries();
    line.set_type(v1::Geometry::LINESTRING);
    for (Vertex v : ring) {
      line.add_coordinates(v.x);
      line.add_coordinates(v.y);
    }
  }
  return shape;
}

LineString box(double west, double south, double east, double north) {
  return {{west, south}, {east, south}, {east, north}, {west, north}, {west, south}};
}

double area(const std::vector<ShapePart>& parts) {
  double twice = 0;
  for (const ShapePart& part : parts) {
    for (size_t ring = 0; ring < part.lines.size(); ++ring) {
      double one = 0;
      const LineString& line = part.lines[ring];
      for (size_t i = 1; i < line.size(); ++i) one += line[i - 1].x * line[i].y - line[i].x * line[i - 1].y;
      twice += ring == 0 ? std::abs(one) : -std::abs(one);
    }
  }
  return twice / 2;
}

StoredShape stored(const v1::Geometry& shape) {
  StoredShape decoded;
  decoded.decode(encode_shape(parts_of_value(shape, false)));
  return decoded;
}

TEST(ShapeTest, PolygonsAreSplitAtTheDateLine) {
  auto parts = parts_of_value(polygon({box(170, 0, 190, 10)}), false);
  ASSERT_EQ(parts.size(), 2u);
  EXPECT_DOUBLE_EQ(area(parts), 200);
  // The same polygon, whose ring is clockwise if the date line is ignored.
  EXPECT_DOUBLE_EQ(area(parts_of_value(polygon({{{170, 0}, {-170, 0}, {-170, 10}, {170, 10}, {170, 0}}}), false)), 200);
  // A comb with three teeth to the east of the date line, and holes on both sides and on the line.
  LineString comb{{170, 0}, {190, 0}, {190, 2}, {175, 2},  {175, 4},  {190, 4}, {190, 6},
                  {175, 6}, {175, 8}, {190, 8}, {190, 12}, {170, 12}, {170, 0}};
  auto split = parts_of_value(polygon({comb, box(171, 1, 172, 2), box(185, 9, 186, 10), box(179, 9, 181, 10)}), false);
  EXPECT_EQ(split.size(), 4u);
  EXPECT_DOUBLE_EQ(area(split), 20 * 12 - 15 * 4 - 1 - 1 - 2);
  for (const ShapePart& part : split) {
    for (const LineString& line : part.lines) {
      for (Vertex v : line) EXPECT_LE(std::abs(v.x), 180);
    }
  }
}

TEST(ShapeTest, LinesAreSplitAtTheDateLine) {
  std::vector<ShapePart> parts;
  split_line({{170, 0}, {190, 10}, {170, 20}}, parts);
  ASSERT_EQ(parts.size(), 3u);
  EXPECT_EQ(parts[0].lines[0], (LineString{{170, 0}, {180, 5}}));
  EXPECT_EQ(parts[1].lines[0], (LineString{{-180, 5}, {-170, 10}, {-180, 15}}));
  EXPECT_EQ(parts[2].lines[0], (LineString{{180, 15}, {170, 20}}));
}

TEST(ShapeTest, ShapesWithoutAClearAreaAreRejected) {
  EXPECT_THROW(parts_of_value(polygon({{{0, 0}, {9, 9}, {9, 0}, {0, 9}, {0, 0}}}), false), Error);
  EXPECT_THROW(parts_of_value(polygon({{{0, 0}, {5, 0}, {9, 0}, {0, 0}}}), false), Error);
  EXPECT_THROW(parts_of_value(polygon({box(0, 0, 9, 9), box(20, 0, 21, 1)}), false), Error);
  EXPECT_THROW(parts_of_value(polygon({box(0, 0, 1e9, 1)}), false), Error);
}

TEST(ShapeTest, DamagedValuesAreDecodedAsFarAsTheyGo) {
  std::string value = encode_shape(parts_of_value(polygon({box(0, 0, 9, 9), box(2, 2, 3, 3)}), false));
  std::mt19937 random(test_seed(1));
  StoredShape shape;
  for (size_t size = 0; size < value.size(); ++size) {
    std::string damaged = value.substr(0, size);
    if (size > 0) damaged[random() % size] = static_cast<char>(random());
    shape.decode(damaged);
    for (const auto& part : shape.parts()) ASSERT_LE(part.end, shape.vertices().size());
  }
}

// Points on a grid tell how the areas relate.
TEST(ShapeTest, RelationsAreThoseOfAllPoints) {
  std::mt19937 random(test_seed(2));
  auto draw = [&random] {
    double west = random() % 20, south = random() % 20;
    return box(west, south, west + 1 + random() % 12, south + 1 + random() % 12);
  };
  for (int round = 0; round < test_volume(500, 2000); ++round) {
    LineString one = draw(), other = draw();
    // Between the lines of the other grid, so that borders do not touch.
    for (Vertex& v : other) v.x += 0.5, v.y += 0.5;
    StoredShape shape = stored(polygon({one}));
    Region region(parts_of_query(polygon({other}))[0]);
    const EdgeTree first_edges({one}), second_edges({other});
    int both = 0, first = 0, second = 0;
    for (double x = 0.25; x < 34; x += 0.5) {
      for (double y = 0.25; y < 34; y += 0.5) {
        bool a = first_edges.encloses({x, y}), b = second_edges.encloses({x, y});
        both += a && b;
        first += a;
        second += b;
      }
    }
    EXPECT_EQ(intersects(shape, region), both > 0);
    EXPECT_EQ(is_within(shape, {region}), both == first);
    EXPECT_EQ(covers(shape, region), both == second);
  }
}

}  // namespace
}  // namespace diagon
