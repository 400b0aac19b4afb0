#pragma once

#include <cstdint>

#include <functional>
#include "diagon/v1/aggregation.pb.h"
#include "geo/edges.h"

namespace diagon {

class TileRows;  // geo_cell.cpp

inline constexpr uint32_t kMaxZoom = 29;

// The cells of a grid. Their keys are those of OpenSearch, which sorts equal counts by them: the bits of a geohash and
// its length in four bits, or the zoom, x and y of a tile, the last two with 29 bits each.
class GeoCells {
 public:
  explicit GeoCells(const v1::GeoGrid& grid);

  // The cell that contains a point, which is a column value.
  int64_t cell_of(int64_t point) const;
  // Passes on the cells whose areas are accepted. It halves the world, so an area around an accepted one must be
  // accepted.
  void for_each_cell(const std::function<bool(const Extent&)>& accepts, const std::function<void(int64_t)>& add) const;

 private:
  uint32_t precision_;
  bool tiles_;
  // Where rows of tiles begin, so that no logarithm is needed for each point; null if there are too many rows.
  const TileRows* rows_ = nullptr;
};

}  // namespace diagon
