#include "mapping/source_values.h"

#include <algorithm>

#include "base/depth_guard.h"
#include "base/error.h"
#include "values/number.h"

namespace diagon {
namespace {

// `paths` are relative to the element. The empty one selects the element itself.
template <typename Found>
void collect_at(simdjson::dom::element element, const std::vector<std::string_view>& paths, uint32_t arrays,
                const Found& found) {
  const DepthGuard guard("the document");
  if (element.is_array()) {
    for (simdjson::dom::element child : simdjson::dom::array(element)) collect_at(child, paths, arrays + 1, found);
  } else if (element.is_object()) {
    for (auto [key, member] : simdjson::dom::object(element)) {
      std::vector<std::string_view> below;
      for (std::string_view path : paths) {
        if (!path.empty() && path.starts_with(key) && (path.size() == key.size() || path[key.size()] == '.'))
          below.push_back(path.substr(std::min(path.size(), key.size() + 1)));
      }
      if (!below.empty()) collect_at(member, below, arrays, found);
    }
  } else if (std::ranges::count(paths, "") > 0) {
    found(element, arrays);
  }
}

bool is_included(const NestedDef* nested, const NestedDef* level) {
  for (; nested != nullptr && nested != level; nested = nested->outer) {
    if (nested->include_in_root && level == nullptr) return true;
    if (!nested->include_in_parent) break;
  }
  return nested == level;
}

}  // namespace

std::string source_path(const FieldDef& field) { return field.parent == nullptr ? field.name : field.parent->name; }

std::vector<std::string> stored_value_paths(const Schema& schema, const FieldDef& field, const NestedDef* level) {
  std::vector<std::string> paths;
  if (!is_included(field.nested, level)) return paths;
  auto add = [&](const FieldDef* origin) {
    if (schema.object(schema.owner(origin->name))->enabled) paths.push_back(origin->name);
  };
  add(&field.outermost());
  std::ranges::for_each(field.outermost().copied_from, add);
  return paths;
}

void SourceValues::parse(std::string_view source) {
  if (parser_.parse(source).get(root_) != simdjson::SUCCESS) {
    throw Error(ErrorCode::kJsonParse, "cannot highlight a document because its _source is not valid JSON");
  }
}

std::vector<std::string> SourceValues::at(std::span<const std::string> paths,
                                          const std::optional<v1::Value>& null_value, bool by_depth) const {
  std::vector<std::pair<uint32_t, std::string>> found;
  collect_at(root_, {paths.begin(), paths.end()}, 0, [&](simdjson::dom::element value, uint32_t arrays) {
    if (!value.is_null() || null_value)
      found.emplace_back(arrays, value.is_null() ? text_of(*null_value) : parser_.text(value));
  });
  if (by_depth) std::ranges::stable_sort(found, {}, [](const auto& each) { return each.first; });
  std::vector<std::string> out;
  for (auto& [arrays, text] : found) out.push_back(std::move(text));
  return out;
}

}  // namespace diagon
