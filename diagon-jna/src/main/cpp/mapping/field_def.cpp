#include <algorithm>
#include <array>
#include <utility>

#include "mapping/schema.h"

namespace diagon {
namespace {

constexpr std::array<std::pair<v1::FieldType, const char*>, 42> kTypes = {
    {{v1::TEXT, "text"},
     {v1::KEYWORD, "keyword"},
     {v1::LONG, "long"},
     {v1::INTEGER, "integer"},
     {v1::SHORT, "short"},
     {v1::BYTE, "byte"},
     {v1::DOUBLE, "double"},
     {v1::FLOAT, "float"},
     {v1::HALF_FLOAT, "half_float"},
     {v1::UNSIGNED_LONG, "unsigned_long"},
     {v1::SCALED_FLOAT, "scaled_float"},
     {v1::BOOLEAN, "boolean"},
     {v1::DATE, "date"},
     {v1::IP, "ip"},
     {v1::OBJECT, "object"},
     {v1::ALIAS, "alias"},
     {v1::BINARY, "binary"},
     {v1::MATCH_ONLY_TEXT, "match_only_text"},
     {v1::WILDCARD, "wildcard"},
     {v1::GEO_POINT, "geo_point"},
     {v1::INTEGER_RANGE, "integer_range"},
     {v1::LONG_RANGE, "long_range"},
     {v1::FLOAT_RANGE, "float_range"},
     {v1::DOUBLE_RANGE, "double_range"},
     {v1::DATE_RANGE, "date_range"},
     {v1::IP_RANGE, "ip_range"},
     {v1::DATE_NANOS, "date_nanos"},
     {v1::NESTED, "nested"},
     {v1::COMPLETION, "completion"},
     {v1::FLAT_OBJECT, "flat_object"},
     {v1::CONSTANT_KEYWORD, "constant_keyword"},
     {v1::ICU_COLLATION_KEYWORD, "icu_collation_keyword"},
     {v1::TOKEN_COUNT, "token_count"},
     {v1::SEARCH_AS_YOU_TYPE, "search_as_you_type"},
     {v1::JOIN, "join"},
     {v1::PERCOLATOR, "percolator"},
     {v1::GEO_SHAPE, "geo_shape"},
     {v1::RANK_FEATURE, "rank_feature"},
     {v1::RANK_FEATURES, "rank_features"},
     {v1::KNN_VECTOR, "knn_vector"},
     {v1::VERSION, "version"},
     {v1::SEMANTIC, "semantic"}}};

}  // namespace

std::optional<v1::FieldType> field_type_of(std::string_view name) {
  for (const auto& [type, text] : kTypes) {
    if (name == text) return type;
  }
  return std::nullopt;
}

const char* name_of(v1::FieldType type) {
  for (const auto& [known, text] : kTypes) {
    if (known == type) return text;
  }
  return "unknown";
}

const JoinDef::Relation* JoinDef::of_parent(std::string_view kind) const noexcept {
  auto found = std::find_if(relations.begin(), relations.end(), [&](const auto& each) { return each.parent == kind; });
  return found == relations.end() ? nullptr : &*found;
}

const JoinDef::Relation* JoinDef::of_child(std::string_view kind) const noexcept {
  auto found = std::find_if(relations.begin(), relations.end(), [&](const auto& each) {
    return std::find(each.children.begin(), each.children.end(), kind) != each.children.end();
  });
  return found == relations.end() ? nullptr : &*found;
}

std::string FieldDef::type_name() const {
  if (join != nullptr) return name == join->field->name ? "join" : "parent";
  if (is_version) return name_of(v1::VERSION);
  if (is_collated()) return name_of(v1::ICU_COLLATION_KEYWORD);
  return constant ? "constant_keyword" : counts_tokens ? "token_count" : name_of(type);
}

Column::Kind FieldDef::column_kind() const noexcept {
  switch (type) {
    case v1::DOUBLE:
    case v1::FLOAT:
    case v1::HALF_FLOAT:
    case v1::SCALED_FLOAT: return Column::Kind::kDouble;
    case v1::UNSIGNED_LONG: return Column::Kind::kUnsigned;
    case v1::TEXT:
    case v1::MATCH_ONLY_TEXT:
    case v1::KEYWORD:
    case v1::WILDCARD:
    case v1::FLAT_OBJECT:
    case v1::BINARY:
    case v1::PERCOLATOR:
    case v1::GEO_SHAPE:
    case v1::IP: return Column::Kind::kOrdinal;
    default: return is_range() ? Column::Kind::kOrdinal : Column::Kind::kLong;
  }
}

v1::ValueFormat FieldDef::value_format() const {
  v1::ValueFormat value;
  switch (type) {
    case v1::BOOLEAN: value.set_kind(v1::ValueFormat::BOOLEAN); break;
    case v1::IP: value.set_kind(v1::ValueFormat::IP); break;
    case v1::GEO_POINT: value.set_kind(v1::ValueFormat::GEO_POINT); break;
    case v1::DATE_NANOS:
    case v1::DATE:
      value.set_kind(type == v1::DATE ? v1::ValueFormat::DATE : v1::ValueFormat::DATE_NANOS);
      value.set_pattern(print_format.empty() ? format->pattern() : print_format + "||" + format->pattern());
      value.set_locale(format->locale());
      break;
    default:
      switch (column_kind()) {
        case Column::Kind::kDouble: value.set_kind(v1::ValueFormat::DOUBLE); break;
        case Column::Kind::kUnsigned: value.set_kind(v1::ValueFormat::UNSIGNED_LONG); break;
        case Column::Kind::kOrdinal: value.set_kind(v1::ValueFormat::STRING); break;
        case Column::Kind::kLong: value.set_kind(is_text() ? v1::ValueFormat::STRING : v1::ValueFormat::LONG); break;
      }
  }
  return value;
}

}  // namespace diagon
