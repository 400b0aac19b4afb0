#include "search/suggest/completion_matcher.h"

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "base/utf8.h"
#include "mapping/completion.h"
#include "mapping/schema.h"
#include "query/automata/regexp.h"

namespace diagon {
namespace {

// The first key after all that begin with this one.
std::string after(std::string_view beginning) {
  std::string next(beginning);
  while (!next.empty() && next.back() == '\xFF') next.pop_back();
  if (next.empty()) return kNoKey;
  ++next.back();
  return next;
}

// Finds keys that begin with a text, up to a number of edits, by the table of edit distances. Of each row it computes
// only the cells near the diagonal, because all others exceed the limit.
class FuzzyBeginning {
 public:
  FuzzyBeginning(const std::string& text, const v1::CompletionFuzziness& options)
      : unicode_(options.unicode_aware()), transpositions_(options.transpositions()) {
    for (size_t at = 0; at < text.size();) word_.push_back(read(text, at));
    exact_ = std::min<size_t>(options.prefix_length(), word_.size());
    if (word_.size() >= options.min_length() && exact_ < word_.size()) limit_ = std::min<uint32_t>(options.edits(), 2);
  }

  KeyMatch match(std::string_view key) const {
    size_t at = 0;
    for (size_t i = 0; i < exact_; ++i) {
      if (at == key.size()) return {.matches = false};
      if (read(key, at) != word_[i]) return {.matches = false, .next = after(key.substr(0, at))};
    }
    Row before_last, last, row;
    last.fill(kFar);
    for (uint32_t column = 0; column <= kMost; ++column) last[kMost + column] = column;
    before_last.fill(kFar);
    char32_t c = 0, last_c;
    for (size_t rows = 0;; ++rows) {
      if (is_match(rows, last)) return {.matches = true, .boost = common(key.substr(0, at))};
      // Later rows build on the last row, or on the row before it by a transposition that costs one edit. If neither
      // can stay within the limit, no key with this prefix matches.
      if (*std::min_element(last.begin(), last.end()) > limit_ &&
          *std::min_element(before_last.begin(), before_last.end()) >= limit_)
        return {.matches = false, .next = after(key.substr(0, at))};
      if (at == key.size()) return {.matches = false};
      last_c = c;
      c = read(key, at);
      row.fill(kFar);
      for (uint32_t cell = 0; cell < row.size(); ++cell) {
        size_t column = rows + 1 + cell;  // of the table, plus kMost
        if (column < kMost || column > word_.size() - exact_ + kMost) continue;
        column -= kMost;
        uint32_t value = cell + 1 < row.size() ? last[cell + 1] + 1 : kFar;
        if (cell > 0) value = std::min(value, row[cell - 1] + 1);
        if (column > 0) value = std::min(value, last[cell] + (letter(column) == c ? 0 : 1));
        bool swapped = transpositions_ && rows > 0 && column > 1 && letter(column) == last_c && letter(column - 1) == c;
        if (swapped) value = std::min(value, before_last[cell] + 1);
        row[cell] = std::min(value, kFar);
      }
      before_last = last;
      last = row;
    }
  }

 private:
  static constexpr uint32_t kMost = 2;  // edits
  static constexpr uint32_t kFar = 9;   // stands for any higher distance
  using Row = std::array<uint32_t, 2 * kMost + 1>;

  char32_t read(std::string_view text, size_t& at) const {
    char32_t c = static_cast<uint8_t>(text[at]);
    at = unicode_ ? decode_utf8(text, at, c) : at + 1;
    return c;
  }
  // The letter of a column, counted from 1.
  char32_t letter(size_t column) const { return word_[exact_ + column - 1]; }
  bool is_match(size_t rows, const Row& row) const {
    size_t cell = word_.size() - exact_ + kMost - rows;
    return cell < row.size() && row[cell] <= limit_;
  }
  uint32_t common(std::string_view beginning) const {
    uint32_t count = 0;
    while (count < beginning.size() && count < word_.size() && word_[count] == static_cast<uint8_t>(beginning[count]))
      ++count;
    return count;
  }

  bool unicode_, transpositions_;
  std::vector<char32_t> word_;
  size_t exact_;  // the first letters that may not be edited
  uint32_t limit_ = 0;
};

CompletionMatcher prefix_matcher(const std::string& text, const v1::CompletionSuggester& suggester) {
  if (suggester.has_fuzzy()) {
    return [fuzzy = FuzzyBeginning(text, suggester.fuzzy())](std::string_view key) { return fuzzy.match(key); };
  }
  return [text](std::string_view key) -> KeyMatch {
    if (key.starts_with(text)) return {.matches = true};
    return {.matches = false, .next = key < text ? text : kNoKey};
  };
}

}  // namespace

CompletionMatcher completion_matcher(const QueryContext& context, const FieldDef& field,
                                     const v1::CompletionSuggester& suggester) {
  if (suggester.regex()) {
    if (suggester.text().empty())
      return [](std::string_view) -> KeyMatch { return {.matches = false, .next = kNoKey}; };
    RegexpOptions options;
    options.flags = suggester.regex_flags();
    if (suggester.max_determinized_states() != 0) options.max_states = suggester.max_determinized_states();
    options.memory = context.memory;
    return [regexp = std::make_shared<const Regexp>(suggester.text(), options)](std::string_view key) -> KeyMatch {
      size_t read;
      if (regexp->matches_beginning(key, read)) return {.matches = true};
      return {.matches = false, .next = read > key.size() ? "" : after(key.substr(0, read))};
    };
  }
  const Analyzer& analyzer = suggester.analyzer().empty()
                                 ? *field.search_analyzer
                                 : *context.schema().analyzers().analyzer(suggester.analyzer());
  std::vector<CompletionMatcher> matchers;
  for (const std::string& text : completion_keys(field, analyzer, suggester.text())) {
    if (!text.empty()) matchers.push_back(prefix_matcher(text, suggester));
  }
  if (matchers.size() == 1) return matchers[0];
  return [matchers](std::string_view key) {
    KeyMatch best{.matches = false, .next = kNoKey};
    for (const CompletionMatcher& matcher : matchers) {
      const KeyMatch match = matcher(key);
      best.matches |= match.matches;
      best.boost = std::max(best.boost, match.boost);
      // A key may be skipped only if all matchers skip it.
      best.next = std::min(best.next, match.next);
    }
    return best;
  };
}

}  // namespace diagon
