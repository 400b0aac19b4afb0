#include <gtest/gtest.h>

#include "analysis/registry.h"
#include "analysis/token_graph.h"
#include "base/error.h"

namespace diagon {
namespace {

using List = std::vector<std::string>;

// Formats each token as text@position, followed by its position length unless that is 1.
List shown(const Analyzer& analyzer, std::string_view text) {
  TokenStream tokens;
  analyzer.analyze(text, tokens);
  List out;
  int position = -1;
  for (size_t i = 0; i < tokens.size(); ++i) {
    position += static_cast<int>(tokens[i].position_increment);
    out.push_back(std::string(tokens[i].text) + "@" + std::to_string(position));
    if (tokens[i].position_length != 1) out.back() += "+" + std::to_string(tokens[i].position_length);
  }
  return out;
}

List texts(const Analyzer& analyzer, std::string_view text) {
  TokenStream tokens;
  analyzer.analyze(text, tokens);
  List out;
  for (size_t i = 0; i < tokens.size(); ++i) out.emplace_back(tokens[i].text);
  return out;
}

TEST(AnalyzersTest, BuiltInAnalyzersProduceTheExpectedTokens) {
  AnalyzerRegistry registry{v1::AnalysisSettings()};
  std::string text = "The 2 QUICK Brown-Foxes jumped over the lazy dog's bone.";
  EXPECT_EQ(shown(*registry.analyzer("standard"), text),
            (List{"the@0", "2@1", "quick@2", "brown@3", "foxes@4", "jumped@5", "over@6", "the@7", "lazy@8", "dog's@9",
                  "bone@10"}));
  EXPECT_EQ(shown(*registry.analyzer("simple"), text), (List{"the@0", "quick@1", "brown@2", "foxes@3", "jumped@4",
                                                             "over@5", "the@6", "lazy@7", "dog@8", "s@9", "bone@10"}));
  EXPECT_EQ(texts(*registry.analyzer("whitespace"), text),
            (List{"The", "2", "QUICK", "Brown-Foxes", "jumped", "over", "the", "lazy", "dog's", "bone."}));
  EXPECT_EQ(texts(*registry.analyzer("keyword"), text), List{text});
  EXPECT_EQ(shown(*registry.analyzer("stop"), text),
            (List{"quick@1", "brown@2", "foxes@3", "jumped@4", "over@5", "lazy@7", "dog@8", "s@9", "bone@10"}));
  EXPECT_EQ(shown(*registry.analyzer("english"), text),
            (List{"2@1", "quick@2", "brown@3", "fox@4", "jump@5", "over@6", "lazi@8", "dog@9", "bone@10"}));
}

TEST(AnalyzersTest, EnglishStemmingFollowsPortersImplementationAndNotHisPaper) {
  AnalyzerRegistry registry{v1::AnalysisSettings()};
  EXPECT_EQ(texts(*registry.analyzer("english"), "reversibly possibly assemblies technology analogies biology bly"),
            (List{"revers", "possibl", "assembl", "technolog", "analog", "biologi", "bly"}));
}

TEST(AnalyzersTest, NativeChainsAreLimitedAndTakeLinearTime) {
  AnalyzerRegistry registry{v1::AnalysisSettings()};
  std::string words;
  for (int i = 0; i < 5'000'000; ++i) words += "a ";
  EXPECT_THROW(texts(*registry.analyzer("whitespace"), words), Error);

  v1::AnalysisSettings settings;
  auto& stems = *settings.add_analyzers();
  stems.set_name("stems");
  (*stems.mutable_parameters())["tokenizer"].add_values("keyword");
  (*stems.mutable_parameters())["filter"].add_values("porter_stem");
  EXPECT_EQ(texts(*AnalyzerRegistry(settings).analyzer("stems"), std::string(2'000'000, 'y') + "bly").size(), 1u);
}

TEST(AnalyzersTest, TheLibraryGetsSettingsWithManyComponents) {
  v1::AnalysisSettings settings;
  auto add_filters = [&](int count) {
    for (int i = 0; i < count; ++i) settings.add_token_filters()->set_type("lowercase");
  };
  add_filters(100);
  EXPECT_TRUE(NativeChain::supports_all(settings));
  add_filters(10'000);
  EXPECT_FALSE(NativeChain::supports_all(settings));
}

TEST(TokenGraphTest, IsCutWhereAllPathsMeet) {
  TokenStream tokens;
  auto add = [&](const char* term, uint32_t increment, uint32_t length) {
    tokens.add() = {.text = term, .position_increment = increment, .position_length = length};
  };
  add("fast", 1, 1);
  add("wifi", 2, 2);
  add("wi", 0, 1);
  add("fi", 1, 1);
  add("net", 1, 1);
  const TokenGraph graph(tokens, 10);
  ASSERT_EQ(graph.parts.size(), 3u);
  EXPECT_FALSE(TokenGraph::has_side_path(graph.parts[0]));
  EXPECT_TRUE(TokenGraph::has_side_path(graph.parts[1]));
  List paths;
  for (const auto& path : graph.paths(10)) {
    paths.emplace_back();
    for (const auto& [term, increment] : path) paths.back() += std::string(increment, '_') + term;
  }
  EXPECT_EQ(paths, (List{"_fast__wifi_net", "_fast__wi_fi_net"}));
  EXPECT_THROW(TokenGraph(tokens, 1), Error);
}

}  // namespace
}  // namespace diagon
