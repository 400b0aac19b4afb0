#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "search/highlight/highlighter.h"

namespace diagon {

// The first and last position of a phrase match.
struct PositionSpan {
  uint32_t first;
  uint32_t last;
  uint32_t number = 0;  // of the phrase

  bool operator==(const PositionSpan&) const = default;
};

// Where a query term counts as a match in a text: anywhere, or only inside phrase matches.
struct TermMatches {
  bool anywhere = false;
  std::vector<PositionSpan> spans;
  std::vector<uint32_t> expansions;  // those in HighlightTerms that contain the term

  bool at(uint32_t position) const noexcept;
};

// Which words of a span query match inside its spans: all, or those that the spans consist of.
enum class SpanMatches { kAll, kNeeded };

// Returns the query terms that can match in this text.
std::unordered_map<std::string, TermMatches> term_matches(const TokenStream& tokens, const HighlightTerms& terms,
                                                          SpanMatches in_spans = SpanMatches::kAll);

// Returns the text, with html encoded for use in HTML.
std::string encode(std::string_view text, bool html);

}  // namespace diagon
