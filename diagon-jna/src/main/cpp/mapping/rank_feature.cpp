#include <bit>
#include <cmath>
#include <limits>

#include "base/error.h"
#include "mapping/value_parser.h"

namespace diagon {

void ValueParser::feature(const FieldDef& field, std::string_view name, const Json& value) {
  std::string text = value.is_string() ? std::string(value.get_string().value_unsafe()) : simdjson::minify(value);
  auto number = number_in_text(field, text);
  if (!number) throw Error(ErrorCode::kNumberFormat, "For input string: \"" + text + "\"");
  auto feature = static_cast<float>(number->as_double());
  if (!field.positive_score_impact) feature = 1 / feature;
  constexpr float kLeast = std::numeric_limits<float>::min();
  if (!std::isfinite(feature) || feature < kLeast) {
    std::string seen = ", got: " + float_text(feature) + " for feature " + std::string(name) + " on field " +
                       (field.type == v1::RANK_FEATURE ? "_feature" : field.name);
    throw Error(ErrorCode::kIllegalArgument,
                !std::isfinite(feature)
                    ? "featureValue must be finite" + seen
                    : "featureValue must be a positive normal float" + seen +
                          " which is less than the minimum positive normal float: " + float_text(kLeast));
  }
  // The term frequency holds the exponent and 8 bits of the mantissa, so frequencies sort like the values.
  if (sink_.feature(field, name, std::bit_cast<uint32_t>(feature) >> 15)) return;
  throw Error(ErrorCode::kIllegalArgument,
              field.type == v1::RANK_FEATURE
                  ? "[rank_feature] fields do not support indexing multiple values for the same field [" + field.name +
                        "] in the same document"
                  : "[rank_features] fields do not support indexing multiple values for the same rank feature [" +
                        field.name + "." + std::string(name) + "] in the same document");
}

void ValueParser::features(const FieldDef& field, const Json& value) {
  if (!value.is_object())
    throw Error(ErrorCode::kIllegalArgument,
                std::string("[rank_features] fields must be json objects, expected a START_OBJECT but got: ") +
                    token_name(value));
  const simdjson::dom::object members = value.get_object().value_unsafe();
  for (auto [name, member] : members) {
    if (member.is_null()) continue;
    if (!member.is_number() && !member.is_string())
      throw Error(ErrorCode::kIllegalArgument,
                  std::string("[rank_features] fields take hashes that map a feature to a strictly positive float, but "
                              "got unexpected token ") +
                      token_name(member));
    if (name.size() > kMaxTermBytes) fail_immense_term(field);
    feature(field, name, member);
  }
}

}  // namespace diagon
