#include "search/shape_text.h"

#include <array>

#include "geo/shape.h"

namespace diagon {
namespace {

// By Geometry::Type.
constexpr std::array<const char*, 9> kGeoJsonTypes{"Point",   "MultiPoint",   "LineString",         "MultiLineString",
                                                   "Polygon", "MultiPolygon", "GeometryCollection", "Envelope",
                                                   "Circle"};

template <typename F>
std::string join_texts(int count, const char* separator, F&& text_at) {
  std::string text;
  for (int i = 0; i < count; ++i) text += (i == 0 ? "" : separator) + text_at(i);
  return text;
}

std::string position_text(const v1::Geometry& line, int i, const char* separator) {
  const std::string flat =
      format_degrees(line.coordinates(2 * i)) + separator + format_degrees(line.coordinates(2 * i + 1));
  return line.heights().empty() ? flat
                                : flat + separator + format_degrees(line.heights(i < line.heights_size() ? i : 0));
}

std::string geojson_coordinates(const v1::Geometry& shape) {
  if (!shape.geometries().empty())
    return "[" +
           join_texts(shape.geometries_size(), ",", [&](int i) { return geojson_coordinates(shape.geometries(i)); }) +
           "]";
  const std::string positions =
      join_texts(shape.coordinates_size() / 2, ",", [&](int i) { return "[" + position_text(shape, i, ",") + "]"; });
  return shape.type() == v1::Geometry::POINT || shape.type() == v1::Geometry::CIRCLE ? positions
                                                                                     : "[" + positions + "]";
}

std::string wkt_coordinates(const v1::Geometry& shape) {
  if (shape.geometries().empty() && shape.coordinates().empty()) return "EMPTY";
  if (shape.geometries().empty())
    return "(" + join_texts(shape.coordinates_size() / 2, ", ", [&](int i) { return position_text(shape, i, " "); }) +
           ")";
  const bool is_collection = shape.type() == v1::Geometry::GEOMETRYCOLLECTION;
  auto part = [&](int i) { return is_collection ? to_wkt(shape.geometries(i)) : wkt_coordinates(shape.geometries(i)); };
  return "(" + join_texts(shape.geometries_size(), shape.type() == v1::Geometry::POLYGON ? ", " : ",", part) + ")";
}

}  // namespace

std::string to_geojson(const v1::Geometry& shape) {
  const std::string start = std::string("{\"type\":\"") + kGeoJsonTypes[shape.type()] + "\",";
  if (shape.type() != v1::Geometry::GEOMETRYCOLLECTION)
    return start + "\"coordinates\":" + geojson_coordinates(shape) + "}";
  return start + "\"geometries\":[" +
         join_texts(shape.geometries_size(), ",", [&](int i) { return to_geojson(shape.geometries(i)); }) + "]}";
}

std::string to_wkt(const v1::Geometry& shape) {
  if (shape.type() != v1::Geometry::ENVELOPE)
    return v1::Geometry::Type_Name(shape.type()) + " " + wkt_coordinates(shape);
  constexpr int kWestEastNorthSouth[] = {0, 2, 1, 3};
  return "BBOX (" +
         join_texts(4, ", ", [&](int i) { return format_degrees(shape.coordinates(kWestEastNorthSouth[i])); }) + ")";
}

}  // namespace diagon
