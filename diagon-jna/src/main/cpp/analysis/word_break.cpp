#include "analysis/word_break.h"

#include <unicode/uchar.h>
#include <unicode/uscript.h>

#include <array>
#include <atomic>

namespace diagon {
namespace {

// The classes that ICU's version of Unicode gives a character.
uint32_t current_classes(UChar32 c) noexcept {
  using namespace word_class;
  UErrorCode error = U_ZERO_ERROR;
  const UScriptCode script = uscript_getScript(c, &error);
  uint32_t classes = script == USCRIPT_HIRAGANA ? uint32_t{kHiragana}
                     : script == USCRIPT_HAN    ? uint32_t{kIdeograph}
                                                : 0;
  switch (u_getIntPropertyValue(c, UCHAR_WORD_BREAK)) {
    case U_WB_ALETTER: classes |= script == USCRIPT_HANGUL ? kLetter | kHangul : kLetter; break;
    case U_WB_HEBREW_LETTER: classes |= kLetter | kHebrew; break;
    case U_WB_NUMERIC: classes |= kNumeric; break;
    case U_WB_KATAKANA: classes |= kKatakana; break;
    case U_WB_EXTENDNUMLET: classes |= kConnector; break;
    case U_WB_MIDLETTER: classes |= kMidLetter; break;
    case U_WB_MIDNUM: classes |= kMidNumber; break;
    case U_WB_MIDNUMLET: classes |= kMidLetter | kMidNumber; break;
    case U_WB_SINGLE_QUOTE: classes |= kMidLetter | kMidNumber | kSingleQuote; break;
    case U_WB_DOUBLE_QUOTE: classes |= kDoubleQuote; break;
    case U_WB_ZWJ: classes |= kJoiner; [[fallthrough]];
    case U_WB_EXTEND:
    case U_WB_FORMAT: classes |= c == 0xFE0E || c == 0xFE0F ? kExtend : kExtend | kEmojiExtend; break;
    case U_WB_REGIONAL_INDICATOR: classes |= kRegionalIndicator; break;
    default: break;
  }
  if (u_getIntPropertyValue(c, UCHAR_LINE_BREAK) == U_LB_COMPLEX_CONTEXT) classes |= kComplex;
  if (u_hasBinaryProperty(c, UCHAR_EMOJI_MODIFIER)) classes |= kEmojiModifier;
  if (c == 0xFE0F) classes |= kEmojiPresentation;
  if (c == '#' || c == '*' || (c >= '0' && c <= '9')) classes |= kKeycapBase;
  if (c == 0x20E3) classes |= kKeycap;
  if (c >= 0xE0020 && c <= 0xE007F) classes |= c == 0xE007F ? kTagEnd : kTag;
  return classes;
}

uint32_t classify(UChar32 c) noexcept {
  UVersionInfo age;
  u_charAge(c, age);
  // Unicode reserves ranges for future emoji. Version 13 took one block out of them.
  const bool is_emoji = u_hasBinaryProperty(c, UCHAR_EXTENDED_PICTOGRAPHIC) || (c >= 0x1FB00 && c <= 0x1FBFF);
  // These became letters, punctuation inside words, or ideographs after version 12.1.
  const bool has_changed = (c >= 0x2E5 && c <= 0x2EB) || c == 0x55A || c == 0x55F || c == 0x58A ||
                           (c >= 0xA708 && c <= 0xA716) || c == 0x16FE2;
  if (c == 0x16FE3) return word_class::kLetter;
  return (age[0] > 12 || has_changed ? 0 : current_classes(c)) | (is_emoji ? uint32_t{word_class::kEmoji} : 0);
}

}  // namespace

uint32_t word_classes(char32_t code_point) noexcept {
  constexpr uint32_t kKnown = 1u << 31;
  // Each character takes several lookups in ICU. The table only occupies the pages of the scripts that occur.
  static std::array<std::atomic<uint32_t>, 0x20000> known;
  if (code_point >= known.size()) return classify(static_cast<UChar32>(code_point));
  // Relaxed order is enough, because all threads compute the same value.
  uint32_t classes = known[code_point].load(std::memory_order_relaxed);
  if (classes == 0) {
    classes = classify(static_cast<UChar32>(code_point)) | kKnown;
    known[code_point].store(classes, std::memory_order_relaxed);
  }
  return classes & ~kKnown;
}

}  // namespace diagon
