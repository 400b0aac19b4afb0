#include "mapping/completion_contexts.h"

#include <algorithm>

#include "base/error.h"
#include "mapping/completion.h"
#include "mapping/value_parser.h"
#include "values/geohash.h"

namespace diagon {
namespace {

using simdjson::dom::element;

std::string category(const element& value) {
  if (value.is_string()) return std::string(value.get_string().value_unsafe());
  if (value.is_number() || value.is_bool()) return simdjson::minify(value);
  throw Error(ErrorCode::kParsing,
              std::string("contexts must be a string, number or boolean or a list of string, number or boolean, but "
                          "was [") +
                  ValueParser::token_name(value) + "]");
}

std::string place(const v1::CompletionContext& definition, const element& value) {
  GeoPoint point = ValueParser::point(value, true);
  check_point(point, "geo context");
  return geohash(encode_point(point), definition.precision());
}

}  // namespace

char context_byte(size_t definition) noexcept {
  return static_cast<char>(Completion::kFirstContext + static_cast<int>(definition));
}

void check_context(std::string_view context) {
  if (const size_t at = context.find(Completion::kContextEnd); at != std::string_view::npos)
    reject_argument("Illegal value [" + std::string(context.substr(1)) + "] UTF-16 codepoint [0x1d] at position " +
                    std::to_string(at) + " is a reserved character");
}

size_t find_context(const FieldDef& field, std::string_view name) {
  std::vector<std::string> names;
  for (size_t i = 0; i < field.contexts.size(); ++i) {
    if (field.contexts[i].name() == name) return i;
    names.push_back(field.contexts[i].name());
  }
  std::sort(names.begin(), names.end());
  std::string list;
  for (const std::string& each : names) list += (list.empty() ? "" : ", ") + each;
  throw Error(ErrorCode::kIllegalArgument,
              "Unknown context name [" + std::string(name) + "], must be one of [" + list + "]");
}

std::string context_of(const v1::CompletionContext& definition, const FieldDef& source, int64_t value) {
  if (definition.geo()) return geohash(value, definition.precision());
  if (source.type == v1::BOOLEAN) return value != 0 ? "T" : "F";
  throw Error(ErrorCode::kIllegalArgument,
              "Failed to parse context field [" + definition.path() + "], only keyword and text fields are accepted");
}

std::vector<std::string> parse_contexts(const FieldDef& field, const element& contexts) {
  if (field.contexts.empty())
    throw Error(ErrorCode::kIllegalArgument, "contexts field is not supported for field: [" + field.name + "]");
  if (!contexts.is_object())
    throw Error(ErrorCode::kIllegalArgument, std::string("contexts must be an object or an array , but was [") +
                                                 ValueParser::token_name(contexts) + "]");
  std::vector<std::string> found;
  const simdjson::dom::object members = contexts.get_object().value_unsafe();
  for (auto [name, value] : members) {
    size_t number = find_context(field, name);
    const v1::CompletionContext& definition = field.contexts[number];
    auto add = [&](std::string_view text) { found.push_back(context_byte(number) + std::string(text)); };
    if (definition.geo() && value.is_string()) {  // a geohash
      add(value.get_string().value_unsafe().substr(0, definition.precision()));
    } else if (value.is_array() && !(definition.geo() && ValueParser::is_position(value))) {
      const simdjson::dom::array items = value.get_array().value_unsafe();
      for (element item : items) add(definition.geo() ? place(definition, item) : category(item));
    } else {
      add(definition.geo() ? place(definition, value) : category(value));
    }
  }
  return found;
}

}  // namespace diagon
