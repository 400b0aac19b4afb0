#include "aggregate/geo_cell.h"

#include <gtest/gtest.h>

#include <random>

#include "suite.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

// The cells of high zooms come from the projection alone, and those of low zooms from a table.
TEST(GeoCells, TilesAreDividedIntoFour) {
  v1::GeoGrid grid;
  grid.set_tiles(true);
  grid.set_precision(20);
  GeoCells small(grid);
  std::mt19937 random(test_seed(42));
  std::uniform_real_distribution<double> latitude(-90, 90), longitude(-180, 180);
  constexpr int64_t kCoordinate = (int64_t{1} << kMaxZoom) - 1;
  for (uint32_t zoom = 0; zoom <= 12; ++zoom) {
    grid.set_precision(zoom);
    GeoCells large(grid);
    for (int i = 0; i < 2000; ++i) {
      int64_t point = encode_point({i == 0 ? 90 : i == 1 ? -90 : latitude(random), longitude(random)});
      int64_t inner = small.cell_of(point), outer = large.cell_of(point);
      ASSERT_EQ(outer >> (2 * kMaxZoom), zoom);
      ASSERT_EQ(outer & kCoordinate, (inner & kCoordinate) >> (20 - zoom));
      ASSERT_EQ(outer >> kMaxZoom & kCoordinate, (inner >> kMaxZoom & kCoordinate) >> (20 - zoom));
    }
  }
}

}  // namespace
}  // namespace diagon
