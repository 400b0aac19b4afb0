#include "base/cancellation.h"

#include "aggregate/aggregator.h"
#include "query/clauses/text.h"
#include "query/compiler.h"
#include "search/search_fixture.h"

namespace diagon {
namespace {

v1::Query all_words(const std::string& text) {
  v1::Query query;
  query.mutable_match()->set_field("body");
  query.mutable_match()->mutable_query()->set_string_value(text);
  query.mutable_match()->set_operator_(v1::AND);
  return query;
}

v1::Query phrase(const std::string& text) {
  v1::Query query;
  query.mutable_match_phrase()->set_field("body");
  query.mutable_match_phrase()->mutable_query()->set_string_value(text);
  return query;
}

v1::Query numbers_from(int64_t from) {
  v1::Query query;
  query.mutable_range()->set_field("number");
  query.mutable_range()->mutable_from()->set_long_value(from);
  query.mutable_range()->set_include_from(true);
  return query;
}

// No clause has a match, so one call of advance passes the whole segment.
TEST(CancellationTest, AScorerWithoutAMatchStops) {
  SearchFixture fixture;
  for (int i = 0; i < 40'000; ++i)
    fixture.index(std::to_string(i), i % 2 == 0 ? R"({"body":"a b","number":0})" : R"({"body":"c","number":1})");
  fixture.shard().refresh();
  std::vector<v1::Query> queries{phrase("a c"), phrase("b a"), phrase("b a c"), all_words("a c")};
  v1::BoolQuery& excluded = *queries.emplace_back().mutable_bool_();
  *excluded.add_filter() = *excluded.add_must_not() = numbers_from(1);
  v1::BoolQuery& both = *queries.emplace_back().mutable_bool_();
  *both.add_should() = all_words("a");
  *both.add_should() = numbers_from(1);
  *both.add_should() = phrase("b a");
  both.set_minimum_should_match("2");
  v1::DisMaxQuery& best = *queries.emplace_back().mutable_dis_max();
  *best.add_queries() = all_words("a c");
  *best.add_queries() = all_words("b c");

  const auto snapshot = fixture.shard().snapshot();
  MemoryBudget memory;
  const Deadline deadline;
  const QueryContext context{*snapshot, 0, nullptr, 0, &memory, &deadline};
  for (size_t i = 0; i < queries.size(); ++i) {
    const auto weight = compile(queries[i], context, true);
    const auto scorer = weight->scorer(0);
    const int32_t is_cancelled = 1;
    const CancellationScope scope(&is_cancelled);
    EXPECT_THROW(scorer->advance(0), Cancelled) << "query " << i;
  }
}

TEST(CancellationTest, ATableWithALongOrderOrManyMeasuresStops) {
  SearchFixture fixture;
  for (int i = 0; i < 2; ++i) fixture.index(std::to_string(i), R"({"number":)" + std::to_string(i) + "}");
  fixture.shard().refresh();
  const auto snapshot = fixture.shard().snapshot();
  MemoryBudget memory;
  const Deadline deadline;
  uint64_t buckets = 0;
  const AggregationContext context{{*snapshot, 0, nullptr, 0, &memory, &deadline}, &buckets, nullptr, nullptr};
  v1::TableAggregation table;
  table.mutable_program()->add_steps()->set_constant(1);
  v1::Step& number = *table.mutable_program()->add_steps();
  number.set_op(v1::Step::FIELD);
  number.set_field("number");
  for (uint32_t step : {0, 1}) table.add_keys()->set_step(step);
  table.set_limit(1);
  for (int i = 0; i < 1000; ++i) table.add_order(), table.add_measures();

  const auto groups = make_groups(table, context);
  const uint32_t docs[] = {0, 1};
  groups->begin_segment(0);
  groups->collect(docs, nullptr);
  const int32_t is_cancelled = 1;
  const CancellationScope scope(&is_cancelled);
  v1::PartialAggregation result;
  EXPECT_THROW(groups->result(0, result), Cancelled);
  EXPECT_THROW(groups->collect(docs, nullptr), Cancelled);
}

TEST(CancellationTest, ALenientQueryFailsAtTheLimitOfCpuTime) {
  auto failing = [](ErrorCode code) { return [code]() -> WeightPtr { throw Error(code, ""); }; };
  EXPECT_TRUE(leniently(true, failing(ErrorCode::kIllegalArgument))->matches_nothing());
  EXPECT_THROW(leniently(true, failing(ErrorCode::kCpuLimit)), Error);
  EXPECT_THROW(leniently(true, failing(ErrorCode::kInternal)), Error);
}

}  // namespace
}  // namespace diagon
