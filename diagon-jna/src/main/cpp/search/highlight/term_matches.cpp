#include "search/highlight/term_matches.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "analysis/ascii_scan.h"
#include "base/cancellation.h"
#include "base/hash_map.h"
#include "base/utf8.h"

namespace diagon {
namespace {

// The ascending positions of each term that occurs in a phrase.
using Positions = HashMap<std::string, std::vector<uint32_t>>;

std::vector<uint32_t> positions_of(const Positions& positions, const std::vector<std::string>& alternatives) {
  std::vector<uint32_t> found;
  for (const std::string& term : alternatives) {
    auto at = positions.find(term);
    if (at != positions.end()) found.insert(found.end(), at->second.begin(), at->second.end());
  }
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// Gets a match of a phrase, and for each of its terms the index of the position that it uses.
using OnPhraseMatch = std::function<void(PositionSpan, std::span<const size_t>)>;

void each_ordered_match(const HighlightPhrase& phrase, const std::vector<std::vector<uint32_t>>& places,
                        bool exact_gaps, const OnPhraseMatch& on_match) {
  for (std::vector<size_t> next(places.size()); next[0] < places[0].size(); ++next[0]) {
    const uint32_t start = places[0][next[0]];
    CancellationScope::spend(places.size());

    uint32_t last = start;
    for (size_t i = 1; i < places.size(); ++i) {
      const uint32_t step = phrase.positions[i] - phrase.positions[i - 1];
      while (places[i][next[i]] < last + (exact_gaps ? step : std::min(step, 1u))) {
        if (++next[i] == places[i].size()) return;
      }
      last = places[i][next[i]];
    }
    if (last - start <= phrase.positions.back() - phrase.positions[0]) on_match({start, last, phrase.number}, next);
  }
}

// The shortest spans that contain every term in any order and are at most slop positions longer than the phrase.
void each_sloppy_match(const HighlightPhrase& phrase, const std::vector<std::vector<uint32_t>>& places,
                       const OnPhraseMatch& on_match) {
  const uint32_t width = phrase.positions.back() - phrase.positions[0];
  std::vector<size_t> next(places.size());
  uint32_t last = 0;
  for (const auto& positions : places) last = std::max(last, positions[0]);
  // The first term moves on. Of several at one position, Lucene moves the one that has moved last.
  for (size_t first = 0; next[first] < places[first].size(); ++next[first]) {
    last = std::max(last, places[first][next[first]]);
    CancellationScope::spend(places.size());

    for (size_t i = 0; i < places.size(); ++i) {
      if (places[i][next[i]] < places[first][next[first]]) first = i;
    }
    const uint32_t start = places[first][next[first]];
    if (last - start <= width + phrase.slop) on_match({start, last, phrase.number}, next);
  }
}

// The positions of terms in the text of a field.
class TextPositions final : public PositionReader {
 public:
  TextPositions(const HighlightSpans& spans, const Positions& positions) : spans_(spans), positions_(positions) {}

  void read(uint32_t terms, std::vector<uint32_t>& positions) override {
    const PositionTerms& wanted = spans_.query->terms()[terms];
    positions.clear();
    if (wanted.field == spans_.field) positions = positions_of(positions_, wanted.terms);
  }

 private:
  const HighlightSpans& spans_;
  const Positions& positions_;
};

std::vector<PositionSpan> spans_of(const HighlightSpans& wanted, const Positions& positions) {
  TextPositions reader(wanted, positions);
  PositionEvaluator evaluator(wanted.query->sources());
  evaluator.next_document();
  std::vector<PositionSpan> spans;
  for (const Interval& span : evaluator.evaluate(wanted.root, reader))
    spans.push_back({static_cast<uint32_t>(span.start), static_cast<uint32_t>(span.end - 1)});
  return spans;
}

// Returns a span for each position of the term that the spans need. Of equal choices Lucene takes the earliest, so
// the last ones are removed first. This takes quadratic time, so a frequent term counts anywhere in the spans.
std::vector<PositionSpan> needed_positions(const HighlightSpans& wanted, const std::vector<PositionSpan>& spans,
                                           const std::string& term, Positions& positions) {
  constexpr size_t kMaxPositions = 64;
  std::vector<uint32_t>& own = positions[term];
  if (own.size() > kMaxPositions || spans.empty()) return spans;
  std::vector<PositionSpan> needed;
  for (size_t i = own.size(); i-- > 0;) {
    const uint32_t position = own[i];
    own.erase(own.begin() + static_cast<ptrdiff_t>(i));
    if (spans_of(wanted, positions) == spans) continue;
    own.insert(own.begin() + static_cast<ptrdiff_t>(i), position);
    needed.push_back({position, position});
  }
  return needed;
}

std::vector<std::string_view> terms_with_positions(const HighlightTerms& terms) {
  std::vector<std::string_view> all;
  for (const auto& spans : terms.spans) {
    for (const PositionTerms& each : spans.query->terms()) all.insert(all.end(), each.terms.begin(), each.terms.end());
  }
  for (const auto& phrase : terms.phrases) {
    for (const auto& alternatives : phrase.terms) all.insert(all.end(), alternatives.begin(), alternatives.end());
  }
  return all;
}

// Returns the text with spaces in the place of the words that cannot give one of the terms.
std::string blank_other_words(std::string_view text, const NativeChain& chain,
                              const std::vector<std::string_view>& terms) {
  std::string kept(text.size(), ' ');
  auto keep = [&](size_t at) {
    const std::string_view word = between_spaces(text, at, at + 1);
    const auto begin = static_cast<size_t>(word.data() - text.data());
    return begin + word.copy(kept.data() + begin, word.size());
  };
  for (size_t at = 0; (at = find_non_ascii(text, at)) < text.size();) at = keep(at);
  for (std::string_view term : terms) {
    if (term.empty() || !is_ascii(term)) continue;
    for (size_t at = 0; (at = find_folded(text, chain.literal_prefix(term), at)) < text.size();) at = keep(at);
  }
  return kept;
}

}  // namespace

bool TermMatches::at(uint32_t position) const {
  CancellationScope::spend(spans.size());
  return anywhere || std::any_of(spans.begin(), spans.end(), [&](const PositionSpan& span) {
           return position >= span.first && position <= span.last;
         });
}

bool can_search_words(const Analyzer& analyzer, size_t terms) {
  // The search for so many terms takes about as long as the analysis.
  constexpr size_t kMaxSearchedTerms = 16;
  return terms <= kMaxSearchedTerms && analyzer.is_native() && analyzer.chain()->splits_at_spaces();
}

TokenStream candidate_tokens(std::string_view text, const HighlightSource& source) {
  constexpr size_t kShortText = 128;
  TokenStream tokens;
  const auto& [analyzer, terms, offsets] = source;
  auto is_listed = [](const HighlightExpansion& each) { return !each.matches; };
  std::string blanked;
  if (text.size() > kShortText && std::ranges::all_of(terms.expansions, is_listed)) {
    std::vector<std::string_view> all = terms_with_positions(terms);
    const bool needs_positions = !all.empty();
    all.insert(all.end(), terms.terms.begin(), terms.terms.end());
    for (const auto& each : terms.expansions) all.insert(all.end(), each.terms.begin(), each.terms.end());
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    if (offsets.read(text, all, tokens)) return tokens;
    if (!needs_positions && can_search_words(*analyzer, all.size()))
      text = blanked = blank_other_words(text, *analyzer->chain(), all);
  }
  analyzer->analyze(text, tokens);
  return tokens;
}

TermMatches& TextMatches::of(std::string_view term) {
  const uint32_t number = terms_.intern(term);
  matches_.resize(terms_.size());
  return matches_[number];
}

void TextMatches::add_expansions(const TokenStream& tokens, const std::vector<HighlightExpansion>& expansions) {
  // Each pattern tests each distinct token once.
  TermTable distinct;
  for (size_t at = 0; at < tokens.size(); ++at) distinct.intern(tokens[at].text);
  for (uint32_t i = 0; i < expansions.size(); ++i) {
    auto add = [&](std::string_view term) {
      std::vector<uint32_t>& own = of(term).expansions;
      if (own.empty() || own.back() != i) own.push_back(i);
    };
    if (!expansions[i].matches) {
      for (const std::string& term : expansions[i].terms) {
        if (distinct.find(term) != TermTable::kNone) add(term);
      }
      continue;
    }
    for (uint32_t token = 0; token < distinct.size(); ++token) {
      if (expansions[i].matches(distinct.term(token))) add(distinct.term(token));
    }
  }
}

TextMatches::TextMatches(const TokenStream& tokens, const HighlightTerms& terms, SpanMatches in_spans) {
  for (const std::string& term : terms.terms) of(term).anywhere = true;
  if (!terms.expansions.empty()) add_expansions(tokens, terms.expansions);
  if (terms.phrases.empty() && terms.spans.empty()) return;
  TermTable wanted;
  for (std::string_view term : terms_with_positions(terms)) wanted.intern(term);
  Positions positions;
  uint32_t position = UINT32_MAX;
  for (size_t i = 0; i < tokens.size(); ++i) {
    position += tokens[i].position_increment;
    if (wanted.find(tokens[i].text) != TermTable::kNone) positions[std::string(tokens[i].text)].push_back(position);
  }
  for (const auto& phrase : terms.phrases) {
    std::vector<std::vector<uint32_t>> found;
    for (const auto& alternatives : phrase.terms) found.push_back(positions_of(positions, alternatives));
    if (found.empty() || std::any_of(found.begin(), found.end(), [](const auto& list) { return list.empty(); }))
      continue;
    std::vector<std::vector<PositionSpan>> spans(found.size());
    auto add = [&](PositionSpan whole, std::span<const size_t> used) {
      for (size_t i = 0; i < found.size(); ++i) {
        const uint32_t at = found[i][used[i]];
        spans[i].push_back(in_spans == SpanMatches::kNeeded ? PositionSpan{at, at, whole.number} : whole);
      }
    };
    if (phrase.slop == 0)
      each_ordered_match(phrase, found, in_spans == SpanMatches::kAllWithExactGaps, add);
    else
      each_sloppy_match(phrase, found, add);
    for (size_t i = 0; i < found.size(); ++i) {
      for (const std::string& term : phrase.terms[i]) {
        auto& own = of(term).spans;
        own.insert(own.end(), spans[i].begin(), spans[i].end());
      }
    }
  }
  for (const auto& wanted_spans : terms.spans) {
    auto spans = spans_of(wanted_spans, positions);
    Positions left = positions;
    for (const std::string& term : wanted_spans.terms) {
      const auto found = in_spans == SpanMatches::kNeeded ? needed_positions(wanted_spans, spans, term, left) : spans;
      auto& own = of(term).spans;
      own.insert(own.end(), found.begin(), found.end());
    }
  }
}

std::string encode(std::string_view text, bool html) {
  if (!html) return std::string(text);
  std::string out;
  for (char c : text) {
    switch (c) {
      case '"': out += "&quot;"; break;
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '\'': out += "&#x27;"; break;
      case '/': out += "&#x2F;"; break;
      default: out += c;
    }
  }
  return out;
}

}  // namespace diagon
