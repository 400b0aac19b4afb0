#include <algorithm>
#include <cmath>

#include "mapping/schema.h"
#include "values/ip.h"

namespace diagon {
namespace {

constexpr FieldTypeDef kFieldTypes[] = {
    {.type = v1::TEXT, .name = "text"},
    {.type = v1::KEYWORD, .name = "keyword"},
    {.type = v1::LONG, .name = "long"},
    {.type = v1::INTEGER, .name = "integer"},
    {.type = v1::SHORT, .name = "short"},
    {.type = v1::BYTE, .name = "byte"},
    {.type = v1::DOUBLE, .name = "double"},
    {.type = v1::FLOAT, .name = "float"},
    {.type = v1::HALF_FLOAT, .name = "half_float"},
    {.type = v1::UNSIGNED_LONG, .name = "unsigned_long"},
    {.type = v1::SCALED_FLOAT, .name = "scaled_float"},
    {.type = v1::BOOLEAN, .name = "boolean"},
    {.type = v1::DATE, .name = "date"},
    {.type = v1::IP, .name = "ip"},
    {.type = v1::OBJECT, .name = "object"},
    {.type = v1::ALIAS, .name = "alias"},
    {.type = v1::BINARY, .name = "binary", .indexed = false, .doc_values = false},
    {.type = v1::MATCH_ONLY_TEXT, .name = "match_only_text"},
    {.type = v1::WILDCARD, .name = "wildcard"},
    {.type = v1::GEO_POINT, .name = "geo_point"},
    {.type = v1::INTEGER_RANGE, .name = "integer_range"},
    {.type = v1::LONG_RANGE, .name = "long_range"},
    {.type = v1::FLOAT_RANGE, .name = "float_range"},
    {.type = v1::DOUBLE_RANGE, .name = "double_range"},
    {.type = v1::DATE_RANGE, .name = "date_range"},
    {.type = v1::IP_RANGE, .name = "ip_range"},
    {.type = v1::DATE_NANOS, .name = "date_nanos"},
    {.type = v1::NESTED, .name = "nested"},
    {.type = v1::COMPLETION, .name = "completion", .doc_values = false},
    {.type = v1::FLAT_OBJECT, .name = "flat_object", .doc_values = false},
    {.type = v1::CONSTANT_KEYWORD, .name = "constant_keyword", .basic = v1::KEYWORD},
    {.type = v1::ICU_COLLATION_KEYWORD, .name = "icu_collation_keyword", .basic = v1::KEYWORD},
    {.type = v1::TOKEN_COUNT, .name = "token_count", .basic = v1::INTEGER},
    {.type = v1::SEARCH_AS_YOU_TYPE, .name = "search_as_you_type", .basic = v1::TEXT},
    {.type = v1::JOIN, .name = "join", .basic = v1::KEYWORD},
    {.type = v1::PERCOLATOR, .name = "percolator", .doc_values = false},
    {.type = v1::GEO_SHAPE, .name = "geo_shape"},
    {.type = v1::RANK_FEATURE, .name = "rank_feature", .doc_values = false},
    {.type = v1::RANK_FEATURES, .name = "rank_features", .doc_values = false},
    {.type = v1::KNN_VECTOR, .name = "knn_vector", .indexed = false, .doc_values = false},
    {.type = v1::VERSION, .name = "version", .basic = v1::KEYWORD},
    {.type = v1::SEMANTIC, .name = "semantic", .basic = v1::TEXT},
    {.type = v1::MURMUR3, .name = "murmur3", .basic = v1::LONG, .indexed = false},
};

}  // namespace

std::optional<v1::FieldType> field_type_of(std::string_view name) {
  const auto found = std::ranges::find(kFieldTypes, name, &FieldTypeDef::name);
  return found == std::end(kFieldTypes) ? std::nullopt : std::optional(found->type);
}

FieldTypeDef definition_of(v1::FieldType type) noexcept {
  const auto found = std::ranges::find(kFieldTypes, type, &FieldTypeDef::type);
  return found == std::end(kFieldTypes) ? FieldTypeDef{.type = type, .name = "unknown"} : *found;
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
  const bool is_derived = is_version || is_collated() || constant || counts_tokens || is_hash;
  return std::string(definition_of(is_derived ? mapped_type : type).name);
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

bool FrequencyFilter::accepts(uint64_t doc_freq, uint64_t doc_count) const noexcept {
  const auto found = static_cast<double>(doc_freq), all = static_cast<double>(doc_count);
  auto documents = [all](double bound) { return std::trunc(bound > 1 ? bound : bound * all); };
  return all < min_segment_size || (found >= documents(min) && found <= documents(max));
}

std::string FieldDef::column_term(std::string key) const {
  if (type == v1::BINARY) key.append((4 - key.size() % 4) % 4, '=');
  return type == v1::IP ? ip_of(key) : key;
}

v1::ValueFormat FieldDef::value_format() const {
  v1::ValueFormat value;
  value.set_is_base64(type == v1::BINARY);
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
