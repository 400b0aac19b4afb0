#include "query/script/script.h"

#include <random>

#include "query/script/script_call.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

int64_t documents_seen = 0;

// Its scripts are numbers, and match the documents whose field "number" is less.
int32_t less_than(diagon_script_call* call) {
  if (call->operation == DIAGON_SCRIPT_OPEN) {
    v1::ScriptField field;
    field.ParseFromArray(call->script, static_cast<int>(call->script_length));
    call->handle = std::stoi(field.script().source());
    return DIAGON_OK;
  }
  documents_seen += call->count;
  auto column = static_cast<ScriptCall*>(call)->read("number", 0, static_cast<uint32_t>(call->count), nullptr);
  for (int64_t i = 0; i < call->count; ++i) {
    const bool is_less = column.values[i] < call->handle;
    if (call->numbers != nullptr)
      call->numbers[i] = is_less;
    else
      static_cast<ScriptCall*>(call)->returned.add_numbers(is_less);
  }
  return DIAGON_OK;
}

class ScriptTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (int i = 0; i < 11'000; ++i) {  // the last thousand replace the first
      fixture_.index(std::to_string(i % 10'000), R"({"number":)" + std::to_string(i * 37 % 100) + R"(,"body":"a w)" +
                                                     std::to_string(i % 50) + " w" + std::to_string(i % 3) + "\"}");
      if (i == 9'000) fixture_.shard().refresh();
    }
    fixture_.shard().refresh();
    set_script_host(less_than);
  }
  void TearDown() override { set_script_host(nullptr); }

  static void word(const std::string& text, v1::Query& query) {
    query.mutable_term()->set_field("body");
    query.mutable_term()->mutable_value()->set_string_value(text);
  }

  // With the same seed, the query has ranges in the places of its scripts.
  static void random_query(std::mt19937& random, int depth, bool scripts, v1::Query& query) {
    auto inner = [&](v1::Query* clause) { random_query(random, depth - 1, scripts, *clause); };
    switch (random() % (depth == 0 ? 2 : 8)) {
      case 0: return word("w" + std::to_string(random() % 5), query);
      case 1:
        if (scripts) return query.mutable_script()->set_source(std::to_string(random() % 100));
        query.mutable_range()->set_field("number");
        return query.mutable_range()->mutable_to()->set_long_value(static_cast<int64_t>(random() % 100));
      case 2: inner(query.mutable_dis_max()->add_queries()); return inner(query.mutable_dis_max()->add_queries());
      case 3:
        query.mutable_boosting()->set_negative_boost(0.5);
        inner(query.mutable_boosting()->mutable_positive());
        return inner(query.mutable_boosting()->mutable_negative());
      case 4:
        inner(query.mutable_function_score()->mutable_query());
        query.mutable_function_score()->add_functions()->set_weight(2);
        return inner(query.mutable_function_score()->mutable_functions(0)->mutable_filter());
      default:
        auto& clauses = *query.mutable_bool_();
        for (auto* kind : {clauses.mutable_must(), clauses.mutable_filter(), clauses.mutable_must_not(),
                           clauses.mutable_should(), clauses.mutable_should()}) {
          if (random() % 2 == 0) inner(kind->Add());
        }
    }
  }

  SearchFixture fixture_;
};

TEST_F(ScriptTest, ScriptsMatchAndScoreLikeRangesInAnyQuery) {
  for (uint32_t seed = 0; seed < test_volume(500u, 1500u); ++seed) {
    auto hits = [&](bool scripts) {
      std::mt19937 random(test_seed(seed));
      v1::ShardSearchRequest request;
      random_query(random, 3, scripts, *request.mutable_query());
      request.set_size(random() % 4 * 10);
      request.set_track_total_hits_up_to(random() % 2 == 0 ? 0 : UINT64_MAX);
      return fixture_.search(request).top_hits();
    };
    v1::TopHits expected = hits(false), found = hits(true);
    ASSERT_EQ(found.total_hits(), expected.total_hits()) << "seed " << seed;
    ASSERT_EQ(found.scores_size(), expected.scores_size()) << "seed " << seed;
    for (int i = 0; i < found.scores_size(); ++i)
      ASSERT_NEAR(found.scores(i), expected.scores(i), 1e-4) << "seed " << seed;
  }
}

TEST_F(ScriptTest, AScriptOnlyGetsTheLiveMatchesOfTheOtherClauses) {
  v1::ShardSearchRequest request;
  request.mutable_query()->mutable_bool_()->add_must()->mutable_script()->set_source("100");
  word("w7", *request.mutable_query()->mutable_bool_()->add_filter());
  request.set_track_total_hits_up_to(UINT64_MAX);
  documents_seen = 0;
  EXPECT_EQ(fixture_.search(request).top_hits().total_hits(), 200);
  EXPECT_EQ(documents_seen, 200);

  set_script_host(nullptr);
  EXPECT_THROW(fixture_.search(request), Error);
}

TEST_F(ScriptTest, ASumKeepsNoResultsOfItsScript) {
  v1::ShardSearchRequest request;
  v1::Aggregation& sum = *request.add_aggregations();
  sum.mutable_sum()->set_field("..script");
  v1::ScriptField& field = *sum.add_script_fields();
  field.set_name("..script");
  field.mutable_script()->set_source("100");
  field.mutable_script()->set_value_type(v1::ValueFormat::LONG);
  request.set_memory_limit_bytes(160'000);  // a column of the results would take twice as much
  EXPECT_EQ(fixture_.search(request).aggregations(0).stats().sum(), 10'000);
}

}  // namespace
}  // namespace diagon
