#include "analysis/filters.h"

#include <unicode/uchar.h>

#include <utility>

#include "base/utf8.h"

namespace diagon {

const StopWords& english_stop_words() {
  static const StopWords words = {"a",    "an",   "and",  "are",  "as",   "at",    "be",   "but",   "by",
                                  "for",  "if",   "in",   "into", "is",   "it",    "no",   "not",   "of",
                                  "on",   "or",   "such", "that", "the",  "their", "then", "there", "these",
                                  "they", "this", "to",   "was",  "will", "with"};
  return words;
}

std::optional<std::string> lower_case_of(std::string_view text) {
  bool is_known = true;
  std::string lower = map_code_points(text, [&](UChar32 c) {
    // New emoji are the most common unknown characters, and have no case.
    is_known &= u_charType(c) != U_UNASSIGNED || u_hasBinaryProperty(c, UCHAR_EXTENDED_PICTOGRAPHIC);
    return u_tolower(c);
  });
  return is_known ? std::optional(std::move(lower)) : std::nullopt;
}

bool make_lower_case(TokenStream& tokens) {
  if (tokens.lower_ascii()) return true;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (is_ascii(tokens[i].text)) continue;
    const std::optional<std::string> lower = lower_case_of(tokens[i].text);
    if (!lower) return false;
    if (*lower != tokens[i].text) tokens[i].text = tokens.keep(*lower);
  }
  return true;
}

bool remove_stop_words(TokenStream& tokens, const StopWords& words) {
  size_t kept = 0;
  uint32_t gap = 0;
  for (size_t i = 0; i < tokens.size(); ++i) {
    gap += tokens[i].position_increment;
    if (words.contains(tokens[i].text)) continue;
    tokens[kept] = tokens[i];
    tokens[kept++].position_increment = std::exchange(gap, 0);
  }
  tokens.truncate(kept);
  tokens.final_increment += gap;
  return true;
}

bool remove_possessives(TokenStream& tokens) {
  for (size_t i = 0; i < tokens.size(); ++i) {
    std::string_view& text = tokens[i].text;
    if (!text.ends_with('s') && !text.ends_with('S')) continue;
    const std::string_view rest = text.substr(0, text.size() - 1);
    for (std::string_view quote : {"'", "\u2019", "\uFF07"}) {
      if (rest.ends_with(quote)) text = rest.substr(0, rest.size() - quote.size());
    }
  }
  return true;
}

bool make_edge_ngrams(TokenStream& tokens, uint32_t min, uint32_t max) {
  TokenList grams;
  uint32_t gap = 0;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    gap += token.position_increment;
    char32_t c;
    for (size_t end = 0, length = 1; end < token.text.size() && length <= max; ++length) {
      end = decode_utf8(token.text, end, c);
      if (length < min) continue;
      grams.count_overlap(end);
      Token& gram = grams.add() = token;
      gram.text = token.text.substr(0, end);
      gram.position_increment = std::exchange(gap, 0);
    }
  }
  tokens.replace(std::move(grams));
  tokens.final_increment = gap;  // as in Lucene, which forgets the increment of the filters before
  return true;
}

}  // namespace diagon
