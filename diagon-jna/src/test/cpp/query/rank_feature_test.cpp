#include <algorithm>
#include <bit>
#include <random>

#include "query/feature_function.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// The values of the documents 0, 1, … in the field "rank".
class RankFeatureTest : public ::testing::Test {
 protected:
  void index(uint32_t count) {
    std::mt19937 random(test_seed(7));
    for (uint32_t i = 0; i < count; ++i) {
      values.push_back(1 + static_cast<float>(random() % 100'000) / 8);
      const char* body = i % 3 == 0 ? "fox" : "dog";
      fixture.index(std::to_string(i), R"({"rank":)" + std::to_string(values.back()) + R"(,"body":")" + body + R"("})");
      if (i % 1000 == 999) fixture.shard().refresh();
    }
    fixture.shard().refresh();
  }

  static v1::RankFeatureQuery feature(v1::RankFeatureQuery::Function function) {
    v1::RankFeatureQuery query;
    query.set_field("rank");
    query.set_function(function);
    query.set_pivot(3000);
    query.set_exponent(0.6f);
    query.set_scaling_factor(2);
    return query;
  }

  // Compares the ten best scores with those of all documents.
  void expect_best(const v1::RankFeatureQuery& query, bool with_text) {
    v1::ShardSearchRequest request;
    request.set_size(10);
    if (with_text) {
      auto& clauses = *request.mutable_query()->mutable_bool_();
      clauses.add_must()->mutable_term()->set_field("body");
      clauses.mutable_must(0)->mutable_term()->mutable_value()->set_string_value("fox");
      clauses.mutable_must(0)->set_boost(0);
      *clauses.add_should()->mutable_rank_feature() = query;
    } else {
      *request.mutable_query()->mutable_rank_feature() = query;
    }
    auto pruned = fixture.search(request);
    std::vector<float> scores;
    FeatureFunction function(query, 0);
    for (size_t i = 0; i < values.size(); ++i) {
      if (!with_text || i % 3 == 0) scores.push_back(function.score(1, std::bit_cast<uint32_t>(values[i]) >> 15));
    }
    std::sort(scores.rbegin(), scores.rend());
    ASSERT_EQ(pruned.top_hits().scores_size(), 10);
    for (int i = 0; i < 10; ++i) EXPECT_EQ(pruned.top_hits().scores(i), scores[static_cast<size_t>(i)]) << i;
  }

  SearchFixture fixture;
  std::vector<float> values;
};

TEST_F(RankFeatureTest, FindsTheBestDocumentsWithoutScoringAll) {
  index(6000);
  for (int round = 0; round < 2; ++round) {
    for (auto function : {v1::RankFeatureQuery::SATURATION, v1::RankFeatureQuery::LOG, v1::RankFeatureQuery::SIGMOID,
                          v1::RankFeatureQuery::LINEAR}) {
      expect_best(feature(function), false);
      expect_best(feature(function), true);
    }
    fixture.shard().force_merge(1, false);
  }
}

TEST(FeatureFunction, FindsTheLowestCompetitiveFrequency) {
  v1::RankFeatureQuery query;
  query.set_pivot(10);
  FeatureFunction function(query, 0);
  for (float min_score : {0.1f, 0.5f, 0.9f}) {
    uint32_t freq = function.min_competitive_freq(1, min_score, 0xFEFF);
    EXPECT_GT(function.score(1, freq), min_score);
    EXPECT_LE(function.score(1, freq - 1), min_score);
  }
}

}  // namespace
}  // namespace diagon
