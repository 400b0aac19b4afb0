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

}  // namespace

class SourceFiltering::Filter {
 public:
  Filter(const v1::SourceFilter& filter, bool keeps_places)
      : includes_(filter.includes()), excludes_(filter.excludes()), keeps_places_(keeps_places) {}

  std::string apply(std::string_view source, const std::string& path) {
    const element document = parser_.parse(source);
    if (!path.empty() && excludes_.matches(path)) return "{}";
    path_ = path;
    out_.clear();
    add(document, includes_.empty() || (!path.empty() && includes_.matches(path)));
    return out_;
  }

 private:
  // Appends what is kept of the value at path_, and returns whether there is anything. `included`: an include pattern
  // matches the value itself.
  bool add(const element& value, bool included) {
    if (!value.is_object() && !value.is_array()) {
      if (included) add_scalar(value);
      return included;
    }
    const DepthGuard guard("the document");
    const size_t begin = out_.size();
    value.is_object() ? add_members(value, included) : add_items(value, included);
    return included || out_.size() - begin > 2;
  }

  void add_scalar(const element& value) {
    auto is_plain = [](char c) { return static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\'; };
    if (std::string_view text; value.get(text) == simdjson::SUCCESS && std::ranges::all_of(text, is_plain))
      ((out_ += '"') += text) += '"';
    else
      out_ += value.is_number() ? parser_.text(value) : simdjson::minify(value);
  }

  void add_members(const simdjson::dom::object& members, bool included) {
    const size_t begin = (out_ += '{').size(), length = path_.size();
    for (auto [name, value] : members) {
      (length == 0 ? path_ : path_ += '.') += name;
      const bool is_included = included || includes_.matches(path_);
      if ((is_included || value.is_object() || value.is_array()) && !excludes_.matches(path_)) {
        const size_t before = out_.size();
        append_member_name(name, before == begin ? out_ : out_ += ',');
        if (!add(value, is_included)) out_.resize(before);
      }
      path_.resize(length);
    }
    out_ += '}';
  }

  void add_items(const simdjson::dom::array& items, bool included) {
    const size_t begin = (out_ += '[').size();
    for (element item : items) {
      const size_t before = out_.size(), start = (before == begin ? out_ : out_ += ',').size();
      const bool has_any = add(item, included) || (keeps_places_ && item.is_object());
      const std::string_view kept = std::string_view(out_).substr(start);
      // As in OpenSearch, an array loses the objects and arrays that the filter has emptied.
      if (!has_any || (!keeps_places_ && (kept == "{}" || kept == "[]") && simdjson::minify(item) != kept))
        out_.resize(before);
    }
    out_ += ']';
  }

  const PathPatterns includes_, excludes_;
  const bool keeps_places_;
  SourceParser parser_;
  std::string path_, out_;
};

SourceFiltering::SourceFiltering(const v1::SourceFilter& filter, bool keeps_places)
    : filter_(std::make_unique<Filter>(filter, keeps_places)) {}
SourceFiltering::~SourceFiltering() = default;

std::string SourceFiltering::apply(std::string_view source, const std::string& path) {
  return filter_->apply(source, path);
}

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

}  // namespace diagon
