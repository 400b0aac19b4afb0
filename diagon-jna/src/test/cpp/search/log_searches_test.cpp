#include <gtest/gtest.h>

#include <random>

#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// Searches over documents in the order of time skip spans and pass bit sets between aggregations. With a min_score,
// they read each match instead, and must give the same response.
class LogSearchesTest : public ::testing::Test {
 protected:
  static constexpr int64_t kStart = 1'700'000'000'000, kStepMillis = 1000;

  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
  int64_t any_time() { return kStart + pick(docs_) * kStepMillis; }

  void add_segment(int docs, bool has_gaps) {
    for (const int end = docs_ + docs; docs_ < end; ++docs_) {
      const int late = pick(5000) == 0 ? pick(3000) : pick(3);
      std::string json = "{\"when\":" + std::to_string(kStart + (docs_ - late) * kStepMillis);
      if (!has_gaps || pick(9) != 0) json += ",\"number\":" + std::to_string(pick(1000) - 100);
      if (!has_gaps || pick(9) != 0) json += ",\"tag\":\"t" + std::to_string(pick(4)) + "\"";
      fixture_.index(std::to_string(docs_), json + "}");
    }
    fixture_.shard().refresh();
  }

  v1::ShardSearchRequest request() {
    v1::ShardSearchRequest made;
    if (pick(3) == 0) {
      auto& range = *made.mutable_query()->mutable_range();
      range.set_field("when");
      range.mutable_from()->set_long_value(any_time());
      range.mutable_to()->set_long_value(range.from().long_value() + pick(docs_ / 2) * kStepMillis);
    } else if (pick(2) == 0) {
      made.mutable_query()->mutable_match()->set_field("tag");
      made.mutable_query()->mutable_match()->mutable_query()->set_string_value("t1");
    }
    return made;
  }

  void draw_metric(v1::Aggregation& a) {
    const int kind = pick(8);
    v1::ValueSource& source = kind == 0   ? *a.mutable_cardinality()->mutable_source()
                              : kind == 1 ? *a.mutable_value_count()
                              : kind < 4  ? *a.mutable_avg()
                              : kind < 6  ? *a.mutable_max()
                                          : *a.mutable_stats();
    source.set_field(kind == 0 ? "tag" : "number");
    if (kind != 0 && pick(4) == 0) source.mutable_missing()->set_long_value(5000);
  }
  void draw(v1::Aggregation& a, int depth) {
    a.set_name("a" + std::to_string(random_()));
    switch (depth == 0 ? 3 : pick(4)) {
      case 0:
        a.mutable_date_histogram()->mutable_source()->set_field("when");
        a.mutable_date_histogram()->set_fixed_millis((300 << pick(7)) * kStepMillis);
        break;
      case 1:
        a.mutable_auto_histogram()->mutable_source()->set_field("when");
        a.mutable_auto_histogram()->set_date(true);
        a.mutable_auto_histogram()->set_buckets(1 + static_cast<uint32_t>(pick(12)));
        break;
      case 2:
        a.mutable_range()->mutable_source()->set_field("number");
        for (int n = 1 + pick(4); n > 0; --n) {
          auto& range = *a.mutable_range()->add_ranges();
          range.set_from(pick(1200) - 300);
          range.set_to(range.from() + (2 << pick(10)));
        }
        break;
      default: return draw_metric(a);
    }
    for (int n = pick(4); n > 0; --n) draw(*a.add_sub_aggregations(), depth - 1);
  }

  v1::ShardSearchResponse search_each_match(v1::ShardSearchRequest request) {
    request.set_min_score(0);
    request.set_profile(true);  // siblings then share no statistics
    return fixture_.search(request);
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
  int docs_ = 0;
};

TEST_F(LogSearchesTest, AggregationsOfBitSetsEqualThoseOfLists) {
  add_segment(30'000, false);
  add_segment(9000, true);
  for (int n = 0; n < 50; ++n) fixture_.remove(std::to_string(docs_ - pick(9000)));
  add_segment(300, false);
  for (int round = 0; round < test_volume(200, 3000); ++round) {
    v1::ShardSearchRequest search = request();
    draw(*search.add_aggregations(), 2);
    ASSERT_TRUE(fixture_.search(search).aggregations(0).SerializeAsString() ==
                search_each_match(search).aggregations(0).SerializeAsString())
        << "round " << round;
  }
}

TEST_F(LogSearchesTest, ACountFromTheIndexIsNeverTooHigh) {
  add_segment(2000, false);
  for (int n = 0; n < 200; ++n) fixture_.remove(std::to_string(pick(docs_)));
  add_segment(2000, true);
  for (int round = 0; round < 1000; ++round) {
    v1::ShardSearchRequest search;
    auto& all = *search.mutable_query()->mutable_bool_();
    for (auto* clauses : {all.mutable_must(), all.mutable_filter(), all.mutable_should(), all.mutable_must_not()}) {
      for (int n = pick(3); n > 0; --n) {
        if (const v1::ShardSearchRequest other = request(); other.has_query()) *clauses->Add() = other.query();
      }
    }
    search.set_track_total_hits_up_to(UINT64_MAX);
    const uint64_t exact = search_each_match(search).top_hits().total_hits();
    search.set_track_total_hits_up_to(1 + static_cast<uint64_t>(pick(1500)));
    const v1::TopHits hits = fixture_.search(search).top_hits();
    ASSERT_LE(hits.total_hits(), exact);
    ASSERT_GE(hits.total_hits(), hits.total_is_lower_bound() ? search.track_total_hits_up_to() + 1 : exact);
  }
}

TEST_F(LogSearchesTest, CountedKeysEqualTheKeysOfEachDocument) {
  add_segment(20'000, false);
  add_segment(5000, true);
  for (int round = 0; round < 60; ++round) {
    v1::ShardSearchRequest search = request();
    v1::Aggregation& a = *search.add_aggregations();
    const bool is_composite = pick(2) == 0;
    const auto size = static_cast<uint32_t>(1 + pick(30));
    is_composite ? a.mutable_composite()->set_size(size) : a.mutable_terms()->set_shard_size(size);
    for (int n = 1 + pick(3); n > 0; --n) {
      v1::KeySource& source =
          is_composite ? *a.mutable_composite()->add_sources() : *a.mutable_terms()->add_key_sources();
      source.mutable_terms()->set_field(pick(4) == 0 ? "number" : "tag");
      source.set_descending(is_composite && pick(2) == 0);
      source.set_missing_bucket(is_composite && pick(2) == 0);
    }
    const v1::TermsPartial counted = fixture_.search(search).aggregations(0).terms();
    draw(*a.add_sub_aggregations(), 0);  // needs each document
    v1::TermsPartial expected = search_each_match(search).aggregations(0).terms();
    for (auto& bucket : *expected.mutable_buckets()) bucket.clear_sub_aggregations();
    ASSERT_TRUE(counted.SerializeAsString() == expected.SerializeAsString()) << "round " << round;
  }
}

TEST_F(LogSearchesTest, SortsSkipSpansOfALargeSegment) {
  for (int segment = 0; segment < 3; ++segment) add_segment(ZoneMap::kSpanDocs * 3 / 4 + 1, false);
  fixture_.shard().force_merge(1, false);
  for (int round = 0; round < 40; ++round) {
    v1::ShardSearchRequest search = request();
    search.set_size(10);
    search.add_sort()->set_field("when");
    search.mutable_sort(0)->set_descending(pick(2) == 0);
    if (pick(3) != 0) search.add_search_after()->set_long_value(any_time());
    ASSERT_EQ(fixture_.ids(fixture_.search(search)), fixture_.ids(search_each_match(search))) << "round " << round;
  }
}

}  // namespace
}  // namespace diagon
