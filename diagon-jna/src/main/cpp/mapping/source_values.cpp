#include "mapping/source_values.h"

#include <algorithm>

#include "base/depth_guard.h"
#include "base/error.h"

namespace diagon {
namespace {

void collect(const SourceParser& source, simdjson::dom::element element, std::string_view path,
             std::vector<std::string>& out) {
  const DepthGuard guard("the document");
  switch (element.type()) {
    case simdjson::dom::element_type::ARRAY:
      for (simdjson::dom::element child : simdjson::dom::array(element)) collect(source, child, path, out);
      return;
    case simdjson::dom::element_type::OBJECT:
      if (path.empty()) return;
      for (simdjson::dom::key_value_pair member : simdjson::dom::object(element)) {
        if (member.key == path)
          collect(source, member.value, "", out);
        else if (path.size() > member.key.size() && path.starts_with(member.key) && path[member.key.size()] == '.') {
          collect(source, member.value, path.substr(member.key.size() + 1), out);
        }
      }
      return;
    case simdjson::dom::element_type::NULL_VALUE: return;
    default:
      if (path.empty()) out.push_back(source.text(element));
  }
}

}  // namespace

std::string source_path(const Schema& schema, const FieldDef& field) {
  for (const auto& [name, parent] : schema.fields()) {
    if (std::find(parent.multi_fields.begin(), parent.multi_fields.end(), &field) != parent.multi_fields.end())
      return name;
  }
  return field.name;
}

void SourceValues::parse(std::string_view source) {
  if (parser_.parse(source).get(root_) != simdjson::SUCCESS) {
    throw Error(ErrorCode::kJsonParse, "cannot highlight a document because its _source is not valid JSON");
  }
}

std::vector<std::string> SourceValues::at(std::string_view path) const {
  std::vector<std::string> out;
  collect(parser_, root_, path, out);
  return out;
}

}  // namespace diagon
