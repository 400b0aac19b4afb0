#pragma once

#include <algorithm>
#include <concepts>
#include <vector>

#include "base/utf8.h"
#include "query/automata/term_pattern.h"

namespace diagon {

inline constexpr char32_t kNoCodePoint = UINT32_MAX;

// A deterministic automaton over code points.
template <typename A>
concept TermAutomaton = requires(A automaton, typename A::State state, char32_t c, std::string_view rest) {
  { automaton.start() } -> std::same_as<typename A::State>;
  // Changes the state. Returns false if no match continues with c.
  { automaton.step(state, c) } -> std::same_as<bool>;
  // No match continues with a code point between c and the result, which is greater. It may be kNoCodePoint.
  { automaton.next_after(state, c) } -> std::same_as<char32_t>;
  // Whether `accepts` takes the rest of the term at once. Otherwise it gets an empty rest.
  { automaton.takes_rest(state) } -> std::same_as<bool>;
  { automaton.accepts(state, rest) } -> std::same_as<bool>;
};

// Like decode_utf8, but inline for ASCII. Moves `at` behind the code point.
inline char32_t read_code_point(std::string_view text, size_t& at) noexcept {
  if (static_cast<uint8_t>(text[at]) < 0x80) return static_cast<char32_t>(text[at++]);
  char32_t c;
  at = decode_utf8(text, at, c);
  return c;
}

inline std::u32string to_utf32(std::string_view text) {
  std::u32string out;
  for (size_t at = 0; at < text.size();) out += read_code_point(text, at);
  return out;
}

// The terms that have a prefix, and that an automaton accepts as a whole. Terms that share their first bytes share
// their first states.
template <TermAutomaton Automaton>
class AutomatonPattern : public TermPattern {
 public:
  AutomatonPattern(std::string_view prefix, Automaton&& automaton, std::vector<Substrings> required = {})
      : TermPattern(prefix), automaton_(std::move(automaton)), states_{automaton_.start()} {
    require(std::move(required));
  }

  bool matches_whole_range() const final { return false; }

 protected:
  Verdict test(std::string_view term, size_t shared, std::string* next) override {
    if (states_.size() <= term.size()) states_.resize(term.size() + 1);
    size_t at = std::min(shared, read_);
    if (at > 0 && static_cast<uint8_t>(term[at - 1]) >= 0x80) at = begin_of_last(term, at);
    auto state = states_[at];
    for (size_t end = at; at < term.size() && !automaton_.takes_rest(state); states_[at = end] = state) {
      if (automaton_.step(state, read_code_point(term, end))) continue;
      read_ = at;
      return next == nullptr ? Verdict::kNext : find_target(term, *next);
    }
    read_ = at;
    return automaton_.accepts(state, term.substr(at)) ? Verdict::kMatch : Verdict::kNext;
  }
  const typename Automaton::State& last_state() const { return states_[read_]; }

  Automaton automaton_;

 private:
  // Where the code point with the byte before `end` begins.
  static size_t begin_of_last(std::string_view term, size_t end) {
    while (--end > 0 && (term[end] & 0xC0) == 0x80) {
    }
    return end;
  }

  // Replaces the code point that has failed by a greater one, or else the last one before it that can be replaced.
  Verdict find_target(std::string_view term, std::string& next) {
    for (size_t at = read_;; at = begin_of_last(term, at)) {
      size_t end = at;
      const char32_t c = read_code_point(term, end);
      if (c == 0xFFFD) return Verdict::kNext;  // invalid bytes do not sort like their code point
      if (const char32_t greater = automaton_.next_after(states_[at], c); greater != kNoCodePoint) {
        append_utf8(next += term.substr(0, at), greater);
        return Verdict::kSeek;
      }
      if (at == 0) return Verdict::kEnd;
    }
  }

  std::vector<typename Automaton::State> states_;  // by the offset of a code point in the last term: the one before it
  size_t read_ = 0;                                // the last of these offsets
};

}  // namespace diagon
