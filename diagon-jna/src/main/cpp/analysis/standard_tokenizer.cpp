// At each place, the longest match of any rule is the token, as in a lexer. Of equally long matches, the first rule
// gives the type. A match has at most kMaxTokenLength units.
#include <algorithm>
#include <array>

#include "analysis/ascii_scan.h"
#include "analysis/tokenizers.h"
#include "analysis/word_break.h"
#include "base/cancellation.h"
#include "base/utf8.h"

namespace diagon {
namespace {

// A place in the text. A copy can try a rule without moving the original.
class RuleCursor {
 public:
  RuleCursor(std::string_view text, size_t at) : text_(text), at_(at) { read(); }

  size_t at() const noexcept { return at_; }
  // The classes of the next character. None at the end of the text, or of the longest token.
  uint32_t classes() const noexcept { return classes_; }
  bool take_one(uint32_t wanted) {
    if ((classes_ & wanted) == 0) return false;
    at_ = next_;
    read();
    return true;
  }
  // Takes a character, and the characters that extend it (WB4).
  bool take(uint32_t wanted, uint32_t extending = word_class::kExtend) {
    if (!take_one(wanted)) return false;
    while (take_one(extending)) {
    }
    return true;
  }
  // Takes both characters, or none.
  bool take_pair(uint32_t first, uint32_t second) {
    if ((classes_ & first) == 0) return false;
    RuleCursor after = *this;
    if (!after.take(first) || !after.take(second)) return false;
    *this = after;
    return true;
  }

 private:
  void read() {
    classes_ = 0;
    if (at_ == text_.size()) return;
    char32_t c;
    next_ = decode_utf8(text_, at_, c);
    if ((units_ += c > 0xFFFF ? 2 : 1) <= kMaxTokenLength) classes_ = word_classes(c);
  }

  std::string_view text_;
  size_t at_, next_ = 0;
  uint32_t units_ = 0, classes_ = 0;
};

struct RuleMatch {
  size_t end = 0;  // 0: no match
  const char* type = nullptr;
};

// WB5 to WB13b.
RuleMatch match_word(RuleCursor in) {
  using namespace word_class;
  uint32_t any = 0, all = UINT32_MAX;  // the classes that any and all parts of the word have
  uint32_t allowed = kLetter | kNumeric | kKatakana | kConnector;
  for (uint32_t part; ((part = in.classes()) & allowed) != 0; any |= part, all &= part) {
    in.take(allowed);
    allowed = kConnector | (part & (kKatakana | kConnector) ? uint32_t{kKatakana} : 0) |
              (part & kKatakana ? 0 : kLetter | kNumeric);
    if (part & kHebrew) {
      if (in.take_pair(kDoubleQuote, kHebrew)) continue;
      if (in.take(kSingleQuote)) continue;
    }
    if (part & kNumeric) {
      while (in.take_pair(kMidNumber, kNumeric)) {
      }
    } else if (part & kLetter) {
      while (in.take_pair(kMidLetter, kLetter)) part &= ~kHangul;
    }
  }
  if ((any & (kLetter | kNumeric | kKatakana)) == 0) return {};
  return {in.at(), (any & (kLetter | kKatakana)) == 0 ? "<NUM>"
                   : all & kHangul                    ? "<HANGUL>"
                   : all & kKatakana                  ? "<KATAKANA>"
                                                      : "<ALPHANUM>"};
}

// An emoji with its modifiers, and the emoji that joiners connect with it.
size_t end_of_emoji(RuleCursor in) {
  using namespace word_class;
  size_t end = 0;
  for (bool is_first = true;; is_first = false) {
    const bool is_modifier = (in.classes() & kEmojiModifier) != 0;
    while (in.take_one(kJoiner)) {
    }
    if (!in.take_one(is_modifier ? kEmojiModifier : kEmoji)) return end;
    bool is_joined = false;
    for (uint32_t next; ((next = in.classes()) & kEmojiExtend) != 0; in.take_one(kEmojiExtend))
      is_joined = (next & kJoiner) != 0;
    end = in.at();
    if (is_joined && (in.classes() & kEmoji) != 0) continue;
    if (is_modifier || !in.take_one(kEmojiPresentation)) return end;
    end = in.at();
    if (is_first && in.take(kTag, kTag)) return in.take_one(kTagEnd) ? in.at() : end;
    if (!in.take_one(kJoiner)) return end;
  }
}

size_t end_of_keycap(RuleCursor in) {
  using namespace word_class;
  if (!in.take_one(kKeycapBase)) return 0;
  bool has_keycap = false;
  for (uint32_t next; ((next = in.classes()) & kEmojiExtend) != 0; in.take_one(kEmojiExtend))
    has_keycap |= (next & kKeycap) != 0;
  const size_t end = has_keycap ? in.at() : 0;
  return in.take_one(kEmojiPresentation) && in.take(kKeycap, kEmojiExtend) ? in.at() : end;
}

RuleMatch longest_match(const RuleCursor& start) {
  using namespace word_class;
  RuleMatch best;
  auto offer = [&](RuleMatch match) { best = match.end > best.end ? match : best; };
  const uint32_t first = start.classes();
  if (first & (kEmoji | kEmojiModifier | kJoiner)) offer({end_of_emoji(start), "<EMOJI>"});
  if (first & kKeycapBase) offer({end_of_keycap(start), "<EMOJI>"});
  if (RuleCursor in = start; in.take_pair(kRegionalIndicator, kRegionalIndicator)) offer({in.at(), "<EMOJI>"});
  offer(match_word(start));
  if (RuleCursor in = start; in.take(kComplex, kComplex | kExtend)) offer({in.at(), "<SOUTHEAST_ASIAN>"});
  if (RuleCursor in = start; in.take(kIdeograph)) offer({in.at(), "<IDEOGRAPHIC>"});
  if (RuleCursor in = start; in.take(kHiragana)) offer({in.at(), "<HIRAGANA>"});
  return best;
}

// The ASCII bytes that always end a word: all but letters, digits, the underscore, and punctuation that can be inside a
// word.
constexpr std::array<bool, 256> breaking_bytes() {
  std::array<bool, 256> table{};
  for (size_t c = 0; c < 0x80; ++c) {
    bool in_word = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_';
    table[c] = !in_word && std::string_view(".:,;'").find(static_cast<char>(c)) == std::string_view::npos;
  }
  return table;
}
constexpr std::array<bool, 256> kBreaks = breaking_bytes();

// Returns whether an ASCII word certainly ends at `at`: the next byte ends every word, or it is punctuation before such
// a byte or before the end of the text.
bool ends_ascii_word(std::string_view text, size_t at) {
  auto byte = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
  if (at == text.size() || kBreaks[byte(at)]) return true;
  return byte(at) < 0x80 && (at + 1 == text.size() || kBreaks[byte(at + 1)]);
}

}  // namespace

bool standard_tokens(std::string_view text, TokenStream& out) {
  AsciiScan scan(text);
  for (size_t at = 0, scanned = 0; at < text.size();) {
    const size_t found = scan.find(at);
    // The scan skips ASCII punctuation, but "#" and "*" begin a keycap if a mark follows them.
    const bool is_keycap = found > at && found < text.size() && static_cast<uint8_t>(text[found]) >= 0x80 &&
                           (text[found - 1] == '#' || text[found - 1] == '*');
    at = is_keycap ? found - 1 : found;
    if (at == text.size()) break;
    if (!is_keycap && at >= scanned) {
      const AsciiScan::Run run = scan.run(at);
      // A plain ASCII word needs no rules. A word that may continue, as in "3.14" or "don't", or is too long needs
      // them.
      if (run.end > at && run.end - at <= kMaxTokenLength && ends_ascii_word(text, run.end)) {
        if (run.letters || run.digits) out.add(text, at, run.end, run.letters ? "<ALPHANUM>" : "<NUM>");
        at = run.end;
        continue;
      }
      scanned = run.end;  // the rules take the whole run, so no byte of it is scanned twice
    }
    CancellationScope::spend(kMaxTokenLength);
    const RuleMatch match = longest_match(RuleCursor(text, at));
    if (match.end > 0) out.add(text, at, match.end, match.type);
    char32_t skipped;
    at = match.end > 0 ? match.end : decode_utf8(text, at, skipped);
  }
  return true;
}

}  // namespace diagon
