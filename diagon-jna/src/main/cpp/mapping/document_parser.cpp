// Over 400 lines, because the functions of the walk call each other and share its state.
#include "mapping/document_parser.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "base/error.h"
#include "base/feature_level.h"
#include "mapping/field_names.h"
#include "mapping/join.h"
#include "mapping/value_parser.h"
#include "values/geohash.h"

namespace diagon {
namespace {

using simdjson::dom::element;
using simdjson::dom::element_type;

class DocumentWalker {
 public:
  DocumentWalker(const Schema& schema, const SourceParser& source, std::string_view id, const ParseOptions& options,
                 FieldSink& sink, v1::IndexMapping& missing)
      : schema_(schema),
        id_(id),
        options_(options),
        sink_(sink),
        values_(source, sink, options.acknowledged),
        missing_(schema, options.limits, missing) {}

  // Called after the last value.
  void finish() {
    add_constants(nullptr);
    const std::string& timestamp = schema_.mapping().timestamp_field();
    if (timestamp.empty() || timestamps_ == 1 || options_.acknowledged || options_.only_library_texts) return;
    throw failed_to_parse(ErrorCode::kIllegalArgument,
                          "documents must contain a single-valued timestamp field '" + timestamp + "' of date type");
  }

  // `path` has its old value again when this returns. `known` is the object at the path, or null.
  void object(const simdjson::dom::object& value, std::string& path, size_t depth, const ObjectDef* known = nullptr) {
    const DepthGuard guard("the document");
    if (depth > options_.limits.depth) throw too_deep("field");
    CancellationScope::spend(value.size() + 1);
    if (!options_.acknowledged) reject_duplicate_names(value);
    for (auto [key, child] : value) {
      size_t length = path.size();
      try {
        // A mapped member is found by its key, which saves checking the name and building the path of a field.
        const Members::Member* direct = known == nullptr ? nullptr : known->members.find(key);
        if (direct != nullptr && direct->field != nullptr && !child.is_object()) {
          field_values(*direct->field, child);
          continue;
        }
        std::string_view name = direct != nullptr ? key : checked_name(key);
        if (path.empty() && name == "_doc_count") {
          doc_count(child);
          continue;
        }
        if (path.empty() && name.front() == '_') reject_metadata(name, child);
        if (length > 0) path += '.';
        path += name;
        if (direct == nullptr && name.find('.') != std::string_view::npos) {
          check_parents(path);
          reject_nested_parents(path, name);
        }
        if (direct != nullptr && direct->object != nullptr)
          object_values(*direct->object, path, child, depth, 0);
        else
          member(path, child, depth, 0);
      } catch (const Error& error) {
        // An acknowledged document skips a value that does not fit. Lack of memory must not drop a valid value.
        if (!options_.acknowledged || error.code() == ErrorCode::kCircuitBreaking) throw;
      }
      path.resize(length);
    }
  }

 private:
  void add_constants(const NestedDef* level) {
    for (const FieldDef* field : schema_.constants()) {
      if (field->nested == level) values_.add_null(*field);
    }
  }

  // A repeated name is an error, because it is not clear which value counts.
  void reject_duplicate_names(const simdjson::dom::object& value) {
    if (value.size() < 2) return;
    auto bit_of = [](std::string_view key) {
      return uint64_t{1} << (key.empty() ? 0 : (key.size() * 5 + key.front() + key.back() * 3u) % 64);
    };
    uint64_t seen = 0, repeated_bits = 0;  // of a cheap hash, which mostly shows that all names differ
    for (auto [key, child] : value) {
      repeated_bits |= seen & bit_of(key);
      seen |= bit_of(key);
    }
    if (repeated_bits == 0) return;
    std::vector<std::string_view>& names = names_;
    names.clear();
    for (auto [key, child] : value) {
      if ((repeated_bits & bit_of(key)) != 0) names.push_back(key);
    }
    // Any order makes equal names adjacent, and lengths are cheaper to compare than bytes.
    std::ranges::sort(names, {}, [](std::string_view name) { return std::pair(name.size(), name); });
    auto repeated = std::adjacent_find(names.begin(), names.end());
    if (repeated == names.end()) return;
    throw failed_to_parse(ErrorCode::kJsonParse, "Duplicate field '" + std::string(*repeated) + "'");
  }

  Error malformed_value(const std::string& field, const std::string& type, const element& value) const {
    return Error(ErrorCode::kMapperParsing, "failed to parse field [" + field + "] of type [" + type +
                                                "] in document with id '" + std::string(id_) +
                                                "'. Preview of field's value: '" + ValueParser::preview(value) + "'");
  }

  void reject_metadata(std::string_view name, const element& value) const {
    if (!is_metadata(name)) return;
    const std::string field(name);
    throw Error(ErrorCode::kMapperParsing, malformed_value(field, field, value).what(),
                Error(ErrorCode::kMapperParsing, "Field [" + field +
                                                     "] is a metadata field and cannot be added inside a document. Use "
                                                     "the index API request parameters."));
  }

  void doc_count(const element& value) {
    std::optional<Number> number;
    if (value.is_number()) number = parse_number(simdjson::minify(value));
    int64_t count = 0;
    if (number && number->kind == Number::Kind::kLong)
      count = number->integer;
    else if (number && number->real == std::trunc(number->real) && number->real < 0x1p63)
      count = to_long(number->real);
    if (count > 0) {
      sink_.doc_count(count);
      return;
    }
    throw Error(ErrorCode::kMapperParsing, malformed_value("_doc_count", "_doc_count", value).what(),
                Error(ErrorCode::kIllegalArgument, std::string("Field [_doc_count] must be a positive integer.")));
  }

  Error too_deep(const char* what) const {
    return failed_to_parse(ErrorCode::kParsing, std::string("The depth of the ") + what +
                                                    " has exceeded the allowed limit of [" +
                                                    std::to_string(options_.limits.depth) +
                                                    "]. This limit can be set by changing the "
                                                    "[index.mapping.depth.limit] index level setting.");
  }

  static bool is_empty_array(const element& value) {
    return value.is_array() && value.get_array().value_unsafe().size() == 0;
  }

  static bool takes_object(const FieldDef& field) {
    return field.type == v1::GEO_POINT || field.type == v1::GEO_SHAPE || field.type == v1::COMPLETION ||
           field.type == v1::FLAT_OBJECT || field.type == v1::RANK_FEATURES || field.type == v1::PERCOLATOR ||
           field.is_range() || field.join != nullptr;
  }

  // The arrays of points and of completions contain neither arrays nor nulls.
  static bool is_malformed_item(const FieldDef& field, const element& item) {
    return (item.is_array() || item.is_null()) &&
           (field.type == v1::COMPLETION || (field.type == v1::GEO_POINT && !ValueParser::is_position(item)));
  }

  bool is_flat(std::string_view path) const { return schema_.object(schema_.owner(path))->is_flat; }

  void member(std::string& path, const element& value, size_t depth, size_t arrays) {
    const FieldDef* field = schema_.find(path);
    if (field != nullptr && value.is_object() && !takes_object(*field) && is_flat(path)) {
      object(value.get_object().value_unsafe(), path, depth + 1);
      return;
    }
    if (field != nullptr && field->name == path) return field_values(*field, value);
    if (field != nullptr && !is_empty_array(value))
      throw failed_to_parse(ErrorCode::kIllegalArgument, "Cannot write to a field alias [" + path + "].");
    const ObjectDef* known = schema_.object(path);
    if (known == nullptr)
      unmapped(path, value, depth, arrays);
    else
      object_values(*known, path, value, depth, arrays);
  }

  void field_values(const FieldDef& field, const element& value) {
    values(field, value);
    if (field.type == v1::GEO_POINT && !field.multi_fields.empty()) add_geohashes(field, value);
  }

  void object_values(const ObjectDef& known, std::string& path, const element& value, size_t depth, size_t arrays) {
    if (!known.enabled || value.is_null()) return;
    if (value.is_array()) {
      each(path, value, depth, arrays);
    } else if (value.is_object()) {
      if (known.nested != nullptr && known.nested->path == path)
        nested_object(known, value, path, depth);
      else
        object(value.get_object().value_unsafe(), path, depth + 1, &known);
    } else {
      throw Error(ErrorCode::kMapperParsing, "object mapping for [" + path + "] tried to parse field [" + path +
                                                 "] as object, but found a concrete value");
    }
  }

  void nested_object(const ObjectDef& known, const element& value, std::string& path, size_t depth) {
    if (nested_documents_++ == options_.max_nested)
      throw Error(ErrorCode::kMapperParsing, "The number of nested documents has exceeded the allowed limit of [" +
                                                 std::to_string(options_.max_nested) +
                                                 "]. This limit can be set by changing the "
                                                 "[index.mapping.nested_objects.limit] index level setting.");
    sink_.begin_nested(*known.nested);
    // Ends the nested document after an error too, because the walk of an acknowledged document continues.
    struct Scope {
      FieldSink& sink;
      ~Scope() { sink.end_nested(); }
    } scope{sink_};
    if (FeatureLevelScope::allows_version_1_1()) add_constants(known.nested);
    object(value.get_object().value_unsafe(), path, depth + 1, &known);
  }

  void each(std::string& path, const element& value, size_t depth, size_t arrays) {
    if (arrays == options_.limits.depth) throw too_deep("nested array field");
    // A named variable, because the loop does not keep a temporary alive.
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (element item : items) member(path, item, depth, arrays + 1);
  }

  // Handles a path that is not in the mapping. The `dynamic` setting of the innermost mapped object above it applies.
  void unmapped(std::string& path, const element& value, size_t depth, size_t arrays) {
    if (schema_.mapping().derived().contains(path)) throw malformed_value(path, "derived", value);
    const std::string_view owner = schema_.owner(path);
    const ObjectDef* object_above = schema_.object(owner);
    if (object_above->is_flat && object_above->enabled && value.is_object()) {
      object(value.get_object().value_unsafe(), path, depth + 1);
      return;
    }
    const v1::Dynamic dynamic = object_above->dynamic;
    if (!object_above->enabled || dynamic == v1::DYNAMIC_FALSE || options_.leave_unmapped) return;
    if (dynamic == v1::DYNAMIC_STRICT) reject_strict("strict", path, owner);
    if (value.is_array()) {
      each(path, value, depth, arrays);
      return;
    }
    check_blank(path);
    bool needs_template = dynamic == v1::DYNAMIC_STRICT_ALLOW_TEMPLATES || dynamic == v1::DYNAMIC_FALSE_ALLOW_TEMPLATES;
    if (needs_template && !missing_.has_template(path, value)) {
      if (dynamic == v1::DYNAMIC_STRICT_ALLOW_TEMPLATES) reject_strict("strict_allow_templates", path, owner);
      return;
    }
    if (missing_.infer(path, value)) object(value.get_object().value_unsafe(), path, depth + 1);
  }

  // Throws if a parent of the path is a field, because fields cannot contain fields.
  void check_parents(const std::string& path) const {
    if (is_flat(path)) return;
    int levels = 0;
    for (size_t dot = path.find('.'); dot != std::string::npos && ++levels <= kMaxMappedLevels;
         dot = path.find('.', dot + 1)) {
      std::string above = path.substr(0, dot);
      const FieldDef* field = schema_.find(above);
      if (field == nullptr) continue;
      throw Error(ErrorCode::kMapperParsing, "Could not dynamically add mapping for field [" + path +
                                                 "]. Existing mapping for [" + above +
                                                 "] must be of type object but found [" +
                                                 (field->name == above ? field->type_name() : "alias") + "].");
    }
  }

  // A dotted name opens no nested document on its way, so its value would belong to a document of the wrong level.
  void reject_nested_parents(std::string_view path, std::string_view name) const {
    if (schema_.nested().empty()) return;
    int levels = 0;
    for (size_t dot = path.find('.', path.size() - name.size());
         dot != std::string::npos && ++levels <= kMaxMappedLevels; dot = path.find('.', dot + 1)) {
      const ObjectDef* above = schema_.object(path.substr(0, dot));
      if (above == nullptr || above->nested == nullptr || above->nested->path.size() != dot) continue;
      throw Error(ErrorCode::kMapperParsing,
                  "Cannot add a value for field [" + std::string(name) +
                      "] since one of the intermediate objects is mapped as a nested object: [" + above->nested->path +
                      "]");
    }
  }

  [[noreturn]] static void reject_strict(const char* dynamic, const std::string& path, std::string_view within) {
    size_t begin = within.empty() ? 0 : within.size() + 1;
    throw Error(ErrorCode::kStrictDynamicMapping,
                std::string("mapping set to ") + dynamic + ", dynamic introduction of [" +
                    path.substr(begin, path.find('.', begin) - begin) + "] within [" +
                    (within.empty() ? "_doc" : std::string(within)) + "] is not allowed");
  }

  // Adds all values in the object, at any depth.
  void flat_object(const FieldDef& field, const element& value, const std::string& path) {
    const DepthGuard guard("the document");
    if (value.is_null()) return;
    if (value.is_array()) {
      const simdjson::dom::array items = value.get_array().value_unsafe();
      for (element item : items) flat_object(field, item, path);
    } else if (value.is_object()) {
      const simdjson::dom::object members = value.get_object().value_unsafe();
      for (auto [name, member] : members)
        flat_object(field, member, path.empty() ? std::string(name) : path + "." + std::string(name));
    } else if (path.empty()) {
      throw Error(
          ErrorCode::kMapperParsing, malformed_value(field.name, field.type_name(), value).what(),
          Error(ErrorCode::kParsing, "a flat_object must be an object, but was " + ValueParser::preview(value)));
    } else {
      values_.add_flat(field, path, value);
    }
  }

  // Takes the next query of the field, which the coordinator has parsed. Arrays are transparent.
  void percolator_query(const FieldDef& field, const element& value) {
    const DepthGuard guard("the document");
    if (options_.index_query == nullptr) return;
    if (value.is_array()) {
      const simdjson::dom::array items = value.get_array().value_unsafe();
      for (element item : items) percolator_query(field, item);
      return;
    }
    const auto& queries = *options_.percolator_queries;
    while (next_query_ < queries.size() && queries[next_query_].field() != field.name) ++next_query_;
    try {
      if (next_query_ == queries.size())
        throw Error(ErrorCode::kIllegalState,
                    "the coordinator did not know yet that [" + field.name + "] is a percolator field, try again");
      options_.index_query(schema_, field, queries[next_query_++].query(), sink_);
    } catch (const Error& error) {
      if (error.code() == ErrorCode::kCircuitBreaking) throw;
      if (!options_.acknowledged) throw Error(ErrorCode::kMapperParsing, "failed to parse", error);
      sink_.ignored(field);
    }
  }

  // An object with a number for each feature, or an array of such objects.
  void features(const FieldDef& field, const element& value) {
    const DepthGuard guard("the document");
    if (value.is_array()) {
      const simdjson::dom::array items = value.get_array().value_unsafe();
      for (element item : items) features(field, item);
      return;
    }
    try {
      if (!options_.acknowledged && value.is_object()) reject_duplicate_names(value.get_object().value_unsafe());
      values_.add(field, value);
    } catch (const Error& error) {
      throw Error(ErrorCode::kMapperParsing, "failed to parse", error);
    }
  }

  void values(const FieldDef& field, const element& value) {
    if (field.type == v1::PERCOLATOR) {
      percolator_query(field, value);
      return;
    }
    if (field.type == v1::RANK_FEATURES) {
      features(field, value);
      return;
    }
    if (field.vector || (field.type == v1::GEO_SHAPE && !field.doc_values)) {  // an array is one value
      single(field, value);
      return;
    }
    if (field.type == v1::FLAT_OBJECT) {
      flat_object(field, value, "");
      return;
    }
    if (value.is_array() && !(field.type == v1::GEO_POINT && ValueParser::is_position(value))) {
      const DepthGuard guard("the document");
      const simdjson::dom::array items = value.get_array().value_unsafe();
      if (field.type == v1::COMPLETION) sink_.exists(field);
      for (element item : items) {
        if (!is_malformed_item(field, item))
          values(field, item);
        else if (!field.ignore_malformed)
          throw Error(ErrorCode::kMapperParsing, malformed_value(field.name, field.type_name(), item).what(),
                      Error(field.type == v1::COMPLETION ? ErrorCode::kParsing : ErrorCode::kParse,
                            field.type_name() + " expected"));
      }
      return;
    }
    if (value.is_object() && !takes_object(field)) {
      if (!field.ignore_malformed) throw malformed_value(field.name, field.type_name(), value);
      return;
    }
    with_multi_fields(field, value);
    if (field.type == v1::GEO_SHAPE) return;
    for (const std::string& target : field.copy_to) copy(target, value);
  }

  // The multi-fields of a geo_shape have no values. For those of a geo_point, see add_geohashes.
  void with_multi_fields(const FieldDef& field, const element& value) {
    single(field, value);
    if (field.multi_fields.empty() || field.type == v1::GEO_SHAPE || field.type == v1::GEO_POINT) return;
    const DepthGuard guard("the mapping");
    for (const FieldDef* sub : field.multi_fields) with_multi_fields(*sub, value);
  }

  // As in OpenSearch, the value of the multi-fields of a geo_point is its geohash, or a list of several in brackets.
  void add_geohashes(const FieldDef& field, const element& value) {
    std::string hashes = ValueParser::geohashes(value, field.ignore_z_value);
    if (hashes.empty()) return;
    if (hashes.size() > kMaxGeohash) hashes = "[" + hashes + "]";
    simdjson::dom::parser parser;
    const element text = parser.parse("\"" + hashes + "\"");
    for (const FieldDef* sub : field.multi_fields) single(*sub, text);
  }

  static void check_constant(const FieldDef& field, const element& value) {
    const std::string& constant = field.null_value->string_value();
    std::string text = value.is_string() ? std::string(value.get_string().value_unsafe()) : simdjson::minify(value);
    if (value.is_null() || text == constant) return;
    throw Error(ErrorCode::kIllegalArgument,
                "constant keyword field [" + field.name + "] must have a value of [" + constant + "]");
  }

  void copy(const std::string& target, const element& value) {
    // A copied object may reach fields with their own copy_to, also the same one again.
    if (std::exchange(is_copying_, true)) return;
    const struct End {
      bool& is_copying;
      ~End() { is_copying = false; }
    } end{is_copying_};
    CancellationScope::spend(target.size());
    const FieldDef* field = schema_.find(target);
    if (field != nullptr && field->name == target) {
      with_multi_fields(*field, value);
      return;
    }
    if (field != nullptr)
      throw failed_to_parse(ErrorCode::kIllegalArgument, "Cannot copy to a field alias [" + target + "].");
    if (schema_.object(target) != nullptr)
      throw Error(ErrorCode::kIllegalArgument, "Cannot copy to field [" + target + "] since it is mapped as an object");
    std::string path(checked_name(target));
    reject_metadata(path, value);
    check_parents(path);
    unmapped(path, value, 1, 0);
  }

  void join(const FieldDef& field, const element& value) {
    if (&field != field.join->field)
      throw Error(ErrorCode::kMapperParsing, "Field [" + field.name + "] is defined more than once");
    if (std::exchange(has_join_value_, true))
      throw Error(ErrorCode::kIllegalArgument,
                  "DocValuesField \"" + field.name +
                      "\" appears more than once in this document (only one value is allowed per field)");
    try {
      add_join_value(*field.join, value, id_, options_.has_routing, sink_);
    } catch (const Error& error) {
      throw failed_to_parse(error.code(), error.what());
    }
  }

  void single(const FieldDef& field, const element& value) {
    if (options_.only_field != nullptr && options_.only_field != &field) return;
    if (field.join != nullptr) {
      join(field, value);
      return;
    }
    try {
      if (options_.only_library_texts) {
        if (field.library_analyzer() != nullptr && value.is_string())
          sink_.text(field, value.get_string().value_unsafe());
      } else if (field.constant) {
        check_constant(field, value);
      } else if (!value.is_null()) {
        values_.add(field, value);
        if (field.is_date() && field.name == schema_.mapping().timestamp_field()) ++timestamps_;
      } else if (field.null_value) {
        values_.add_null(field);
      }
    } catch (const Error& error) {
      if (error.code() == ErrorCode::kCircuitBreaking) throw;
      if (field.ignore_malformed) {
        sink_.ignored(field);
        return;
      }
      if (field.type == v1::GEO_SHAPE)
        throw Error(ErrorCode::kMapperParsing, "failed to parse field [" + field.name + "] of type [geo_shape]", error);
      throw Error(ErrorCode::kMapperParsing, malformed_value(field.name, field.type_name(), value).what(), error);
    }
  }

  const Schema& schema_;
  std::string_view id_;
  const ParseOptions& options_;
  FieldSink& sink_;
  ValueParser values_;
  MissingFields missing_;
  std::vector<std::string_view> names_;  // of one object
  size_t nested_documents_ = 0;
  size_t timestamps_ = 0;  // values in the timestamp field
  bool has_join_value_ = false, is_copying_ = false;
  int next_query_ = 0;  // in options_.percolator_queries
};

}  // namespace

void DocumentParser::parse(const Schema& schema, std::string_view id, std::string_view source,
                           const ParseOptions& options, FieldSink& sink, v1::IndexMapping& missing) {
  element document;
  auto error = parser_.parse(source).get(document);
  if (error) {
    throw Error(ErrorCode::kMapperParsing, std::string("failed to parse: ") + simdjson::error_message(error));
  }
  if (!parser_.is_portable() && !options.acknowledged)
    throw Error(ErrorCode::kMapperParsing, "failed to parse: a comment or a number is malformed");
  if (!document.is_object()) throw Error(ErrorCode::kMapperParsing, "failed to parse: a document has to be an object");
  const ObjectDef* root = schema.object("");
  if (!root->enabled) return;
  std::string path;
  DocumentWalker walker(schema, parser_, id, options, sink, missing);
  walker.object(document.get_object().value_unsafe(), path, 1, root);
  walker.finish();
}

}  // namespace diagon
