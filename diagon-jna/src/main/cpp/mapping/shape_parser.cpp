#include "mapping/shape_parser.h"

#include <algorithm>
#include <string>

#include "base/depth_guard.h"
#include "base/error.h"
#include "geo/shape.h"
#include "values/geo_point.h"

namespace diagon {
namespace {

using v1::Geometry;

constexpr int kMaxShapeDepth = 10;  // of collections in collections

Error parsing(const std::string& reason) { return Error(ErrorCode::kParsing, reason); }
Error illegal(const std::string& reason) { return Error(ErrorCode::kIllegalArgument, reason); }

std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
  return result;
}

bool find_type(std::string_view name, Geometry& shape) {
  constexpr std::string_view kNames[] = {"point",   "multipoint",   "linestring",         "multilinestring",
                                         "polygon", "multipolygon", "geometrycollection", "envelope",
                                         "circle"};
  const auto* found = std::find(std::begin(kNames), std::end(kNames), name == "bbox" ? "envelope" : name);
  if (found == std::end(kNames)) return false;
  shape.set_type(static_cast<Geometry::Type>(found - std::begin(kNames)));
  return true;
}

void check_depth(int depth) {
  if (depth > kMaxShapeDepth)
    throw illegal("geometry collections are nested more than [" + std::to_string(kMaxShapeDepth) + "] levels deep");
}

const simdjson::dom::array elements(const simdjson::dom::element& value) {
  if (!value.is_array()) throw parsing("geo coordinates must be numbers");
  return value.get_array().value_unsafe();
}

bool is_position(const simdjson::dom::element& value) {
  const simdjson::dom::array items = elements(value);
  return items.size() > 0 && !items.at(0).value_unsafe().is_array();
}

// Where a list of points, lines or polygons is expected.
const simdjson::dom::array list(const simdjson::dom::element& value) {
  if (is_position(value)) throw parsing("expected a list of points but got a point");
  return elements(value);
}

}  // namespace

// The words, numbers, parentheses and commas of a text.
class ShapeParser::Words {
 public:
  explicit Words(std::string_view text) : text_(text) {}

  // Empty at the end.
  std::string_view next() {
    std::string_view word = peek();
    text_.remove_prefix(static_cast<size_t>(word.data() + word.size() - text_.data()));
    return word;
  }
  std::string_view peek() const {
    size_t begin = std::min(text_.find_first_not_of(" \t\r\n"), text_.size());
    size_t end = begin;
    while (end < text_.size() && is_word(text_[end])) ++end;
    return text_.substr(begin, end == begin ? 1 : end - begin);
  }
  bool is_number_next() const {
    std::string_view word = peek();
    return !word.empty() && is_word(word[0]);
  }
  double number() {
    std::string_view word = next();
    if (word.empty() || !is_word(word[0])) throw unexpected("number", word);
    try {
      return parse_coordinate(word, "");
    } catch (const Error&) {
      throw parsing("invalid number found: " + std::string(word));
    }
  }
  void expect(std::string_view wanted) {
    std::string_view word = next();
    if (word != wanted) throw unexpected(wanted, word);
  }
  // Whether a comma is next. Otherwise the list ends.
  bool has_next() {
    std::string_view word = next();
    if (word != "," && word != ")") throw unexpected("word", word);
    return word == ",";
  }
  // False if the word EMPTY stands for the list.
  bool open() {
    std::string_view word = next();
    if (lower(word) == "empty") return false;
    if (word != "(") throw unexpected("word", word);
    return true;
  }

  static Error unexpected(std::string_view wanted, std::string_view word) {
    return parsing("expected " + std::string(wanted) + " but found: " +
                   (word.empty()       ? "END-OF-STREAM"
                    : is_word(word[0]) ? std::string(word)
                                       : "'" + std::string(word) + "'"));
  }

 private:
  static bool is_word(char c) noexcept {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '+' ||
           c == '.' || c == '_' || static_cast<unsigned char>(c) >= 160;
  }

  std::string_view text_;
};

Geometry ShapeParser::parse(const Json& value) const {
  Geometry shape;
  if (value.is_object()) {
    parse_object(value, 0, shape);
  } else if (value.is_string()) {
    Words words(value.get_string().value_unsafe());
    parse_text(words, 0, shape);
  } else {
    throw parsing("shape must be an object consisting of type and coordinates");
  }
  return shape;
}

void ShapeParser::add_height(double height, Geometry& line) const {
  if (!heights_)
    throw illegal("found Z value [" + format_degrees(height) + "] but [ignore_z_value] parameter is [false]");
  line.add_heights(height);
}

void ShapeParser::close_ring(Geometry& ring) const {
  auto& numbers = *ring.mutable_coordinates();
  int last = numbers.size() - 2;
  if (last < 0) return;
  if (numbers[0] != numbers[last] || numbers[1] != numbers[last + 1]) {
    if (!coerce_) {
      std::string index = std::to_string(last / 2);
      throw illegal("first and last points of the linear ring must be the same (it must close itself): x[0]=" +
                    format_degrees(numbers[0]) + " x[" + index + "]=" + format_degrees(numbers[last]) +
                    " y[0]=" + format_degrees(numbers[1]) + " y[" + index + "]=" + format_degrees(numbers[last + 1]));
    }
    ring.add_coordinates(numbers[0]);
    ring.add_coordinates(numbers[1]);
  }
  if (numbers.size() < 8) throw illegal("at least 4 polygon points required");
}

// ---- GeoJSON ----

void ShapeParser::parse_object(const Json& value, int depth, Geometry& shape) const {
  check_depth(depth);
  if (!value.is_object()) throw parsing("shape must be an object consisting of type and coordinates");
  const simdjson::dom::object members = value.get_object().value_unsafe();
  Json type, coordinates, geometries, other;
  if (members.at_key("type").get(type) != simdjson::SUCCESS || !type.is_string()) throw illegal("Required [type]");
  const std::string name(type.get_string().value_unsafe());
  if (!find_type(lower(name), shape)) throw illegal("unknown geo_shape [" + name + "]");
  auto reject = [&](const char* parameter) {
    if (members.at_key(parameter).error() == simdjson::SUCCESS)
      throw parsing(std::string("parameter ") + parameter + " is not supported for type " + name);
  };
  bool is_polygon = shape.type() == Geometry::POLYGON || shape.type() == Geometry::MULTIPOLYGON;
  if (!is_polygon) reject("orientation");
  if (shape.type() != Geometry::CIRCLE) reject("radius");
  if (shape.type() == Geometry::GEOMETRYCOLLECTION) {
    if (members.at_key("geometries").get(geometries) != simdjson::SUCCESS || !geometries.is_array())
      throw parsing("geometries not included");
    reject("coordinates");
    for (Json each : elements(geometries)) parse_object(each, depth + 1, *shape.add_geometries());
    if (shape.geometries().empty()) throw illegal("the list of shapes cannot be null or empty");
    return;
  }
  reject("geometries");
  if (members.at_key("coordinates").get(coordinates) != simdjson::SUCCESS) throw parsing("coordinates not included");
  parse_coordinates(coordinates, shape);
  if (!is_polygon || members.at_key("orientation").get(other) != simdjson::SUCCESS || other.is_null()) return;
  const std::string orientation = other.is_string() ? lower(other.get_string().value_unsafe()) : "";
  bool left = orientation == "left" || orientation == "clockwise" || orientation == "cw";
  if (!left && orientation != "right" && orientation != "counterclockwise" && orientation != "ccw")
    throw illegal("Unknown orientation [" + orientation + "]");
  if (!left) return;
  auto reverse = [](Geometry& polygon) {
    for (Geometry& ring : *polygon.mutable_geometries()) {
      auto& numbers = *ring.mutable_coordinates();
      std::reverse(numbers.begin(), numbers.end());
      for (int i = 0; i < numbers.size(); i += 2) numbers.SwapElements(i, i + 1);
    }
  };
  if (shape.type() == Geometry::POLYGON) reverse(shape);
  if (shape.type() == Geometry::MULTIPOLYGON)
    std::for_each(shape.mutable_geometries()->begin(), shape.mutable_geometries()->end(), reverse);
}

void ShapeParser::parse_coordinates(const Json& coordinates, Geometry& shape) const {
  const DepthGuard guard("the shape");
  auto add_part = [&](const Json& part, Geometry::Type type) {
    shape.add_geometries()->set_type(type);
    parse_coordinates(part, *shape.mutable_geometries()->rbegin());
  };
  switch (shape.type()) {
    case Geometry::POINT:
    case Geometry::CIRCLE:
      if (!is_position(coordinates)) throw parsing("expected a single points but got a list");
      add_position(coordinates, shape);
      return;
    case Geometry::MULTIPOINT:
    case Geometry::ENVELOPE: add_line(coordinates, shape); break;
    case Geometry::LINESTRING:
      add_line(coordinates, shape);
      if (shape.coordinates_size() < 4) throw parsing("not enough points to build a line");
      return;
    case Geometry::POLYGON:
      for (Json ring : list(coordinates)) {
        add_part(ring, Geometry::LINESTRING);
        close_ring(*shape.mutable_geometries()->rbegin());
      }
      break;
    case Geometry::MULTILINESTRING:
      for (Json line : list(coordinates)) add_part(line, Geometry::LINESTRING);
      break;
    default:
      for (Json polygon : list(coordinates)) add_part(polygon, Geometry::POLYGON);
  }
  if (shape.coordinates().empty() && shape.geometries().empty())
    throw illegal("the list of shapes cannot be null or empty");
  if (shape.type() != Geometry::ENVELOPE) return;
  if (shape.coordinates_size() != 4)
    throw parsing("invalid number of points [" + std::to_string(shape.coordinates_size() / 2) +
                  "] provided for geo_shape [ENVELOPE] when expecting an array of 2 coordinates");
  if (shape.coordinates(1) < shape.coordinates(3)) throw illegal("max y cannot be less than min x");
}

void ShapeParser::add_line(const Json& positions, Geometry& line) const {
  size_t dimensions = 0;
  for (Json position : list(positions)) {
    if (!is_position(position)) throw parsing("expected a single points but got a list");
    size_t count = add_position(position, line);
    if (dimensions != 0 && count != dimensions)
      throw parsing("Exception parsing coordinates: number of dimensions do not match");
    dimensions = count;
  }
}

size_t ShapeParser::add_position(const Json& position, Geometry& line) const {
  const simdjson::dom::array numbers = elements(position);
  if (numbers.size() > 3) throw parsing("geo coordinates greater than 3 dimensions are not supported");
  if (numbers.size() < 2) throw parsing("geo coordinates must be numbers");
  for (Json number : numbers) {
    if (!number.is_number()) throw parsing("geo coordinates must be numbers");
  }
  line.add_coordinates(numbers.at(0).get_double().value_unsafe());
  line.add_coordinates(numbers.at(1).get_double().value_unsafe());
  if (numbers.size() == 3) add_height(numbers.at(2).get_double().value_unsafe(), line);
  return numbers.size();
}

// ---- well-known text ----

void ShapeParser::add_position(Words& words, Geometry& line) const {
  line.add_coordinates(words.number());
  line.add_coordinates(words.number());
  if (words.is_number_next()) add_height(words.number(), line);
}

void ShapeParser::add_line(Words& words, Geometry& line) const {
  if (!words.open()) return;
  do {
    add_position(words, line);
  } while (words.has_next());
}

void ShapeParser::parse_text(Words& words, int depth, Geometry& shape) const {
  check_depth(depth);
  if (depth == 0 || shape.type() == Geometry::GEOMETRYCOLLECTION) {
    const std::string name = lower(words.next());
    if (name.empty()) throw Words::unexpected("word", "");
    if (name == "envelope" || !find_type(name, shape)) throw illegal("Unknown geometry type: " + name);
  }
  auto add_parts = [&](Geometry::Type type) {
    if (!words.open()) return;
    do {
      Geometry& part = *shape.add_geometries();
      part.set_type(type);
      parse_text(words, depth + 1, part);
    } while (words.has_next());
  };
  switch (shape.type()) {
    case Geometry::POINT:
      if (!words.open()) {
        shape.add_coordinates(0);
        shape.add_coordinates(0);
        return;
      }
      add_position(words, shape);
      words.expect(")");
      break;
    case Geometry::LINESTRING:
      add_line(words, shape);
      if (shape.coordinates_size() == 2) throw illegal("at least two points in the line is required");
      break;
    case Geometry::MULTIPOINT: add_line(words, shape); break;
    case Geometry::POLYGON:
      add_parts(Geometry::LINESTRING);
      for (Geometry& ring : *shape.mutable_geometries()) close_ring(ring);
      break;
    case Geometry::MULTILINESTRING: add_parts(Geometry::LINESTRING); break;
    case Geometry::MULTIPOLYGON: add_parts(Geometry::POLYGON); break;
    case Geometry::GEOMETRYCOLLECTION: add_parts(Geometry::GEOMETRYCOLLECTION); break;
    case Geometry::ENVELOPE: {  // west, east, north, south
      double sides[4];
      words.expect("(");
      for (double& side : sides) {
        side = words.number();
        words.expect(&side == &sides[3] ? ")" : ",");
      }
      if (sides[2] < sides[3]) throw illegal("max y cannot be less than min x");
      for (int i : {0, 2, 1, 3}) shape.add_coordinates(sides[i]);
      break;
    }
    default: throw illegal("circle geometry is not supported");
  }
}

}  // namespace diagon
