#include "query/nested_objects.h"

#include "base/depth_guard.h"

#include <algorithm>

namespace diagon {
namespace {

using simdjson::dom::element;

// Adds the objects at a path that may go through arrays, in the order of the document.
void add_objects(const element& value, std::string_view path, std::vector<element>& out) {
  const DepthGuard guard("the document");
  if (value.is_array()) {
    const simdjson::dom::array items = value.get_array().value_unsafe();
    for (element item : items) add_objects(item, path, out);
  } else if (value.is_object() && path.empty()) {
    out.push_back(value);
  } else if (value.is_object()) {
    const simdjson::dom::object members = value.get_object().value_unsafe();
    for (auto [name, member] : members) {
      if (name == path)
        add_objects(member, "", out);
      else if (path.size() > name.size() && path.starts_with(name) && path[name.size()] == '.')
        add_objects(member, path.substr(name.size() + 1), out);
    }
  }
}

}  // namespace

NestedObjects::NestedObjects(const QueryContext& context) : snapshot_(context.snapshot) {
  for (const NestedDef* at = context.nested; at != nullptr; at = at->outer) levels_.insert(levels_.begin(), at);
}

void NestedObjects::identify(size_t segment, uint32_t doc, v1::FetchedDocument& out) const {
  for (size_t i = 0; i < levels_.size(); ++i) out.add_nested();
  for (size_t i = levels_.size(); i-- > 0;) {
    const std::string& path = levels_[i]->path;
    const SegmentReader& level = snapshot_.nested(path)->segment(segment);
    const uint32_t parent = level.parents()[doc];
    v1::NestedIdentity& identity = *out.mutable_nested(static_cast<int>(i));
    identity.set_field(i == 0 ? path : path.substr(levels_[i - 1]->path.size() + 1));
    identity.set_offset(doc - level.nested_starts()[parent]);
    doc = parent;
  }
}

std::string NestedObjects::read(const std::string& source, const v1::FetchedDocument& identified) {
  if (source.empty()) return "";
  if (source != source_) {  // nested documents of the same document often follow each other
    source_.clear();        // a failed parse has overwritten the strings of root_
    if (parser_.parse(source).get(root_) != simdjson::SUCCESS) return "";
    source_ = source;
  }
  element at = root_;
  for (const v1::NestedIdentity& identity : identified.nested()) {
    std::vector<element> objects;
    add_objects(at, identity.field(), objects);
    if (identity.offset() >= objects.size()) return "";
    at = objects[identity.offset()];
  }
  return simdjson::minify(at);
}

std::string NestedObjects::with_path(const std::string& object) const {
  return object.empty() ? "" : "{\"" + levels_.back()->path + "\":" + object + "}";
}

}  // namespace diagon
