#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/utf8.h"
#include "search/highlight/highlighter.h"

namespace diagon {

// Finds the boundaries of the sentences or words of a text. Reads the text only around the offsets that are asked for.
// Offsets are in UTF-16 units.
class Boundaries {
 public:
  using Next = size_t (*)(std::string_view text, size_t start);

  Boundaries(std::string_view text, const Utf16Offsets& lengths, Next next)
      : text_(text), lengths_(lengths), next_(next) {}

  // The last boundary before the offset, which is above 0.
  uint32_t before(uint32_t offset);
  // The first boundary after the offset; the end of the text if there is none.
  uint32_t after(uint32_t offset);

 private:
  void find_around(uint32_t offset);
  // Goes on at a boundary shortly before the offset, if it finds one.
  void skip_towards(uint32_t offset);

  std::string_view text_;
  const Utf16Offsets& lengths_;
  Next next_;
  size_t byte_ = 0;                 // of the last boundary found
  std::vector<uint32_t> found_{0};  // consecutive boundaries
};

struct Range {
  uint32_t start = 0, end = 0;
};

// Finds the passage of a value around a match. Offsets are in UTF-16 units.
class PassageBounds {
 public:
  PassageBounds(std::string_view text, const Utf16Offsets& lengths, const HighlightOptions& options);

  // The matches have to come in ascending order, and each has to start after the last passage.
  Range around(uint32_t match_start);

 private:
  Range sentences(uint32_t match_start);

  const HighlightOptions& options_;
  uint32_t length_;
  Boundaries sentences_, words_;
  Range window_;   // whole sentences
  Range passage_;  // the part of the window that is at most about fragment_size long
};

}  // namespace diagon
