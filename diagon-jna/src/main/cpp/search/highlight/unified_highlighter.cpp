#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "analysis/analyzer.h"
#include "analysis/text_boundaries.h"
#include "base/utf8.h"
#include "search/highlight/passage_bounds.h"
#include "search/highlight/term_matches.h"

namespace diagon {
namespace {

// A token that matches. Offsets are in UTF-16 units of its value.
struct Match {
  uint32_t start, end;
  uint32_t term;
  uint32_t source;  // the field whose analyzer found it
};

struct Passage {
  size_t value = 0;
  Range range;
  uint32_t offset = 0;  // of its start in all values
  std::vector<Match> matches;
  float score = 0;
};

// Numbers the query terms and counts their matches in each source. All terms of one prefix or pattern are one.
class MatchedTerms {
 public:
  uint32_t of_term(uint32_t source, const std::string& term) {
    return count(source, numbers_.emplace("t" + term, numbers_.size()).first->second);
  }
  // The query may have the same prefix twice. It then matches twice, but is one term with the frequency of one.
  uint32_t of_expansion(uint32_t source, uint32_t expansion, uint32_t first_equal) {
    std::string name = "e" + std::to_string(source) + "." + std::to_string(first_equal);
    size_t number = numbers_.emplace(std::move(name), numbers_.size()).first->second;
    return expansion == first_equal ? count(source, number) : static_cast<uint32_t>(number);
  }
  uint32_t frequency(const Match& match) const { return frequencies_.at({match.source, match.term}); }

 private:
  uint32_t count(uint32_t source, size_t number) {
    ++frequencies_[{source, number}];
    return static_cast<uint32_t>(number);
  }

  std::unordered_map<std::string, size_t> numbers_;
  std::map<std::pair<uint32_t, size_t>, uint32_t> frequencies_;  // by source and term
};

// One value of the field.
struct Value {
  std::string_view text;
  Utf16Offsets lengths;
  uint32_t offset;  // of its start in all values, which have one character between them
  std::vector<Match> matches;

  std::string_view part(uint32_t start, uint32_t end) const {
    size_t from = lengths.byte_at(start);
    return text.substr(from, lengths.byte_at(end) - from);
  }
};

void add_matches(Value& value, const std::vector<HighlightSource>& sources, uint32_t number, uint32_t max_analyzed,
                 MatchedTerms& numbers) {
  const auto& [analyzer, terms] = sources[number];
  if (terms.empty()) return;
  TokenStream tokens;
  analyzer->analyze(value.text, tokens);
  auto places = term_matches(tokens, terms);
  std::vector<uint32_t> first_equal;
  for (const auto& expansion : terms.expansions) {
    auto first = std::find(terms.expansions.begin(), terms.expansions.end(), expansion);
    first_equal.push_back(static_cast<uint32_t>(first - terms.expansions.begin()));
  }
  uint32_t position = UINT32_MAX;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    position += token.position_increment;
    uint32_t start = value.lengths.at(token.start), end = value.lengths.at(token.end);
    if (start > max_analyzed) break;
    auto place = places.find(std::string(token.text));
    if (place == places.end()) continue;
    auto& matches = value.matches;
    if (place->second.at(position)) matches.push_back({start, end, numbers.of_term(number, place->first), number});
    for (uint32_t each : place->second.expansions)
      matches.push_back({start, end, numbers.of_expansion(number, each, first_equal[each]), number});
  }
}

// BM25 with the passage as the document, times a factor that prefers the beginning of the text. These are the constants
// of Lucene.
float score_of(const Passage& passage, uint32_t total_length, const MatchedTerms& terms) {
  constexpr float kK1 = 1.2f, kB = 0.75f, kAverageLength = 87;
  std::vector<std::pair<Match, int>> counts;  // in the order of the text, which decides how the sum is rounded
  for (const Match& match : passage.matches) {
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
    double weight = std::log(1 + (passages + 0.5) / (terms.frequency(first) + 0.5));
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
    auto [start, end, term, source] = passage.matches[i];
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
  for (const std::string& text : texts) {
    values.push_back({text, Utf16Offsets(text), offset, {}});
    offset += values.back().lengths.total() + 1;
  }
  const uint32_t total_length = offset == 0 ? 0 : offset - 1;
  MatchedTerms numbers;
  for (Value& value : values) {
    for (uint32_t source = 0; source < sources.size(); ++source)
      add_matches(value, sources, source, options.max_analyzed, numbers);
    std::stable_sort(value.matches.begin(), value.matches.end(), [](const Match& a, const Match& b) {
      return std::pair(a.start, a.end) < std::pair(b.start, b.end);
    });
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
      passage.score = score_of(passage, total_length, numbers);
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
