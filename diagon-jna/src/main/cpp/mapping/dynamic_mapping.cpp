#include "mapping/dynamic_mapping.h"

#include <algorithm>
#include <string_view>

#include "base/depth_guard.h"
#include "base/error.h"
#include "base/hash_map.h"
#include "base/message_fields.h"
#include "base/text_library.h"
#include "mapping/field_names.h"
#include "mapping/schema.h"
#include "values/date.h"
#include "values/number.h"

namespace diagon {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

bool is_date(const v1::IndexMapping& mapping, std::string_view text, std::string& format) {
  if (mapping.has_date_detection() && !mapping.date_detection()) return false;
  std::vector<std::string> formats(mapping.dynamic_date_formats().begin(), mapping.dynamic_date_formats().end());
  if (formats.empty()) {
    formats = {"strict_date_optional_time"};
    // Most texts can not have this format, and need not load the text library.
    if (text.size() >= 10 && text[4] == '/' && text[7] == '/')
      formats.emplace_back("yyyy/MM/dd HH:mm:ss||yyyy/MM/dd||epoch_millis");
  }
  if (parse_number(text)) return false;  // a format such as epoch_millis would accept a plain number
  for (const auto& one : formats) {
    if (!DateFormat(one).parse(text, ZoneRules(), false)) continue;
    format = one == "strict_date_optional_time" ? "" : one;
    return true;
  }
  return false;
}

// Returns the type of the value as match_mapping_type names it.
std::string json_type(const v1::IndexMapping& mapping, const element& value, std::string& date_format) {
  switch (value.type()) {
    case element_type::BOOL: return "boolean";
    case element_type::INT64:
    case element_type::UINT64: return "long";
    case element_type::DOUBLE: return "double";
    case element_type::OBJECT: return "object";
    case element_type::STRING: break;
    default: return "";
  }
  std::string_view text = value.get_string().value_unsafe();
  if (is_date(mapping, text, date_format)) return "date";
  if (mapping.numeric_detection()) {
    if (auto number = parse_number(text)) return number->kind == Number::Kind::kDouble ? "double" : "long";
  }
  return "string";
}

bool matches_any(const google::protobuf::RepeatedPtrField<std::string>& patterns, const std::string& text, bool regex) {
  for (const auto& pattern : patterns) {
    if (regex ? text_library::matches(pattern, text) : matches_wildcard(pattern, text)) return true;
  }
  return false;
}

const v1::DynamicTemplate* find_template(const v1::IndexMapping& mapping, const std::string& path,
                                         const std::string& type) {
  std::string name = path.substr(path.rfind('.') + 1);
  for (const auto& one : mapping.dynamic_templates()) {
    if (!one.match_mapping_type().empty() && one.match_mapping_type() != "*" && one.match_mapping_type() != type)
      continue;
    if (!one.match().empty() && !matches_any(one.match(), name, one.regex())) continue;
    if (matches_any(one.unmatch(), name, one.regex())) continue;
    if (!one.path_match().empty() && !matches_any(one.path_match(), path, one.regex())) continue;
    if (matches_any(one.path_unmatch(), path, one.regex())) continue;
    return &one;
  }
  return nullptr;
}

void set_default_type(v1::FieldMapping& field, const std::string& type) {
  if (type == "boolean")
    field.set_type(v1::BOOLEAN);
  else if (type == "long")
    field.set_type(v1::LONG);
  else if (type == "double")
    field.set_type(v1::FLOAT);
  else if (type == "object")
    field.set_type(v1::OBJECT);
  else if (type == "date")
    field.set_type(v1::DATE);
  else
    field.set_type(v1::TEXT);
}

// The detected format is the default for the formats of a template.
void set_date_format(v1::FieldMapping& field, const std::string& detected) {
  if (detected.empty() || (field.type() != v1::DATE && field.type() != v1::DATE_NANOS)) return;
  if (field.format().empty()) field.set_format(detected);
  const std::string first = detected.substr(0, detected.find("||"));
  // The parameter is JSON, which the schema reads without escapes.
  if (std::ranges::none_of(first, [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; }))
    change_map([&] { field.mutable_other_parameters()->insert({"print_format", '"' + first + '"'}); });
}

void add_keyword(v1::FieldMapping& field) {
  v1::FieldMapping* keyword = field.add_fields();
  keyword->set_name("keyword");
  keyword->set_type(v1::KEYWORD);
  keyword->set_ignore_above(256);
}

// The master has the same limit for a whole mapping. Paths repeat the names of their objects, so a small document can
// have gigabytes of them.
constexpr size_t kMaxPathBytes = 2'000'000;

void check_path_bytes(size_t bytes) {
  if (bytes > kMaxPathBytes)
    reject_argument("Limit of total length of field names [" + std::to_string(kMaxPathBytes) + "] has been exceeded");
}

// `bytes` sums the texts of one field. A template may repeat a long name thousands of times.
void substitute(std::string& text, const std::string& name, const std::string& type, size_t& bytes) {
  using Variable = std::pair<std::string_view, std::string_view>;
  for (const auto& [key, value] : {Variable{"{name}", name}, Variable{"{dynamic_type}", type}}) {
    std::string replaced;
    size_t from = 0;
    for (size_t at; (at = text.find(key, from)) != std::string::npos; from = at + key.size()) {
      check_path_bytes(bytes += value.size());
      replaced.append(text, from, at - from).append(value);
    }
    if (from > 0) text = replaced.append(text, from);
  }
}

void substitute(v1::FieldMapping& field, const std::string& name, const std::string& type, size_t& bytes) {
  for (std::string* text :
       {field.mutable_name(), field.mutable_analyzer(), field.mutable_search_analyzer(), field.mutable_normalizer()})
    substitute(*text, name, type, bytes);
  for (std::string& target : *field.mutable_copy_to()) substitute(target, name, type, bytes);
  for (v1::FieldMapping& sub : *field.mutable_fields()) substitute(sub, name, type, bytes);
}

// Includes the fields that templates add below the path of a value.
size_t path_bytes(const google::protobuf::RepeatedPtrField<v1::FieldMapping>& fields, size_t prefix) {
  const DepthGuard guard("the mapping");
  size_t bytes = 0;
  for (const auto& field : fields) {
    const size_t length = prefix + field.name().size();
    bytes += length + path_bytes(field.properties(), length + 1) + path_bytes(field.fields(), length + 1);
  }
  return bytes;
}

// The rules of any other object apply to its members only when the schema has it.
bool is_plain_object(const v1::FieldMapping& field) {
  return is_object(field.type()) && !field.has_enabled() && !field.disable_objects() &&
         field.dynamic() == v1::DYNAMIC_UNSPECIFIED;
}

[[noreturn]] void fail_mapping_conflict(std::string_view path) {
  throw Error(ErrorCode::kIllegalArgument,
              "can't merge a non object mapping [" + std::string(path) + "] with an object mapping");
}

using Properties = google::protobuf::RepeatedPtrField<v1::FieldMapping>;

void add_properties(const Properties& missing, Properties& into) {
  HashMap<std::string_view, v1::FieldMapping*> known;
  for (auto& field : into) known.emplace(field.name(), &field);
  for (const auto& field : missing) {
    if (auto found = known.find(field.name()); found != known.end())
      add_properties(field.properties(), *found->second->mutable_properties());
    else
      *into.Add() = field;
  }
}

// Segments derive the parent of a nested object from its name. No master checks the fields of a percolated document.
void check_objects(const Properties& missing, int level) {
  for (const auto& field : missing) {
    if (level > kMaxMappedLevels || (is_object(field.type()) && field.name().find('.') != std::string::npos))
      throw Error(ErrorCode::kMapperParsing, "Invalid field name [" + field.name() + "]");
    check_objects(field.properties(), level + 1);
  }
}

}  // namespace

void add_fields(const v1::IndexMapping& missing, v1::IndexMapping& into) {
  add_properties(missing.properties(), *into.mutable_properties());
}

std::shared_ptr<const Schema> with_fields(const Schema& schema, const v1::IndexMapping& missing) {
  check_path_bytes(path_bytes(missing.properties(), 0));
  check_objects(missing.properties(), 1);
  v1::IndexMapping mapping = schema.mapping();
  add_fields(missing, mapping);
  mapping.set_version(mapping.version() + 1);
  auto extended = std::make_shared<const Schema>(std::move(mapping), schema.shared_analyzers());
  for (const std::string& name : extended->repeated_names()) {
    if (!schema.repeated_names().contains(name))
      throw Error(ErrorCode::kMapperParsing, "Field [" + name + "] is defined more than once");
  }
  return extended;
}

MissingFields::MissingFields(const Schema& schema, MappingLimits limits, v1::IndexMapping& missing)
    : schema_(schema), limits_(limits), missing_(missing), fields_(schema.field_count()) {}

void MissingFields::count(size_t fields) {
  fields_ += fields;
  if (fields_ > limits_.fields)
    throw Error(ErrorCode::kIllegalArgument,
                "Limit of total fields [" + std::to_string(limits_.fields) + "] has been exceeded");
}

// Returns the mapping of the path. Adds it, and the objects above it, if it is missing.
v1::FieldMapping& MissingFields::place(std::string_view path, size_t depth) {
  auto [at, added] = places_.try_emplace(std::string(path), nullptr);
  if (!added) return *at->second;
  check_path_bytes(path_bytes_ += path.size());
  size_t dot = path.rfind('.');
  if (std::string_view owner = schema_.owner(path); schema_.object(owner)->is_flat)
    dot = owner.empty() ? std::string_view::npos : owner.size();
  auto* siblings = missing_.mutable_properties();
  if (dot != std::string_view::npos) {
    v1::FieldMapping& parent = place(path.substr(0, dot), depth - 1);
    if (parent.type() == v1::FIELD_TYPE_UNSPECIFIED) parent.set_type(v1::OBJECT);
    if (!is_object(parent.type())) fail_mapping_conflict(path.substr(0, dot));
    siblings = parent.mutable_properties();
  }
  if (schema_.object(path) == nullptr) count(1);
  v1::FieldMapping* field = siblings->Add();
  field->set_name(std::string(path.substr(dot == std::string_view::npos ? 0 : dot + 1)));
  places_[std::string(path)] = field;
  return *field;
}

// Whether a template of the object above has defined the field.
bool MissingFields::is_defined(const std::string& path) const {
  size_t dot = path.rfind('.');
  auto parent = dot == std::string::npos ? places_.end() : places_.find(path.substr(0, dot));
  return parent != places_.end() &&
         std::any_of(parent->second->properties().begin(), parent->second->properties().end(),
                     [&](const v1::FieldMapping& child) { return child.name() == path.substr(dot + 1); });
}

bool MissingFields::has_template(const std::string& path, const element& value) const {
  std::string date_format;
  std::string type = json_type(schema_.mapping(), value, date_format);
  return type.empty() || is_defined(path) || find_template(schema_.mapping(), path, type) != nullptr;
}

bool MissingFields::infer(const std::string& path, const element& value) {
  const v1::IndexMapping& mapping = schema_.mapping();
  std::string date_format;
  std::string type = json_type(mapping, value, date_format);
  if (type.empty()) return false;
  size_t depth = 1 + static_cast<size_t>(std::count(path.begin(), path.end(), '.'));
  if (depth > limits_.depth)
    throw Error(ErrorCode::kIllegalArgument, "Limit of mapping depth [" + std::to_string(limits_.depth) +
                                                 "] has been exceeded due to object field [" +
                                                 path.substr(0, path.rfind('.')) + "]");
  if (is_defined(path) && !places_.contains(path)) return false;  // the next parse finds its members
  v1::FieldMapping& field = place(path, depth);
  if (field.type() != v1::FIELD_TYPE_UNSPECIFIED) {  // another value of the document has added the field
    if (is_object(field.type()) != (type == "object") && find_template(mapping, path, type) == nullptr)
      fail_mapping_conflict(path);
    return type == "object" && is_plain_object(field);
  }
  std::string name = field.name();
  if (const v1::DynamicTemplate* chosen = find_template(mapping, path, type)) {
    field = chosen->mapping();
    size_t substituted = 0;
    substitute(field, name, type, substituted);
    field.set_name(name);
    if (chosen->type_from_value()) set_default_type(field, type);
  } else {
    set_default_type(field, type);
    if (type == "string") add_keyword(field);
  }
  set_date_format(field, date_format);
  path_bytes_ += field.ByteSizeLong() - name.size();  // each field copies its template and its format
  if (path_bytes_ > kMaxPathBytes) reject_argument("the new fields of the document are too many or too large");
  count(static_cast<size_t>(field.fields_size()));
  return type == "object" && is_plain_object(field);
}

}  // namespace diagon
