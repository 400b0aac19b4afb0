#pragma once

#include <cstdint>

namespace diagon {

// The word break classes of UAX #29, and the scripts and emoji properties that decide tokens. A character may have
// several.
namespace word_class {
enum : uint32_t {
  kLetter = 1 << 0,  // ALetter and Hebrew_Letter
  kHebrew = 1 << 1,
  kHangul = 1 << 2,  // only letters
  kNumeric = 1 << 3,
  kKatakana = 1 << 4,
  kConnector = 1 << 5,  // ExtendNumLet, such as "_"
  kMidLetter = 1 << 6,  // between two letters
  kMidNumber = 1 << 7,  // between two digits
  kSingleQuote = 1 << 8,
  kDoubleQuote = 1 << 9,
  kExtend = 1 << 10,  // marks, format characters and the joiner: they belong to the character before
  kJoiner = 1 << 11,
  kHiragana = 1 << 12,
  kIdeograph = 1 << 13,
  kComplex = 1 << 14,  // Thai, Lao, Khmer and Myanmar, whose words need a dictionary
  kEmoji = 1 << 15,    // Extended_Pictographic
  kEmojiModifier = 1 << 16,
  kEmojiExtend = 1 << 18,  // kExtend without the two presentation selectors
  kEmojiPresentation = 1 << 19,
  kKeycapBase = 1 << 20,
  kKeycap = 1 << 21,
  kTag = 1 << 22,
  kTagEnd = 1 << 23,
  kRegionalIndicator = 1 << 24,
};
}  // namespace word_class

// The classes in Unicode 12.1, the version of Lucene's standard tokenizer.
uint32_t word_classes(char32_t code_point) noexcept;

}  // namespace diagon
