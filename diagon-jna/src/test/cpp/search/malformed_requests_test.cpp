#include <gtest/gtest.h>

#include <limits>

#include "base/error.h"
#include "search/search_fixture.h"

namespace diagon {
namespace {

class MalformedRequestsTest : public testing::Test {
 protected:
  MalformedRequestsTest() {
    for (int i = 0; i < 3; ++i)
      fixture.index(std::to_string(i), R"({"number":)" + std::to_string(i) + R"(,"tag":"","when":"2020-02-01"})");
    fixture.shard().refresh();
    request.set_size(10);
  }

  SearchFixture fixture;
  v1::ShardSearchRequest request;
};

TEST_F(MalformedRequestsTest, RejectsATimeZoneWithMissingOffsets) {
  auto& months = *request.add_aggregations()->mutable_date_histogram();
  months.mutable_source()->set_field("when");
  months.set_calendar_unit(v1::MONTH);
  auto& zone = *months.mutable_time_zone();
  zone.add_offset_seconds(3600);
  EXPECT_NO_THROW(fixture.search(request));
  zone.add_transition_millis(1'500'000'000'000);
  EXPECT_THROW(fixture.search(request), Error);
  zone.add_offset_seconds(7200);
  EXPECT_NO_THROW(fixture.search(request));
  zone.set_offset_seconds(1, INT32_MIN);
  EXPECT_THROW(fixture.search(request), Error);
}

TEST_F(MalformedRequestsTest, SearchAfterRoundsToTheNearestInteger) {
  request.add_sort()->set_field("number");
  auto first_after = [&](double value) {
    request.clear_search_after();
    request.add_search_after()->set_double_value(value);
    return fixture.ids(fixture.search(request)).size();
  };
  EXPECT_EQ(first_after(std::numeric_limits<double>::quiet_NaN()), 2u);  // sorts as 0
  EXPECT_EQ(first_after(-1e300), 3u);
  EXPECT_EQ(first_after(1e300), 0u);
}

TEST_F(MalformedRequestsTest, RejectsACompressionThatIsNegativeOrTooHigh) {
  auto& percentiles = *request.add_aggregations()->mutable_percentiles();
  percentiles.mutable_source()->set_field("number");
  percentiles.add_percents(50);
  for (double compression : {0.0, 100.0}) {
    percentiles.set_compression(compression);
    EXPECT_NO_THROW(fixture.search(request));
  }
  for (double compression :
       {8e121, std::numeric_limits<double>::infinity(), std::numeric_limits<double>::quiet_NaN(), -1.0}) {
    percentiles.set_compression(compression);
    EXPECT_THROW(fixture.search(request), Error) << compression;
  }
}

TEST_F(MalformedRequestsTest, MatchesTheEmptyTerm) {
  request.mutable_query()->mutable_term()->set_field("tag");
  request.mutable_query()->mutable_term()->mutable_value()->set_string_value("");
  EXPECT_EQ(fixture.ids(fixture.search(request)).size(), 3u);
}

TEST_F(MalformedRequestsTest, SuggestsNothingIfNoTermMayBeInspected) {
  fixture.index("3", R"({"tag":"blue"})");
  fixture.shard().refresh();
  v1::TermSuggester& suggester = *request.add_term_suggesters();
  suggester.set_field("tag");
  suggester.set_text("blur");
  suggester.set_mode(v1::TermSuggester::ALWAYS);
  suggester.set_max_edits(1);
  suggester.set_shard_size(5);
  for (uint32_t inspections : {5, 0}) {
    suggester.set_max_inspections(inspections);
    EXPECT_EQ(fixture.search(request).corrections(0).entries(0).options_size(), inspections == 0 ? 0 : 1);
  }
}

TEST_F(MalformedRequestsTest, RejectsTheExplanationOfAnUnknownMode) {
  request.mutable_fetch()->set_explain(true);
  auto& functions = *request.mutable_fetch()->mutable_query()->mutable_function_score();
  functions.add_functions()->set_weight(2);
  const uint32_t doc = 0;
  auto explain = [&] { fetch(*fixture.shard().snapshot(), request.fetch().SerializeAsString(), &doc, 1); };
  EXPECT_NO_THROW(explain());
  for (int mode : {-1, 6, 2'000'000'000}) {
    functions.set_boost_mode(static_cast<v1::FunctionScoreQuery::BoostMode>(mode));
    EXPECT_THROW(explain(), Error) << mode;
  }
}

TEST_F(MalformedRequestsTest, RejectsACompositeAggregationWithoutSources) {
  request.add_aggregations()->mutable_composite()->set_size(1);
  EXPECT_THROW(fixture.search(request), Error);
}

TEST_F(MalformedRequestsTest, RejectsAConstantKeywordWithoutAValue) {
  v1::IndexMapping mapping;
  mapping.add_properties()->set_name("constant");
  mapping.mutable_properties(0)->set_type(v1::CONSTANT_KEYWORD);
  EXPECT_THROW(Schema(mapping, fixture.shard().schema()->shared_analyzers()), Error);
}

TEST_F(MalformedRequestsTest, IgnoresADerivedFieldWithoutAName) {
  v1::DerivedField& field = (*request.mutable_derived()->mutable_by_name())[""];
  field.set_type(v1::KEYWORD);
  field.set_prefilter_field("body");
  request.mutable_query()->mutable_term()->mutable_value()->set_string_value("a");
  EXPECT_TRUE(fixture.ids(fixture.search(request)).empty());
  EXPECT_EQ(v1::TermQuery().field(), "");
}

}  // namespace
}  // namespace diagon
