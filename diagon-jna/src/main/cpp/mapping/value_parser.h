#pragma once

#include <simdjson.h>

#include <string>

#include "mapping/document_parser.h"
#include "mapping/schema.h"
#include "mapping/source_parser.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {

// Parses single values of a document by the types of their fields, and passes them to a sink in their indexed form.
class ValueParser {
 public:
  using Json = simdjson::dom::element;

  // source: has parsed the values. acknowledged: see ParseOptions.
  ValueParser(const SourceParser& source, FieldSink& sink, bool acknowledged = false)
      : source_(source), sink_(sink), acknowledged_(acknowledged) {}

  // Throws if the field cannot have the value.
  void add(const FieldDef& field, const Json& value);
  // Adds a value of a flat_object.
  void add_flat(const FieldDef& field, const std::string& path, const Json& value);
  // Adds the null_value of the field.
  void add_null(const FieldDef& field);

  // Whether the value is [longitude, latitude], and not an array of points.
  static bool is_position(const Json& value);
  // Throws kParse if the value is no point. heights: a third coordinate is allowed.
  static GeoPoint point(const Json& value, bool heights);
  // The geohashes of one or more points, separated by commas. Leaves out values that are no points.
  static std::string geohashes(const Json& value, bool heights);
  // The name of the value's kind in error messages, such as VALUE_NUMBER.
  static const char* token_name(const Json& value);
  // The beginning of the value, for error messages.
  static std::string preview(const Json& value);

 private:
  static std::optional<Number> number_in_text(const FieldDef& field, std::string_view text);
  static int64_t count_tokens(const FieldDef& field, std::string_view value);
  // The value for the column. An empty string has none.
  std::optional<int64_t> number(const FieldDef& field, const Json& value) const;
  v1::Value range_bound(const FieldDef& bound, const Json& value) const;
  void boolean(const FieldDef& field, bool value);
  void date(const FieldDef& field, const std::string& value);
  void string(const FieldDef& field, std::string_view value);
  void range(const FieldDef& field, const Json& value);
  void completion(const FieldDef& field, const Json& value);
  void completion(const FieldDef& field, const Json& value, uint32_t weight, const std::vector<std::string>& contexts);
  void feature(const FieldDef& field, std::string_view name, const Json& value);
  void features(const FieldDef& field, const Json& value);
  void geo_point(const FieldDef& field, GeoPoint point);
  void geo_shape(const FieldDef& field, const Json& value);
  void vector(const FieldDef& field, const Json& value);

  const SourceParser& source_;
  FieldSink& sink_;
  const bool acknowledged_;
};

}  // namespace diagon
