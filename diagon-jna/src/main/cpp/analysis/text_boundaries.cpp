#include "analysis/text_boundaries.h"

#include <unicode/uchar.h>

#include "base/utf8.h"

namespace diagon {
namespace {

// Reads characters and skips those that have no influence on boundaries.
class Reader {
 public:
  Reader(std::string_view text, size_t at, uint32_t ignored) : text_(text), ignored_(ignored) { move_to(at); }

  bool done() const noexcept { return at_ == text_.size(); }
  size_t at() const noexcept { return at_; }
  size_t end() const noexcept { return end_; }
  char32_t character() const noexcept { return character_; }
  bool is(uint32_t categories) const noexcept { return (category_ & categories) != 0; }
  bool is_one_of(std::u32string_view characters) const noexcept {
    return !done() && characters.find(character_) != std::u32string_view::npos;
  }
  void next() { move_to(end_); }
  void move_to(size_t at) {
    at_ = at;
    if (done()) {
      category_ = 0;
      character_ = 0;
      return;
    }
    end_ = decode_utf8(text_, at, character_);
    category_ = U_GET_GC_MASK(static_cast<UChar32>(character_));
    while (end_ < text_.size() && static_cast<uint8_t>(text_[end_]) >= 0x80) {
      char32_t c;
      size_t after = decode_utf8(text_, end_, c);
      if ((U_GET_GC_MASK(static_cast<UChar32>(c)) & ignored_) == 0) return;
      end_ = after;
    }
  }

 private:
  std::string_view text_;
  uint32_t ignored_;
  size_t at_ = 0, end_ = 0;
  char32_t character_ = 0;
  uint32_t category_ = 0;
};

constexpr uint32_t kMarks = U_GC_MN_MASK | U_GC_ME_MASK;
constexpr char32_t kParagraphSeparator = 0x2029;

bool is_space(const Reader& c) { return c.is(U_GC_ZS_MASK) || c.is_one_of(U"\t\r\f\n\u2028"); }
bool is_quote(const Reader& c) { return c.is_one_of(U"\"'"); }
bool is_period(const Reader& c) { return c.is_one_of(U".\uFF0E"); }
bool ends_surely(const Reader& c) { return c.is_one_of(U"!?\u3002\uFF01\uFF1F"); }
bool is_danda(const Reader& c) { return c.is_one_of(U"\u0964\u0965"); }
bool closes(const Reader& c) { return c.is(U_GC_PE_MASK | U_GC_PF_MASK) || is_quote(c); }
// Whether a sentence can start with this character, which is not a letter.
bool opens(const Reader& c) {
  if (c.done() || c.character() == kParagraphSeparator || c.is_one_of(U",")) return false;
  if (c.is(U_GC_PS_MASK | U_GC_PI_MASK) || is_quote(c)) return true;
  return !c.is(U_GC_L_MASK | U_GC_N_MASK | kMarks | U_GC_CF_MASK) && !is_space(c) && !closes(c) && !is_period(c) &&
         !ends_surely(c);
}

bool is_within_sentence(char byte) {
  return static_cast<uint8_t>(byte) < 0x80 && byte != '.' && byte != '!' && byte != '?';
}

enum class AfterPeriod { kNewSentence, kSameSentence, kUndecided };

// Decides whether the period at `c` ends a sentence. Moves to the start of the new one, or behind the characters that
// decided.
AfterPeriod after_period(Reader& c) {
  bool quote = false;
  for (; is_period(c) || closes(c); c.next()) quote = is_quote(c);
  int spaces = 0;
  for (; is_space(c); c.next()) ++spaces;
  if (c.done()) return AfterPeriod::kNewSentence;
  if (c.is(U_GC_L_MASK)) {
    bool starts = spaces == 0 ? quote : spaces > 1 || !c.is(U_GC_LL_MASK);
    return starts ? AfterPeriod::kNewSentence : AfterPeriod::kSameSentence;
  }
  if (!opens(c)) return AfterPeriod::kSameSentence;
  Reader start = c;
  while (opens(start)) start.next();
  if (start.is(U_GC_L_MASK)) return AfterPeriod::kNewSentence;
  if (spaces > 1 || start.done()) return AfterPeriod::kUndecided;
  c = start;
  return AfterPeriod::kSameSentence;
}

}  // namespace

size_t next_sentence(std::string_view text, size_t start) {
  Reader c(text, start, kMarks | U_GC_CF_MASK);
  while (!c.done()) {
    if (c.character() == kParagraphSeparator) {
      c.next();
      return c.at();
    }
    if (is_danda(c)) {
      c.next();
      while (is_space(c)) c.next();
      return c.at();
    }
    if (ends_surely(c)) {
      while (ends_surely(c) || is_period(c) || closes(c)) c.next();
      while (is_space(c)) c.next();
      if (c.character() == kParagraphSeparator) c.next();
      return c.at();
    }
    if (!is_period(c)) {
      size_t next = c.end();
      while (next < text.size() && is_within_sentence(text[next])) ++next;
      c.move_to(next);
      continue;
    }
    size_t period = c.at();
    AfterPeriod decision = after_period(c);
    if (decision == AfterPeriod::kNewSentence) return c.at();
    // Java's BreakIterator then makes the period a sentence of its own.
    if (decision == AfterPeriod::kUndecided)
      return period > start ? period : Reader(text, period, kMarks | U_GC_CF_MASK).end();
  }
  return text.size();
}

namespace {

bool in(char32_t c, char32_t first, char32_t last) { return c >= first && c <= last; }
bool is_kanji(const Reader& c) {
  char32_t x = c.character();
  return x == 0x3005 || in(x, 0x4E00, 0x9FA5) || in(x, 0xF900, 0xFA2D);
}
bool is_kana_mark(char32_t x) { return in(x, 0x3099, 0x309C) || x == 0x30FB || x == 0x30FC; }
bool is_katakana(const Reader& c) {
  char32_t x = c.character();
  return in(x, 0x30A1, 0x30FA) || x == 0x30FD || x == 0x30FE;
}
bool is_hiragana(const Reader& c) {
  char32_t x = c.character();
  return in(x, 0x3041, 0x3094) || x == 0x309D || x == 0x309E;
}
bool at_letter(const Reader& c) {
  return c.is(U_GC_L_MASK | U_GC_MC_MASK) && !is_kanji(c) && !is_katakana(c) && !is_hiragana(c) &&
         !is_kana_mark(c.character());
}
bool is_digit(const Reader& c) { return c.is(U_GC_N_MASK); }
bool joins_letters(const Reader& c) { return c.is(U_GC_PD_MASK | U_GC_PC_MASK) || c.is_one_of(U"\u00AD\u2027\"'."); }
bool joins_digits(const Reader& c) { return c.is_one_of(U"\"',\u066B."); }

// Skips a run of letters or of digits, in which single punctuation marks may stand.
void skip_run(Reader& c, bool (*belongs)(const Reader&), bool (*joins)(const Reader&)) {
  while (true) {
    while (belongs(c)) {
      c.next();
      while (c.is(kMarks)) c.next();
    }
    if (!joins(c)) return;
    Reader after = c;
    after.next();
    if (!belongs(after)) return;
    c = after;
  }
}

// Skips words and numbers that follow each other without a space, as in "4x4".
void skip_words(Reader& c) {
  if (at_letter(c)) {
    skip_run(c, at_letter, joins_letters);
    if (is_danda(c)) c.next();
  }
  while (is_digit(c)) {
    skip_run(c, is_digit, joins_digits);
    if (!at_letter(c)) {
      if (c.is_one_of(U"%&\u00A2\u066A\u2030\u2031")) c.next();
      return;
    }
    skip_run(c, at_letter, joins_letters);
    if (is_danda(c)) c.next();
  }
}

}  // namespace

size_t next_word(std::string_view text, size_t start) {
  Reader c(text, start, U_GC_CF_MASK);
  if (c.done()) return text.size();
  if (at_letter(c) || is_digit(c)) {
    skip_words(c);
    return c.at();
  }
  auto is_blank = [](const Reader& at) { return at.is(U_GC_ZS_MASK) || at.is_one_of(U"\t"); };
  auto is_line_break = [](const Reader& at) { return at.is_one_of(U"\n\f\u2028\u2029"); };
  if (is_blank(c) || is_line_break(c) || c.is_one_of(U"\r")) {
    while (is_blank(c)) {
      c.next();
      while (c.is(kMarks)) c.next();
    }
    if (c.is_one_of(U"\r")) c.next();
    if (is_line_break(c)) c.next();
    return c.at();
  }
  for (bool (*kind)(const Reader&) : {is_katakana, is_hiragana}) {
    if (!kind(c) && !is_kana_mark(c.character())) continue;
    Reader run = c;
    while (kind(run) || is_kana_mark(run.character())) run.next();
    if (kind(c) || kind == is_hiragana) return run.at();
    // A kana mark belongs to both scripts, so the longer run wins.
    Reader other = c;
    while (is_hiragana(other) || is_kana_mark(other.character())) other.next();
    return run.at() > other.at() ? run.at() : other.at();
  }
  if (is_kanji(c)) {
    while (is_kanji(c)) c.next();
    return c.at();
  }
  bool before_number = (c.is(U_GC_SC_MASK) || c.is_one_of(U"#.")) && c.character() != 0xA2;
  c.next();
  if (before_number && is_digit(c)) {
    skip_words(c);
    return c.at();
  }
  while (c.is(kMarks)) c.next();
  return c.at();
}

size_t find_safe_start(std::string_view text, size_t from) {
  while ((from = text.find(' ', from)) != std::string_view::npos) {
    if (Reader(text, ++from, 0).is(U_GC_L_MASK)) return from;
  }
  return text.size();
}

}  // namespace diagon
