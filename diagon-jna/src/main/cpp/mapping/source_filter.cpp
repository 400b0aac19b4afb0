#include "mapping/source_filter.h"

#include <simdjson.h>

#include <algorithm>

#include "base/depth_guard.h"
#include "mapping/schema.h"
#include "mapping/source_parser.h"

namespace diagon {
namespace {

using simdjson::dom::element;

// The includes or excludes of a filter. The stored fields of a mapping make thousands of names, so these are sorted.
class PathPatterns {
 public:
  explicit PathPatterns(const google::protobuf::RepeatedPtrField<std::string>& patterns) {
    for (const std::string& each : patterns) {
      if (each.find('*') == std::string::npos)
        names_.push_back(each);
      else
        wildcards_.insert(wildcards_.end(), {each, each + ".*"});
    }
    std::ranges::sort(names_);
  }

  bool empty() const noexcept { return names_.empty() && wildcards_.empty(); }
  // Whether a pattern matches the path, or its part before a dot.
  bool matches(std::string_view path) const {
    for (size_t dot = path.find('.'); !names_.empty(); dot = path.find('.', dot + 1)) {
      if (std::ranges::binary_search(names_, path.substr(0, dot))) return true;
      if (dot == std::string_view::npos) break;
    }
    return std::ranges::any_of(wildcards_, [path](const std::string& each) { return matches_wildcard(each, path); });
  }

 private:
  std::vector<std::string_view> names_;
  std::vector<std::string> wildcards_;
};

class Filter {
 public:
  Filter(const SourceParser& source, const v1::SourceFilter& filter, bool keeps_places)
      : source_(source), includes_(filter.includes()), excludes_(filter.excludes()), keeps_places_(keeps_places) {}

  // Appends the part of the object at the path that is kept; empty: the document.
  void part(const simdjson::dom::object& members, const std::string& path, std::string& out) const {
    if (!path.empty() && excludes_.matches(path)) {
      out = "{}";
      return;
    }
    const bool included = includes_.empty() || (!path.empty() && includes_.matches(path));
    object(members, path, included, out);
  }

  // Appends the members that are kept, without those that are empty because of the filter. `included`: an include
  // pattern matches the object itself.
  void object(const simdjson::dom::object& members, const std::string& path, bool included, std::string& out) const {
    out += '{';
    const size_t begin = out.size();
    for (auto [name, value] : members) {
      std::string full = path.empty() ? std::string(name) : path + "." + std::string(name);
      if (excludes_.matches(full)) continue;
      std::string kept;
      if (!add(value, full, included || includes_.matches(full), kept)) continue;
      if (out.size() > begin) out += ',';
      append_member_name(name, out);
      out += kept;
    }
    out += '}';
  }

 private:
  // Returns whether anything is kept.
  bool add(const element& value, const std::string& path, bool included, std::string& out) const {
    const DepthGuard guard("the document");
    if (value.is_object()) {
      object(value.get_object().value_unsafe(), path, included, out);
      return included || out != "{}";
    }
    if (value.is_array()) {
      const simdjson::dom::array items = value.get_array().value_unsafe();
      out += '[';
      for (element item : items) {
        std::string kept;
        if (!add(item, path, included, kept) && !(keeps_places_ && item.is_object())) continue;
        // As in OpenSearch, an array loses the objects and arrays that the filter has emptied.
        if (!keeps_places_ && (kept == "{}" || kept == "[]") && simdjson::minify(item) != kept) continue;
        if (out.size() > 1) out += ',';
        out += kept;
      }
      out += ']';
      return included || out != "[]";
    }
    if (included) out += value.is_number() ? source_.text(value) : simdjson::minify(value);
    return included;
  }

  const SourceParser& source_;
  const PathPatterns includes_, excludes_;
  const bool keeps_places_;
};

}  // namespace

void append_member_name(std::string_view name, std::string& out) {
  out += '"';
  for (char c : name) {
    if (static_cast<unsigned char>(c) < 0x20) {
      constexpr char kHex[] = "0123456789abcdef";
      out += {'\\', 'u', '0', '0', kHex[c >> 4], kHex[c & 15]};
      continue;
    }
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  out += "\":";
}

std::string filter_source(std::string_view source, const v1::SourceFilter& filter, const std::string& path,
                          bool keeps_places) {
  SourceParser parser;
  std::string kept;
  const element document = parser.parse(source);
  Filter(parser, filter, keeps_places).part(document.get_object().value_unsafe(), path, kept);
  return kept;
}

}  // namespace diagon
