#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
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
class FragmentBuilder {
 public:
  FragmentBuilder(std::string_view text, const TokenStream& tokens, const HighlightTerms& terms,
                  const HighlightOptions& options)
      : text_(text), tokens_(tokens), options_(options), matches_(term_matches(tokens, terms)), lengths_(text) {
    for (const std::string& term : terms.unscored) matches_[term].anywhere = false;
  }

  std::vector<PlainFragment> fragments() {
    fragments_.emplace_back();
    for (size_t i = 0; i < tokens_.size(); ++i) {
      const Token& token = tokens_[i];
      position_ += token.position_increment;
      auto found = matches_.find(std::string(token.text));
      const TermMatches* places = found == matches_.end() ? nullptr : &found->second;
      if (group_.count > 0 && token.start >= group_.end) {
        flush();
        if (starts_fragment(token, places)) {
          fragments_.emplace_back();
          counted_.clear();
        }
      }
      bool match = places != nullptr && (places->at(position_) || !places->expansions.empty());
      if (match && counted_.emplace(token.text).second) fragments_.back().score += 1;
      group_.add(token, match);
    }
    if (group_.count > 0) flush();
    fragments_.back().text += encode(text_.substr(std::min<size_t>(written_, text_.size())), options_.html_encoder);
    return std::move(fragments_);
  }

 private:
  void flush() {
    std::string& out = fragments_.back().text;
    uint32_t start = std::max(group_.match_start, written_);
    if (start > written_) out += encode(text_.substr(written_, start - written_), options_.html_encoder);
    if (group_.match_end > start) {
      std::string word = encode(text_.substr(start, group_.match_end - start), options_.html_encoder);
      out += group_.matches ? options_.pre_tags[0] + word + options_.post_tags[0] : word;
      written_ = group_.match_end;
    }
    group_ = {};
  }

  bool starts_fragment(const Token& token, const TermMatches* places) {
    if (options_.number_of_fragments == 0) return false;
    const uint64_t end = lengths_.at(token.end);
    // The limit counts from the start of the text. So a fragment that is too long shortens the next one.
    const bool is_full = end >= uint64_t{options_.fragment_size} * fragments_.size();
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
  std::unordered_map<std::string, TermMatches> matches_;
  Utf16Offsets lengths_;
  std::vector<PlainFragment> fragments_;
  std::unordered_set<std::string> counted_;  // terms that the current fragment contains
  TokenGroup group_;
  uint32_t position_ = UINT32_MAX;  // before the first token
  uint32_t fragmenter_position_ = UINT32_MAX;
  uint32_t written_ = 0;
  std::optional<uint32_t> phrase_end_;
};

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
  const auto& [source_analyzer, terms] = sources.front();
  const Analyzer& analyzer = *source_analyzer;
  std::vector<PlainFragment> found;
  TokenStream tokens;
  bool whole = options.number_of_fragments == 0;
  auto better = [](const PlainFragment& a, const PlainFragment& b) { return a.score > b.score; };
  for (std::string value : values) {
    if (terms.empty()) break;
    if (value.size() > options.max_analyzed) value.resize(Utf16Offsets(value).byte_at(options.max_analyzed));
    analyzer.analyze(value, tokens);
    auto fragments = FragmentBuilder(value, tokens, terms, options).fragments();
    std::stable_sort(fragments.begin(), fragments.end(), better);
    size_t kept = std::min<size_t>(fragments.size(), whole ? 1 : options.number_of_fragments);
    for (size_t i = 0; i < kept && fragments[i].score > 0; ++i) found.push_back(std::move(fragments[i]));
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
