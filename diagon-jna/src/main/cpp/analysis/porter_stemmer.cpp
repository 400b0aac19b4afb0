#include "analysis/porter_stemmer.h"

#include <unicode/unistr.h>

#include <span>
#include <string>

#include "base/utf8.h"

namespace diagon {
namespace {

struct SuffixRule {
  std::string_view suffix, replacement;
};

constexpr SuffixRule kStep2[] = {{"ational", "ate"}, {"tional", "tion"}, {"enci", "ence"},   {"anci", "ance"},
                                 {"izer", "ize"},    {"bli", "ble"},     {"alli", "al"},     {"entli", "ent"},
                                 {"eli", "e"},       {"ousli", "ous"},   {"ization", "ize"}, {"ation", "ate"},
                                 {"ator", "ate"},    {"alism", "al"},    {"iveness", "ive"}, {"fulness", "ful"},
                                 {"ousness", "ous"}, {"aliti", "al"},    {"iviti", "ive"},   {"biliti", "ble"},
                                 {"logi", "log"}};
constexpr SuffixRule kStep3[] = {{"icate", "ic"}, {"ative", ""}, {"alize", "al"}, {"iciti", "ic"},
                                 {"ical", "ic"},  {"ful", ""},   {"ness", ""}};
constexpr SuffixRule kStep4[] = {{"al", ""},   {"ance", ""}, {"ence", ""},  {"er", ""},   {"ic", ""},  {"able", ""},
                                 {"ible", ""}, {"ant", ""},  {"ement", ""}, {"ment", ""}, {"ent", ""}, {"ou", ""},
                                 {"ism", ""},  {"ate", ""},  {"iti", ""},   {"ous", ""},  {"ive", ""}, {"ize", ""}};

// Lucene stems UTF-16 units, which decides what a double consonant and a short word are.
class PorterStemmer {
 public:
  std::u16string word;

  void stem() {
    if (word.size() <= 2) return;
    if (ends("sses") || ends("ies"))
      replace(2, "");
    else if (ends("s") && !ends("ss"))
      replace(1, "");
    remove_ed_or_ing();
    if (word.size() <= 1) return;
    if (ends("y") && has_vowel(word.size() - 1)) replace(1, "i");
    apply(kStep2, 1);
    apply(kStep3, 1);
    // Step 4 removes "ion" only after s or t. A SuffixRule cannot express that condition.
    if (!ends("sion") && !ends("tion"))
      apply(kStep4, 2);
    else if (measure(word.size() - 3) >= 2)
      replace(3, "");
    if (ends("e")) {
      const size_t syllables = measure(word.size() - 1);
      if (syllables > 1 || (syllables == 1 && !is_short_syllable(word.size() - 1))) replace(1, "");
    }
    if (ends("ll") && measure(word.size()) > 1) replace(1, "");
  }

 private:
  bool ends(std::string_view suffix) const {
    return word.size() >= suffix.size() && std::equal(suffix.rbegin(), suffix.rend(), word.rbegin());
  }
  void replace(size_t length, std::string_view replacement) {
    word.resize(word.size() - length);
    for (char c : replacement) word += static_cast<char16_t>(c);
  }

  // A y is a vowel after a consonant.
  static bool is_vowel(char16_t c, bool after_consonant) {
    return c == 'a' || c == 'e' || c == 'i' || c == 'o' || c == 'u' || (c == 'y' && after_consonant);
  }
  bool is_vowel_at(size_t at) const {
    // The letters in a run of y alternate between vowel and consonant, so the letter before the run decides.
    size_t first = at;
    while (first > 0 && word[first] == 'y') --first;
    return is_vowel(word[first], false) == ((at - first) % 2 == 0);
  }
  bool has_vowel(size_t end) const {
    for (size_t at = 0; at < end; ++at) {
      // The loop ends at the first vowel, so every earlier letter is a consonant.
      if (is_vowel(word[at], at > 0)) return true;
    }
    return false;
  }
  // Porter's m of the word up to `end`: how often a consonant follows a vowel.
  size_t measure(size_t end) const {
    size_t count = 0;
    bool after_vowel = false;
    for (size_t at = 0; at < end; ++at) {
      const bool vowel = is_vowel(word[at], at > 0 && !after_vowel);
      count += after_vowel && !vowel;
      after_vowel = vowel;
    }
    return count;
  }
  // Porter's *o: a consonant, a vowel, and a consonant other than w, x and y come before `end`.
  bool is_short_syllable(size_t end) const {
    return end >= 3 && !is_vowel_at(end - 3) && is_vowel_at(end - 2) && !is_vowel_at(end - 1) &&
           (word[end - 1] < 'w' || word[end - 1] > 'y');
  }

  void remove_ed_or_ing() {
    if (ends("eed")) {
      if (measure(word.size() - 3) > 0) replace(1, "");
      return;
    }
    const size_t length = ends("ed") ? 2 : ends("ing") ? 3 : 0;
    if (length == 0 || !has_vowel(word.size() - length)) return;
    replace(length, "");
    const size_t size = word.size();
    if (size >= 2 && word[size - 1] == word[size - 2] && !is_vowel_at(size - 1)) {
      if (!ends("l") && !ends("s") && !ends("z")) replace(1, "");
    } else if (ends("at") || ends("bl") || ends("iz") || (measure(size) == 1 && is_short_syllable(size))) {
      replace(0, "e");
    }
  }

  // Only the first rule whose suffix fits counts.
  void apply(std::span<const SuffixRule> rules, size_t min_measure) {
    for (const auto& [suffix, replacement] : rules) {
      if (word.back() != suffix.back() || !ends(suffix)) continue;
      if (measure(word.size() - suffix.size()) >= min_measure) replace(suffix.size(), replacement);
      return;
    }
  }
};

}  // namespace

bool stem_by_porter(TokenStream& tokens) {
  PorterStemmer stemmer;
  std::u16string& word = stemmer.word;
  std::string stem;
  for (size_t i = 0; i < tokens.size(); ++i) {
    std::string_view& text = tokens[i].text;
    stem.clear();
    if (is_ascii(text)) {
      word.resize(text.size());
      std::copy(text.begin(), text.end(), word.begin());
      stemmer.stem();
      for (char16_t c : word) stem += static_cast<char>(c);
    } else {
      const auto units = icu::UnicodeString::fromUTF8(text);
      word.assign(units.getBuffer(), static_cast<size_t>(units.length()));
      stemmer.stem();
      icu::UnicodeString(word.data(), static_cast<int32_t>(word.size())).toUTF8String(stem);
    }
    // A stem that is a prefix of its token needs no copy.
    text = text.starts_with(stem) ? text.substr(0, stem.size()) : tokens.keep(stem);
  }
  return true;
}

}  // namespace diagon
