#include <algorithm>
#include <unordered_map>

#include "analysis/components.h"
#include "base/error.h"
#include "base/utf8.h"

namespace diagon {
namespace {

// Builds a text, and records the original offset of each byte.
class OffsetBuilder {
 public:
  void copy(std::string_view text, size_t from, size_t to) {
    for (size_t i = from; i < to; ++i) put(text[i], i);
  }
  void put(std::string_view bytes, size_t from) {
    if (out_.size() + bytes.size() > AnalysisLimits::kFilteredBytes)
      AnalysisLimits::exceeded("bytes of replaced text", AnalysisLimits::kFilteredBytes);
    for (char c : bytes) put(c, from);
  }
  void finish(std::string& text, std::vector<uint32_t>& origin) {
    origin_.push_back(static_cast<uint32_t>(text.size()));
    text = std::move(out_);
    origin = std::move(origin_);
  }

 private:
  void put(char c, size_t from) {
    out_ += c;
    origin_.push_back(static_cast<uint32_t>(from));
  }
  std::string out_;
  std::vector<uint32_t> origin_;
};

// Replaces keys of a mapping in the text. If several keys match, the longest one wins.
class MappingCharFilter final : public CharFilter {
 public:
  explicit MappingCharFilter(const std::vector<std::string>& rules) {
    for (const auto& rule : rules) {
      size_t arrow = rule.find("=>");
      if (arrow == std::string::npos)
        throw Error(ErrorCode::kIllegalArgument,
                    "Invalid Mapping Rule : [" + rule + "]. Only rules of the form " + "[key => value] are allowed.");
      add(trim(rule.substr(0, arrow)), trim(rule.substr(arrow + 2)));
    }
  }

  void apply(std::string& text, std::vector<uint32_t>& origin) const override {
    OffsetBuilder out;
    for (size_t at = 0; at < text.size();) {
      const std::string* found = nullptr;
      size_t length = 0;
      uint32_t node = 0;
      for (size_t i = at; i < text.size(); ++i) {
        auto next = next_.find(edge(node, text[i]));
        if (next == next_.end()) break;
        node = next->second;
        if (auto value = values_.find(node); value != values_.end()) {
          found = &value->second;
          length = i + 1 - at;
        }
      }
      if (found == nullptr) {
        out.copy(text, at, at + 1);
        ++at;
      } else {
        out.put(*found, at);
        at += length;
      }
    }
    out.finish(text, origin);
  }

 private:
  static uint64_t edge(uint32_t node, char c) { return uint64_t{node} << 8 | static_cast<uint8_t>(c); }
  void add(const std::string& key, const std::string& value) {
    constexpr size_t kMaxKeyBytes = 255;  // each byte of a text may be compared with so many
    if (key.size() > kMaxKeyBytes)
      reject_argument("the key of a mapping rule has more than [" + std::to_string(kMaxKeyBytes) + "] bytes");
    if (key.empty()) return;
    uint32_t node = 0;
    for (char c : key) node = next_.try_emplace(edge(node, c), static_cast<uint32_t>(next_.size() + 1)).first->second;
    values_.try_emplace(node, value);
  }
  static std::string trim(const std::string& text) {
    size_t first = text.find_first_not_of(' '), last = text.find_last_not_of(' ');
    return first == std::string::npos ? "" : text.substr(first, last - first + 1);
  }

  // The keys as a trie: maps a node and a byte to the next node. 0 is the root.
  std::unordered_map<uint64_t, uint32_t> next_;
  std::unordered_map<uint32_t, std::string> values_;
};

// Removes tags and decodes the common entities. Replaces block-level tags by line breaks.
class HtmlStripCharFilter final : public CharFilter {
 public:
  void apply(std::string& text, std::vector<uint32_t>& origin) const override {
    OffsetBuilder out;
    // Without a tag end after an opening bracket, there is no need to search for one. A text full of "<" is therefore
    // read only once.
    const size_t last_tag_end = text.rfind('>'), last_comment_end = text.rfind("-->");
    auto end_of = [&](size_t at) {
      bool comment = text.compare(at, 4, "<!--") == 0;
      size_t last = comment ? last_comment_end : last_tag_end;
      return last == std::string::npos || last < at ? std::string::npos : text.find(comment ? "-->" : ">", at);
    };
    for (size_t at = 0; at < text.size();) {
      size_t end = 0;
      if (text[at] == '<' && at + 1 < text.size() &&
          (std::isalpha(static_cast<unsigned char>(text[at + 1])) || text[at + 1] == '/' || text[at + 1] == '!') &&
          (end = end_of(at)) != std::string::npos) {
        end += text.compare(at, 4, "<!--") == 0 ? 3 : 1;
        if (is_block(std::string_view(text).substr(at, end - at))) out.put("\n", at);
        at = end;
      } else if (text[at] == '&' && (end = std::string_view(text).substr(at, 11).find(';')) != std::string::npos) {
        end += at;
        std::string decoded = entity(std::string_view(text).substr(at + 1, end - at - 1));
        if (decoded.empty()) {
          out.copy(text, at, at + 1);
          ++at;
        } else {
          out.put(decoded, at);
          at = end + 1;
        }
      } else {
        out.copy(text, at, at + 1);
        ++at;
      }
    }
    out.finish(text, origin);
  }

 private:
  static bool is_block(std::string_view tag) {
    size_t start = tag.size() > 1 && tag[1] == '/' ? 2 : 1, end = start;
    std::string name;
    while (end < tag.size() && std::isalnum(static_cast<unsigned char>(tag[end])))
      name += static_cast<char>(std::tolower(static_cast<unsigned char>(tag[end++])));
    static const std::vector<std::string> blocks = {"p",  "br", "div",        "li",  "ul", "ol",      "table",
                                                    "tr", "td", "th",         "h1",  "h2", "h3",      "h4",
                                                    "h5", "h6", "blockquote", "pre", "hr", "section", "article"};
    return std::find(blocks.begin(), blocks.end(), name) != blocks.end();
  }
  static std::string entity(std::string_view name) {
    static const std::pair<std::string_view, std::string_view> names[] = {{"amp", "&"},   {"lt", "<"},   {"gt", ">"},
                                                                          {"quot", "\""}, {"apos", "'"}, {"nbsp", " "}};
    for (const auto& [known, text] : names) {
      if (known == name) return std::string(text);
    }
    if (name.size() < 2 || name[0] != '#') return "";
    bool hex = name[1] == 'x' || name[1] == 'X';
    char32_t value = 0;
    for (char c : name.substr(hex ? 2 : 1)) {
      int digit = c >= '0' && c <= '9'                                  ? c - '0'
                  : hex && std::isxdigit(static_cast<unsigned char>(c)) ? std::tolower(c) - 'a' + 10
                                                                        : -1;
      if (digit < 0) return "";
      value = value * (hex ? 16 : 10) + static_cast<char32_t>(digit);
    }
    if (value == 0 || value > 0x10FFFF) return "";
    std::string out;
    append_utf8(out, value);
    return out;
  }
};

}  // namespace

std::shared_ptr<const CharFilter> make_char_filter(const std::string& type, const ComponentParameters& parameters) {
  if (type == "html_strip") return std::make_shared<HtmlStripCharFilter>();
  if (type == "mapping") {
    if (!parameters.has("mappings"))
      throw Error(ErrorCode::kIllegalArgument,
                  "mapping requires either `mappings` or `mappings_path` to be configured");
    return std::make_shared<MappingCharFilter>(parameters.list("mappings"));
  }
  if (type == "pattern_replace") return make_pattern_replace_char_filter(parameters);
  return nullptr;
}

}  // namespace diagon
