#include "values/geo_point.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <numbers>
#include <string>

#include "base/error.h"
#include "values/number.h"

namespace diagon {
namespace {

constexpr double kLatitudeUnit = 180.0 / 4294967296.0;
constexpr double kLongitudeUnit = 360.0 / 4294967296.0;

int32_t to_int32(double value) noexcept {
  return static_cast<int32_t>(std::clamp(value, double{INT32_MIN}, double{INT32_MAX}));
}

std::string_view trimmed(std::string_view text) {
  size_t begin = text.find_first_not_of(" \t\r\n"), end = text.find_last_not_of(" \t\r\n");
  return begin == std::string_view::npos ? std::string_view() : text.substr(begin, end + 1 - begin);
}

bool contains_point_keyword(std::string_view text) {
  constexpr std::string_view kPoint = "point";
  auto same = [](char a, char b) { return (a | 0x20) == b; };
  return std::search(text.begin(), text.end(), kPoint.begin(), kPoint.end(), same) != text.end();
}

void check_height(std::string_view text, bool heights) {
  double height = parse_coordinate(text, "height");
  if (heights) return;
  std::string shown = std::to_string(height);
  shown.erase(shown.find_last_not_of('0') + 1);
  if (shown.back() == '.') shown += '0';
  throw Error(ErrorCode::kParse,
              "Exception parsing coordinates: found Z value [" + shown + "] but [ignore_z_value] parameter is [false]");
}

// "POINT (30 10)" or "POINT (30 10 5)".
GeoPoint parse_wkt(std::string_view text, bool heights) {
  size_t open = text.find('('), close = text.rfind(')');
  auto fail = [] { return Error(ErrorCode::kParse, "Invalid WKT format"); };
  if (open == std::string_view::npos || close != text.size() - 1 || close < open) throw fail();
  std::string_view name = trimmed(text.substr(0, open));
  if (name.size() != 5 || !contains_point_keyword(name)) throw fail();
  std::string_view inside = trimmed(text.substr(open + 1, close - open - 1));
  std::string_view parts[3];
  size_t count = 0;
  while (!inside.empty()) {
    if (count == 3) throw fail();
    size_t end = std::min(inside.find_first_of(" \t"), inside.size());
    parts[count++] = inside.substr(0, end);
    inside = trimmed(inside.substr(end));
  }
  if (count < 2) throw fail();
  if (count == 3) check_height(parts[2], heights);
  return {parse_coordinate(parts[1], "latitude"), parse_coordinate(parts[0], "longitude")};
}

GeoPoint parse_coordinates(std::string_view text, bool heights) {
  std::string_view parts[3];
  size_t count = 0;
  for (size_t begin = 0; begin <= text.size();) {
    size_t end = std::min(text.find(',', begin), text.size());
    if (count < 3) parts[count] = text.substr(begin, end - begin);
    ++count;
    begin = end + 1;
  }
  if (count > 3)
    throw Error(ErrorCode::kParse, "failed to parse [" + std::string(text) +
                                       "], expected 2 or 3 coordinates but found: [" + std::to_string(count) + "]");
  GeoPoint point{parse_coordinate(parts[0], "latitude"), parse_coordinate(parts[1], "longitude")};
  if (count == 3) check_height(parts[2], heights);
  return point;
}

// Each character halves the longitudes and latitudes of the cell in turn, five times in all.
GeoPoint parse_geohash(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789bcdefghjkmnpqrstuvwxyz";
  constexpr size_t kMostCharacters = 12;
  if (text.empty()) throw Error(ErrorCode::kParse, std::string("empty geohash"));
  GeoPoint corner{-90, -180};
  double latitudes = 180, longitudes = 360;
  bool even = true;
  for (char character : text.substr(0, kMostCharacters)) {
    size_t digit = kDigits.find(character);
    if (digit == std::string_view::npos)
      throw Error(ErrorCode::kParse,
                  std::string("unsupported symbol [") + character + "] in geohash [" + std::string(text) + "]");
    for (int bit = 4; bit >= 0; --bit, even = !even) {
      double& extent = even ? longitudes : latitudes;
      extent /= 2;
      if ((digit >> bit & 1) != 0) (even ? corner.longitude : corner.latitude) += extent;
    }
  }
  return corner;
}

}  // namespace

int64_t encode_point(GeoPoint point) noexcept {
  auto latitude = static_cast<uint32_t>(to_int32(std::floor(point.latitude / kLatitudeUnit)));
  auto longitude = static_cast<uint32_t>(to_int32(std::floor(point.longitude / kLongitudeUnit)));
  return static_cast<int64_t>(uint64_t{latitude} << 32 | longitude);
}

GeoPoint decode_point(int64_t value) noexcept {
  return {static_cast<int32_t>(value >> 32) * kLatitudeUnit, static_cast<int32_t>(value) * kLongitudeUnit};
}

GeoPoint wrap_point(GeoPoint point) noexcept {
  if (std::abs(point.latitude) > 90) {
    point.latitude = std::remainder(point.latitude, 360.0);
    if (std::abs(point.latitude) > 90) {  // beyond a pole
      point.latitude = std::copysign(180.0, point.latitude) - point.latitude;
      point.longitude += 180;
    }
  }
  if (std::abs(point.longitude) > 180) point.longitude = std::remainder(point.longitude, 360.0);
  return point;
}

void check_point(GeoPoint point, std::string_view field) {
  auto fail = [field](const char* what, double value) {
    std::string shown(32, '\0');
    auto end = std::to_chars(shown.data(), shown.data() + shown.size(), value).ptr;
    shown.resize(static_cast<size_t>(end - shown.data()));
    if (shown.find_first_of(".en") == std::string::npos) shown += ".0";
    throw Error(ErrorCode::kIllegalArgument,
                std::string("illegal ") + what + " value [" + shown + "] for " + std::string(field));
  };
  if (!(std::abs(point.latitude) <= 90)) fail("latitude", point.latitude);
  if (!(std::abs(point.longitude) <= 180)) fail("longitude", point.longitude);
}

GeoPoint parse_point(std::string_view text, bool heights) {
  if (contains_point_keyword(text)) return parse_wkt(trimmed(text), heights);
  return text.find(',') == std::string_view::npos ? parse_geohash(text) : parse_coordinates(text, heights);
}

double parse_coordinate(std::string_view text, const char* what) {
  std::string_view digits = trimmed(text);
  if (!digits.empty() && digits.front() == '+') digits.remove_prefix(1);
  digits = without_type_suffix(digits);
  double value = 0;
  auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc() || end != digits.data() + digits.size())
    throw Error(ErrorCode::kParse, std::string(what) + " must be a number");
  return value;
}

GeoBox::GeoBox(double south, double west, double north, double east) noexcept {
  // The poles and the date line have no code of their own: they are rounded down to the last one before.
  int32_t lowest = to_int32(std::ceil(south / kLatitudeUnit)), highest = to_int32(std::floor(north / kLatitudeUnit));
  bool crosses_date_line = east < west;
  if (west == 180 && crosses_date_line) west = -180;
  int32_t first = to_int32(std::ceil(west / kLongitudeUnit)), last = to_int32(std::floor(east / kLongitudeUnit));
  empty_ = highest < lowest || south == 90 || west == 180 || (last < first && !crosses_date_line);
  south_ = static_cast<uint32_t>(lowest);
  height_ = static_cast<uint32_t>(highest) - south_;
  west_ = static_cast<uint32_t>(first);
  width_ = static_cast<uint32_t>(last) - west_;
}

bool GeoBox::contains(int64_t low, int64_t high) const noexcept {
  // With both corners inside, the other box may still span the longitudes that this one leaves out.
  return contains(low) && contains(high) && (static_cast<uint32_t>(low) - west_ <= static_cast<uint32_t>(high) - west_);
}

std::pair<int64_t, int64_t> GeoBox::corners() const noexcept {
  const bool crosses = static_cast<int32_t>(west_ + width_) < static_cast<int32_t>(west_);
  return {uint64_t{south_} << 32 | (crosses ? 0x80000000 : west_),
          uint64_t{south_ + height_} << 32 | (crosses ? 0x7FFFFFFF : west_ + width_)};
}

bool GeoBox::overlaps(int64_t low, int64_t high) const noexcept {
  auto meets = [](uint32_t start, uint32_t length, int64_t from, int64_t to) {
    const auto first = static_cast<uint32_t>(from), last = static_cast<uint32_t>(to);
    return first - start <= length || start - first <= last - first;
  };
  return meets(south_, height_, low >> 32, high >> 32) && meets(west_, width_, low, high);
}

double haversine(GeoPoint a, GeoPoint b) noexcept {
  double vertical = std::sin(to_radians(a.latitude - b.latitude) / 2);
  double horizontal = std::sin(to_radians(a.longitude - b.longitude) / 2);
  double square = vertical * vertical +
                  std::cos(to_radians(a.latitude)) * std::cos(to_radians(b.latitude)) * horizontal * horizontal;
  // Without the last bits, which are rounding errors, points at the same distance have the same value.
  return std::bit_cast<double>(std::bit_cast<uint64_t>(square) & ~uint64_t{7});
}

double meters_to_haversine(double meters) noexcept {
  const double half_chord = std::sin(std::min(meters / kEarthRadiusMeters, std::numbers::pi) / 2);
  return half_chord * half_chord;
}

double haversine_to_meters(double value) noexcept {
  return 2 * kEarthRadiusMeters * std::asin(std::min(1.0, std::sqrt(value)));
}

double distance_meters(GeoPoint a, GeoPoint b) noexcept { return haversine_to_meters(haversine(a, b)); }

double plane_distance_meters(GeoPoint a, GeoPoint b) noexcept {
  double x = to_radians(b.longitude - a.longitude) * std::cos(to_radians((a.latitude + b.latitude) / 2));
  double y = to_radians(b.latitude - a.latitude);
  return std::sqrt(x * x + y * y) * kEarthRadiusMeters;
}

}  // namespace diagon
