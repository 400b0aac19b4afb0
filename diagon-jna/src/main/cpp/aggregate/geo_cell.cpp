#include "aggregate/geo_cell.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <mutex>
#include <numbers>
#include <optional>
#include <vector>

#include "values/geo_point.h"
#include "values/geohash.h"

namespace diagon {
namespace {

// The number of the tile that has a share of the earth's width or height.
uint64_t tile_at(double share, uint32_t zoom) {
  const auto tiles = static_cast<double>(uint64_t{1} << zoom);
  return static_cast<uint64_t>(std::clamp(std::floor(share * tiles), 0.0, tiles - 1));
}

int32_t latitude_of(int64_t point) { return static_cast<int32_t>(point >> 32); }

// The row by Mercator's projection, from the north.
uint64_t projected_row(int32_t latitude, uint32_t zoom) {
  double sine = std::sin(to_radians(decode_point(int64_t{latitude} << 32).latitude));
  return tile_at(0.5 - std::log((1 + sine) / (1 - sine)) / (4 * std::numbers::pi), zoom);
}

}  // namespace

// Finds the row of tiles at a latitude without the projection.
class TileRows {
 public:
  static constexpr uint32_t kMaxZoom = 10;

  explicit TileRows(uint32_t zoom) : shift_(31 - zoom) {
    const uint32_t rows = uint32_t{1} << zoom;
    for (uint32_t row = 0; row + 1 < rows; ++row) {
      double angle = std::atan(std::sinh(std::numbers::pi * (1 - 2.0 * (row + 1) / rows)));
      int32_t south = latitude_of(encode_point({angle * 180 / std::numbers::pi, 0}));
      // The inverse projection is wrong by rounding errors.
      while (projected_row(south, zoom) > row) ++south;
      while (projected_row(south - 1, zoom) <= row) --south;
      south_.push_back(south);
    }
    south_.push_back(std::numeric_limits<int32_t>::min());
    for (uint32_t slot = 0; slot < 2 * rows; ++slot)
      first_.push_back(static_cast<uint16_t>(projected_row(latitude_at(((uint64_t{slot} + 1) << shift_) - 1), zoom)));
  }

  uint64_t row_of(int32_t latitude) const {
    uint64_t row = first_[(static_cast<uint32_t>(latitude) ^ 0x80000000u) >> shift_];
    while (latitude < south_[row]) ++row;
    return row;
  }

  static const TileRows* of(uint32_t zoom) {
    static std::array<std::once_flag, kMaxZoom + 1> once;
    static std::array<std::optional<TileRows>, kMaxZoom + 1> all;
    if (zoom > kMaxZoom) return nullptr;
    std::call_once(once[zoom], [zoom] { all[zoom].emplace(zoom); });
    return &*all[zoom];
  }

 private:
  static int32_t latitude_at(uint64_t offset) {
    return static_cast<int32_t>(static_cast<uint32_t>(offset) ^ 0x80000000u);
  }

  uint32_t shift_;
  std::vector<int32_t> south_;   // the lowest latitude of each row
  std::vector<uint16_t> first_;  // the northernmost row of each slot; all slots have the same height
};

GeoCells::GeoCells(const v1::GeoGrid& grid)
    : precision_(grid.precision()), tiles_(grid.tiles()), rows_(tiles_ ? TileRows::of(precision_) : nullptr) {}

int64_t GeoCells::cell_of(int64_t point) const {
  if (!tiles_) return static_cast<int64_t>(geohash_bits(point, precision_) << 4 | precision_);
  uint64_t x = tile_at((decode_point(point).longitude + 180) / 360, precision_);
  uint64_t y = rows_ != nullptr ? rows_->row_of(latitude_of(point)) : projected_row(latitude_of(point), precision_);
  return static_cast<int64_t>(uint64_t{precision_} << (2 * kMaxZoom) | x << kMaxZoom | y);
}

void GeoCells::for_each_cell(const std::function<bool(const Extent&)>& accepts,
                             const std::function<void(int64_t)>& add) const {
  // The columns and rows of an area, as fractions of all. Rows count from the south.
  struct Area {
    double west, south, width, height;
    uint32_t halvings;
  };
  auto latitude = [this](double row) {
    return tiles_ ? std::atan(std::sinh(std::numbers::pi * (2 * row - 1))) * 180 / std::numbers::pi : row * 180 - 90;
  };
  std::vector<Area> open{{0, 0, 1, 1, 0}};
  while (!open.empty()) {
    Area area = open.back();
    open.pop_back();
    Extent extent;
    extent.west = area.west * 360 - 180;
    extent.east = (area.west + area.width) * 360 - 180;
    extent.south = latitude(area.south);
    extent.north = latitude(area.south + area.height);
    if (!accepts(extent)) continue;
    if (area.halvings == precision_ * (tiles_ ? 2 : 5)) {
      add(cell_of(encode_point({latitude(area.south + area.height / 2), (extent.west + extent.east) / 2})));
      continue;
    }
    const bool halves_width = area.halvings++ % 2 == 0;
    (halves_width ? area.width : area.height) /= 2;
    open.push_back(area);
    (halves_width ? area.west : area.south) += halves_width ? area.width : area.height;
    open.push_back(area);
  }
}

}  // namespace diagon
