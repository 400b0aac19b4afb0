#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "postings/postings.h"

namespace diagon {

// Enumerates the terms of a dictionary within a given edit distance of a word.
//
// Computes the table of edit distances row by row (Wagner and Fischer 1974; transpositions count as one edit if
// enabled), and of each row only the cells near the diagonal, because all others exceed the limit (Ukkonen 1985). Rows
// are reused for the prefix that a term shares with the term before it. When no term with the current prefix can be
// within the distance, the enumeration seeks to the next prefix that can.
class FuzzyTermsEnum {
 public:
  // limit: the maximum number of edits, at most 2.
  FuzzyTermsEnum(std::string_view word, uint32_t limit, bool transpositions);

  // length: the number of code points in the term.
  using Found = std::function<void(std::string_view term, size_t length, uint32_t edits)>;
  // Calls found for each match that starts with the prefix, in ascending order.
  void for_each_match(TermCursor& terms, std::string_view prefix, const Found& found);
  // Tests one term.
  bool matches(std::string_view term);

 private:
  static constexpr size_t kMaxEdits = 2;
  // The cells of the columns row - 2 to row + 2, with one more at each end that is always too far. Distances above the
  // limit are stored as limit + 1.
  using Row = std::array<uint8_t, 2 * kMaxEdits + 3>;
  static constexpr size_t kDiagonal = kMaxEdits + 1;

  // A code point of the current term. `end` is where it ends in the term.
  struct Step {
    size_t end;
    char32_t c;
    Row row;
  };

  // Computes the rows of a term from the last step on. Returns false at the first code point that no match has after
  // the path.
  bool read(std::string_view term, char32_t& c);
  bool append(char32_t c, size_t end);
  // Sets next_prefix_ to the next prefix in term order that a match can have, if none has c after the path. Returns
  // false if there is none.
  bool to_next_possible_prefix(std::string_view term, char32_t c);
  // The next code point after c that a match can have behind the first steps of the path.
  char32_t next_possible(size_t steps, char32_t c) const;
  uint32_t edits() const;

  std::vector<char32_t> letters_;  // of the word, after two and before one that no term has
  size_t length_ = 0;
  uint8_t limit_;
  bool transpositions_;
  std::string next_prefix_;
  std::vector<Step> path_;  // begins with the row before the first code point
};

}  // namespace diagon
