#include "search/highlight/highlighter.h"

#include <gtest/gtest.h>

#include "analysis/registry.h"

#include "base/error.h"
#include "search/highlight/field_highlighter.h"

namespace diagon {
namespace {

using Texts = std::vector<std::string>;

const AnalyzerRegistry& registry() {
  static const AnalyzerRegistry analyzers{v1::AnalysisSettings()};
  return analyzers;
}

Texts marked(const Texts& values, const HighlightTerms& terms, const HighlightOptions& options = {},
             const char* analyzer = "standard") {
  return highlight_plain(values, {{registry().analyzer(analyzer), terms}}, options);
}

TEST(PlainHighlighterTest, HighlightsTermsInAShortText) {
  EXPECT_EQ(marked({"The quick brown Fox, the fox!"}, {{"fox", "quick"}, {}}),
            Texts{"The <em>quick</em> brown <em>Fox</em>, the <em>fox</em>!"});
}

TEST(PlainHighlighterTest, HighlightsWholeWordsThatWereStemmed) {
  EXPECT_EQ(marked({"Running runners run"}, {{"run"}, {}}, {}, "english"),
            Texts{"<em>Running</em> runners <em>run</em>"});
}

TEST(PlainHighlighterTest, ReturnsNothingWithoutAMatch) {
  EXPECT_EQ(marked({"nothing to see"}, {{"fox"}, {}}), Texts{});
  EXPECT_EQ(marked({}, {{"fox"}, {}}), Texts{});
}

TEST(PlainHighlighterTest, SplitsByFragmentSizeAndSortsByScore) {
  HighlightOptions options;
  options.fragment_size = 20;
  options.number_of_fragments = 2;
  Texts found = marked({"one fox here and some more words then a fox with another dog at the end of all this"},
                       {{"fox", "with"}, {}}, options);
  ASSERT_EQ(found.size(), 2u);
  EXPECT_EQ(found[0], " <em>fox</em> <em>with</em> another");
  EXPECT_EQ(found[1], "one <em>fox</em> here and");
}

TEST(PlainHighlighterTest, ZeroFragmentsReturnTheWholeText) {
  HighlightOptions options;
  options.fragment_size = 5;
  options.number_of_fragments = 0;
  EXPECT_EQ(marked({"one fox", "no match", "two fox and more words"}, {{"fox"}, {}}, options),
            (Texts{"one <em>fox</em>", "two <em>fox</em> and more words"}));
}

TEST(PlainHighlighterTest, HighlightsPhraseTermsOnlyInsideMatches) {
  HighlightTerms phrase{{}, {{{{"new"}, {"york"}}, {0, 1}, 0}}};
  EXPECT_EQ(marked({"new shoes from New York, york new"}, phrase),
            Texts{"new shoes from <em>New</em> <em>York</em>, york new"});
  HighlightTerms gap{{}, {{{{"fall"}, {"rome"}}, {0, 2}, 0}}};
  EXPECT_EQ(marked({"fall of rome, fall rome"}, gap),
            Texts{"<em>fall</em> of <em>rome</em>, <em>fall</em> <em>rome</em>"});
  HighlightTerms sloppy{{}, {{{{"new"}, {"york"}}, {0, 1}, 2}}};
  EXPECT_EQ(marked({"york in the new world of new old york"}, sloppy),
            Texts{"<em>york</em> in the <em>new</em> world of <em>new</em> old <em>york</em>"});
  HighlightTerms prefix{{}, {{{{"dogs"}, {"dog", "dogs"}}, {0, 1}, 2}}};
  EXPECT_EQ(marked({"dog dogs dog"}, prefix), Texts{"<em>dog</em> <em>dogs</em> <em>dog</em>"});
}

TEST(PlainHighlighterTest, EncodesHtmlAndUsesTheGivenTags) {
  HighlightOptions options;
  options.html_encoder = true;
  options.pre_tags = {"["};
  options.post_tags = {"]"};
  EXPECT_EQ(marked({"<b>fox</b> & 'co'"}, {{"fox"}, {}}, options),
            Texts{"&lt;b&gt;[fox]&lt;&#x2F;b&gt; &amp; &#x27;co&#x27;"});
}

TEST(PlainHighlighterTest, NoMatchSizeReturnsWholeWords) {
  HighlightOptions options;
  options.no_match_size = 12;
  EXPECT_EQ(marked({"one two three four"}, {{"fox"}, {}}, options), Texts{"one two"});
  options.no_match_size = 7;
  EXPECT_EQ(marked({"one two three four"}, {}, options), Texts{"one two"});
}

TEST(PlainHighlighterTest, OrderByScoreSortsFragmentsOfAllValues) {
  HighlightOptions options;
  Texts values{"one fox", "fox and dog"};
  EXPECT_EQ(marked(values, {{"fox", "dog"}, {}}, options).front(), "one <em>fox</em>");
  options.order_by_score = true;
  EXPECT_EQ(marked(values, {{"fox", "dog"}, {}}, options).front(), "<em>fox</em> and <em>dog</em>");
}

TEST(PlainHighlighterTest, CountsSizesInUtf16Units) {
  HighlightOptions options;
  options.no_match_size = 6;
  EXPECT_EQ(marked({"ähäh 𝒳𝒳 end"}, {}, options), Texts{"ähäh"});
}

// The expected fragments are those of OpenSearch 3.8.0.
class UnifiedHighlighterTest : public testing::Test {
 protected:
  Texts marked(const Texts& values, const HighlightTerms& terms) const {
    return highlight_unified(values, {{registry().analyzer("standard"), terms}}, options);
  }

  HighlightOptions options;
  Texts text{
      "A fox. The dog and the cat sleep here. One more fox and the dog meet. The end of the story is near, says the "
      "fox."};
};

TEST_F(UnifiedHighlighterTest, ReturnsTheSentencesAroundMatchesInTextOrder) {
  options.fragment_size = 40;
  EXPECT_EQ(marked(text, {{"fox", "dog"}, {}}), (Texts{"A <em>fox</em>. The <em>dog</em> and the cat sleep here.",
                                                       "One more <em>fox</em> and the <em>dog</em> meet.",
                                                       "The end of the story is near, says the <em>fox</em>"}));
  options.number_of_fragments = 1;
  EXPECT_EQ(marked(text, {{"fox", "dog"}, {}}), Texts{"One more <em>fox</em> and the <em>dog</em> meet."});
}

TEST_F(UnifiedHighlighterTest, CountsAllTermsOfAPatternAsOne) {
  options.fragment_size = 0;
  options.order_by_score = true;
  HighlightTerms terms{{"fox"}, {}};
  terms.expansions = {{"body", {"cat", "dog"}}};
  EXPECT_EQ(marked(text, terms).front(), "One more <em>fox</em> and the <em>dog</em> meet.");
}

TEST_F(UnifiedHighlighterTest, ReturnsWholeValuesWithoutALimitOfFragments) {
  options.boundary_scanner = BoundaryScanner::kWholeValue;
  options.number_of_fragments = 0;
  EXPECT_EQ(marked({"a fox. b", "c", "d. fox"}, {{"fox"}, {}}), (Texts{"a <em>fox</em>. b", "d. <em>fox</em>"}));
}

TEST_F(UnifiedHighlighterTest, NoMatchSizeReturnsWholeWords) {
  EXPECT_EQ(marked(text, {{"bird"}, {}}), Texts{});
  options.no_match_size = 10;
  EXPECT_EQ(marked(text, {{"bird"}, {}}), Texts{"A fox. The"});
  EXPECT_EQ(marked({"", "ähm 𝒳𝒳"}, {}), Texts{"ähm 𝒳𝒳"});
}

TEST_F(UnifiedHighlighterTest, IgnoresTokensAfterTheMaximumOffset) {
  options.max_analyzed = 10;
  options.fragment_size = 0;
  EXPECT_EQ(marked(text, {{"fox"}, {}}), Texts{"A <em>fox</em>."});
}

TEST_F(UnifiedHighlighterTest, FindsTheTermsOfSeveralFieldsInOneText) {
  std::vector<HighlightSource> sources{{registry().analyzer("stop"), {{"dog"}, {}}},
                                       {registry().analyzer("standard"), {{"the", "dog"}, {}}}};
  EXPECT_EQ(highlight_unified({"What jumps over the lazy dog?"}, sources, options),
            Texts{"What jumps over <em>the</em> lazy <em>dog</em>?"});
}

TEST(FastVectorHighlighterTest, CentersMatchesAndMovesTheEndsToBoundaries) {
  HighlightOptions options;
  options.fragment_size = 30;
  options.boundary_scanner = BoundaryScanner::kCharacters;
  options.boundary_chars = U" .";
  options.boundary_max_scan = 20;
  options.fragment_margin = 6;
  options.phrase_limit = 256;
  std::vector<HighlightSource> sources{{registry().analyzer("standard"), {{}, {{{{"quick"}, {"fox"}}, {0, 1}, 0}}}}};
  Texts values{"Here comes one more quick fox that jumps over the lazy dog.", "A quick fox"};
  EXPECT_EQ(highlight_fvh(values, sources, options),
            (Texts{"comes one more <em>quick fox</em> that jumps", "A <em>quick fox</em>"}));
  options.no_match_size = 6;
  EXPECT_EQ(highlight_fvh({"a slow", "dog"}, sources, options), Texts{"a slow"});
  EXPECT_EQ(highlight_fvh({"slow", "dog"}, sources, options), Texts{});
  options.fragment_size = 10;
  EXPECT_THROW(highlight_fvh(values, sources, options), Error);
}

TEST(FastVectorHighlighterTest, APhraseThatIsLongerThanAFragmentGivesNone) {
  HighlightOptions options;
  options.fragment_size = 18;
  options.boundary_scanner = BoundaryScanner::kCharacters;
  options.phrase_limit = 256;
  std::vector<HighlightSource> sources{{registry().analyzer("standard"), {{}, {{{{"quick"}, {"fox"}}, {0, 1}, 5}}}}};
  EXPECT_EQ(highlight_fvh({"quick and remarkably brown fox", "dog"}, sources, options), Texts{});
}

TEST(FastVectorHighlighterTest, AWordThatTwoFieldsMatchScoresTwice) {
  HighlightOptions options;
  options.number_of_fragments = 1;
  options.order_by_score = true;
  options.phrase_limit = 256;
  options.fragment_size = 5;
  options.boundary_scanner = BoundaryScanner::kCharacters;
  std::vector<HighlightSource> sources{{registry().analyzer("standard"), {{"dogs", "foxes"}, {}}},
                                       {registry().analyzer("english"), {{"fox"}, {}}}};
  EXPECT_EQ(highlight_fvh({"dogs chase many foxes"}, sources, options), Texts{"<em>foxes</em>"});
}

TEST(SourceValuesTest, FollowsPathsThroughObjectsArraysAndDottedNames) {
  SourceValues texts;
  texts.parse(R"({"a":{"b":["x",1,[true,null]],"b.c":"y"},"a.b":{"c":"z"},"d":[{"e":"1"},{"e":"2"}]})");
  EXPECT_EQ(texts.at(Texts{"a.b"}), (Texts{"x", "1", "true"}));
  EXPECT_EQ(texts.at(Texts{"a.b.c"}), (Texts{"y", "z"}));
  EXPECT_EQ(texts.at(Texts{"d.e"}), (Texts{"1", "2"}));
  EXPECT_EQ(texts.at(Texts{"d"}), Texts{});
}

}  // namespace
}  // namespace diagon
