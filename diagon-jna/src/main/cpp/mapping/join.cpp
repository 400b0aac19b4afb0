#include "mapping/join.h"

#include <optional>
#include <string>

#include "base/depth_guard.h"
#include "base/error.h"

namespace diagon {
namespace {

using simdjson::dom::element;

struct JoinValue {
  std::optional<std::string> name, parent;
};

void read_member(std::string_view member, const element& value, const std::string& field, JoinValue& out) {
  const DepthGuard guard("the document");
  if (value.is_array()) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (element item : items) read_member(member, item, field, out);
  } else if (value.is_string() && member == "name") {
    out.name = value.get_string().value_unsafe();
  } else if (value.is_string() && member == "parent") {
    out.parent = value.get_string().value_unsafe();
  } else if (value.is_number() && member == "parent") {
    out.parent = simdjson::minify(value);
  } else if (!value.is_null() && !value.is_bool()) {
    throw Error(ErrorCode::kIllegalArgument,
                "unknown field name [" + std::string(member) + "] in join field [" + field + "]");
  }
}

JoinValue read_join_value(const element& value, const std::string& field) {
  JoinValue read;
  if (value.is_string()) {
    read.name = value.get_string().value_unsafe();
  } else if (value.is_object()) {
    const simdjson::dom::object members = value.get_object().value_unsafe();
    for (auto [member, content] : members) read_member(member, content, field, read);
  } else {
    throw Error(ErrorCode::kIllegalState, "[" + field + "] expected START_OBJECT or VALUE_STRING");
  }
  return read;
}

}  // namespace

void add_join_value(const JoinDef& join, const element& value, std::string_view id, bool has_routing, FieldSink& sink) {
  const FieldDef& field = *join.field;
  auto [name, parent] = read_join_value(value, field.name);
  const JoinDef::Relation* as_parent = name ? join.of_parent(*name) : nullptr;
  const JoinDef::Relation* as_child = name ? join.of_child(*name) : nullptr;
  if (as_parent == nullptr && as_child == nullptr)
    throw Error(ErrorCode::kIllegalArgument,
                "unknown join name [" + name.value_or("null") + "] for field [" + field.name + "]");
  if (as_child != nullptr) {
    if (!parent) throw Error(ErrorCode::kIllegalArgument, "[parent] is missing for join field [" + field.name + "]");
    if (!has_routing)
      throw Error(ErrorCode::kIllegalArgument, "[routing] is missing for join field [" + field.name + "]");
    if (as_child == as_parent)
      throw Error(ErrorCode::kIllegalArgument, "[" + *name + "] cannot be its own parent in [" + field.name + "]");
    if (parent->size() > kMaxTermBytes) fail_immense_term(*as_child->parent_id);
    sink.term(*as_child->parent_id, *parent);
  }
  if (as_parent != nullptr) sink.term(*as_parent->parent_id, id);
  sink.term(field, *name);
}

}  // namespace diagon
