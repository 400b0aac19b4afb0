#include "mapping/source_parser.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "base/depth_guard.h"
#include "values/number.h"

namespace diagon {
namespace {

bool begins_number(char c) { return c == '-' || (c >= '0' && c <= '9'); }

// Returns the string, comment, number or other character at a position, and moves behind it.
std::string_view next_lexeme(std::string_view json, size_t& at) {
  size_t end = at + 1;
  if (json[at] == '"') {
    while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2 : 1;
    ++end;
  } else if (json.substr(at, 2) == "//") {
    end = json.find('\n', at);
  } else if (json.substr(at, 2) == "/*") {
    const size_t close = json.find("*/", at + 2);
    end = close == std::string_view::npos ? close : close + 2;
  } else if (begins_number(json[at])) {
    end = json.find_first_not_of("0123456789+-.eE", at);
  }
  std::string_view lexeme = json.substr(at, end - at);
  at += lexeme.size();
  return lexeme;
}

// The UTF-16 code unit that the text begins with as \uXXXX; 0 if it does not.
uint32_t escaped_unit(std::string_view text) {
  uint32_t unit = 0;
  if (text.size() < 6 || !text.starts_with("\\u")) return 0;
  return std::from_chars(text.data() + 2, text.data() + 6, unit, 16).ptr == text.data() + 6 ? unit : 0;
}

void append_paired(std::string_view string, std::string& out) {
  while (!string.empty()) {
    const uint32_t half = escaped_unit(string) & 0xFC00;
    size_t length = string[0] == '\\' ? 2 : 1;
    if (half == 0xD800 && (escaped_unit(string.substr(6)) & 0xFC00) == 0xDC00) {
      out += string.substr(0, length = 12);
    } else if (half == 0xD800 || half == 0xDC00) {
      out += "\\ufffd";
      length = 6;
    } else {
      out += string.substr(0, length);
    }
    string.remove_prefix(std::min(length, string.size()));
  }
}

void append_in_range(std::string_view number, std::string& out) {
  double real;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), real);
  if (error == std::errc::result_out_of_range && end == number.data() + number.size()) {
    out += std::abs(std::strtod(std::string(number).c_str(), nullptr)) < 1 ? "0.0" : "1e308";
    return;
  }
  out += number;
  auto parsed = parse_number(number);
  // simdjson rejects an integer beyond 64 bits. With an exponent, it parses the number as a double.
  if (parsed && parsed->kind == Number::Kind::kDouble && number.find_first_of(".eE") == std::string_view::npos)
    out += "e0";
}

// Whether all digits of a number are where JSON has them.
bool is_json_number(std::string_view number) {
  if (number.starts_with('-')) number.remove_prefix(1);
  auto is_digit = [&](size_t at) { return at < number.size() && number[at] >= '0' && number[at] <= '9'; };
  const size_t point = number.find('.');
  return is_digit(0) && !(number[0] == '0' && is_digit(1)) && (point == std::string_view::npos || is_digit(point + 1));
}

bool is_portable_lexeme(std::string_view lexeme) {
  if (begins_number(lexeme[0])) return is_json_number(lexeme);
  if (lexeme.starts_with("//") && lexeme.find('\r') < lexeme.size() - 1) return false;
  return lexeme[0] != '/' || simdjson::validate_utf8(lexeme.data(), lexeme.size());
}

// The result has as many numbers as the original, in the same order.
std::string to_strict_json(std::string_view json, bool& is_portable) {
  std::string strict;
  for (size_t at = 0; at < json.size();) {
    std::string_view lexeme = next_lexeme(json, at);
    is_portable &= is_portable_lexeme(lexeme) && !(at == json.size() && lexeme.starts_with("//"));
    if (lexeme[0] == '"')
      append_paired(lexeme, strict);
    else if (begins_number(lexeme[0]))
      append_in_range(lexeme, strict);
    else if (lexeme.starts_with("//") || (lexeme.size() >= 4 && lexeme.ends_with("*/")))
      strict += ' ';
    else
      strict += lexeme;
  }
  return strict;
}

}  // namespace

simdjson::simdjson_result<SourceParser::Json> SourceParser::parse(std::string_view source) {
  spellings_.clear();
  is_portable_ = true;
  padded_.reserve(source.size() + simdjson::SIMDJSON_PADDING);
  padded_.assign(source);
  auto parsed = parser_.parse(padded_.data(), padded_.size(), false);
  // The rewrite costs a pass and a copy, so it runs only after simdjson rejects the source.
  if (parsed.error() && parsed.error() != simdjson::MEMALLOC) {
    const std::string strict = to_strict_json(source, is_portable_);
    parsed = parser_.parse(strict.data(), strict.size());
  }
  if (parsed.error() == simdjson::MEMALLOC) {  // callers take an error for a malformed source
    parser_ = simdjson::dom::parser();
    throw std::bad_alloc();
  }
  if (!parsed.error()) root_ = parsed.value_unsafe();
  return parsed;
}

void SourceParser::add_spellings(const Json& value, size_t& at) const {
  const DepthGuard guard("the document");
  if (value.is_array()) {
    for (Json item : simdjson::dom::array(value)) add_spellings(item, at);
  } else if (value.is_object()) {
    for (auto member : simdjson::dom::object(value)) add_spellings(member.value, at);
  } else if (value.is_number()) {
    std::string_view lexeme;
    while (at < padded_.size() && !begins_number((lexeme = next_lexeme(padded_, at))[0])) {
    }
    spellings_.emplace_back(std::bit_cast<Identity>(value), lexeme);
  }
}

std::string SourceParser::text(const Json& value) const {
  if (value.is_string()) return std::string(value.get_string().value_unsafe());
  // Parsing loses the spelling of doubles (1.50) and of -0. Only these need another scan of the source.
  const bool may_be_negative_zero = value.is_int64() && value.get_int64().value_unsafe() == 0;
  if (value.type() != simdjson::dom::element_type::DOUBLE && !may_be_negative_zero) return simdjson::minify(value);
  if (size_t at = 0; spellings_.empty()) add_spellings(root_, at);
  const auto identity = std::bit_cast<Identity>(value);
  const auto found = std::ranges::partition_point(spellings_, [&](const auto& each) { return each.first < identity; });
  return found == spellings_.end() || found->first != identity ? simdjson::minify(value) : std::string(found->second);
}

}  // namespace diagon
