#include <unicode/uchar.h>

#include <algorithm>
#include <set>

#include "analysis/components.h"
#include "analysis/standard_tokenizer.h"
#include "base/error.h"
#include "base/utf8.h"

namespace diagon {
namespace {

// Emits runs of characters that the predicate accepts. Runs longer than max_token_length UTF-16 units are split.
class CharTokenizer final : public Tokenizer {
 public:
  CharTokenizer(bool (*takes)(char32_t), bool lowercase, size_t max_token_length)
      : takes_(takes), lowercase_(lowercase), max_token_length_(max_token_length) {}

  void tokenize(std::string_view text, TokenStream& out) const override {
    size_t at = 0, start = 0, length = 0;
    bool inside = false;
    while (at <= text.size()) {
      char32_t c = 0;
      size_t next = at == text.size() ? at + 1 : decode_utf8(text, at, c);
      bool taken = at < text.size() && takes_(c);
      if (taken && !inside) {
        start = at;
        length = 0;
      }
      length += c > 0xFFFF ? 2 : 1;
      bool full = taken && length >= max_token_length_;
      if (full || (!taken && inside)) emit(text, start, full ? next : at, out);
      inside = taken && !full;
      at = next;
    }
  }

 private:
  void emit(std::string_view text, size_t start, size_t end, TokenStream& out) const {
    out.add(text, start, end, "word");
    if (!lowercase_) return;
    std::string_view& token = out[out.size() - 1].text;
    token = out.keep(map_code_points(token, u_tolower));
  }

  bool (*takes_)(char32_t);
  bool lowercase_;
  size_t max_token_length_;
};

class KeywordTokenizer final : public Tokenizer {
 public:
  void tokenize(std::string_view text, TokenStream& out) const override { out.add(text, 0, text.size(), "word"); }
};

// A set of character classes and single characters.
class CharacterSet {
 public:
  // An empty list of classes accepts every character.
  static CharacterSet of_classes(const std::vector<std::string>& names, const std::string& custom) {
    CharacterSet set;
    set.mask_ = names.empty() ? UINT32_MAX : 0;
    for (const std::string& name : names) {
      if (name == "letter")
        set.mask_ |= U_GC_L_MASK;
      else if (name == "digit")
        set.mask_ |= U_GC_ND_MASK;
      else if (name == "whitespace")
        set.white_ = true;
      else if (name == "punctuation")
        set.mask_ |= U_GC_P_MASK;
      else if (name == "symbol")
        set.mask_ |= U_GC_S_MASK;
      else if (name == "custom")
        set.add_each(custom);
      else
        throw Error(ErrorCode::kIllegalArgument,
                    "Unknown token type: '" + name +
                        "', must be one of [custom, digit, letter, punctuation, symbol, whitespace]");
    }
    return set;
  }
  // The syntax of char_group: names of classes, single characters, and escapes for newline, tab, return and form feed.
  static CharacterSet of_group(const std::vector<std::string>& items) {
    CharacterSet set;
    for (const std::string& item : items) {
      char32_t c = 0;
      if (item == "\\n")
        set.characters_.insert('\n');
      else if (item == "\\t")
        set.characters_.insert('\t');
      else if (item == "\\r")
        set.characters_.insert('\r');
      else if (item == "\\f")
        set.characters_.insert('\f');
      else if (!item.empty() && decode_utf8(item, 0, c) == item.size())
        set.characters_.insert(c);
      else {
        CharacterSet named = of_classes({item}, "");
        set.mask_ |= named.mask_;
        set.white_ |= named.white_;
      }
    }
    return set;
  }

  bool contains(char32_t c) const {
    auto point = static_cast<UChar32>(c);
    return (U_GET_GC_MASK(point) & mask_) != 0 || (white_ && u_isUWhiteSpace(point) != 0) || characters_.contains(c);
  }

 private:
  void add_each(const std::string& text) {
    for (size_t at = 0; at < text.size();) {
      char32_t c;
      at = decode_utf8(text, at, c);
      characters_.insert(c);
    }
  }

  uint32_t mask_ = 0;  // general categories
  bool white_ = false;
  std::set<char32_t> characters_;
};

// Splits at the characters of a set. Tokens longer than max_token_length UTF-16 units are split.
class CharGroupTokenizer final : public Tokenizer {
 public:
  CharGroupTokenizer(CharacterSet separators, size_t max_token_length)
      : separators_(std::move(separators)), max_token_length_(max_token_length) {}

  void tokenize(std::string_view text, TokenStream& out) const override {
    size_t start = 0, length = 0;
    for (size_t at = 0; at < text.size();) {
      char32_t c;
      size_t next = decode_utf8(text, at, c);
      const bool separator = separators_.contains(c);
      length += c > 0xFFFF ? 2 : 1;
      if (separator || length >= max_token_length_) {
        size_t end = separator ? at : next;
        if (end > start) out.add(text, start, end, "word");
        start = next;
        length = 0;
      }
      at = next;
    }
    if (text.size() > start) out.add(text, start, text.size(), "word");
  }

 private:
  CharacterSet separators_;
  size_t max_token_length_;
};

// Emits all substrings of min to max characters. With `edge`, only those at the start.
class NgramTokenizer final : public Tokenizer {
 public:
  NgramTokenizer(size_t min, size_t max, bool edge, CharacterSet takes)
      : min_(min), max_(max), edge_(edge), takes_(std::move(takes)) {}

  void tokenize(std::string_view text, TokenStream& out) const override {
    std::vector<size_t> bounds;
    for (size_t at = 0; at <= text.size();) {
      char32_t c = 0;
      size_t next = at == text.size() ? at + 1 : decode_utf8(text, at, c);
      if (at < text.size() && takes_.contains(c)) {
        bounds.push_back(at);
      } else {
        bounds.push_back(at);
        emit(text, bounds, out);
        bounds.clear();
      }
      at = next;
    }
  }

 private:
  void emit(std::string_view text, const std::vector<size_t>& bounds, TokenStream& out) const {
    size_t count = bounds.size() - 1;
    for (size_t first = 0; first < (edge_ ? std::min<size_t>(1, count) : count); ++first) {
      for (size_t length = min_; length <= max_ && first + length <= count; ++length) {
        out.add_overlapping(text, bounds[first], bounds[first + length], "word");
      }
    }
  }

  size_t min_, max_;
  bool edge_;
  CharacterSet takes_;
};

// Emits the path a/b/c as a, a/b and a/b/c. In reverse, as a/b/c, b/c and c.
class PathTokenizer final : public Tokenizer {
 public:
  explicit PathTokenizer(const ComponentParameters& parameters)
      : delimiter_(character(parameters, "delimiter", '/')),
        replacement_(character(parameters, "replacement", delimiter_)),
        skip_(static_cast<size_t>(std::max<int64_t>(0, parameters.number("skip", 0)))),
        reverse_(parameters.flag("reverse", false)) {
    parameters.number("buffer_size", 0);  // accepted, but not needed
  }

  void tokenize(std::string_view text, TokenStream& out) const override {
    std::string_view shown = text;
    if (replacement_ != delimiter_) {
      std::string replaced(text);
      std::replace(replaced.begin(), replaced.end(), delimiter_, replacement_);
      shown = out.keep(replaced);
    }
    std::vector<size_t> bounds;  // the offsets where parts begin, and the end
    if (reverse_) bounds.push_back(0);
    for (size_t at = 0; at < text.size(); ++at) {
      if (text[at] == delimiter_ && (reverse_ || at > 0)) bounds.push_back(reverse_ ? at + 1 : at);
    }
    if (bounds.empty() || bounds.back() < text.size()) bounds.push_back(text.size());
    if (text.empty() || skip_ >= bounds.size()) return;
    // Skips the first parts, or in reverse the last ones.
    const size_t first = skip_ == 0 ? 0 : bounds[skip_ - 1], last = bounds[bounds.size() - 1 - skip_];
    for (size_t i = reverse_ ? 0 : skip_; i + (reverse_ ? skip_ + 1 : 0) < bounds.size(); ++i)
      out.add_overlapping(shown, reverse_ ? bounds[i] : first, reverse_ ? last : bounds[i], "word");
  }

 private:
  static char character(const ComponentParameters& parameters, const char* name, char fallback) {
    std::string text = parameters.text(name, std::string(1, fallback));
    if (text.size() != 1 || static_cast<unsigned char>(text[0]) >= 0x80)
      throw Error(ErrorCode::kIllegalArgument, std::string(name) + " can only be a one char value of ASCII");
    return text[0];
  }

  char delimiter_, replacement_;
  size_t skip_;  // number of parts
  bool reverse_;
};

bool is_letter(char32_t c) { return u_isalpha(static_cast<UChar32>(c)) != 0; }
bool is_not_white(char32_t c) { return u_isUWhiteSpace(static_cast<UChar32>(c)) == 0; }

constexpr int64_t kMaxTokenLength = 255;

size_t max_token_length(const ComponentParameters& parameters) {
  int64_t longest = parameters.number("max_token_length", kMaxTokenLength);
  if (longest < 1 || longest > 1024 * 1024) {
    throw Error(ErrorCode::kIllegalArgument,
                "maxTokenLength must be greater than 0 and less than 1048576 passed: " + std::to_string(longest));
  }
  return static_cast<size_t>(longest);
}

std::shared_ptr<const Tokenizer> make_ngram_tokenizer(bool edge, const ComponentParameters& parameters) {
  auto min = parameters.number("min_gram", 1), max = parameters.number("max_gram", 2);
  if (min < 1 || max < min) {
    throw Error(ErrorCode::kIllegalArgument, "min_gram and max_gram must be positive and in order, got [" +
                                                 std::to_string(min) + "] and [" + std::to_string(max) + "]");
  }
  if (!edge) parameters.check_ngram_diff(max - min, "Tokenizer");
  CharacterSet takes =
      CharacterSet::of_classes(parameters.list("token_chars"), parameters.text("custom_token_chars", ""));
  return std::make_shared<NgramTokenizer>(static_cast<size_t>(min), static_cast<size_t>(max), edge, std::move(takes));
}

}  // namespace

std::shared_ptr<const Tokenizer> make_tokenizer(const std::string& type, const ComponentParameters& parameters) {
  if (type == "standard") return std::make_shared<StandardTokenizer>(max_token_length(parameters));
  if (type == "keyword") {
    parameters.number("buffer_size", 0);  // accepted, but not needed
    return std::make_shared<KeywordTokenizer>();
  }
  if (type == "whitespace") return std::make_shared<CharTokenizer>(is_not_white, false, max_token_length(parameters));
  if (type == "letter") return std::make_shared<CharTokenizer>(is_letter, false, kMaxTokenLength);
  if (type == "lowercase") return std::make_shared<CharTokenizer>(is_letter, true, kMaxTokenLength);
  if (type == "ngram" || type == "nGram") return make_ngram_tokenizer(false, parameters);
  if (type == "edge_ngram" || type == "edgeNGram") return make_ngram_tokenizer(true, parameters);
  if (type == "pattern") return make_pattern_tokenizer(parameters);
  if (type == "char_group")
    return std::make_shared<CharGroupTokenizer>(CharacterSet::of_group(parameters.list("tokenize_on_chars")),
                                                max_token_length(parameters));
  if (type == "path_hierarchy") return std::make_shared<PathTokenizer>(parameters);
  return nullptr;
}

}  // namespace diagon
