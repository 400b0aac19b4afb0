#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/analyzer.h"
#include "query/positions/query.h"
#include "segment/stored_offsets.h"

namespace diagon {

// A phrase of the query. terms[i]: the alternatives at positions[i].
struct HighlightPhrase {
  std::vector<std::vector<std::string>> terms;
  std::vector<uint32_t> positions;  // positions in the query text, ascending
  uint32_t slop = 0;
  uint32_t number = 0;  // see HighlightTerms::numbers
};

// A span query. Its terms match inside its spans.
struct HighlightSpans {
  std::string field;
  std::vector<std::string> terms;
  std::shared_ptr<const PositionsQuery> query;
  uint32_t root;  // the source of the spans
};

// A prefix, wildcard, regular expression or range.
struct HighlightExpansion {
  std::string field;  // that the query names
  std::vector<std::string> terms;
  // If set, it decides which tokens match, because they may be too many to list. `terms` then only tell queries apart.
  std::function<bool(std::string_view)> matches = {};

  bool operator==(const HighlightExpansion& other) const { return field == other.field && terms == other.terms; }
};

// What a query searches for in one field.
struct HighlightTerms {
  std::set<std::string, std::less<>> terms;
  std::vector<HighlightPhrase> phrases;
  std::vector<HighlightSpans> spans = {};
  std::vector<HighlightExpansion> expansions = {};
  // The place of each term among the terms and phrases of the whole query. It selects the tag of fvh.
  std::map<std::string, uint32_t, std::less<>> numbers = {};
  // The terms whose last clause has the boost 0. plain does not highlight them.
  std::set<std::string, std::less<>> unscored = {};

  bool empty() const noexcept { return terms.empty() && phrases.empty() && spans.empty() && expansions.empty(); }
};

// The terms of one field, and the analyzer that finds them in the text.
struct HighlightSource {
  const Analyzer* analyzer;
  HighlightTerms terms;
  StoredOffsets offsets = {};  // of the current hit
};

enum class BoundaryScanner { kSentence, kWord, kWholeValue, kCharacters };

struct HighlightOptions {
  uint32_t fragment_size = 100;      // in UTF-16 units
  uint32_t number_of_fragments = 5;  // 0: the whole text
  uint32_t no_match_size = 0;        // in UTF-16 units; for fields without a match
  bool order_by_score = false;
  bool html_encoder = false;
  BoundaryScanner boundary_scanner = BoundaryScanner::kSentence;  // unified: where fragments begin and end
  uint32_t max_analyzed = UINT32_MAX;  // tokens that start after this offset of a value are ignored; in UTF-16 units
  // fvh: the ends of a fragment move to the next of these characters, if there is one within this distance.
  std::u32string boundary_chars;
  uint32_t boundary_max_scan = 0;
  uint32_t fragment_margin = 0;   // fvh: at least this many characters before the first match of a fragment
  uint32_t phrase_limit = 0;      // fvh: more matches are ignored
  bool simple_fragments = false;  // plain: fragments may end inside a phrase match
  std::vector<std::string> pre_tags = {"<em>"}, post_tags = {"</em>"};  // not empty
};

// Each function returns the highlighted fragments of a field's values. A text matches where one of the sources does.
//
// unified: cuts fragments at sentences around the matches, and returns the best ones by BM25 in the order of the text.
std::vector<std::string> highlight_unified(const std::vector<std::string>& values,
                                           const std::vector<HighlightSource>& sources,
                                           const HighlightOptions& options);
// plain: cuts fragments of about equal length, and returns those with the most different terms, the best of each value
// first. Uses only the first source, which is the field itself.
std::vector<std::string> highlight_plain(const std::vector<std::string>& values,
                                         const std::vector<HighlightSource>& sources, const HighlightOptions& options);
// fvh: cuts fragments of about equal length with the matches in their middle.
std::vector<std::string> highlight_fvh(const std::vector<std::string>& values,
                                       const std::vector<HighlightSource>& sources, const HighlightOptions& options);

}  // namespace diagon
