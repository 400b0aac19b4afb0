#include "search/highlight/term_matches.h"

#include <algorithm>
#include <set>
#include <unordered_set>
#include <utility>

namespace diagon {
namespace {

// The ascending positions of each term that occurs in a phrase.
using Positions = std::unordered_map<std::string, std::vector<uint32_t>>;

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

std::vector<PositionSpan> exact_spans(const HighlightPhrase& phrase, const std::vector<std::vector<uint32_t>>& places) {
  std::vector<PositionSpan> spans;
  for (uint32_t start : places[0]) {
    bool all = true;
    for (size_t i = 1; i < places.size() && all; ++i) {
      all = std::binary_search(places[i].begin(), places[i].end(), start + phrase.positions[i] - phrase.positions[0]);
    }
    if (all) spans.push_back({start, start + phrase.positions.back() - phrase.positions[0]});
  }
  return spans;
}

// The shortest spans that contain every term in any order and are at most slop positions longer than the phrase.
std::vector<PositionSpan> sloppy_spans(const HighlightPhrase& phrase,
                                       const std::vector<std::vector<uint32_t>>& places) {
  const uint32_t width = phrase.positions.back() - phrase.positions[0];
  std::vector<size_t> next(places.size());
  std::vector<PositionSpan> spans;
  uint32_t last = 0;
  for (const auto& positions : places) last = std::max(last, positions[0]);
  // The first term moves on. Of several at one position, Lucene moves the one that has moved last.
  for (size_t first = 0; next[first] < places[first].size(); ++next[first]) {
    last = std::max(last, places[first][next[first]]);
    for (size_t i = 0; i < places.size(); ++i) {
      if (places[i][next[i]] < places[first][next[first]]) first = i;
    }
    const uint32_t start = places[first][next[first]];
    if (last - start <= width + phrase.slop) spans.push_back({start, last});
  }
  return spans;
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

}  // namespace

bool TermMatches::at(uint32_t position) const noexcept {
  return anywhere || std::any_of(spans.begin(), spans.end(), [&](const PositionSpan& span) {
           return position >= span.first && position <= span.last;
         });
}

std::unordered_map<std::string, TermMatches> term_matches(const TokenStream& tokens, const HighlightTerms& terms,
                                                          SpanMatches in_spans) {
  std::unordered_map<std::string, TermMatches> places;
  for (const std::string& term : terms.terms) places[term].anywhere = true;
  // Each pattern tests each distinct token once.
  std::unordered_set<std::string_view> distinct;
  for (size_t at = 0; !terms.expansions.empty() && at < tokens.size(); ++at) distinct.insert(tokens[at].text);
  for (uint32_t i = 0; i < terms.expansions.size(); ++i) {
    const HighlightExpansion& expansion = terms.expansions[i];
    auto add = [&](std::string_view term) {
      std::vector<uint32_t>& own = places[std::string(term)].expansions;
      if (own.empty() || own.back() != i) own.push_back(i);
    };
    if (!expansion.matches) {
      std::ranges::for_each(expansion.terms, add);
      continue;
    }
    for (std::string_view token : distinct) {
      if (expansion.matches(token)) add(token);
    }
  }
  if (terms.phrases.empty() && terms.spans.empty()) return places;
  std::set<std::string, std::less<>> wanted;
  for (const auto& spans : terms.spans) {
    for (const PositionTerms& each : spans.query->terms()) wanted.insert(each.terms.begin(), each.terms.end());
  }
  for (const auto& phrase : terms.phrases) {
    for (const auto& alternatives : phrase.terms) wanted.insert(alternatives.begin(), alternatives.end());
  }
  Positions positions;
  uint32_t position = UINT32_MAX;
  for (size_t i = 0; i < tokens.size(); ++i) {
    position += tokens[i].position_increment;
    if (wanted.contains(tokens[i].text)) positions[std::string(tokens[i].text)].push_back(position);
  }
  for (const auto& phrase : terms.phrases) {
    std::vector<std::vector<uint32_t>> found;
    for (const auto& alternatives : phrase.terms) found.push_back(positions_of(positions, alternatives));
    if (found.empty() || std::any_of(found.begin(), found.end(), [](const auto& list) { return list.empty(); }))
      continue;
    auto spans = phrase.slop == 0 ? exact_spans(phrase, found) : sloppy_spans(phrase, found);
    for (PositionSpan& span : spans) span.number = phrase.number;
    for (const auto& alternatives : phrase.terms) {
      for (const std::string& term : alternatives) {
        auto& own = places[term].spans;
        own.insert(own.end(), spans.begin(), spans.end());
      }
    }
  }
  for (const auto& wanted_spans : terms.spans) {
    auto spans = spans_of(wanted_spans, positions);
    Positions left = positions;
    for (const std::string& term : wanted_spans.terms) {
      const auto found = in_spans == SpanMatches::kNeeded ? needed_positions(wanted_spans, spans, term, left) : spans;
      auto& own = places[term].spans;
      own.insert(own.end(), found.begin(), found.end());
    }
  }
  return places;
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
