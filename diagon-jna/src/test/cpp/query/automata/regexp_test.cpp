#include "query/automata/regexp.h"

#include <gtest/gtest.h>

#include <random>
#include <regex>

#include "base/error.h"
#include "query/context.h"
#include "suite.h"

namespace diagon {
namespace {

bool matches(const std::string& pattern, std::string_view text, const RegexpOptions& options = {}) {
  return Regexp(pattern, options).matches(text);
}

TEST(RegexpTest, SupportsTheWholeSyntax) {
  EXPECT_TRUE(matches("ab.d", "abcd"));
  EXPECT_TRUE(matches("ab.d", "ab\u00f6d"));
  EXPECT_FALSE(matches("ab", "abc")) << "anchored at both ends";
  EXPECT_TRUE(matches("a{2,3}b?", "aaab"));
  EXPECT_FALSE(matches("a{2,3}b?", "ab"));
  EXPECT_TRUE(matches("a{2,}", "aaaaa"));
  EXPECT_TRUE(matches("[a-c&]+", "a&c"));
  EXPECT_FALSE(matches("[^a-c]+", "xay"));
  EXPECT_TRUE(matches("\\d+\\s\\w", "12 x"));
  EXPECT_TRUE(matches("\"a.b\"c", "a.bc"));
  EXPECT_FALSE(matches("\"a.b\"c", "axbc"));
  EXPECT_TRUE(matches("a\\.b", "a.b"));
  EXPECT_TRUE(matches("", ""));
}

TEST(RegexpTest, SupportsOptionalOperators) {
  EXPECT_TRUE(matches(".*a.*&.*b.*", "xbya"));
  EXPECT_FALSE(matches(".*a.*&.*b.*", "xa"));
  EXPECT_TRUE(matches("a~b", "a~b")) << "only a flag of its own enables the complement";
  RegexpOptions complement;
  complement.flags = "ALL|COMPLEMENT";
  EXPECT_TRUE(matches("a~b", "aa", complement));
  EXPECT_FALSE(matches("a~b", "ab", complement));
  EXPECT_TRUE(matches("@&~(abc.+)", "abc", complement));
  EXPECT_FALSE(matches("@&~(abc.+)", "abcd", complement));
  EXPECT_FALSE(matches("#", ""));
  for (int i = 0; i <= 1200; ++i) {
    std::string text = std::to_string(i);
    EXPECT_EQ(matches("v<9-105>", "v" + text), i >= 9 && i <= 105) << i;
    EXPECT_EQ(matches("<010-105>", text), text.size() == 3 && i >= 10 && i <= 105) << i;
  }
  RegexpOptions none;
  none.flags = "NONE";
  EXPECT_TRUE(matches("a&b~<1-2>@#", "a&b~<1-2>@#", none));
}

TEST(RegexpTest, IgnoresCaseIfConfigured) {
  RegexpOptions options;
  options.case_insensitive = true;
  EXPECT_TRUE(matches("stra\u00dfe [a-c]\u00c4", "STRA\u00dfE B\u00e4", options));
  EXPECT_FALSE(matches("abc", "ABC"));
}

TEST(RegexpTest, RejectsSyntaxErrors) {
  for (const char* pattern : {"(", "[a", "a{", "a{2,1}", "\"x", "<1-", "*a)"})
    EXPECT_THROW(Regexp(pattern, {}), Error) << pattern;
  RegexpOptions options;
  options.flags = "SOMETHING";
  EXPECT_THROW(Regexp("a", options), Error);
}

TEST(RegexpTest, FailsAboveMaxStates) {
  RegexpOptions options;
  options.max_states = 50;
  Regexp regexp("(a|b)*a(a|b){12}", options);
  std::mt19937 random(test_seed(5));
  std::string text;
  for (int i = 0; i < 2000; ++i) text += random() % 2 == 0 ? 'a' : 'b';
  EXPECT_THROW(regexp.matches(text), Error);
}

TEST(RegexpTest, ShortPatternsWithMillionsOfStatesMatchOrFail) {
  std::string nested = "a";
  for (int i = 0; i < 60; ++i) nested = "(" + nested + "|b){2}";
  std::string optional = "a?";
  for (int i = 0; i < 30; ++i) optional = "(" + optional + "){2}";
  for (const std::string& pattern :
       {std::string("((a{1000}){100}){2}"), std::string("((a{1000}){1000}){1000}"), std::string("((a?){1000}){100}"),
        std::string("(((a|b)*c){100}){100}"), std::string("~(~(~(a{1000}))).*"), std::string("(.*a.{200})&(.*b.{200})"),
        std::string("a{999999}"), nested, optional, std::string(190, '(') + "a" + std::string(190, ')')}) {
    SCOPED_TRACE(pattern.substr(0, 40));
    try {
      Regexp regexp(pattern, {});
      regexp.matches(std::string(300, 'a'));
      regexp.matches("b");
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), ErrorCode::kIllegalArgument);
    }
  }
}

TEST(RegexpTest, ChargesItsMemoryToTheRequest) {
  MemoryBudget memory(50'000);
  RegexpOptions options;
  options.memory = &memory;
  EXPECT_TRUE(Regexp("ab*", options).matches("abbb"));
  EXPECT_THROW(Regexp("a{1000}", options), Error);
}

TEST(RegexpTest, ReturnsTheLiteralPrefix) {
  EXPECT_EQ(RegexpAutomaton("abc.*", {}).prefix(), "abc");
  EXPECT_EQ(RegexpAutomaton("ab|cd", {}).prefix(), "");
  EXPECT_EQ(RegexpAutomaton("a(b|c)d", {}).prefix(), "a");
}

// No nested repetitions: std::regex would backtrack for ever.
std::string random_pattern(std::mt19937& random, int depth, bool repetitions = true) {
  switch (random() % (depth == 0 ? 3 : repetitions ? 7 : 5)) {
    case 0: return "a";
    case 1: return "b";
    case 2: return random() % 2 == 0 ? "." : "[ac]";
    case 3: return random_pattern(random, depth - 1, repetitions) + random_pattern(random, depth - 1, repetitions);
    case 4:
      return "(" + random_pattern(random, depth - 1, repetitions) + "|" +
             random_pattern(random, depth - 1, repetitions) + ")";
    case 5: return "(" + random_pattern(random, depth - 1, false) + ")" + std::string(1, "*+?"[random() % 3]);
    default: return "(" + random_pattern(random, depth - 1, false) + "){1,2}";
  }
}

TEST(RegexpTest, AgreesWithStdRegex) {
  std::mt19937 random(test_seed());
  for (int round = 0; round < 1000; ++round) {
    std::string pattern = random_pattern(random, 4);
    std::regex expected(pattern);
    Regexp regexp(pattern, {});
    for (int i = 0; i < 20; ++i) {
      std::string text;
      for (size_t length = random() % 7; text.size() < length;) text += static_cast<char>('a' + random() % 3);
      ASSERT_EQ(regexp.matches(text), std::regex_match(text, expected)) << pattern << " on " << text;
    }
  }
}

}  // namespace
}  // namespace diagon
