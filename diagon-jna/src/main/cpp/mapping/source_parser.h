#pragma once

#include <simdjson.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// Parses the JSON of documents as leniently as OpenSearch. It also takes what simdjson refuses: comments, numbers of
// any size, and unpaired surrogates, which become U+FFFD. Reuses its memory. Not thread-safe.
class SourceParser {
 public:
  using Json = simdjson::dom::element;

  // The next call invalidates the result, even if it fails. A later use would read any memory.
  simdjson::simdjson_result<Json> parse(std::string_view source);

  // Whether clients read the last document as this parser does. Responses have its bytes as they are. False for a
  // comment that is not UTF-8, that a carriage return would end or that has no end, and for a malformed number out of
  // range.
  bool is_portable() const noexcept { return is_portable_; }

  // A string without its quotes, a number as the document spells it, or else the JSON of a value of the last document.
  std::string text(const Json& value) const;

 private:
  using Identity = std::array<size_t, sizeof(Json) / sizeof(size_t)>;  // an element is a position in a document
  void add_spellings(const Json& value, size_t& at) const;

  simdjson::dom::parser parser_;
  std::string padded_;
  Json root_;
  bool is_portable_ = true;
  // Of all numbers, by ascending position. Filled at the first need.
  mutable std::vector<std::pair<Identity, std::string_view>> spellings_;
};

// Stands in the parsed document for a number beyond the range of a double.
inline constexpr double kNumberOutOfRange = 1e308;

}  // namespace diagon
