#pragma once

#include <algorithm>
#include <cmath>
#include <span>

#include "geo/shape.h"
#include "values/geo_point.h"

namespace diagon {

// Bounds the distances from one point without calls of the math library. Only a point that is almost at the distance
// of a limit then needs the exact formula.
class GeoOrigin {
 public:
  // Bounds for the results of haversine().
  struct Haversines {
    double least, greatest;
  };

  explicit GeoOrigin(GeoPoint point) noexcept
      : point_(point),
        cosine_(cosine(point.latitude)),
        is_valid_(std::abs(point.latitude) <= 90 && std::abs(point.longitude) <= 180) {}

  GeoPoint point() const noexcept { return point_; }
  // A request may have any coordinates. The bounds of an invalid origin exclude no distance.
  bool is_valid() const noexcept { return is_valid_; }

  // A box with all points within a distance.
  GeoBox box_around(double meters) const noexcept {
    const Extent box = extent_of_circle({point_.longitude, point_.latitude}, meters);
    return {box.south, box.west, box.north, box.east};
  }

  Haversines to_point(GeoPoint other) const noexcept {
    const double value = estimate(other.latitude - point_.latitude, width_to(other.longitude), other.latitude);
    return widened(value, value);
  }
  // The same with vector instructions.
  void to_points(std::span<const GeoPoint> points, Haversines* out) const noexcept;
  // For all points between a south-west and a north-east corner.
  Haversines to_box(GeoPoint low, GeoPoint high) const noexcept {
    auto has = [&](double longitude) { return low.longitude <= longitude && longitude <= high.longitude; };
    const double south = low.latitude - point_.latitude, north = high.latitude - point_.latitude;
    const double west = width_to(low.longitude), east = width_to(high.longitude);
    return widened(estimate(std::max({south, -north, 0.0}), has(point_.longitude) ? 0 : std::min(west, east),
                            std::max(-low.latitude, high.latitude)),
                   estimate(std::max(-south, north),
                            has(point_.longitude - 180) || has(point_.longitude + 180) ? 180 : std::max(west, east),
                            std::max({low.latitude, -high.latitude, 0.0})));
  }

 private:
  // The Taylor series. Up to 90 degrees, its relative error is less than 6e-8.
  static double sine(double degrees) noexcept {
    const double x = to_radians(degrees), s = x * x, ss = s * s;
    return x * (1 - s * (1.0 / 6) + ss * (1.0 / 120 - s * (1.0 / 5040) + ss * (1.0 / 362880 - s * (1.0 / 39916800))));
  }
  static double cosine(double latitude) noexcept { return sine(90 - std::abs(latitude)); }

  // The shorter way around the earth, in degrees.
  double width_to(double longitude) const noexcept {
    return 180 - std::abs(180 - std::abs(longitude - point_.longitude));
  }
  double estimate(double height, double width, double latitude) const noexcept {
    const double vertical = sine(height / 2), horizontal = sine(width / 2);
    return vertical * vertical + cosine_ * cosine(latitude) * horizontal * horizontal;
  }
  // The margins cover the errors of four series, and the rounding of angles.
  Haversines widened(double least, double greatest) const noexcept {
    if (!is_valid_) return {-HUGE_VAL, HUGE_VAL};
    return {least * (1 - 1e-6) - 1e-20, greatest * (1 + 1e-6) + 1e-20};
  }

  GeoPoint point_;
  double cosine_;  // of the latitude
  bool is_valid_;
};

}  // namespace diagon
