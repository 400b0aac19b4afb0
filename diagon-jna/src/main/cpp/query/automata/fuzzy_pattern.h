#pragma once

#include "query/automata/levenshtein.h"

namespace diagon {

// The terms within at most two edits of a word.
//
// Any two letters can begin a term within two edits, so the automaton needs thousands of seeks in natural text. It is
// faster to compare the letters and the length of each term with those of the word first.
class FuzzyPattern final : public AutomatonPattern<LevenshteinAutomaton> {
 public:
  // prefix_length: the first code points, which may not be edited.
  FuzzyPattern(std::string_view word, uint32_t edits, bool transpositions, size_t prefix_length);

  // The distance of the last match.
  uint32_t edits() const { return automaton_.edits(last_state()); }
  // 1 less the edits per code point of the last match, or of the word if that is shorter. It may be negative.
  float similarity() const;

 private:
  std::optional<std::vector<uint32_t>> find_candidates(const InvertedField& field, OrdinalRange range) const override;

  size_t length_;
  uint32_t signature_;
};

}  // namespace diagon
