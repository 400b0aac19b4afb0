#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "diagon/v1/common.pb.h"

namespace diagon {

// A position on the earth, in degrees.
struct GeoPoint {
  double latitude = 0;
  double longitude = 0;
};

// The column value of a point, see v1::ValueFormat::GEO_POINT. Both coordinates are rounded down. The integer order is
// that of latitudes, then that of longitudes, with the eastern hemisphere first.
int64_t encode_point(GeoPoint point) noexcept;
GeoPoint decode_point(int64_t value) noexcept;

// Throws kIllegalArgument unless the latitude is in [-90, 90] and the longitude in [-180, 180].
void check_point(GeoPoint point, std::string_view field);
// Returns the same place with coordinates in their ranges.
GeoPoint wrap_point(GeoPoint point) noexcept;

// Parses "latitude,longitude", "POINT (longitude latitude)" or a geohash, which stands for the south-west corner of its
// cell. Points may have a height, which is ignored, unless `heights` is false. Throws kParse.
GeoPoint parse_point(std::string_view text, bool heights);

// Parses a number in a JSON string. Throws kParse: <what> must be a number.
double parse_coordinate(std::string_view text, const char* what);

// The part of the earth between two latitudes and two longitudes, by encoded coordinates.
class GeoBox {
 public:
  // Crosses the date line if east < west. Contains what encode_point gives for points in it and on its border.
  GeoBox(double south, double west, double north, double east) noexcept;

  bool empty() const noexcept { return empty_; }
  bool contains(int64_t point) const noexcept {
    auto latitude = static_cast<uint32_t>(static_cast<uint64_t>(point) >> 32), longitude = static_cast<uint32_t>(point);
    return latitude - south_ <= height_ && longitude - west_ <= width_;
  }
  // These take the south-west and the north-east corner of another box.
  bool contains(int64_t low, int64_t high) const noexcept;
  bool overlaps(int64_t low, int64_t high) const noexcept;
  // The south-west and the north-east corner. Those of a box across the date line span all longitudes.
  std::pair<int64_t, int64_t> corners() const noexcept;
  // The lowest and the highest value of points at these latitudes.
  int64_t lowest() const noexcept { return static_cast<int64_t>(uint64_t{south_} << 32); }
  int64_t highest() const noexcept { return static_cast<int64_t>(uint64_t{south_ + height_} << 32 | UINT32_MAX); }

 private:
  uint32_t south_ = 0, west_ = 0, height_ = 0, width_ = 0;  // differences wrap around, as longitudes do
  bool empty_ = false;
};

inline constexpr double kEarthRadiusMeters = 6'371'008.7714;

constexpr double to_radians(double degrees) noexcept { return degrees * (3.14159265358979323846 / 180); }
// The square of half the chord between two points on a sphere of radius 1, which grows with their distance (haversine
// formula).
double haversine(GeoPoint a, GeoPoint b) noexcept;
double meters_to_haversine(double meters) noexcept;
double haversine_to_meters(double value) noexcept;
double distance_meters(GeoPoint a, GeoPoint b) noexcept;
// The equirectangular approximation. As in OpenSearch, it does not take the shorter way across the date line.
double plane_distance_meters(GeoPoint a, GeoPoint b) noexcept;

}  // namespace diagon
