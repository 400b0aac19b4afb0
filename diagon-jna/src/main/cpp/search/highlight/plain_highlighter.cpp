#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "analysis/analyzer.h"
#include "base/utf8.h"
#include "search/highlight/term_matches.h"

namespace diagon {
namespace {

struct PlainFragment {
  std::string text;
  float score = 0;
};

// Overlapping tokens, which are highlighted as one.
struct TokenGroup {
  uint32_t count = 0;
  uint32_t end = 0;
  uint32_t match_start = 0, match_end = 0;
  bool matches = false;

  void add(const Token& token, bool match) {
    if (count == 0) {
      match_start = token.start;
      match_end = end = token.end;
    } else {
      end = std::max(end, token.end);
      if (match) {
        match_start = matches ? std::min(match_start, token.start) : token.start;
        match_end = matches ? std::max(match_end, token.end) : token.end;
      }
    }
    matches |= match;
    ++count;
  }
};

// Splits one text into fragments and highlights the matches. A fragment ends after about fragment_size characters, but
// never inside a phrase match. Its score is the number of distinct terms that match.
//
// The tokens of gaps without a match may be missing. The number of the fragment then lags behind, and catches up by one
// with each token. The true number is at least as high, and at most one above the offset divided by the size. So both
// are equal again at the first token that does not fill its fragment.
class FragmentBuilder {
 public:
  FragmentBuilder(std::string_view text, const Utf16Offsets& lengths, const TokenStream& tokens,
                  const HighlightTerms& terms, const HighlightOptions& options)
      : text_(text), tokens_(tokens), options_(options), matches_(tokens, terms), lengths_(lengths) {
    for (const std::string& term : terms.unscored) matches_.of(term).anywhere = false;
  }

  // Returns the fragments that have a match, or nothing if one of them is too near a gap. gaps: their first bytes.
  std::optional<std::vector<PlainFragment>> fragments(std::span<const size_t> gaps) {
    for (size_t i = 0; i < tokens_.size(); ++i) {
      const Token& token = tokens_[i];
      for (; !gaps.empty() && gaps[0] < token.start; gaps = gaps.subspan(1)) may_lag_ = is_uncertain_ = true;
      position_ += token.position_increment;
      const TermMatches* places = matches_.find(token.text);
      if (group_.count > 0 && token.start >= group_.end) {
        flush();
        if (starts_fragment(token, places)) end_fragment();
      }
      bool match = places != nullptr && (places->at(position_) || !places->expansions.empty());
      if (match) counted_.insert(places);
      group_.add(token, match);
    }
    if (group_.count > 0) flush();
    end_ = static_cast<uint32_t>(text_.size());
    is_uncertain_ |= !gaps.empty();
    end_fragment();
    return has_failed_ ? std::nullopt : std::optional(std::move(fragments_));
  }

 private:
  void write() {
    current_ += encode(text_.substr(written_, end_ - written_), options_.html_encoder);
    written_ = end_;
  }
  void flush() {
    end_ = std::max(end_, group_.match_start);
    if (group_.matches && group_.match_end > end_) {
      write();
      current_ += options_.pre_tags[0];
      end_ = group_.match_end;
      write();
      current_ += options_.post_tags[0];
    }
    end_ = std::max(end_, group_.match_end);
    group_ = {};
  }
  void end_fragment() {
    if (!counted_.empty()) {
      write();
      fragments_.push_back({std::exchange(current_, {}), static_cast<float>(counted_.size())});
      counted_.clear();
      has_failed_ |= is_uncertain_;
    }
    is_uncertain_ = may_lag_;
    written_ = end_;
    ++number_;
  }

  bool starts_fragment(const Token& token, const TermMatches* places) {
    if (options_.number_of_fragments == 0) return false;
    const uint64_t end = lengths_.at(token.end);
    // The limit counts from the start of the text. So a fragment that is too long shortens the next one.
    const bool is_full = end >= uint64_t{options_.fragment_size} * number_;
    may_lag_ &= is_full;
    if (options_.simple_fragments) return is_full;
    // As in Lucene, the count starts at the second token, so the token after a phrase belongs to its fragment too.
    fragmenter_position_ += token.position_increment;
    if (phrase_end_ && fragmenter_position_ <= *phrase_end_) return false;
    phrase_end_.reset();
    if (places != nullptr) {
      for (const PositionSpan& span : places->spans) {
        if (span.first == fragmenter_position_) {
          phrase_end_ = span.last;
          break;
        }
      }
    }
    // A short rest of the text stays in this fragment, as in Lucene's SimpleSpanFragmenter.
    return is_full && lengths_.total() - end >= options_.fragment_size / 2;
  }

  std::string_view text_;
  const TokenStream& tokens_;
  const HighlightOptions& options_;
  TextMatches matches_;
  const Utf16Offsets& lengths_;
  std::vector<PlainFragment> fragments_;
  uint32_t number_ = 1;                   // of the current fragment
  std::string current_;                   // its text up to written_
  std::set<const TermMatches*> counted_;  // terms that the current fragment contains
  TokenGroup group_;
  uint32_t position_ = UINT32_MAX;  // before the first token
  uint32_t fragmenter_position_ = UINT32_MAX;
  uint32_t written_ = 0, end_ = 0;
  std::optional<uint32_t> phrase_end_;
  bool may_lag_ = false;       // number_
  bool is_uncertain_ = false;  // where the current fragment begins or ends
  bool has_failed_ = false;
};

// Fills the parts of a text that are far from all matches with spaces, and returns where they begin.
std::vector<size_t> blank_gaps(std::string& text, const Utf16Offsets& lengths, const HighlightSource& source,
                               uint32_t size) {
  // In bytes: enough for a few tokens, and more than most texts need for one.
  constexpr size_t kMargin = 64, kTokenBytes = 12;
  const TokenStream candidates = candidate_tokens(text, source);
  std::vector<size_t> gaps;
  size_t from = 0;
  auto blank_until = [&](size_t to, size_t kept) {
    if (from + kept + size >= to) return;
    const std::string_view part(&text[from], to - kept - from);
    const size_t first = part.find(' ');
    if (first != part.npos) std::fill_n(&text[gaps.emplace_back(from + first)], part.rfind(' ') - first, ' ');
  };
  for (size_t i = 0; i < candidates.size(); ++i) {
    if (!source.terms.terms.contains(candidates[i].text)) continue;
    const uint32_t fragment = lengths.at(candidates[i].end) / size * size;
    const size_t begin = std::min(lengths.byte_at(fragment), candidates[i].start);
    if (begin > from) blank_until(begin, kMargin + (begin - from) / size * kTokenBytes);
    from = std::max(from, lengths.byte_at(fragment + size) + kMargin);
  }
  blank_until(text.size(), 0);
  return gaps;
}

std::vector<PlainFragment> plain_fragments(std::string_view text, const HighlightSource& source,
                                           const HighlightOptions& options) {
  constexpr size_t kFewFragments = 8;
  const HighlightTerms& terms = source.terms;
  const Utf16Offsets lengths(text);
  auto build = [&](std::string_view analyzed, std::span<const size_t> gaps) {
    TokenStream tokens;
    source.analyzer->analyze(analyzed, tokens);
    return FragmentBuilder(text, lengths, tokens, terms, options).fragments(gaps);
  };
  const bool is_long = options.number_of_fragments > 0 && options.fragment_size > 0 &&
                       text.size() / options.fragment_size > kFewFragments;
  const bool is_mostly_ascii = lengths.total() > text.size() / 10 * 9;  // all other words are candidates
  if (is_long && is_mostly_ascii && terms.phrases.empty() && terms.spans.empty() && terms.expansions.empty() &&
      can_search_words(*source.analyzer, terms.terms.size())) {
    std::string near(text);
    const std::vector<size_t> gaps = blank_gaps(near, lengths, source, options.fragment_size);
    if (auto found = build(near, gaps)) return std::move(*found);
  }
  return *build(text, {});
}

// The end of the last word that ends within `limit` UTF-16 units; 0 if there is none.
size_t no_match_end(std::string_view text, const TokenStream& tokens, uint32_t limit) {
  Utf16Offsets lengths(text);
  size_t end = 0;
  for (size_t i = 0; i < tokens.size() && lengths.at(tokens[i].end) <= limit; ++i)
    end = std::max<size_t>(end, tokens[i].end);
  return end;
}

}  // namespace

std::vector<std::string> highlight_plain(const std::vector<std::string>& values,
                                         const std::vector<HighlightSource>& sources, const HighlightOptions& options) {
  const HighlightTerms& terms = sources.front().terms;
  const Analyzer& analyzer = *sources.front().analyzer;
  std::vector<PlainFragment> found;
  TokenStream tokens;
  bool whole = options.number_of_fragments == 0;
  auto better = [](const PlainFragment& a, const PlainFragment& b) { return a.score > b.score; };
  for (std::string_view value : values) {
    if (terms.empty()) break;
    if (value.size() > options.max_analyzed) value = value.substr(0, Utf16Offsets(value).byte_at(options.max_analyzed));
    auto fragments = plain_fragments(value, sources.front(), options);
    std::stable_sort(fragments.begin(), fragments.end(), better);
    size_t kept = std::min<size_t>(fragments.size(), whole ? 1 : options.number_of_fragments);
    for (size_t i = 0; i < kept; ++i) found.push_back(std::move(fragments[i]));
  }
  if (options.order_by_score) std::stable_sort(found.begin(), found.end(), better);
  if (!whole && found.size() > options.number_of_fragments) found.resize(options.number_of_fragments);
  std::vector<std::string> result;
  for (PlainFragment& fragment : found) result.push_back(std::move(fragment.text));
  if (result.empty() && options.no_match_size > 0 && !values.empty()) {
    analyzer.analyze(values[0], tokens);
    size_t end = no_match_end(values[0], tokens, options.no_match_size);
    if (end > 0) result.push_back(values[0].substr(0, end));
  }
  return result;
}

}  // namespace diagon
