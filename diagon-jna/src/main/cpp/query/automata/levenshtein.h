#pragma once

#include <array>
#include <bit>
#include <string>

#include "query/automata/automaton_pattern.h"

namespace diagon {

// A TermAutomaton for the texts within at most two edits of a word.
//
// A state is the set of states of the nondeterministic automaton, as bits (Wu and Manber 1992). It has only those near
// the diagonal, because all others exceed the limit (Ukkonen 1985). So a step takes constant time for any word.
class LevenshteinAutomaton {
 public:
  static constexpr uint32_t kMaxEdits = 2;

  // Bit i stands for the first length + i - kMaxEdits letters of the word.
  struct State {
    uint32_t length;                            // of the text so far
    std::array<uint8_t, kMaxEdits + 1> within;  // by edits: the text is at most so many away from these letters
    std::array<uint8_t, kMaxEdits + 1> swaps;   // the same if the next code point completes a transposition
  };

  // transpositions: swapping two neighbours is one edit.
  LevenshteinAutomaton(const std::u32string& word, uint32_t edits, bool transpositions)
      : letters_(std::u32string(kMaxEdits, kNoCodePoint) + word + std::u32string(kWidth, kNoCodePoint)),
        length_(static_cast<uint32_t>(word.size())),
        limit_(std::min(edits, kMaxEdits)),
        transpositions_(transpositions) {}

  uint32_t limit() const noexcept { return limit_; }
  // The distance of the text to the word; above the limit, it is just greater.
  uint32_t edits(const State& state) const {
    const uint32_t bit = std::min(length_ + kMaxEdits - state.length, kWidth);
    uint32_t count = 0;
    while (count <= limit_ && (state.within[count] >> bit & 1) == 0) ++count;
    return count;
  }

  State start() const {
    State state{};
    for (uint32_t e = 0; e <= kMaxEdits; ++e) state.within[e] = inside_word(((2u << e) - 1) << kMaxEdits, 0);
    return state;
  }
  bool step(State& state, char32_t c) const {
    uint32_t equal = 0;
#pragma GCC unroll 5
    for (uint32_t i = 0; i < kWidth; ++i) equal |= uint32_t{letters_[state.length + i] == c} << i;
    ++state.length;
    uint32_t fewer = 0, fewer_now = 0;  // with one edit less, before and after c
#pragma GCC unroll 3
    for (uint32_t e = 0; e <= kMaxEdits; ++e) {
      // A match, a substitution, an extra code point, a missing letter, or a transposition.
      fewer_now = (state.within[e] & equal) | fewer | fewer >> 1 | fewer_now << 1 | (state.swaps[e] & equal << 1);
      state.swaps[e] = static_cast<uint8_t>(transpositions_ ? fewer & equal >> 1 : 0);
      fewer = std::exchange(state.within[e], inside_word(fewer_now, state.length));
    }
    return state.within[limit_] != 0;
  }
  char32_t next_after(const State& state, char32_t c) const {
    if (limit_ > 0 && state.within[limit_ - 1] != 0) return c + 1;  // an edit is left
    char32_t next = kNoCodePoint;
    for (uint32_t bits = state.within[limit_] | state.swaps[limit_] >> 1; bits != 0; bits &= bits - 1) {
      const char32_t letter = letters_[state.length + static_cast<uint32_t>(std::countr_zero(bits))];
      if (letter > c) next = std::min(next, letter);
    }
    return next;
  }
  bool takes_rest(const State&) const { return false; }
  bool accepts(const State& state, std::string_view) const { return edits(state) <= limit_; }

 private:
  static constexpr uint32_t kWidth = 2 * kMaxEdits + 1;

  uint8_t inside_word(uint32_t bits, uint32_t length) const {
    return static_cast<uint8_t>(bits & ((1u << std::min(length_ + kMaxEdits + 1 - length, kWidth)) - 1));
  }

  std::u32string letters_;  // of the word, between some that no text has
  uint32_t length_, limit_;
  bool transpositions_;
};

}  // namespace diagon
