#include "search/source_fields.h"

#include <algorithm>
#include <charconv>

#include "base/depth_guard.h"
#include "base/error.h"
#include "mapping/shape_parser.h"
#include "mapping/source_values.h"
#include "mapping/value_parser.h"
#include "search/field_comparator.h"
#include "search/shape_text.h"

namespace diagon {
namespace {

std::string print(double value) {
  char digits[32];
  std::string text(digits, std::to_chars(digits, digits + sizeof(digits), value).ptr);
  return text.find_first_of(".e") == std::string::npos ? text + ".0" : text;
}

// Converts the indexed form of values back to the form of responses.
class ResponseValues final : public FieldSink {
 public:
  ResponseValues(const FieldDef& field, v1::FieldValues& out) : field_(field), out_(out) {}

  void text(const FieldDef&, std::string_view value) override {
    out_.add_values()->set_string_value(std::string(value));
  }
  void term(const FieldDef& field, std::string_view value) override {
    if (field.is_hidden() && field_.type == v1::BOOLEAN) return;
    out_.add_values()->set_string_value(std::string(value));
  }
  void number(const FieldDef& field, int64_t value) override {
    if (&field != &field_) return;  // the milliseconds of a date_nanos
    v1::SortValue& number = *out_.add_values();
    set_number(field.column_kind(), value, number);
    if (field.type == v1::FLOAT) number.set_double_value(shortest_float(number.double_value()));
  }

 private:
  const FieldDef& field_;
  v1::FieldValues& out_;
};

void add_point(const GeoPoint& point, bool as_text, v1::FieldValues& out) {
  std::string longitude = print(point.longitude), latitude = print(point.latitude);
  if (as_text)
    out.add_values()->set_string_value("POINT (" + longitude + " " + latitude + ")");
  else
    out.add_objects("{\"coordinates\":[" + longitude + "," + latitude + "],\"type\":\"Point\"}");
}

}  // namespace

SourceFieldFetcher::SourceFieldFetcher(const QueryContext& context, const v1::FetchSpec& spec, bool reads_stored)
    : reads_stored_(reads_stored) {
  if (spec.fields().empty()) return;
  const Schema& schema = context.schema();
  for (const auto& each : spec.fields()) {
    if (reads_stored && schema.object(each.field()) != nullptr)
      reject_argument("field [" + each.field() + "] isn't a leaf field");
    auto add = [&](const std::string& name) {
      const FieldDef* def = schema.find(name);
      if (def == nullptr || (reads_stored && !def->stored)) return;
      for (std::string& path :
           reads_stored ? stored_value_paths(schema, *def, context.nested) : std::vector{source_path(*def)})
        places_.emplace(std::move(path), fields_.size());
      add_field(*def, name, each.format());
    };
    if (each.field().find('*') == std::string::npos) {
      add(each.field());
      if (auto path = schema.find_in_flat_object(each.field()); path && !reads_stored) {
        places_.emplace(each.field(), fields_.size());
        add_field(*path, each.field(), each.format());
      }
      continue;
    }
    for (const FieldDef* def : schema.expand(each.field())) {
      if (matches_wildcard(each.field(), def->name)) add(def->name);
    }
    for (const auto& [alias, path] : schema.aliases()) {
      if (matches_wildcard(each.field(), alias)) add(alias);
    }
  }
}

void SourceFieldFetcher::add_field(const FieldDef& def, const std::string& name, const std::string& format) {
  Field field{name, def, {}};
  // As in the document, with all digits.
  if (def.type == v1::HALF_FLOAT || def.type == v1::RANK_FEATURE || def.vector) field.def.type = v1::FLOAT;
  field.def.is_version = false;
  if ((def.is_hash && !reads_stored_) || def.type == v1::COMPLETION) {
    field.def.type = v1::TEXT;
    field.def.is_hash = false;
  }
  if (def.type == v1::BINARY) field.def.doc_values = true;  // so that the parser returns it
  field.format = (def.is_range() ? *def.bound : field.def).value_format();
  field.format.clear_is_base64();  // only doc values lose their padding
  if (!format.empty()) {
    if (def.is_date() || def.type == v1::DATE_RANGE) {
      DateFormat check(format);
    } else if (def.type == v1::GEO_POINT || def.type == v1::GEO_SHAPE) {
      if (format != "geojson" && format != "wkt")
        throw Error(ErrorCode::kIllegalArgument, "Unrecognized geometry format [" + format + "].");
    } else {
      throw Error(ErrorCode::kIllegalArgument,
                  "Field [" + name + "] of type [" + def.type_name() + "] doesn't support formats.");
    }
    field.format.set_pattern(format);
  }
  fields_.push_back(std::move(field));
}

void SourceFieldFetcher::add(std::string_view source, v1::FetchedDocument& out) {
  if (fields_.empty() || source.empty()) return;
  Json document;
  if (parser_.parse(source).get(document) != simdjson::SUCCESS) return;
  std::vector<std::vector<Found>> found(fields_.size());
  std::string path;
  find_members(document, 0, path, found);
  const auto& ignored = out.ignored_fields();
  int doc_values = out.fields_size();
  for (size_t i = 0; i < fields_.size(); ++i) {
    if (!reads_stored_) std::ranges::stable_sort(found[i], {}, &Found::depth);
    v1::FieldValues values;
    for (const Found& each : found[i]) add_value(fields_[i], each.value, values);
    if (values.values().empty() && values.objects().empty() && values.ranges().empty()) continue;
    if (std::find(ignored.begin(), ignored.end(), fields_[i].name) != ignored.end()) continue;
    for (int f = doc_values; f-- > 0;) {  // replaced, as in OpenSearch
      if (out.fields(f).field() != fields_[i].name) continue;
      out.mutable_fields()->DeleteSubrange(f, 1);
      --doc_values;
    }
    values.set_field(fields_[i].name);
    *values.mutable_format() = fields_[i].format;
    *out.add_fields() = std::move(values);
  }
}

void SourceFieldFetcher::find_members(const Json& value, uint32_t depth, std::string& path,
                                      std::vector<std::vector<Found>>& out) const {
  const DepthGuard guard("the document");
  if (value.is_array()) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (Json item : items) find_members(item, depth + 1, path, out);
    return;
  }
  if (!value.is_object()) return;
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (auto [name, member] : members) {
    size_t length = path.size();
    if (length > 0) path += '.';
    path += name;
    auto [begin, end] = places_.equal_range(path);
    for (; begin != end; ++begin) find_values(fields_[begin->second], member, depth, out[begin->second]);
    path += '.';
    auto below = places_.lower_bound(path);
    bool wanted = below != places_.end() && below->first.starts_with(path);
    path.pop_back();
    if (wanted) find_members(member, depth, path, out);
    path.resize(length);
  }
}

void SourceFieldFetcher::find_values(const Field& field, const Json& value, uint32_t depth, std::vector<Found>& out) {
  const DepthGuard guard("the document");
  if (value.is_array() && !(field.def.type == v1::GEO_POINT && ValueParser::is_position(value))) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (Json item : items) find_values(field, item, depth + 1, out);
  } else {
    out.push_back({depth, value});
  }
}

void SourceFieldFetcher::add_range(const FieldDef& bound, const Json& range, v1::FieldValues& out) {
  v1::FieldValues bounds;
  ResponseValues values(bound, bounds);
  v1::FieldValues::Range written;
  for (auto [name, value] : simdjson::dom::object(range)) {
    if (!value.is_null()) ValueParser(parser_, values).add(bound, value);
    if (bounds.values_size() > written.names_size()) written.add_names(std::string(name));
  }
  written.mutable_bounds()->Swap(bounds.mutable_values());
  *out.add_ranges() = std::move(written);
}

void SourceFieldFetcher::add_value(const Field& field, const Json& value, v1::FieldValues& out) {
  const FieldDef& def = field.def;
  const bool is_point = def.type == v1::GEO_POINT, as_wkt = field.format.pattern() == "wkt";
  if (value.is_null() && !def.null_value) return;
  try {
    if (is_point && reads_stored_) {
      const GeoPoint point =
          value.is_null() ? parse_point(text_of(*def.null_value), true) : ValueParser::point(value, true);
      out.add_objects('"' + double_text(point.latitude) + ", " + double_text(point.longitude) + '"');
    } else if (is_point && !value.is_null()) {
      add_point(ValueParser::point(value, true), as_wkt, out);
    } else if (def.type == v1::GEO_SHAPE && value.is_string() != as_wkt) {
      const v1::Geometry shape = ShapeParser(def.coerce, true).parse(value);
      out.add_objects(as_wkt ? '"' + to_wkt(shape) + '"' : to_geojson(shape));
    } else if (def.is_range() && value.is_object()) {
      add_range(*def.bound, value, out);
    } else if (value.is_object() || def.is_range() || def.type == v1::GEO_SHAPE) {
      out.add_objects(simdjson::minify(value));
    } else {
      ResponseValues values(def, out);
      ValueParser parser(parser_, values);
      if (value.is_null())
        parser.add_null(def);
      else
        parser.add(def, value);
    }
  } catch (const Error&) {
    // A malformed value is not returned. Documents can have one from before a field was mapped.
  }
}

}  // namespace diagon
