#include <gtest/gtest.h>

#include "base/error.h"
#include "search/search_fixture.h"

namespace diagon {
namespace {

ErrorCode code_of(const SearchFixture& fixture, const v1::ShardSearchRequest& request) {
  try {
    fixture.search(request);
  } catch (const Error& error) {
    return error.code();
  }
  ADD_FAILURE() << "no error";
  return ErrorCode::kInternal;
}

class BucketLimitTest : public ::testing::Test {
 protected:
  BucketLimitTest() {
    request_.set_max_buckets(65'535);
    request_.set_memory_limit_bytes(16 << 20);
  }

  v1::Aggregation& nest(int levels, bool filters) {
    v1::Aggregation* at = request_.add_aggregations();
    for (int level = 0;; at = at->add_sub_aggregations()) {
      at->set_name("a");
      for (int i = 0; i < 4; ++i) {
        if (filters) {
          at->mutable_filters()->add_filters()->mutable_match_all();
        } else {
          at->mutable_range()->mutable_source()->set_field("number");
          at->mutable_range()->add_ranges()->set_to(10 + i);
        }
      }
      if (++level == levels) return *at;
    }
  }

  SearchFixture fixture_;
  v1::ShardSearchRequest request_;
};

TEST_F(BucketLimitTest, EmptyBucketsCountTowardsMaxBuckets) {
  for (bool filters : {false, true}) {
    request_.clear_aggregations();
    nest(7, filters);
    EXPECT_NO_THROW(fixture_.search(request_));
    request_.clear_aggregations();
    nest(20, filters);
    EXPECT_EQ(code_of(fixture_, request_), ErrorCode::kTooManyBuckets);
  }
}

TEST_F(BucketLimitTest, BucketsAreChargedToTheRequest) {
  fixture_.index("1", R"({"number":1})");
  fixture_.shard().refresh();
  for (bool filters : {false, true}) {
    request_.clear_aggregations();
    nest(20, filters);
    EXPECT_EQ(code_of(fixture_, request_), ErrorCode::kCircuitBreaking);
  }
}

TEST_F(BucketLimitTest, MaxBucketsAppliesToAllAggregationsTogether) {
  request_.set_max_buckets(8);
  nest(1, false);
  nest(1, true);
  EXPECT_NO_THROW(fixture_.search(request_));
  nest(1, true);
  EXPECT_EQ(code_of(fixture_, request_), ErrorCode::kTooManyBuckets);
}

TEST_F(BucketLimitTest, SketchesAreChargedToTheRequestAndAreNoBuckets) {
  for (int i = 0; i < 100; ++i) fixture_.index(std::to_string(i), R"({"number":)" + std::to_string(i) + "}");
  fixture_.shard().refresh();
  auto& terms = *request_.add_aggregations()->mutable_terms();
  terms.mutable_source()->set_field("number");
  terms.set_size(5);
  terms.set_shard_size(5);
  terms.set_min_doc_count(1);
  terms.add_order()->set_path("_count");
  auto& cardinality = *request_.mutable_aggregations(0)->add_sub_aggregations()->mutable_cardinality();
  cardinality.mutable_source()->set_field("number");
  cardinality.set_precision_threshold(3000);
  request_.mutable_aggregations(0)->mutable_sub_aggregations(0)->set_name("distinct");
  terms.mutable_order(0)->set_path("distinct");  // so every term needs a sketch
  request_.set_max_buckets(5);
  EXPECT_NO_THROW(fixture_.search(request_));
  request_.set_memory_limit_bytes(5'000);
  EXPECT_EQ(code_of(fixture_, request_), ErrorCode::kCircuitBreaking);
}

TEST_F(BucketLimitTest, MinDocCountZeroReturnsAllTermsInEveryParentBucket) {
  for (int i = 0; i < 20; ++i)
    fixture_.index(std::to_string(i),
                   R"({"flag":)" + std::string(i < 10 ? "true" : "false") + R"(,"number":)" + std::to_string(i) + "}");
  fixture_.shard().refresh();
  auto add = [](v1::Aggregation& a, const char* field) -> v1::Aggregation& {
    a.set_name(field);
    a.mutable_terms()->mutable_source()->set_field(field);
    a.mutable_terms()->set_size(100);
    a.mutable_terms()->set_shard_size(100);
    a.mutable_terms()->add_order()->set_path("_key");
    a.mutable_terms()->mutable_order(0)->set_ascending(true);
    return a;
  };
  auto& inner = add(*add(*request_.add_aggregations(), "flag").add_sub_aggregations(), "number");
  inner.add_sub_aggregations()->mutable_sum()->set_field("number");
  v1::TermsPartial flags = fixture_.search(request_).aggregations(0).terms();
  ASSERT_EQ(flags.buckets_size(), 2);
  for (int flag = 0; flag < 2; ++flag) {
    const v1::TermsPartial& numbers = flags.buckets(flag).sub_aggregations(0).terms();
    ASSERT_EQ(numbers.buckets_size(), 20);
    for (int i = 0; i < 20; ++i) {
      bool matches = (flag == 1) == (i < 10);
      EXPECT_EQ(numbers.buckets(i).long_key(), i);
      EXPECT_EQ(numbers.buckets(i).doc_count(), matches ? 1u : 0u);
      EXPECT_EQ(numbers.buckets(i).sub_aggregations(0).stats().sum(), matches ? i : 0);
    }
  }
}

}  // namespace
}  // namespace diagon
