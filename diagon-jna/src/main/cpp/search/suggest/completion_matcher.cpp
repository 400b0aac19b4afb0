#include "search/suggest/completion_matcher.h"

#include <algorithm>
#include <memory>
#include <vector>

#include "base/utf8.h"
#include "mapping/completion.h"
#include "mapping/schema.h"
#include "query/automata/levenshtein.h"
#include "query/automata/regexp.h"

namespace diagon {
namespace {

// The first key after all that begin with this one.
std::string after(std::string_view beginning) { return after_prefix(beginning).value_or(kNoKey); }

KeyMatch match_prefix(std::string_view key, const std::string& prefix) {
  if (key.starts_with(prefix)) return {.matches = true, .next = after(prefix)};
  return {.matches = false, .next = key < prefix ? prefix : kNoKey};
}

// Runs the automaton on the code points or bytes of the key from `at` on, until it accepts. Moves `at` there.
template <TermAutomaton Automaton>
KeyMatch match_beginning(Automaton& automaton, bool unicode, std::string_view key, size_t& at) {
  for (auto state = automaton.start(); !automaton.accepts(state, {});) {
    if (at == key.size()) return {.matches = false};
    const std::string_view read = key.substr(0, at);
    const auto before = state;
    const char32_t c = unicode ? read_code_point(key, at) : static_cast<uint8_t>(key[at++]);
    if (automaton.step(state, c)) continue;
    const char32_t greater = automaton.next_after(before, c);
    if (greater == kNoCodePoint) return {.matches = false, .next = after(read)};
    std::string next(read);
    unicode ? append_utf8(next, greater) : next.push_back(static_cast<char>(greater));
    return {.matches = false, .next = std::move(next)};
  }
  return {.matches = true, .next = after(key.substr(0, at))};
}

// Finds keys that begin with a text, up to a number of edits.
CompletionMatcher fuzzy_matcher(const std::string& text, const v1::CompletionFuzziness& options) {
  const bool unicode = options.unicode_aware();
  const auto* bytes = reinterpret_cast<const uint8_t*>(text.data());
  const std::u32string word = unicode ? to_utf32(text) : std::u32string(bytes, bytes + text.size());
  const size_t exact = std::min<size_t>(options.prefix_length(), word.size());
  const std::string prefix = text.substr(0, unicode ? first_code_points(text, exact).size() : exact);
  const uint32_t edits = word.size() >= options.min_length() && exact < word.size() ? options.edits() : 0;
  return
      [=, automaton = LevenshteinAutomaton(word.substr(exact), edits, options.transpositions())](std::string_view key) {
        if (!key.starts_with(prefix)) return match_prefix(key, prefix);
        size_t end = prefix.size();
        KeyMatch match = match_beginning(automaton, unicode, key, end);
        while (match.matches && match.boost < std::min(end, word.size()) &&
               word[match.boost] == static_cast<uint8_t>(key[match.boost]))
          ++match.boost;
        return match;
      };
}

CompletionMatcher prefix_matcher(const std::string& text, const v1::CompletionSuggester& suggester) {
  if (suggester.has_fuzzy()) return fuzzy_matcher(text, suggester.fuzzy());
  return [text](std::string_view key) { return match_prefix(key, text); };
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
    return [regexp = std::make_shared<RegexpAutomaton>(suggester.text(), options)](std::string_view key) {
      size_t end = 0;
      return match_beginning(*regexp, true, key, end);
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
      best.next = std::min(best.next, match.next);
    }
    return best;
  };
}

}  // namespace diagon
