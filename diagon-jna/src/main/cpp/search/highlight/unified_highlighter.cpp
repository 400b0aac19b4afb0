#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "analysis/analyzer.h"
#include "analysis/text_boundaries.h"
#include "base/cancellation.h"
#include "base/utf8.h"
#include "search/highlight/passage_bounds.h"
#include "search/highlight/term_matches.h"

namespace diagon {
namespace {

// A token that matches. Offsets are in UTF-16 units of its value.
struct TokenMatch {
  uint32_t start, end;
  std::string term;       // all terms of one prefix or pattern have the same name
  const uint32_t* count;  // how often the analyzer that found it finds the term in all values

  bool operator<(const TokenMatch& other) const {
    return std::tie(start, end, term) < std::tie(other.start, other.end, other.term);
  }
};

struct Passage {
  size_t value = 0;
  Range range;
  uint32_t offset = 0;  // of its start in all values
  std::vector<TokenMatch> matches;
  float score = 0;
};

// One value of the field.
struct Value {
  std::string_view text;
  Utf16Offsets lengths;
  uint32_t offset;  // of its start in all values, which have one character between them
  std::vector<TokenMatch> matches;

  std::string_view part(uint32_t start, uint32_t end) const {
    size_t from = lengths.byte_at(start);
    return text.substr(from, lengths.byte_at(end) - from);
  }
};

// Returns the matches of one source in ascending order, and adds them to the counts by term.
std::vector<TokenMatch> find_matches(const Value& value, const HighlightSource& source, uint32_t max_analyzed,
                                     std::map<std::string, uint32_t>& counts) {
  const HighlightTerms& terms = source.terms;
  if (terms.empty()) return {};
  TokenStream tokens = candidate_tokens(value.text, source);
  for (size_t i = 0; max_analyzed < value.text.size() && i < tokens.size(); ++i) {
    if (value.lengths.at(tokens[i].start) > max_analyzed) tokens.truncate(i);
  }
  const TextMatches places(tokens, terms, SpanMatches::kNeeded);
  std::vector<size_t> first_equal;
  for (const auto& expansion : terms.expansions)
    first_equal.push_back(
        static_cast<size_t>(std::ranges::find(terms.expansions, expansion) - terms.expansions.begin()));
  std::vector<TokenMatch> matches;
  uint32_t position = UINT32_MAX;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    position += token.position_increment;
    const TermMatches* place = places.find(token.text);
    if (place == nullptr) continue;
    auto add = [&](const std::string& term, bool is_counted) {
      uint32_t& count = counts[term] += is_counted;
      matches.push_back({value.lengths.at(token.start), value.lengths.at(token.end), term, &count});
    };
    if (place->at(position)) add(std::string(token.text), true);
    // The query may have the same prefix twice. It then matches twice, but is one term with the frequency of one.
    for (uint32_t each : place->expansions)
      add(terms.expansions[each].field + ":" + std::to_string(first_equal[each]), each == first_equal[each]);
  }
  std::stable_sort(matches.begin(), matches.end());
  return matches;
}

// Merges the matches of all sources. Of equal matches, that of the source comes first that has waited longest, as in
// the queue of Lucene. `waiting` has the sources in this order.
std::vector<TokenMatch> merge(std::vector<std::vector<TokenMatch>> by_source, std::vector<size_t>& waiting) {
  if (by_source.size() == 1) return std::move(by_source[0]);
  std::vector<TokenMatch> merged;
  std::vector<size_t> next(by_source.size());
  for (;;) {
    auto first = waiting.end();
    for (auto at = waiting.begin(); at != waiting.end(); ++at) {
      if (next[*at] == by_source[*at].size()) continue;
      if (first == waiting.end() || by_source[*at][next[*at]] < by_source[*first][next[*first]]) first = at;
    }
    if (first == waiting.end()) return merged;
    merged.push_back(std::move(by_source[*first][next[*first]++]));
    std::rotate(first, first + 1, waiting.end());
  }
}

// BM25 with the passage as the document, times a factor that prefers the beginning of the text. These are the constants
// of Lucene.
float passage_score(const Passage& passage, uint32_t total_length) {
  constexpr float kK1 = 1.2f, kB = 0.75f, kAverageLength = 87;
  std::vector<std::pair<TokenMatch, int>> counts;  // in the order of the text, which decides how the sum is rounded
  for (const TokenMatch& match : passage.matches) {
    CancellationScope::spend(counts.size());
    auto counted =
        std::find_if(counts.begin(), counts.end(), [&](const auto& c) { return c.first.term == match.term; });
    if (counted == counts.end())
      counts.emplace_back(match, 1);
    else
      ++counted->second;
  }
  float passages = 1 + static_cast<float>(total_length) / kAverageLength;
  float length = static_cast<float>(passage.range.end - passage.range.start);
  float norm = kK1 * ((1 - kB) + kB * (length / kAverageLength));
  double score = 0;
  for (const auto& [first, count] : counts) {
    double weight = std::log(1 + (passages + 0.5) / (*first.count + 0.5));
    score += static_cast<float>(count) / (static_cast<float>(count) + norm) * ((kK1 + 1) * static_cast<float>(weight));
  }
  return static_cast<float>(
      score * (1 + 1 / static_cast<float>(std::log(kAverageLength + static_cast<float>(passage.offset)))));
}

// Keeps the passages with the highest scores. Of equal ones, it keeps the later ones, as Lucene does.
class BestPassages {
 public:
  explicit BestPassages(size_t limit) : limit_(limit) {}

  void add(Passage&& passage) {
    best_.push_back(std::move(passage));
    if (best_.size() <= limit_) return;
    CancellationScope::spend(limit_);
    best_.erase(std::min_element(best_.begin(), best_.end(), [](const Passage& a, const Passage& b) {
      return std::pair(a.score, a.offset) < std::pair(b.score, b.offset);
    }));
  }
  std::vector<Passage> in_text_order() && { return std::move(best_); }

 private:
  size_t limit_;
  std::vector<Passage> best_;  // by ascending offset
};

std::string trim(const std::string& text) {
  size_t start = 0, end = text.size();
  while (start < end && static_cast<unsigned char>(text[start]) <= ' ') ++start;
  while (end > start && static_cast<unsigned char>(text[end - 1]) <= ' ') --end;
  return text.substr(start, end - start);
}

std::string format(const Passage& passage, const Value& value, const HighlightOptions& options) {
  std::string out;
  auto append = [&](uint32_t start, uint32_t end) { out += encode(value.part(start, end), options.html_encoder); };
  uint32_t written = passage.range.start;
  for (size_t i = 0; i < passage.matches.size(); ++i) {
    uint32_t start = passage.matches[i].start, end = passage.matches[i].end;
    // Overlapping matches, such as n-grams, share one pair of tags.
    while (i + 1 < passage.matches.size() && passage.matches[i + 1].start < end) end = passage.matches[++i].end;
    end = std::min(end, passage.range.end);
    if (start < written || end < start) continue;
    append(written, start);
    out += options.pre_tags[0];
    append(start, end);
    out += options.post_tags[0];
    written = end;
  }
  append(written, std::max(written, passage.range.end));
  return trim(out);
}

// Returns the beginning of the first value, up to the first word that ends after no_match_size.
std::string beginning(const std::vector<Value>& values, const HighlightOptions& options) {
  auto value = std::find_if(values.begin(), values.end(), [](const Value& v) { return !v.text.empty(); });
  if (value == values.end()) return "";
  uint32_t end = value->lengths.total();
  if (options.no_match_size < end)
    end = Boundaries(value->text, value->lengths, next_word).after(options.no_match_size);
  return trim(encode(value->part(0, end), options.html_encoder));
}

}  // namespace

std::vector<std::string> highlight_unified(const std::vector<std::string>& texts,
                                           const std::vector<HighlightSource>& sources,
                                           const HighlightOptions& options) {
  std::vector<Value> values;
  uint32_t offset = 0;
  for (const std::string_view whole : texts) {
    // Lucene joins the values with NUL, and so a NUL in a value ends it too.
    for (size_t start = 0, end = 0; start <= whole.size(); start = end + 1) {
      end = std::min(whole.find('\0', start), whole.size());
      const std::string_view text = whole.substr(start, end - start);
      values.push_back({text, Utf16Offsets(text), offset, {}});
      offset += values.back().lengths.total() + 1;
    }
  }
  const uint32_t total_length = offset == 0 ? 0 : offset - 1;
  std::vector<std::map<std::string, uint32_t>> counts(sources.size());
  std::vector<size_t> waiting;  // the field itself is the last one
  for (size_t source = 1; source <= sources.size(); ++source) waiting.push_back(source % sources.size());
  // All values are matched before any passage is scored, because a term's weight depends on its count in all of them.
  for (Value& value : values) {
    std::vector<std::vector<TokenMatch>> by_source;
    for (size_t source = 0; source < sources.size(); ++source)
      by_source.push_back(find_matches(value, sources[source], options.max_analyzed, counts[source]));
    value.matches = merge(std::move(by_source), waiting);
  }
  BestPassages best(options.number_of_fragments == 0 ? SIZE_MAX : options.number_of_fragments);
  for (size_t i = 0; i < values.size(); ++i) {
    const Value& value = values[i];
    PassageBounds bounds(value.text, value.lengths, options);
    for (size_t at = 0; at < value.matches.size();) {
      Passage passage{i, bounds.around(value.matches[at].start), 0, {}, 0};
      passage.offset = value.offset + passage.range.start;
      do {
        passage.matches.push_back(value.matches[at++]);
      } while (at < value.matches.size() && value.matches[at].start < passage.range.end);
      passage.score = passage_score(passage, total_length);
      best.add(std::move(passage));
    }
  }
  std::vector<Passage> passages = std::move(best).in_text_order();
  if (options.order_by_score) {
    std::stable_sort(passages.begin(), passages.end(),
                     [](const Passage& a, const Passage& b) { return a.score > b.score; });
  }
  std::vector<std::string> fragments;
  for (const Passage& passage : passages) fragments.push_back(format(passage, values[passage.value], options));
  if (passages.empty() && options.no_match_size > 0) fragments.push_back(beginning(values, options));
  std::erase(fragments, "");
  return fragments;
}

}  // namespace diagon
