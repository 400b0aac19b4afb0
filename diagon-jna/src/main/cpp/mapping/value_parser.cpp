// Over 400 lines, because it has a function for each type of field.
#include "mapping/value_parser.h"

#include <algorithm>
#include <cmath>

#include "base/depth_guard.h"
#include "base/error.h"
#include "base/feature_level.h"
#include "base/hash.h"
#include "base/utf8.h"
#include "geo/stored_shape.h"
#include "mapping/completion.h"
#include "mapping/completion_contexts.h"
#include "mapping/number_encoding.h"
#include "mapping/shape_parser.h"
#include "mapping/value_range.h"
#include "values/geohash.h"
#include "values/ip.h"
#include "values/version.h"

namespace diagon {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

std::string text(const element& value) {
  return value.is_string() ? std::string(value.get_string().value_unsafe()) : simdjson::minify(value);
}

v1::Value to_value(const element& value) {
  v1::Value typed;
  switch (value.type()) {
    case element_type::INT64: typed.set_long_value(value.get_int64().value_unsafe()); break;
    case element_type::UINT64: typed.set_unsigned_long_value(value.get_uint64().value_unsafe()); break;
    case element_type::DOUBLE: typed.set_double_value(value.get_double().value_unsafe()); break;
    default: typed.set_string_value(text(value));
  }
  return typed;
}

bool parse_boolean(const element& value) {
  if (value.is_bool()) return value.get_bool().value_unsafe();
  if (value.is_string()) {
    std::string_view word = value.get_string().value_unsafe();
    if (word == "true") return true;
    if (word == "false" || word.empty()) return false;
  }
  throw Error(ErrorCode::kIllegalArgument,
              "Failed to parse value [" + ValueParser::preview(value) + "] as only [true] or [false] are allowed.");
}

uint32_t completion_weight(const element& value) {
  std::optional<Number> number =
      value.is_string() ? parse_number(value.get_string().value_unsafe()) : parse_number(simdjson::minify(value));
  if (!number || number->kind != Number::Kind::kLong || number->integer < 0 || number->integer > INT32_MAX)
    throw Error(ErrorCode::kIllegalArgument,
                "weight must be in the interval [0..2147483647], but was [" + text(value) + "]");
  return static_cast<uint32_t>(number->integer);
}

double coordinate(const element& value, const char* name) {
  if (value.is_number()) return value.get_double().value_unsafe();
  if (!value.is_string()) throw Error(ErrorCode::kParse, std::string(name) + " must be a number");
  return parse_coordinate(value.get_string().value_unsafe(), name);
}

// [longitude, latitude], as in GeoJSON, and maybe a height.
GeoPoint parse_position(const simdjson::dom::array& items, bool heights) {
  if (items.size() < 2 || items.size() > 3) throw Error(ErrorCode::kParse, std::string("geo_point expected"));
  if (items.size() == 3 && !items.at(2).value_unsafe().is_number())
    throw Error(ErrorCode::kParse, std::string("field type does not accept > 3 dimensions"));
  if (items.size() == 3 && !heights)
    throw Error(ErrorCode::kParse, "Exception parsing coordinates: found Z value [" +
                                       simdjson::minify(items.at(2).value_unsafe()) +
                                       "] but [ignore_z_value] parameter is [false]");
  return {coordinate(items.at(1).value_unsafe(), "lat"), coordinate(items.at(0).value_unsafe(), "lon")};
}

// {"lat": …, "lon": …}, {"geohash": …} or a GeoJSON point.
GeoPoint parse_position(const simdjson::dom::object& members, bool heights) {
  element latitude, longitude, other;
  bool has_latitude = members.at_key("lat").get(latitude) == simdjson::SUCCESS;
  bool has_longitude = members.at_key("lon").get(longitude) == simdjson::SUCCESS;
  if (has_latitude && has_longitude && members.size() == 2)
    return {coordinate(latitude, "lat"), coordinate(longitude, "lon")};
  if (members.size() == 1 && (has_latitude || has_longitude))
    throw Error(ErrorCode::kParse, has_latitude ? "field [lon] missing" : "field [lat] missing");
  if (members.size() == 1 && members.at_key("geohash").get(other) == simdjson::SUCCESS && other.is_string())
    return parse_point(other.get_string().value_unsafe(), heights);
  element coordinates;
  if (members.size() == 2 && members.at_key("type").get(other) == simdjson::SUCCESS &&
      members.at_key("coordinates").get(coordinates) == simdjson::SUCCESS) {
    if (text(other) != "Point") throw Error(ErrorCode::kParse, std::string("type must be Point"));
    return ValueParser::point(coordinates, heights);
  }
  throw Error(ErrorCode::kParse, std::string("field must be either [lon|lat], [type|coordinates], or [geohash]"));
}

}  // namespace

// As in Java, a double may have spaces around it and end in a letter for its type, and a long may not.
std::optional<Number> ValueParser::number_in_text(const FieldDef& field, std::string_view text) {
  if (field.type != v1::LONG && field.type != v1::UNSIGNED_LONG) return parse_number(without_type_suffix(text));
  if (text.find(' ') != std::string_view::npos) return std::nullopt;
  // A double has too few digits for the integers of this type.
  if (field.type == v1::UNSIGNED_LONG && text.find_first_not_of("0123456789.") == std::string_view::npos &&
      text.find('.') == text.rfind('.'))
    text = text.substr(0, text.find('.'));
  return parse_number(text);
}

GeoPoint ValueParser::point(const Json& value, bool heights) {
  const DepthGuard guard("the document");
  if (value.is_string()) return parse_point(value.get_string().value_unsafe(), heights);
  if (is_position(value)) return parse_position(value.get_array().value_unsafe(), heights);
  if (value.is_object()) return parse_position(value.get_object().value_unsafe(), heights);
  throw Error(ErrorCode::kParse, std::string("geo_point expected"));
}

void fail_immense_term(const FieldDef& field) {
  throw Error(ErrorCode::kIllegalArgument, "Document contains at least one immense term in field=\"" + field.name +
                                               "\" (whose UTF8 encoding is longer than the max length 32766)");
}

// Cuts the text between code points, because protobuf rejects invalid UTF-8.
std::string ValueParser::preview(const Json& value) {
  std::string text = value.is_string() ? std::string(value.get_string().value_unsafe()) : simdjson::minify(value);
  size_t end = std::min<size_t>(text.size(), 100);
  while (end < text.size() && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.substr(0, end);
}

std::string ValueParser::geohashes(const Json& value, bool heights) {
  const DepthGuard guard("the document");
  if (value.is_null()) return "";
  if (!value.is_array() || is_position(value)) {
    try {
      return geohash(encode_point(point(value, heights)), kMaxGeohash);
    } catch (const Error&) {
      return "";
    }
  }
  std::string all;
  const simdjson::dom::array items = value.get_array().value_unsafe();
  for (const Json item : items) {
    std::string hashes = geohashes(item, heights);
    if (!all.empty() && !hashes.empty()) all += ',';
    all += hashes;
  }
  return all;
}

const char* ValueParser::token_name(const Json& value) {
  switch (value.type()) {
    case element_type::ARRAY: return "START_ARRAY";
    case element_type::OBJECT: return "START_OBJECT";
    case element_type::STRING: return "VALUE_STRING";
    case element_type::BOOL: return "VALUE_BOOLEAN";
    case element_type::NULL_VALUE: return "VALUE_NULL";
    default: return "VALUE_NUMBER";
  }
}

bool ValueParser::is_position(const Json& value) {
  if (!value.is_array()) return false;
  const simdjson::dom::array items = value.get_array().value_unsafe();
  return items.size() > 0 && items.at(0).value_unsafe().is_number();
}

int64_t ValueParser::count_tokens(const FieldDef& field, std::string_view value) {
  TokenStream tokens;
  field.analyzer->analyze(value, tokens);
  int64_t count = field.counts_gaps ? tokens.final_increment : 0;
  for (size_t i = 0; i < tokens.size(); ++i)
    count += field.counts_gaps ? tokens[i].position_increment : std::min<uint32_t>(1, tokens[i].position_increment);
  return count;
}

void ValueParser::add(const FieldDef& field, const element& value) {
  if (field.counts_tokens) {
    sink_.number(field, count_tokens(field, source_.text(value)));
  } else if (field.is_hash) {
    sink_.number(field, static_cast<int64_t>(murmur3_64(source_.text(value))));
  } else if (field.is_numeric()) {
    if (const auto encoded = number(field, value))
      sink_.number(field, *encoded);
    else if (field.null_value)
      add_null(field);
  } else if (field.type == v1::BOOLEAN) {
    boolean(field, parse_boolean(value));
  } else if (field.type == v1::GEO_POINT) {
    geo_point(field, point(value, field.ignore_z_value));
  } else if (field.type == v1::GEO_SHAPE) {
    geo_shape(field, value);
  } else if (field.is_range()) {
    range(field, value);
  } else if (field.type == v1::COMPLETION) {
    completion(field, value);
  } else if (field.vector) {
    vector(field, value);
  } else if (field.type == v1::RANK_FEATURE) {
    feature(field, field.name, value);
  } else if (field.type == v1::RANK_FEATURES) {
    features(field, value);
  } else if (field.is_date()) {
    if (value.is_bool()) throw Error(ErrorCode::kMapperParsing, "a boolean is not a date");
    date(field, source_.text(value));
  } else {
    std::string held;
    std::string_view plain =
        value.is_string() ? value.get_string().value_unsafe() : std::string_view(held = source_.text(value));
    string(field, plain);
  }
}

void ValueParser::add_flat(const FieldDef& field, const std::string& path, const Json& value) {
  std::string term = source_.text(value), with_path = path + "=" + term;
  if (with_path.size() > kMaxTermBytes) fail_immense_term(field);
  sink_.term(field, term);
  sink_.term(*field.paths, with_path);
}

void ValueParser::add_null(const FieldDef& field) {
  const v1::Value& value = *field.null_value;
  if (field.is_numeric())
    sink_.number(field, encode_number(field, number_of(value)));
  else if (field.type == v1::BOOLEAN)
    boolean(field, text_of(value) == "true");
  else if (field.is_date())
    date(field, text_of(value));
  else if (field.type == v1::GEO_POINT)
    geo_point(field, parse_point(text_of(value), true));
  else
    string(field, text_of(value));
}

// A numeric bound follows the rules for a value of its type. Version 1.0 has read it like the bound of a query.
v1::Value ValueParser::range_bound(const FieldDef& bound, const element& value) const {
  v1::Value typed = to_value(value);
  if (!bound.is_numeric() || !FeatureLevelScope::allows_version_1_1()) return typed;
  try {
    const auto encoded = number(bound, value);
    if (encoded && (bound.type == v1::INTEGER || bound.type == v1::LONG)) typed.set_long_value(*encoded);
  } catch (const Error&) {
    if (!acknowledged_) throw;
  }
  return typed;
}

// {"gte": …, "lt": …}, or for addresses also a network such as "10.0.0.0/8".
void ValueParser::range(const FieldDef& field, const element& value) {
  if (field.type == v1::IP_RANGE && value.is_string()) {
    auto network = parse_cidr(value.get_string().value_unsafe());
    if (!network) throw Error(ErrorCode::kIllegalArgument, "Expected [ip/prefix] but was [" + text(value) + "]");
    sink_.term(field, network->first + network->last);
    return;
  }
  if (!value.is_object())
    throw Error(ErrorCode::kMapperParsing,
                "error parsing field [" + field.name + "], expected an object but got " + preview(value));
  v1::RangeQuery bounds;
  bounds.set_include_from(true);
  bounds.set_include_to(true);
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (auto [name, bound] : members) {
    bool from = name == "gte" || name == "gt", to = name == "lte" || name == "lt";
    if (!from && !to)
      throw Error(ErrorCode::kMapperParsing,
                  "error parsing field [" + field.name + "], with unknown parameter [" + std::string(name) + "]");
    if (bound.is_null()) continue;
    *(from ? bounds.mutable_from() : bounds.mutable_to()) = range_bound(*field.bound, bound);
    if (name == "gt") bounds.set_include_from(false);
    if (name == "lt") bounds.set_include_to(false);
  }
  auto terms = range_terms(field, bounds, 0, false);
  if (!terms && acknowledged_ && FeatureLevelScope::allows_version_1_1()) {
    const FeatureLevelScope earlier(1);  // the write is from before the upgrade, when bounds kept their fractions
    return range(field, value);
  }
  if (!terms) throw Error(ErrorCode::kIllegalArgument, "the lower bound of the range is greater than the upper one");
  sink_.term(field, terms->low + terms->high);
}

// "input" or {"input": ["input", …], "weight": 1}.
void ValueParser::completion(const FieldDef& field, const element& value) {
  sink_.exists(field);
  if (!value.is_object()) {
    completion(field, value, 1, {});
    return;
  }
  uint32_t weight = 1;
  element inputs;
  std::vector<std::string> contexts;
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (auto [name, member] : members) {
    if (name == "input")
      inputs = member;
    else if (name == "weight")
      weight = completion_weight(member);
    else if (name == "contexts")
      contexts = parse_contexts(field, member);
    else
      throw Error(ErrorCode::kIllegalArgument,
                  "unknown field name [" + std::string(name) + "], must be one of [input, weight, contexts]");
  }
  if (members.at_key("input").error() != simdjson::SUCCESS) return;
  if (!inputs.is_array()) {
    completion(field, inputs, weight, contexts);
    return;
  }
  const simdjson::dom::array items = inputs.get_array().value_unsafe();
  for (element input : items) completion(field, input, weight, contexts);
}

void ValueParser::completion(const FieldDef& field, const element& value, uint32_t weight,
                             const std::vector<std::string>& contexts) {
  if (!value.is_string())
    throw Error(ErrorCode::kIllegalArgument,
                "completion field [" + field.name + "] must be a string or an array, but was " + preview(value));
  std::string_view input = first_code_points(value.get_string().value_unsafe(), field.max_input_length);
  if (std::ranges::all_of(input, [](char c) { return static_cast<unsigned char>(c) <= ' '; }))
    return sink_.ignored(field);
  if (input.find_first_of(std::string_view("\0\x1E\x1F", 3)) != std::string_view::npos)
    throw Error(ErrorCode::kIllegalArgument, "Illegal input [" + std::string(input) + "] with a control character");
  for (const std::string& key : completion_keys(field, *field.analyzer, input)) {
    if (key.empty()) continue;
    std::string term = Completion::term(key, input, weight);
    if (term.size() > kMaxTermBytes) fail_immense_term(field);
    if (field.contexts.empty())
      sink_.term(field, term);
    else
      sink_.completion(field, contexts, term);
  }
}

void ValueParser::geo_point(const FieldDef& field, GeoPoint point) {
  if (field.ignore_malformed) point = wrap_point(point);
  check_point(point, field.name);
  sink_.number(field, encode_point(point));
}

void ValueParser::geo_shape(const FieldDef& field, const element& value) {
  const ShapeParser parser(field.coerce, field.ignore_z_value);
  v1::Geometry shape;
  if (value.is_array()) {
    shape.set_type(v1::Geometry::GEOMETRYCOLLECTION);
    for (element item : simdjson::dom::array(value)) {
      if (!item.is_null()) *shape.add_geometries() = parser.parse(item);
    }
  } else {
    shape = parser.parse(value);
  }
  auto parts = parts_of_value(shape, field.clockwise);
  for (const ShapePart& part : parts) {
    if (field.points_only && part.kind != ShapePart::Kind::kPoint)
      throw Error(ErrorCode::kMapperParsing,
                  "[{" + field.name + "}] is configured for points only but another shape was found");
  }
  if (!parts.empty()) sink_.term(field, encode_shape(parts));
}

std::optional<int64_t> ValueParser::number(const FieldDef& field, const element& value) const {
  Number parsed;
  switch (value.type()) {
    case element_type::INT64: parsed.integer = value.get_int64().value_unsafe(); break;
    case element_type::UINT64:
      parsed.kind = Number::Kind::kUnsigned;
      parsed.unsigned_integer = value.get_uint64().value_unsafe();
      break;
    case element_type::DOUBLE:
      parsed.kind = Number::Kind::kDouble;
      parsed.real = value.get_double().value_unsafe();
      if (parsed.real == kNumberOutOfRange && !parse_number(source_.text(value))) parsed.real = HUGE_VAL;
      break;
    case element_type::STRING: {
      if (!field.coerce) throw Error(ErrorCode::kIllegalArgument, std::string("value passed as String"));
      std::string_view digits = value.get_string().value_unsafe();
      if (digits.empty()) return std::nullopt;
      auto read = number_in_text(field, digits);
      if (!read)
        throw Error(ErrorCode::kNumberFormat,
                    "For input string: \"" + std::string(value.get_string().value_unsafe()) + "\"");
      parsed = *read;
      break;
    }
    default: throw Error(ErrorCode::kIllegalArgument, "a number was expected");
  }
  return encode_number(field, parsed);
}

void ValueParser::boolean(const FieldDef& field, bool value) {
  sink_.number(field, value ? 1 : 0);
  if (field.terms != nullptr) sink_.term(*field.terms, value ? "T" : "F");
}

void ValueParser::date(const FieldDef& field, const std::string& value) {
  auto time = field.format->parse_instant(value, ZoneRules(), false);
  if (!time)
    throw Error(ErrorCode::kMapperParsing,
                "failed to parse date field [" + value + "] with format [" + field.format->pattern() + "]");
  if (field.type == v1::DATE) {
    sink_.number(field, time->millis);
  } else {
    sink_.number(field, to_nanos(*time, value));
    sink_.number(*field.millis, time->millis);
  }
}

void ValueParser::string(const FieldDef& field, std::string_view value) {
  if (field.is_text()) {
    sink_.text(field, value);
    return;
  }
  // Only a copy_to gets here. The column has encoded queries, which no coordinator would have checked.
  if (field.type == v1::PERCOLATOR)
    reject_argument("a text cannot be copied to a percolator field [" + field.name + "]");
  if (field.type == v1::IP) {
    sink_.term(field, ip_of(value));
    return;
  }
  if (field.is_version) {
    if (value.size() > kMaxTermBytes / 2) fail_immense_term(field);
    sink_.term(field, sortable_version(value));
    if (field.terms != nullptr) sink_.term(*field.terms, value);
    return;
  }
  // A value has no more code points than bytes, so a short value needs no count.
  if (field.ignore_above > 0 && value.size() > field.ignore_above && count_code_points(value) > field.ignore_above)
    return sink_.too_long(field);
  if (field.type == v1::BINARY) {
    if (!field.doc_values && !field.stored) return;
    constexpr std::string_view kBase64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=-_\r\n";
    if (value.find_first_not_of(kBase64) != std::string_view::npos)
      throw Error(ErrorCode::kIllegalArgument, "a binary value must be encoded in base64");
  }
  TokenStream normalized;
  if (field.normalizer != nullptr) {
    field.normalizer->analyze(value, normalized);
    if (normalized.size() != 1)
      throw Error(ErrorCode::kIllegalArgument,
                  "The normalization token stream is expected to produce exactly 1 token, but got " +
                      std::to_string(normalized.size()));
    value = normalized[0].text;
  }
  if (value.size() > kMaxTermBytes) {
    fail_immense_term(field);
  }
  sink_.term(field, value);
}

}  // namespace diagon
