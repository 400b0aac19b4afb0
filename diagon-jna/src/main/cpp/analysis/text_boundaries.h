#pragma once

#include <cstddef>
#include <string_view>

namespace diagon {

// Where a text may be cut into fragments. The boundaries are those of Java's BreakIterator for the root locale, which
// decide the fragments of OpenSearch. They differ from those of UAX #29 and ICU: a line break does not end a sentence.
//
// `start` is a boundary in the UTF-8 text. Returns the next one; the last is the end of the text.
size_t next_sentence(std::string_view text, size_t start);
size_t next_word(std::string_view text, size_t start);
// Returns the first letter after a space behind `from`, or the size of the text. No rule looks back across such a
// letter, so it may be the `start` of both functions.
size_t find_safe_start(std::string_view text, size_t from);

}  // namespace diagon
