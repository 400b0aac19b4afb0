#include <random>

#include "query/compiler.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

class FunctionScoreTest : public ::testing::Test {
 protected:
  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
  std::string number(int bound, int least = 0) { return std::to_string(least + pick(bound)); }

  void word(v1::Query& query) {
    query.mutable_match()->set_field("body");
    query.mutable_match()->mutable_query()->set_string_value("w" + number(4) + " w" + number(20));
  }
  void function(v1::ScoreFunction& out) {
    if (pick(3) == 0) word(*out.mutable_filter());
    if (pick(2) == 0) out.set_weight(static_cast<float>(pick(9)) / 2);
    const int kind = pick(6);
    if (kind < 2) {
      auto& factor = *out.mutable_field_value_factor();
      factor.set_field(pick(2) == 0 ? "number" : "price");
      factor.set_factor(pick(9) == 0 ? 0.01f : 1.5f);
      factor.set_modifier(static_cast<v1::FieldValueFactor::Modifier>(pick(10)));
      if (pick(9) != 0) factor.set_missing(pick(2000));
    } else if (kind < 5) {
      auto& decay = *out.mutable_decay();
      decay.set_field(std::array{"number", "price", "place"}[static_cast<size_t>(kind - 2)]);
      decay.mutable_origin()->set_string_value(kind == 4 ? number(180, -90) + ",5" : number(2000));
      decay.mutable_scale()->set_string_value(number(2000, 1) + (kind == 4 ? "km" : ""));
      decay.mutable_offset()->set_string_value(number(20));
      decay.set_decay(0.5);
      decay.set_shape(static_cast<v1::Decay::Shape>(pick(3)));
      decay.set_multi_value_mode(static_cast<v1::Decay::Mode>(pick(4)));
    }
  }
  v1::Query query() {
    v1::Query result;
    v1::Query* scored = &result;
    if (pick(3) == 0) {
      auto clause = [&] {
        return pick(2) == 0 ? result.mutable_bool_()->add_must() : result.mutable_bool_()->add_should();
      };
      word(*clause());
      scored = clause();
    }
    auto& spec = *scored->mutable_function_score();
    if (pick(3) != 0) word(*spec.mutable_query());
    spec.set_score_mode(static_cast<v1::FunctionScoreQuery::ScoreMode>(pick(6)));
    spec.set_boost_mode(static_cast<v1::FunctionScoreQuery::BoostMode>(pick(2) * pick(6)));
    if (pick(9) == 0) spec.set_max_boost(3);
    if (pick(6) == 0) spec.set_min_score(0.75);
    for (int count = 1 + pick(3); count > 0; --count) function(*spec.add_functions());
    return result;
  }
  // Scores one document after the other. The best comes first.
  std::vector<float> all_scores(const v1::Query& scored) {
    const auto snapshot = fixture_.shard().snapshot();
    MemoryBudget memory;
    const Deadline deadline;
    const QueryContext context{*snapshot, 0, nullptr, 0, &memory, &deadline};
    const auto weight = compile(scored, context, true);
    std::vector<float> scores;
    for (size_t segment = 0; segment < snapshot->segment_count(); ++segment) {
      const auto scorer = weight->scorer(segment);
      for (uint32_t doc = 0; scorer != nullptr && (doc = scorer->advance(doc)) != kNoMoreDocs; ++doc) {
        if (snapshot->segment(segment).is_live(doc)) scores.push_back(scorer->score());
      }
    }
    std::ranges::sort(scores, std::greater());
    return scores;
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
};

TEST_F(FunctionScoreTest, BatchesAndBoundsFindTheBestScoresOfSingleDocuments) {
  for (int i = 0; i < 3000; ++i) {
    const std::string prices = pick(500) == 0 ? "" : number(999, 1) + ".5" + (i > 2000 ? "," + number(999, 1) : "");
    fixture_.index(std::to_string(i % 2900), R"({"body":"w)" + number(4) + " w" + number(20) + R"(","number":)" +
                                                 number(50'000, 1) + R"(,"price":[)" + prices + R"(],"place":")" +
                                                 number(178, -89) + "." + number(99) + "," + number(20) + "\"}");
    if (i % 1000 == 999) fixture_.shard().refresh();
  }
  for (int round = 0; round < test_volume(200, 4000); ++round) {
    SCOPED_TRACE(round);
    v1::ShardSearchRequest request;
    *request.mutable_query() = query();
    request.set_size(10);
    request.set_track_total_hits_up_to(pick(4) == 0 ? UINT64_MAX : 0);
    std::vector<float> expected;
    try {
      expected = all_scores(request.query());
    } catch (const Error&) {
      if (request.query().has_function_score()) {
        EXPECT_THROW(fixture_.search(request), Error);
      }
      continue;
    }
    const v1::TopHits hits = fixture_.search(request).top_hits();
    ASSERT_EQ(hits.total_hits(), std::min<uint64_t>(expected.size(), request.track_total_hits_up_to()));
    ASSERT_EQ(hits.scores_size(), std::min<size_t>(expected.size(), 10));
    for (int i = 0; i < hits.scores_size(); ++i) ASSERT_FLOAT_EQ(hits.scores(i), expected[static_cast<size_t>(i)]);
  }
}

}  // namespace
}  // namespace diagon
