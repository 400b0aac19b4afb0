#include <cmath>

#include "aggregate/significance.h"
#include "base/error.h"
#include "search/search_fixture.h"

namespace diagon {
namespace {

class SamplerTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (int i = 0; i < 40; ++i) {
      if (i == 20) fixture_.shard().refresh();
      // Every fourth document is about foxes, most of them red. Green is everywhere.
      std::string body = i % 4 == 0 ? "fox" + std::string(i >= 20 ? " fox fox" : "") : "dog";
      std::string tags = i % 4 == 0 && i != 0 ? R"(["green","red"])" : R"(["green"])";
      fixture_.index(std::to_string(i),
                     R"({"body":")" + body + R"(","tag":)" + tags + R"(,"number":)" + std::to_string(i) + "}");
    }
    fixture_.shard().refresh();
    request_.mutable_query()->mutable_match()->set_field("body");
    request_.mutable_query()->mutable_match()->mutable_query()->set_string_value("fox");
  }

  v1::PartialAggregation run() { return fixture_.search(request_).aggregations(0); }

  static void significant_tags(v1::Aggregation& aggregation) {
    aggregation.set_name("significant");
    aggregation.mutable_terms()->mutable_source()->set_field("tag");
    aggregation.mutable_terms()->set_shard_size(10);
    aggregation.mutable_terms()->mutable_significance();
  }

  SearchFixture fixture_;
  v1::ShardSearchRequest request_;
};

TEST_F(SamplerTest, AggregatesTheBestDocumentsOnly) {
  v1::Aggregation& sampler = *request_.add_aggregations();
  sampler.mutable_sampler()->set_shard_size(5);
  v1::Aggregation& lowest = *sampler.add_sub_aggregations();
  lowest.mutable_min()->set_field("number");
  v1::PartialAggregation result = run();
  EXPECT_EQ(result.filters().doc_counts(0), 5);
  EXPECT_EQ(result.filters().sub_aggregations(0).stats().min(), 20);

  sampler.mutable_sampler()->set_shard_size(6);
  EXPECT_EQ(run().filters().sub_aggregations(0).stats().min(), 0) << "of equal documents, the first is the best";
}

TEST_F(SamplerTest, SignificantTermsAreMoreFrequentThanInTheBackground) {
  significant_tags(*request_.add_aggregations());
  v1::TermsPartial terms = run().terms();
  EXPECT_EQ(terms.doc_count(), 10);
  EXPECT_EQ(terms.background_doc_count(), 40);
  ASSERT_EQ(terms.buckets_size(), 2);
  EXPECT_EQ(terms.buckets(0).string_key(), "red");
  EXPECT_EQ(terms.buckets(0).doc_count(), 9);
  EXPECT_EQ(terms.buckets(0).background_doc_count(), 9);
  EXPECT_EQ(terms.buckets(1).string_key(), "green");
  EXPECT_EQ(terms.buckets(1).background_doc_count(), 40);

  v1::TermQuery& red =
      *request_.mutable_aggregations(0)->mutable_terms()->mutable_significance()->mutable_background()->mutable_term();
  red.set_field("tag");
  red.mutable_value()->set_string_value("red");
  EXPECT_EQ(run().terms().background_doc_count(), 9);
}

TEST_F(SamplerTest, SignificantTermsOfEachBucket) {
  v1::Aggregation& numbers = *request_.add_aggregations();
  numbers.mutable_histogram()->mutable_source()->set_field("number");
  numbers.mutable_histogram()->set_interval(20);
  significant_tags(*numbers.add_sub_aggregations());
  v1::HistogramPartial halves = run().histogram();
  ASSERT_EQ(halves.sub_aggregations_size(), 2);
  EXPECT_EQ(halves.sub_aggregations(0).terms().doc_count(), 5);
  EXPECT_EQ(halves.sub_aggregations(0).terms().buckets(0).doc_count(), 4);
  EXPECT_EQ(halves.sub_aggregations(1).terms().buckets(0).doc_count(), 5);
}

TEST(SignificanceTest, HeuristicsFollowTheirDefinitions) {
  v1::Significance spec;
  auto score = [&](v1::Significance::Heuristic heuristic) {
    spec.set_heuristic(heuristic);
    return significance(spec, 8, 10, 20, 100);
  };
  EXPECT_NEAR(score(v1::Significance::JLH), 0.6 * 4, 1e-12);
  EXPECT_NEAR(score(v1::Significance::PERCENTAGE), 0.4, 1e-12);
  // With and without the term: 8 and 2 in the bucket, 12 and 78 in the rest.
  EXPECT_NEAR(score(v1::Significance::CHI_SQUARE), 100.0 * 600 * 600 / (10 * 20 * 80 * 90), 1e-12);
  EXPECT_NEAR(score(v1::Significance::GND), std::exp(-std::log(20.0 / 8) / std::log(100.0 / 10)), 1e-12);
  EXPECT_NEAR(score(v1::Significance::MUTUAL_INFORMATION),
              0.08 * 2 + 0.02 * std::log2(0.25) + 0.12 * std::log2(12 / 18.0) + 0.78 * std::log2(78 / 72.0), 1e-12);
  EXPECT_LT(significance(spec, 1, 10, 20, 100), 0) << "rarer than in the rest";
  spec.set_include_negatives(true);
  EXPECT_GT(significance(spec, 1, 10, 20, 100), 0);
  EXPECT_THROW(significance(spec, 8, 10, 7, 100), Error);
  spec.set_separate_background(true);
  EXPECT_NO_THROW(significance(spec, 8, 10, 7, 100));
}

}  // namespace
}  // namespace diagon
