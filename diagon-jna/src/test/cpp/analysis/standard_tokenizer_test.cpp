#include "analysis/tokenizers.h"

#include <gtest/gtest.h>
#include <unicode/brkiter.h>
#include <unicode/uchar.h>

#include <random>

#include "suite.h"

namespace diagon {
namespace {

using Words = std::vector<std::string>;

Words words(std::string_view text) {
  TokenStream tokens;
  standard_tokens(text, tokens);
  Words out;
  for (size_t i = 0; i < tokens.size(); ++i) out.emplace_back(tokens[i].text);
  return out;
}

Words types(std::string_view text) {
  TokenStream tokens;
  standard_tokens(text, tokens);
  Words out;
  for (size_t i = 0; i < tokens.size(); ++i) out.emplace_back(tokens[i].type);
  return out;
}

std::string random_text(std::mt19937& random, const std::vector<std::string>& alphabet, size_t length) {
  std::string text;
  for (size_t i = 0; i < length; ++i) text += alphabet[random() % alphabet.size()];
  return text;
}

TEST(StandardTokenizerTest, SplitsWordsNumbersAndScripts) {
  EXPECT_EQ(words("The 2 QUICK Brown-Foxes jumped over the lazy dog's bone."),
            (Words{"The", "2", "QUICK", "Brown", "Foxes", "jumped", "over", "the", "lazy", "dog's", "bone"}));
  EXPECT_EQ(words("1,234.5 v1.2.3 a.b.c x_y _ __a 3..4 can't, O'Neil' www.example.com:80"),
            (Words{"1,234.5", "v1.2.3", "a.b.c", "x_y", "__a", "3", "4", "can't", "O'Neil", "www.example.com", "80"}));
  EXPECT_EQ(words("größe naïve Ærøskøbing"), (Words{"größe", "naïve", "Ærøskøbing"}));
  EXPECT_EQ(words("我是中国人 カタカナ ひら 한국어"),
            (Words{"我", "是", "中", "国", "人", "カタカナ", "ひ", "ら", "한국어"}));
  EXPECT_EQ(types("word 12 我 カタ ひ 한국 ไทย 😀"), (Words{"<ALPHANUM>", "<NUM>", "<IDEOGRAPHIC>", "<KATAKANA>",
                                                            "<HIRAGANA>", "<HANGUL>", "<SOUTHEAST_ASIAN>", "<EMOJI>"}));
  EXPECT_EQ(words(""), Words{});
  EXPECT_EQ(words(" .,;!?"), Words{});
}

TEST(StandardTokenizerTest, AnEmojiIsATokenAndSoIsAFlag) {
  EXPECT_EQ(words("Acme™ © 2006 ♦♣ ☉sun"), (Words{"Acme", "™", "©", "2006", "♦", "♣", "☉", "sun"}));
  EXPECT_EQ(words("👨\u200d👩\u200d👦👍\U0001F3FD ❤\uFE0F"), (Words{"👨\u200d👩\u200d👦", "👍\U0001F3FD", "❤\uFE0F"}));
  EXPECT_EQ(words("🇫🇷🇩🇪 🇫"), (Words{"🇫🇷", "🇩🇪"}));
}

TEST(StandardTokenizerTest, SplitsLongWords) {
  EXPECT_EQ(words(std::string(600, 'a')), (Words{std::string(255, 'a'), std::string(255, 'a'), std::string(90, 'a')}));
}

// Except for the colon, which ICU no longer treats as part of a word, and scripts that ICU splits by a dictionary.
TEST(StandardTokenizerTest, AgreesWithTheWordBoundariesOfUnicode) {
  std::mt19937 random(test_seed());
  std::vector<std::string> alphabet{"a", "B", "7",       "0", "_",      ".",      ",",      ";",      "'",     "-",
                                    " ", "ä", "e\u0301", "ß", "\u0436", "\u0661", "\u00b7", "\u2019", "\u00ad"};
  UErrorCode error = U_ZERO_ERROR;
  std::unique_ptr<icu::BreakIterator> boundaries(icu::BreakIterator::createWordInstance(icu::Locale::getRoot(), error));
  ASSERT_TRUE(U_SUCCESS(error));
  for (int round = 0; round < 20000; ++round) {
    std::string text = random_text(random, alphabet, random() % 14);
    icu::UnicodeString unicode = icu::UnicodeString::fromUTF8(text);
    boundaries->setText(unicode);
    Words expected;
    for (int32_t start = boundaries->first(), end = boundaries->next(); end != icu::BreakIterator::DONE;
         start = end, end = boundaries->next()) {
      bool is_word = false;
      for (int32_t i = start; i < end; ++i) is_word |= u_isalnum(unicode.charAt(i)) != 0;
      if (!is_word) continue;
      std::string word;
      unicode.tempSubStringBetween(start, end).toUTF8String(word);
      expected.push_back(word);
    }
    ASSERT_EQ(words(text), expected) << text;
  }
}

}  // namespace
}  // namespace diagon
