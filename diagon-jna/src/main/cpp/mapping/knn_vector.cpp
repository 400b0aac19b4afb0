#include <vector>

#include "base/error.h"
#include "mapping/value_parser.h"

namespace diagon {
namespace {

float float_of(const ValueParser::Json& value) {
  double number = 0;
  if (value.is_string()) {
    const std::string text(value.get_string().value_unsafe());
    const auto parsed = parse_number(text);
    if (!parsed) throw Error(ErrorCode::kNumberFormat, "For input string: \"" + text + "\"");
    number = parsed->as_double();
  } else if (value.get(number) != simdjson::SUCCESS) {
    throw Error(ErrorCode::kJsonParse, std::string("Current token (") + ValueParser::token_name(value) +
                                           ") not numeric, can not use numeric value accessors");
  }
  return static_cast<float>(number);
}

}  // namespace

void ValueParser::vector(const FieldDef& field, const Json& value) {
  const VectorType& type = *field.vector;
  std::vector<float> values;
  values.reserve(type.values());
  if (value.is_array()) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (Json item : items) values.push_back(float_of(item));
  } else if (value.is_number()) {
    values.push_back(float_of(value));
  }
  if (values.size() != type.values()) {
    throw Error(
        ErrorCode::kIllegalArgument,
        std::string(type.is_binary()
                        ? "The dimension of the binary vector must be 8 times the length of the provided vector."
                        : "Vector dimension mismatch.") +
            " Expected: " + std::to_string(type.dimension) +
            ", Given: " + std::to_string(values.size() * (type.is_binary() ? 8 : 1)));
  }
  sink_.term(field, encode_vector(type, values));
}

}  // namespace diagon
