#pragma once

#include <simdjson.h>

#include <string_view>

#include "diagon/v1/query.pb.h"

namespace diagon {

// Parses the shapes of documents: GeoJSON, or well-known text such as "POINT (30 10)".
class ShapeParser {
 public:
  // coerce: closes rings that are open. heights: points may have a height.
  ShapeParser(bool coerce, bool heights) : coerce_(coerce), heights_(heights) {}

  // Throws kParsing or kIllegalArgument.
  v1::Geometry parse(const simdjson::dom::element& value) const;

 private:
  using Json = simdjson::dom::element;
  class Words;

  void parse_object(const Json& value, int depth, v1::Geometry& shape) const;
  void parse_coordinates(const Json& coordinates, v1::Geometry& shape) const;
  // Adds a position, and returns the number of its dimensions.
  size_t add_position(const Json& position, v1::Geometry& line) const;
  void add_line(const Json& positions, v1::Geometry& line) const;

  void parse_text(Words& words, int depth, v1::Geometry& shape) const;
  void add_position(Words& words, v1::Geometry& line) const;
  void add_line(Words& words, v1::Geometry& line) const;

  void add_height(double height, v1::Geometry& line) const;
  void close_ring(v1::Geometry& ring) const;

  bool coerce_, heights_;
};

}  // namespace diagon
