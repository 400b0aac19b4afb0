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
#include "values/number.h"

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
    auto add = [&](const std::string& name, const FieldDef* def) {
      if (def == nullptr || (reads_stored && !def->stored)) return;
      for (std::string& path :
           reads_stored ? stored_value_paths(schema, *def, context.nested) : std::vector{source_path(*def)})
        places_.emplace_back(std::move(path), fields_.size());
      add_field(*def, name, each.format());
    };
    if (each.field().find('*') == std::string::npos) {
      add(each.field(), schema.find(each.field()));
      if (auto path = schema.find_in_flat_object(each.field()); path && !reads_stored) {
        places_.emplace_back(each.field(), fields_.size());
        add_field(own_.emplace_front(std::move(*path)), each.field(), each.format());
      }
      continue;
    }
    for (const FieldDef* def : schema.expand(each.field())) {
      if (matches_wildcard(each.field(), def->name)) add(def->name, def);
    }
    for (const auto& [alias, path] : schema.aliases()) {
      if (matches_wildcard(each.field(), alias)) add(alias, schema.find(alias));
    }
  }
  if (!std::ranges::is_sorted(places_)) std::ranges::sort(places_);
}

void SourceFieldFetcher::add_field(const FieldDef& def, const std::string& name, const std::string& format) {
  FieldDef* changed = nullptr;
  auto change = [&] { return changed != nullptr ? changed : changed = &own_.emplace_front(def); };
  // As in the document, with all digits.
  if (def.type == v1::HALF_FLOAT || def.type == v1::RANK_FEATURE || def.vector) change()->type = v1::FLOAT;
  if (def.is_version) change()->is_version = false;
  if ((def.is_hash && !reads_stored_) || def.type == v1::COMPLETION) {
    change()->type = v1::TEXT;
    change()->is_hash = false;
  }
  if (def.type == v1::BINARY) change()->doc_values = true;  // so that the parser returns it
  Field field{name, changed == nullptr ? def : *changed, {}};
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
  found_.clear();
  std::string path;
  find_members(document, 0, path);
  std::ranges::stable_sort(found_, {},
                           [this](const Found& each) { return std::pair(each.field, reads_stored_ ? 0 : each.depth); });
  const auto& ignored = out.ignored_fields();
  int doc_values = out.fields_size();
  for (auto each = found_.begin(); each != found_.end();) {
    const size_t i = each->field;
    v1::FieldValues& values = *out.add_fields();
    for (; each != found_.end() && each->field == i; ++each) add_value(fields_[i], each->value, values);
    if ((values.values().empty() && values.objects().empty() && values.ranges().empty()) ||
        std::find(ignored.begin(), ignored.end(), fields_[i].name) != ignored.end()) {
      out.mutable_fields()->RemoveLast();
      continue;
    }
    for (int f = doc_values; f-- > 0;) {  // replaced, as in OpenSearch
      if (out.fields(f).field() != fields_[i].name) continue;
      out.mutable_fields()->DeleteSubrange(f, 1);
      --doc_values;
    }
    values.set_field(fields_[i].name);
    *values.mutable_format() = fields_[i].format;
  }
}

void SourceFieldFetcher::find_members(const Json& value, uint32_t depth, std::string& path) {
  const DepthGuard guard("the document");
  if (value.is_array()) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (Json item : items) find_members(item, depth + 1, path);
    return;
  }
  if (!value.is_object()) return;
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (auto [name, member] : members) {
    size_t length = path.size();
    if (length > 0) path += '.';
    path += name;
    auto place = std::ranges::partition_point(places_, [&](const auto& each) { return each.first < path; });
    for (; place != places_.end() && place->first == path; ++place) find_values(place->second, member, depth);
    if (place != places_.end() && place->first.starts_with(path)) find_members(member, depth, path);
    path.resize(length);
  }
}

void SourceFieldFetcher::find_values(size_t field, const Json& value, uint32_t depth) {
  const DepthGuard guard("the document");
  if (value.is_array() && !(fields_[field].def.type == v1::GEO_POINT && ValueParser::is_position(value))) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (Json item : items) find_values(field, item, depth + 1);
  } else {
    found_.push_back({field, depth, value});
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
  } catch (const Error& error) {
    // A malformed value is not returned. Documents can have one from before a field was mapped.
    if (error.code() == ErrorCode::kCircuitBreaking) throw;
  }
}

}  // namespace diagon
