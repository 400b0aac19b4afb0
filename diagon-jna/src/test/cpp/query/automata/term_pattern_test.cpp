#include "query/automata/term_pattern.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "postings/inverted_reader.h"
#include "postings/inverted_writer.h"
#include "query/automata/fuzzy_pattern.h"
#include "query/automata/regexp.h"
#include "query/automata/wildcard.h"
#include "search/search_fixture.h"
#include "search/security/restricted_field.h"
#include "suite.h"

namespace diagon {
namespace {

// Computes the whole table for each pair.
uint32_t edit_distance(const std::u32string& a, const std::u32string& b, bool transpositions) {
  std::vector<std::vector<uint32_t>> table(a.size() + 1, std::vector<uint32_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      if (i == 0 || j == 0) {
        table[i][j] = static_cast<uint32_t>(i + j);
        continue;
      }
      uint32_t replaced = table[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      table[i][j] = std::min({table[i - 1][j] + 1, table[i][j - 1] + 1, replaced});
      if (transpositions && i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        table[i][j] = std::min(table[i][j], table[i - 2][j - 2] + 1);
    }
  }
  return table[a.size()][b.size()];
}

bool glob_matches(std::u32string_view pattern, std::u32string_view text, bool folds) {
  if (pattern.empty()) return text.empty();
  if (pattern[0] == '*' && glob_matches(pattern.substr(1), text, folds)) return true;
  if (text.empty()) return false;
  auto fold = [folds](char32_t c) {
    return folds && c < 128 ? static_cast<char32_t>(std::tolower(static_cast<int>(c))) : c;
  };
  return (pattern[0] == '*' || pattern[0] == '?' || fold(pattern[0]) == fold(text[0])) &&
         glob_matches(pattern.substr(pattern[0] == '*' ? 0 : 1), text.substr(1), folds);
}

class TermPatternTest : public ::testing::Test {
 protected:
  using Terms = std::vector<std::string>;

  // Joins at most so many letters and operators.
  std::string word(size_t length, const Terms& operators = {}) {
    static const Terms letters{"a", "a", "b", "b", "A", "B", "c", "1", "ä", "Ä", "日", "😀"};
    std::string text;
    for (length = random_() % (length + 1); length > 0; --length) {
      const Terms& from = !operators.empty() && random_() % 3 == 0 ? operators : letters;
      text += from[random_() % from.size()];
    }
    return text;
  }
  // Each term gets a document, in fields without and with trigrams.
  void index(size_t count, const std::function<std::string()>& term) {
    while (terms_.size() < count) terms_.insert(term());
    SectionWriter out;
    for (bool trigrams : {false, true}) {
      InvertedWriter writer(out, count, {.terms = TermDictionaryWriter::Compression::kIfLarge, .trigrams = trigrams},
                            {});
      for (uint32_t doc = 0; const std::string& each : terms_) {
        writer.add_posting(doc++, 1, nullptr);
        writer.end_term(each);
      }
      writer.finish(trigrams ? "indexed" : "plain");
    }
    file_ = SectionFile::of_bytes(out.finish(), "test");
    plain_.emplace(*file_, "plain", count);
    indexed_.emplace(*file_, "indexed", count);
  }
  static Terms rest_of(MatchingTerms terms, uint32_t steps = UINT32_MAX) {
    Terms found;
    for (terms.pause_after(steps); terms.next();) found.emplace_back(terms.term());
    EXPECT_EQ(terms.left().size(), 0u);
    return found;
  }
  void expect_matches(TermPattern& pattern, const std::function<bool(const std::string&)>& model) {
    Terms expected;
    std::ranges::copy_if(terms_, std::back_inserter(expected), model);
    EXPECT_EQ(rest_of({pattern, plain_->dictionary(), never_}), expected);
    EXPECT_EQ(rest_of({pattern, *indexed_, never_}), expected);
  }

  std::mt19937 random_{test_seed(7)};
  std::set<std::string> terms_;
  std::shared_ptr<const SectionFile> file_;
  std::optional<InvertedReader> plain_, indexed_;
  Deadline never_;
};

TEST_F(TermPatternTest, FindsTheTermsWithinTheEditDistance) {
  index(1500, [&] { return word(7); });
  for (int round = 0; round < test_volume(80, 200); ++round) {
    const std::string wanted = word(7);
    const uint32_t limit = random_() % 3, exact = round % 3 == 0;
    SCOPED_TRACE(wanted + " within " + std::to_string(limit));
    FuzzyPattern pattern(wanted, limit, round % 2 == 0, exact);
    expect_matches(pattern, [&](const std::string& term) {
      const uint32_t edits = edit_distance(to_utf32(wanted), to_utf32(term), round % 2 == 0);
      EXPECT_TRUE(!pattern.matches(term) || pattern.edits() == edits) << term;
      return term.starts_with(first_code_points(wanted, exact)) && edits <= limit;
    });
  }
}

TEST_F(TermPatternTest, WildcardsAndRegexpsSkipNoMatch) {
  index(test_volume(1000, 3000), [&] { return (random_() % 2 == 0 ? "b=" : "") + word(random_() % 2 == 0 ? 5 : 50); });
  for (int round = 0; round < test_volume(24, 300); ++round) {
    const bool folds = random_() % 2 == 0, is_infix = random_() % 2 == 0;
    const std::string path = round % 4 == 0 ? "b=" : "",
                      glob = is_infix ? "*" + word(6, {"?", "a"}) + "*" : word(6, {"*", "?"});
    std::string expression = word(6, {".", ".*", "[a-c]+", "[^b]", "(abA|日b)", "(ab)?", "~(a.*)", "(.*b&a.*)"});
    if (is_infix) expression = ".*" + expression + ".*";
    SCOPED_TRACE(path + " " + glob + " " + expression);
    const PatternPtr wildcard = wildcard_pattern(glob, folds);
    wildcard->prepend_path(path);
    expect_matches(*wildcard, [&](const std::string& term) {
      return term.starts_with(path) && glob_matches(to_utf32(glob), to_utf32(term.substr(path.size())), folds);
    });
    Regexp regexp(expression, {"ALL|COMPLEMENT", folds});
    regexp.prepend_path(path);
    expect_matches(regexp, [&](const std::string& term) { return regexp.matches(term); });
  }
}

TEST_F(TermPatternTest, SelectivePatternsTakeFewSteps) {
  terms_ = {"qWertz"};
  index(10'000, [&] {
    std::string term(6, ' ');
    for (char& c : term) c = static_cast<char>('a' + random_() % 22);
    return term;
  });
  for (const PatternPtr& pattern :
       std::vector<PatternPtr>{case_insensitive_pattern("QwERTZ"), prefix_pattern("QW", true),
                               wildcard_pattern("?W*", false), std::make_shared<Regexp>("(bX|qW).*", RegexpOptions()),
                               std::make_shared<FuzzyPattern>("qWerty", 1, true, 0)})
    EXPECT_EQ(rest_of({*pattern, plain_->dictionary(), never_}, 200), Terms{"qWertz"});
  for (const PatternPtr& pattern :
       std::vector<PatternPtr>{wildcard_pattern("*wer*", true), wildcard_pattern("*tz", false),
                               std::make_shared<Regexp>(".*(rtz|xyz)", RegexpOptions())})
    EXPECT_EQ(rest_of({*pattern, *indexed_, never_}, 200), Terms{"qWertz"});
  // Repeated scans index any field.
  const PatternPtr infix = wildcard_pattern("*abc*", false);
  for (int scan = 0; scan < 5; ++scan) rest_of({*infix, *plain_, never_});
  EXPECT_EQ(rest_of({*infix, *plain_, never_}, 200), rest_of({*infix, plain_->dictionary(), never_}));
}

TEST_F(TermPatternTest, PatternsNeverSeeHiddenTerms) {
  terms_ = {"a", "secret0123456789", "z"};
  index(3, nullptr);
  BitSet visible(3, true);
  visible.clear(1);
  Regexp probe(".|secret.{10}", {"", false, 5});
  EXPECT_EQ(rest_of({probe, *restrict_field(*plain_, visible, nullptr), never_}), (Terms{"a", "z"}));
  EXPECT_THROW(rest_of({probe, *plain_, never_}), Error);
}

TEST_F(TermPatternTest, TrigramsOfAllPartsAreFound) {
  SectionWriter out;
  TrigramIndexWriter writer(out, 100);
  for (uint32_t block = 0; block < 100; ++block) writer.add(block, word(5) + (block % 10 == 9 ? "xyz" : ""), 0);
  writer.finish("");
  const auto file = SectionFile::of_bytes(out.finish(), "test");
  const BitSet blocks = TrigramIndex(*file, "", 100).find_blocks(std::array{Substrings{"xyz"}});
  for (uint32_t block = 9; block < 100; ++block) EXPECT_EQ(blocks.get(block), block % 10 == 9);
  EXPECT_THROW(TrigramIndex(*file, "", 50).find_blocks(std::array{Substrings{"xyz"}}), Error);
}

TEST_F(TermPatternTest, QueriesAndAggregationsAgreeWithAModelInEachWay) {
  SearchFixture fixture;
  std::vector<Terms> values(1200);
  for (size_t i = 0; i < values.size(); ++i) {
    values[i] = {word(6), word(2)};
    fixture.index(std::to_string(i), R"({"body":")" + std::to_string(i % 50) + R"(","parcel":[")" + values[i][0] +
                                         R"(",")" + values[i][1] + R"("]})");
    if (i % 600 == 599) fixture.shard().refresh();
  }
  for (int round = 0; round < 24; ++round) {
    if (round == 12) fixture.shard().force_merge(1, false);
    EXPECT_NE(fixture.shard().snapshot()->segment(0).column("parcel")->terms.trigrams(), nullptr);
    const std::string glob = word(3, {"*", "?"}) + "*";
    const bool has_lead = round % 3 != 0, negates = round % 3 == 2;
    v1::ShardSearchRequest request;
    request.set_size(2000);
    v1::BoolQuery& query = *request.mutable_query()->mutable_bool_();
    v1::WildcardQuery& wildcard = *(negates ? query.add_must_not() : query.add_must())->mutable_wildcard();
    wildcard.set_field("parcel");
    wildcard.set_value(glob);
    if (has_lead) {
      v1::TermQuery& lead = *query.add_filter()->mutable_term();
      lead.set_field("body");
      lead.mutable_value()->set_string_value("7");
    }
    v1::TermsAggregation& terms = *request.add_aggregations()->mutable_terms();
    terms.mutable_source()->set_field("parcel");
    terms.set_shard_size(5000);
    terms.set_min_doc_count(1);
    terms.add_order()->set_path("_key");
    terms.set_exclude_regexp(".*b");
    if (round % 2 == 0) terms.set_include_regexp("a.*");
    std::set<std::string> ids, keys;
    for (size_t i = has_lead ? 7 : 0; i < values.size(); i += has_lead ? 50 : 1) {
      auto matches = [&](const std::string& value) { return glob_matches(to_utf32(glob), to_utf32(value), false); };
      if (std::ranges::any_of(values[i], matches) == negates) continue;
      ids.insert(std::to_string(i));
      for (const std::string& value : values[i]) {
        if (!value.ends_with('b') && (round % 2 != 0 || value.starts_with('a'))) keys.insert(value);
      }
    }
    const v1::ShardSearchResponse response = fixture.search_each_way(request);
    const Terms hits = fixture.ids(response);
    EXPECT_EQ(std::set(hits.begin(), hits.end()), ids) << glob;
    for (const auto& bucket : response.aggregations(0).terms().buckets())
      EXPECT_EQ(keys.erase(bucket.string_key()), 1u);
    EXPECT_TRUE(keys.empty());
  }
}

}  // namespace
}  // namespace diagon
