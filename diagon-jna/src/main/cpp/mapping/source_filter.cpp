#include "mapping/source_filter.h"

#include <simdjson.h>

#include <algorithm>
#include <cmath>

#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "base/error.h"
#include "mapping/schema.h"
#include "mapping/source_parser.h"
#include "values/number.h"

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
      if (each.find('*') < each.size() - 1) steps_per_char_ += each.size();
    }
    std::ranges::sort(names_);
  }

  bool empty() const noexcept { return names_.empty() && wildcards_.empty(); }
  // The comparisons that each character of a path may cost.
  uint64_t steps_per_char() const noexcept { return steps_per_char_; }
  // Whether a pattern matches the path, or its part before a dot.
  bool matches(std::string_view path) const {
    for (size_t dot = path.find('.'); !names_.empty(); dot = path.find('.', dot + 1)) {
      CancellationScope::spend(std::min(dot, path.size()));
      if (std::ranges::binary_search(names_, path.substr(0, dot))) return true;
      if (dot == std::string_view::npos) break;
    }
    return std::ranges::any_of(wildcards_, [path](const std::string& each) { return matches_wildcard(each, path); });
  }

 private:
  std::vector<std::string_view> names_;
  std::vector<std::string> wildcards_;
  uint64_t steps_per_char_ = 0;
};

}  // namespace

class SourceFiltering::Filter {
 public:
  Filter(const v1::SourceFilter& filter, Use use)
      : includes_(filter.includes()), excludes_(filter.excludes()), use_(use) {}

  std::string apply(std::string_view source, const std::string& path) {
    const element document = parser_.parse(source);
    if (!path.empty() && excludes_.matches(path)) return "{}";
    constexpr uint64_t kFreeSteps = 100'000'000, kStepsPerByte = 2000;  // as in the coordinator
    steps_left_ = use_ == Use::kResponse ? kFreeSteps + kStepsPerByte * source.size() : UINT64_MAX;
    path_ = path;
    out_.clear();
    add(document, includes_.empty() || (!path.empty() && includes_.matches(path)));
    return out_;
  }

 private:
  // Appends the filtered value at path_. Returns false if the filter drops it. `included`: an include pattern matches
  // the value itself.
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
      out_ += value.is_number() ? number_text(value) : simdjson::minify(value);
  }

  std::string number_text(const element& value) const {
    if (use_ != Use::kResponse) return parser_.text(value);
    if (value.type() != simdjson::dom::element_type::DOUBLE) return simdjson::minify(value);
    const double real = value.get_double().value_unsafe();
    if (std::abs(real) >= 0x1p63) {  // it may be an integer beyond 64 bits, or beyond the range of a double
      std::string text = parser_.text(value);
      if (real == kNumberOutOfRange || text.find_first_of(".eE") == std::string::npos) return text;
    }
    return double_text(real);
  }

  void add_members(const simdjson::dom::object& members, bool included) {
    const size_t begin = (out_ += '{').size(), length = path_.size();
    for (auto [name, value] : members) {
      (length == 0 ? path_ : path_ += '.') += name;
      const uint64_t steps = path_.size() * (includes_.steps_per_char() + excludes_.steps_per_char());
      if (steps > steps_left_) reject_argument("the patterns of [_source] are too many or too long for the document");
      steps_left_ -= steps;
      CancellationScope::spend(steps + path_.size());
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
    const bool keeps_places = use_ == Use::kStoredFields;
    const size_t begin = (out_ += '[').size();
    for (element item : items) {
      const size_t before = out_.size(), start = (before == begin ? out_ : out_ += ',').size();
      const bool has_any = add(item, included) || (keeps_places && item.is_object());
      const std::string_view kept = std::string_view(out_).substr(start);
      // As in OpenSearch, an array loses the objects and arrays that the filter has emptied.
      if (!has_any || (!keeps_places && (kept == "{}" || kept == "[]") && simdjson::minify(item) != kept))
        out_.resize(before);
    }
    out_ += ']';
  }

  const PathPatterns includes_, excludes_;
  const Use use_;
  uint64_t steps_left_ = 0;
  SourceParser parser_;
  std::string path_, out_;
};

SourceFiltering::SourceFiltering(const v1::SourceFilter& filter, Use use)
    : filter_(std::make_unique<Filter>(filter, use)) {}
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
