#include "values/geohash.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace diagon {
namespace {

using Cells = std::vector<std::string>;

Cells around(GeoPoint point, uint32_t length) {
  Cells cells = neighbours(encode_point(point), length);
  std::sort(cells.begin(), cells.end());
  return cells;
}

TEST(Geohash, NamesCells) {
  EXPECT_EQ(geohash(encode_point({57.64911, 10.40744}), 11), "u4pruydqqvj");
  EXPECT_EQ(geohash(encode_point({-90, -180}), 12), "000000000000");
  EXPECT_EQ(geohash(encode_point({90, 180}), 13), "zzzzzzzzzzzz");
  EXPECT_EQ(geohash(encode_point({90, 180}), 0), "");
}

TEST(Geohash, FindsTheCellsAroundACell) {
  EXPECT_EQ(around({42.6, -5.6}, 5), (Cells{"ezefp", "ezefr", "ezefx", "ezs40", "ezs41", "ezs43", "ezs48", "ezs49"}));
  EXPECT_EQ(around({1, 179}, 1), (Cells{"2", "8", "b", "q", "r", "w", "y", "z"}));
  EXPECT_EQ(around({89, 0.1}, 1), (Cells{"e", "g", "s", "t", "v"}));
}

}  // namespace
}  // namespace diagon
