#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "search/highlight/highlighter.h"
#include "segment/term_table.h"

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

  bool at(uint32_t position) const;
};

// Which words of a phrase or a span query match inside its spans: all, or those that the spans consist of. The gap of a
// stop word may be anywhere in a phrase or missing, as in Lucene's highlighters, except with kAllWithExactGaps.
enum class SpanMatches { kAll, kAllWithExactGaps, kNeeded };

// The query terms that can match in one text.
class TextMatches {
 public:
  TextMatches(const TokenStream& tokens, const HighlightTerms& terms, SpanMatches in_spans = SpanMatches::kAll);

  // Null if the term cannot match.
  const TermMatches* find(std::string_view term) const {
    const uint32_t number = terms_.find(term);
    return number == TermTable::kNone ? nullptr : &matches_[number];
  }
  // Adds the term if it is new.
  TermMatches& of(std::string_view term);

 private:
  void add_expansions(const TokenStream& tokens, const std::vector<HighlightExpansion>& expansions);

  TermTable terms_;
  std::vector<TermMatches> matches_;  // by term
};

// Whether it pays to search a text for the bytes of so many terms, and to analyze only the words that have them.
bool can_search_words(const Analyzer& analyzer, size_t terms);

// Returns at least those tokens of the text that can match. They come from stored offsets, or from the words that look
// like terms, or else from the whole text. Their distances are exact if the query has phrases or spans.
TokenStream candidate_tokens(std::string_view text, const HighlightSource& source);

// Returns the text, with html encoded for use in HTML.
std::string encode(std::string_view text, bool html);

}  // namespace diagon
