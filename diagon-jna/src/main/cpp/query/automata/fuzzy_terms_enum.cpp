#include "query/automata/fuzzy_terms_enum.h"

#include <algorithm>

#include "base/utf8.h"

namespace diagon {
namespace {

constexpr char32_t kNoLetter = UINT32_MAX;

}  // namespace

FuzzyTermsEnum::FuzzyTermsEnum(std::string_view word, uint32_t limit, bool transpositions)
    : letters_(2, kNoLetter),
      limit_(static_cast<uint8_t>(std::min<size_t>(limit, kMaxEdits))),
      transpositions_(transpositions) {
  for (size_t at = 0; at < word.size(); ++length_) {
    char32_t c;
    at = decode_utf8(word, at, c);
    letters_.push_back(c);
  }
  letters_.push_back(kNoLetter);
  Row first;
  first.fill(limit_ + 1);
  for (uint8_t column = 0; column <= std::min<size_t>(limit_, length_); ++column) first[kDiagonal + column] = column;
  path_.push_back({0, kNoLetter, first});
}

void FuzzyTermsEnum::for_each_match(TermCursor& terms, std::string_view prefix, const Found& found) {
  path_.resize(1);
  bool at = terms.seek_ceil(prefix);
  while (at && terms.term().starts_with(prefix)) {
    char32_t c = 0;
    if (read(terms.term(), c)) {
      if (edits() <= limit_) found(terms.term(), path_.size() - 1, edits());
      at = terms.next();
    } else {
      if (!to_next_possible_prefix(terms.term(), c)) return;
      at = terms.seek_ceil(next_prefix_);
    }
    while (path_.back().end > terms.shared()) path_.pop_back();
  }
}

bool FuzzyTermsEnum::matches(std::string_view term) {
  path_.resize(1);
  char32_t c = 0;
  return read(term, c) && edits() <= limit_;
}

bool FuzzyTermsEnum::read(std::string_view term, char32_t& c) {
  for (size_t at = path_.back().end; at < term.size();) {
    c = static_cast<uint8_t>(term[at]);
    at = c < 0x80 ? at + 1 : decode_utf8(term, at, c);
    if (!append(c, at)) return false;
  }
  return true;
}

bool FuzzyTermsEnum::to_next_possible_prefix(std::string_view term, char32_t c) {
  for (size_t steps = path_.size(); steps > 0; c = path_[--steps].c) {
    char32_t next = next_possible(steps, c);
    if (next != kNoLetter) {
      next_prefix_ = term.substr(0, path_[steps - 1].end);
      append_utf8(next_prefix_, next);
      return true;
    }
  }
  return false;
}

char32_t FuzzyTermsEnum::next_possible(size_t steps, char32_t c) const {
  const Step& last = path_[steps - 1];
  // If an edit is left, any code point can follow.
  if (*std::min_element(last.row.begin(), last.row.end()) < limit_) return c + 1;
  // No edit is left, so only a letter of the word or the end of a transposition can follow.
  char32_t next = kNoLetter;
  for (size_t cell = 1; cell + 1 < last.row.size(); ++cell) {
    if (steps + cell < kDiagonal || steps + cell > length_ + kDiagonal) continue;
    const char32_t* letter = &letters_[steps + cell - kDiagonal + 1];
    if (last.row[cell] <= limit_ && *letter > c) next = std::min(next, *letter);
    bool swapped = transpositions_ && steps > 1 && path_[steps - 2].row[cell] < limit_ && last.c == *letter;
    if (swapped && letter[-1] > c) next = std::min(next, letter[-1]);
  }
  return next;
}

uint32_t FuzzyTermsEnum::edits() const {
  // For a term that is far too long, the subtraction wraps around. So one comparison tests both ends of the row.
  size_t cell = length_ + kDiagonal - (path_.size() - 1);
  return cell < std::tuple_size_v<Row> ? path_.back().row[cell] : limit_ + 1u;
}

bool FuzzyTermsEnum::append(char32_t c, size_t end) {
  size_t row = path_.size();
  const Step& last = path_.back();
  const Row* before_last = transpositions_ && row > 1 ? &path_[row - 2].row : nullptr;
  const auto too_far = static_cast<uint8_t>(limit_ + 1);
  Step next{end, c, {}};
  next.row.fill(too_far);
  bool possible = false;
  for (size_t cell = 1; cell + 1 < next.row.size(); ++cell) {
    if (row + cell < kDiagonal || row + cell > length_ + kDiagonal) continue;
    size_t column = row + cell - kDiagonal;
    const char32_t *letter = &letters_[column + 1], *last_letter = letter - 1, *next_letter = letter + 1;
    // Each row begins one column further right. So last.row[cell + 1] is above this cell, and last.row[cell] is on its
    // diagonal. The three cases are an extra code point, a missing letter, and a match or substitution.
    int value = std::min({last.row[cell + 1] + 1, next.row[cell - 1] + 1, last.row[cell] + (c == *letter ? 0 : 1)});
    if (before_last != nullptr && c == *last_letter && last.c == *letter)
      value = std::min(value, (*before_last)[cell] + 1);
    next.row[cell] = static_cast<uint8_t>(std::min<int>(value, too_far));
    // The next code point may complete a transposition.
    possible |= next.row[cell] <= limit_ || (transpositions_ && last.row[cell] < limit_ && c == *next_letter);
  }
  if (possible) path_.push_back(next);
  return possible;
}

}  // namespace diagon
