#include <gtest/gtest.h>

#include <functional>
#include <initializer_list>

#include "analysis/analyzer.h"
#include "base/error.h"
#include "mapping/analyze.h"

namespace diagon {
namespace {

using List = std::vector<std::string>;

struct Component {
  std::string type;
  std::initializer_list<std::pair<std::string, List>> parameters;
};

void fill(v1::AnalysisComponent* out, const Component& component) {
  out->set_name("mine");
  out->set_type(component.type);
  for (const auto& [name, values] : component.parameters) {
    for (const std::string& value : values) (*out->mutable_parameters())[name].add_values(value);
  }
}

std::string repeated(std::string_view text, size_t times) {
  std::string out;
  for (size_t i = 0; i < times; ++i) out += text;
  return out;
}

std::string failure(const std::function<void()>& call) {
  try {
    call();
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), ErrorCode::kIllegalArgument);
    return error.what();
  }
  return "";
}

std::string tokenizer_failure(const Component& component, const std::string& text) {
  return failure([&] {
    v1::AnalysisSettings settings;
    fill(settings.add_tokenizers(), component);
    TokenStream tokens;
    AnalyzerRegistry(settings).assemble("mine", {}, {})->analyze(text, tokens);
  });
}

std::string filter_failure(const Component& component, const std::string& text,
                           const std::string& tokenizer = "keyword") {
  return failure([&] {
    v1::AnalysisSettings settings;
    fill(settings.add_token_filters(), component);
    TokenStream tokens;
    AnalyzerRegistry(settings).assemble(tokenizer, {"mine"}, {})->analyze(text, tokens);
  });
}

std::string by_char_filter(const Component& component, const std::string& text) {
  return failure([&] {
    v1::AnalysisSettings settings;
    fill(settings.add_char_filters(), component);
    TokenStream tokens;
    AnalyzerRegistry(settings).assemble("keyword", {}, {"mine"})->analyze(text, tokens);
  });
}

bool exceeds(const std::string& message) {
  return message.starts_with("the analysis of a single value exceeds the allowed maximum of [");
}

TEST(AnalysisLimitsTest, TokenizersWithOverlappingTokensAreLimited) {
  EXPECT_TRUE(exceeds(tokenizer_failure({"path_hierarchy", {}}, repeated("/a", 20'000))));
  EXPECT_TRUE(exceeds(tokenizer_failure({"path_hierarchy", {{"reverse", {"true"}}}}, repeated("/a", 20'000))));
  EXPECT_TRUE(exceeds(tokenizer_failure({"ngram", {{"max_gram", {"100000"}}}}, std::string(20'000, 'x'))));
  EXPECT_TRUE(exceeds(tokenizer_failure({"edge_ngram", {{"max_gram", {"100000"}}}}, std::string(40'000, 'x'))));
  EXPECT_TRUE(exceeds(tokenizer_failure({"whitespace", {}}, repeated("a ", 5'000'000))));
}

TEST(AnalysisLimitsTest, TokenFiltersThatMultiplyTokensAreLimited) {
  EXPECT_TRUE(exceeds(filter_failure({"ngram", {{"max_gram", {"100000"}}}}, std::string(20'000, 'x'))));
  EXPECT_TRUE(exceeds(filter_failure({"edge_ngram", {{"max_gram", {"100000"}}}}, std::string(40'000, 'x'))));
  EXPECT_TRUE(
      exceeds(filter_failure({"shingle", {{"max_shingle_size", {"100"}}}}, repeated("word ", 50'000), "whitespace")));
  std::string words;
  for (int i = 0; i < 300; ++i) words += (i == 0 ? "w" : ", w") + std::to_string(i);
  EXPECT_TRUE(exceeds(filter_failure({"synonym", {{"synonyms", {words}}}}, repeated("w1 ", 15'000), "whitespace")));
  EXPECT_TRUE(exceeds(filter_failure(
      {"pattern_replace", {{"pattern", {"a"}}, {"replacement", {std::string(1 << 20, 'b')}}}}, std::string(100, 'a'))));
}

TEST(AnalysisLimitsTest, CharacterFiltersThatExpandTheTextAreLimited) {
  EXPECT_TRUE(exceeds(
      by_char_filter({"mapping", {{"mappings", {"a => " + std::string(1 << 20, 'b')}}}}, std::string(100, 'a'))));
  EXPECT_TRUE(exceeds(by_char_filter(
      {"pattern_replace", {{"pattern", {".+"}}, {"replacement", {repeated("$0", 1000)}}}}, std::string(1 << 20, 'a'))));
}

// Each of these texts once took minutes, or crashed the process.
TEST(AnalysisLimitsTest, AnalysisTakesLinearTime) {
  EXPECT_EQ(by_char_filter({"html_strip", {}}, repeated("<a", 1'000'000)), "");
  EXPECT_EQ(by_char_filter({"html_strip", {}}, repeated("&", 2'000'000)), "");
  List rules;
  for (int i = 0; i < 10'000; ++i) rules.push_back("x" + std::to_string(i) + " => y");
  EXPECT_EQ(by_char_filter({"mapping", {{"mappings", rules}}}, std::string(1'000'000, 'a')), "");
  EXPECT_EQ(filter_failure({"porter_stem", {}}, std::string(32'000, 'y') + "bly"), "");
  EXPECT_EQ(filter_failure({"porter_stem", {}}, std::string(5'000'000, 'y') + "bly"), "");
}

TEST(AnalysisLimitsTest, PatternsWithTooMuchBacktrackingFail) {
  const std::string text = std::string(40, 'a') + "!";
  const std::string expected = "the pattern [(a+)+b] takes too long for a text";
  EXPECT_EQ(tokenizer_failure({"pattern", {{"pattern", {"(a+)+b"}}}}, text), expected);
  EXPECT_EQ(filter_failure({"pattern_replace", {{"pattern", {"(a+)+b"}}}}, text), expected);
  EXPECT_EQ(by_char_filter({"pattern_replace", {{"pattern", {"(a+)+b"}}}}, text), expected);
  // A reasonable pattern does not reach the limit, even in a long text.
  EXPECT_EQ(tokenizer_failure({"pattern", {{"pattern", {"(\\s|,)+"}}}}, repeated("some words, ", 200'000)), "");
}

TEST(AnalysisLimitsTest, EquivalentSynonymsAreLimited) {
  std::string words;
  for (int i = 0; i < 10'000; ++i) words += (i == 0 ? "w" : ", w") + std::to_string(i);
  EXPECT_EQ(filter_failure({"synonym", {{"synonyms", {words}}}}, "w1"),
            "synonym rules make more than [500000] pairs of words");
  EXPECT_EQ(filter_failure({"synonym", {{"synonyms", {repeated("w ", 300'000) + "=> x"}}}}, "w", "whitespace"),
            "a synonym has more than [1000] words");
}

TEST(AnalysisLimitsTest, TheAnalyzeApiRespectsTheMaxTokenCountOfTheIndex) {
  v1::AnalyzeRequest request;
  request.set_analyzer("standard");
  request.add_texts(repeated("a ", 6'000));
  EXPECT_EQ(analyze(request, nullptr).tokens_size(), 6'000);
  request.add_texts(repeated("a ", 6'000));
  EXPECT_EQ(failure([&] { analyze(request, nullptr); }),
            "The number of tokens produced by calling _analyze has exceeded the allowed maximum of [10000]. This limit "
            "can be set by changing the [index.analyze.max_token_count] index level setting.");
  v1::AnalyzeRequest path;
  path.set_tokenizer("path_hierarchy");
  path.add_texts(repeated("/a", 20'000));
  EXPECT_TRUE(
      failure([&] { analyze(path, nullptr); }).starts_with("The number of tokens produced by calling _analyze"));
  request.set_max_token_count(12'000);
  EXPECT_EQ(analyze(request, nullptr).tokens_size(), 12'000);
}

}  // namespace
}  // namespace diagon
