// Over 400 lines, because the tests share their random shards and aggregations.
#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "aggregate/alias_docs.h"
#include "base/error.h"
#include "query/script/script.h"
#include "query/script/script_call.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// A script host whose scripts name a field, and return its values in descending order.
int32_t return_field(diagon_script_call* raw) {
  static v1::ScriptField field;
  auto& call = static_cast<ScriptCall&>(*raw);
  if (call.operation == DIAGON_SCRIPT_OPEN)
    return !field.ParseFromArray(call.script, static_cast<int>(call.script_length));
  const auto column = call.read(field.script().source(), 0, static_cast<uint32_t>(call.count), nullptr);
  auto first = [&](uint32_t doc) { return column.offsets == nullptr ? doc : column.offsets[doc]; };
  const bool has_texts = column.kind == v1::ValueFormat::STRING;
  for (uint32_t doc = 0; doc < call.count; ++doc) {
    if (column.offsets != nullptr) call.returned.add_counts(first(doc + 1) - first(doc));
    for (uint32_t i = first(doc + 1); i-- > first(doc);) {
      call.returned.add_numbers(has_texts ? call.returned.texts_size() : column.values[i]);
      if (has_texts)
        call.returned.add_texts(reinterpret_cast<const char*>(column.values[2 * i]),
                                static_cast<size_t>(column.values[2 * i + 1]));
    }
  }
  return DIAGON_OK;
}

// An aggregation returns the same result whether it reads whole segments, batches of documents, or the documents of a
// parent's bucket.
class AggregationPathsTest : public ::testing::Test {
 protected:
  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }

  // In each segment, a field has no value, one value or several values per document.
  void fill(bool deletions) {
    int id = 0;
    for (int segment = 1 + pick(4); segment > 0; --segment) {
      int tags = pick(3), numbers = pick(3), prices = pick(3), dates = pick(3);
      std::function<std::string(const std::function<std::string()>&, int)> list =
          [&](const std::function<std::string()>& value, int most) {
            std::string all = value();
            for (int n = most < 2 ? 0 : pick(3); n > 0; --n) all += "," + value();
            return "[" + all + "]";
          };
      static constexpr int kSpreads[] = {60, 200, 1'000'000};
      int spread = kSpreads[pick(3)];
      bool gaps = pick(2) == 0;
      for (int n = pick(3) == 0 ? 5000 : 1 + pick(300); n > 0; --n) {
        std::string json = "{\"body\":\"word";
        if (pick(2) == 0) json += " half";
        if (pick(20) == 0) json += " few";
        json += "\"";
        auto add = [&](const char* name, int most, const std::function<std::string()>& value) {
          if (most == 0 || (gaps && pick(5) == 0)) return;
          json += std::string(",\"") + name + "\":" + list(value, most);
        };
        add("tag", tags, [&] { return "\"t" + std::to_string(pick(spread) / 7) + "\""; });
        add("number", numbers, [&] { return std::to_string(pick(spread) - spread / 3); });
        add("price", prices, [&] { return std::to_string(pick(spread) / 8.0 - 5); });
        add("when", dates, [&] { return std::to_string(1'700'000'000'000 + int64_t{pick(spread)} * 3'600'000); });
        add("flag", 1, [&] { return pick(2) == 0 ? "true" : "false"; });
        fixture_.index("d" + std::to_string(id++), json + "}");
      }
      fixture_.shard().refresh();
    }
    if (deletions) {
      for (int n = 10; n > 0; --n) fixture_.remove("d" + std::to_string(pick(id)));
      fixture_.shard().refresh();
    }
  }
  void fill_single_values() {
    auto value = [&](int bound) { return pick(9) == 0 ? "null" : std::to_string(pick(bound)); };
    for (int i = 0; i < 1800; ++i) {
      fixture_.index(std::to_string(i % 1700), R"({"number":)" + std::to_string(pick(900)) + R"(,"tag":)" + value(900) +
                                                   R"(,"price":)" + value(200) + "}");
      if (i % 600 == 599) fixture_.shard().refresh();
    }
  }
  v1::Aggregation aggregation() {
    v1::Aggregation a;
    a.set_name("a");
    auto missing = [&](v1::ValueSource& source, int64_t value) {
      if (pick(3) == 0) source.mutable_missing()->set_long_value(value);
    };
    switch (pick(9)) {
      case 0:
      case 1:
      case 2: {
        auto& terms = *a.mutable_terms();
        static const char* const kFields[] = {"tag", "number", "flag", "price", "when"};
        terms.mutable_source()->set_field(kFields[pick(5)]);
        if (terms.source().field() == "tag" && pick(3) == 0)
          terms.mutable_source()->mutable_missing()->set_string_value("t" + std::to_string(pick(40)) +
                                                                      (pick(2) == 0 ? "x" : ""));
        if (terms.source().field() == "number") missing(*terms.mutable_source(), pick(100));
        if (terms.source().field() == "tag" && pick(4) == 0) terms.set_include_regexp("t[0-9]?[02468]");
        terms.set_size(1 + static_cast<uint32_t>(pick(30)));
        terms.set_shard_size(terms.size());
        terms.set_min_doc_count(pick(5) == 0 ? 0 : 1);
        terms.set_shard_min_doc_count(terms.min_doc_count() == 0 ? 0 : static_cast<uint64_t>(pick(4)));
        terms.add_order()->set_path(pick(3) == 0 ? "_key" : "_count");
        terms.mutable_order(0)->set_ascending(pick(3) == 0);
        break;
      }
      case 3: {
        auto& histogram = *a.mutable_histogram();
        histogram.mutable_source()->set_field(pick(2) == 0 ? "number" : "price");
        missing(*histogram.mutable_source(), pick(1000) - 500);
        histogram.set_interval(pick(2) == 0 ? 1 + pick(5000) : 12.5);
        histogram.set_offset(pick(3));
        if (pick(4) == 0) histogram.set_hard_min(pick(50));
        if (pick(4) == 0) histogram.set_hard_max(50 + pick(50));
        break;
      }
      case 4: {
        auto& dates = *a.mutable_date_histogram();
        dates.mutable_source()->set_field("when");
        dates.set_offset_millis(pick(3) * 3'600'000);
        if (pick(2) == 0)
          dates.set_fixed_millis((1 + pick(1000)) * 1'800'000);
        else
          dates.set_calendar_unit(static_cast<v1::CalendarUnit>(3 + pick(5)));
        if (pick(4) == 0) dates.mutable_time_zone()->add_offset_seconds(5400);
        break;
      }
      case 5: {
        auto& range = *a.mutable_range();
        range.mutable_source()->set_field(pick(2) == 0 ? "number" : "price");
        missing(*range.mutable_source(), 15);
        range.add_ranges()->set_to(10);
        range.add_ranges()->set_from(pick(10));
        range.mutable_ranges(1)->set_to(20);
        range.add_ranges()->set_from(15);
        break;
      }
      case 6: {
        auto& source = pick(2) == 0 ? *a.mutable_stats() : *a.mutable_sum();
        static const char* const kFields[] = {"number", "price", "when"};
        source.set_field(kFields[pick(3)]);
        if (source.field() != "when") missing(source, 3);
        break;
      }
      case 7: {
        auto& cardinality = *a.mutable_cardinality();
        static const char* const kFields[] = {"tag", "number", "price"};
        cardinality.mutable_source()->set_field(kFields[pick(3)]);
        cardinality.set_precision_threshold(pick(2) == 0 ? 100 : 3000);
        break;
      }
      default: a.mutable_value_count()->set_field(pick(2) == 0 ? "tag" : "number");
    }
    return a;
  }

  v1::PartialAggregation answer(const v1::ShardSearchRequest& request) {
    auto response = fixture_.search(request);
    EXPECT_EQ(response.aggregations_size(), 1);
    return response.aggregations(0);
  }
  // Sums may differ in the last digits because of the order of additions.
  static void expect_same(v1::PartialAggregation a, v1::PartialAggregation b) {
    if (a.has_stats() && b.has_stats()) {
      double left = a.stats().sum(), right = b.stats().sum();
      EXPECT_NEAR(left, right, 1e-12 * std::max(1.0, std::abs(left)));
      a.mutable_stats()->set_sum(0);
      b.mutable_stats()->set_sum(0);
    }
    EXPECT_EQ(a.SerializeAsString(), b.SerializeAsString());
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
};

TEST_F(AggregationPathsTest, AllWaysToCollectAgree) {
  fill(pick(3) == 0);
  for (int round = 0; round < 150; ++round) {
    v1::ShardSearchRequest whole;
    whole.mutable_query()->mutable_match_all();
    whole.set_track_total_hits_up_to(UINT64_MAX);
    v1::Aggregation inner = aggregation();
    *whole.add_aggregations() = inner;
    v1::PartialAggregation expected = answer(whole);
    SCOPED_TRACE("round " + std::to_string(round));

    v1::ShardSearchRequest batches = whole;
    batches.set_min_score(0);
    expect_same(answer(batches), expected);

    v1::ShardSearchRequest nested = whole;
    auto& outer = *nested.mutable_aggregations(0);
    outer.Clear();
    auto& half = *outer.mutable_filters()->add_filters()->mutable_match();
    half.set_field("body");
    half.mutable_query()->set_string_value("half");
    outer.mutable_filters()->add_filters()->mutable_match_all();
    *outer.add_sub_aggregations() = inner;
    v1::FiltersPartial of_both = answer(nested).filters();
    expect_same(of_both.sub_aggregations(1), expected);
    v1::ShardSearchRequest of_half = batches;
    *of_half.mutable_query()->mutable_match() = half;
    expect_same(of_both.sub_aggregations(0), answer(of_half));

    // With a sub-aggregation, buckets have ordinals.
    if (!inner.has_terms() && !inner.has_histogram() && !inner.has_date_histogram() && !inner.has_range()) continue;
    v1::ShardSearchRequest deeper = whole;
    auto& below = *deeper.mutable_aggregations(0)->add_sub_aggregations();
    below.set_name("c");
    below.mutable_value_count()->set_field("flag");
    v1::PartialAggregation numbered = answer(deeper);
    if (numbered.has_terms()) {
      for (auto& bucket : *numbered.mutable_terms()->mutable_buckets()) bucket.clear_sub_aggregations();
    }
    if (numbered.has_histogram()) numbered.mutable_histogram()->clear_sub_aggregations();
    if (numbered.has_range()) numbered.mutable_range()->clear_sub_aggregations();
    expect_same(numbered, expected);
  }
}

// Matches arrive as bit sets if they are many, as lists if they are few or have to be checked one by one, and in a pass
// of their own if only the top hits are scored.
TEST_F(AggregationPathsTest, AllWaysToMatchAgree) {
  fill(pick(3) == 0);
  for (int round = 0; round < 150; ++round) {
    SCOPED_TRACE("round " + std::to_string(round));
    v1::ShardSearchRequest apart;
    auto& match = *apart.mutable_query()->mutable_match();
    match.set_field("body");
    match.mutable_query()->set_string_value(round % 3 == 0 ? "few" : "half");
    apart.set_track_total_hits_up_to(UINT64_MAX);
    *apart.add_aggregations() = aggregation();
    if (pick(4) == 0) {
      *apart.add_aggregations() = aggregation();
      apart.mutable_aggregations(1)->set_name("b");
    }

    v1::ShardSearchRequest batches = apart;
    batches.set_min_score(0);
    v1::ShardSearchResponse expected = fixture_.search(batches);
    auto compare = [&](const v1::ShardSearchRequest& request) {
      v1::ShardSearchResponse response = fixture_.search(request);
      EXPECT_EQ(response.top_hits().total_hits(), expected.top_hits().total_hits());
      EXPECT_FALSE(response.top_hits().total_is_lower_bound());
      for (int i = 0; i < response.aggregations_size(); ++i)
        expect_same(response.aggregations(i), expected.aggregations(i));
      return response;
    };
    compare(apart);
    v1::ShardSearchRequest with_hits = apart;
    with_hits.set_size(5);
    v1::ShardSearchRequest hits_of_batches = batches;
    hits_of_batches.set_size(5);
    EXPECT_EQ(fixture_.ids(compare(with_hits)), fixture_.ids(compare(hits_of_batches)));
    ASSERT_FALSE(HasFailure());
  }
}

TEST_F(AggregationPathsTest, RunsOfZonesFillTheBucketsThatListsFill) {
  for (int i = 0; i < 9000; ++i) {
    const std::string number = i / 300 % 7 == 3 ? "null" : std::to_string(i + pick(20));
    fixture_.index(std::to_string(i), R"({"number":)" + number + "}");
  }
  fixture_.shard().refresh();
  for (int n = 0; n < 50; ++n) fixture_.remove(std::to_string(pick(9000)));
  fixture_.shard().refresh();
  for (int round = 0; round < 40; ++round) {
    v1::ShardSearchRequest windows;
    windows.mutable_query()->mutable_match_all();
    auto& histogram = *windows.add_aggregations();
    histogram.mutable_histogram()->mutable_source()->set_field("number");
    histogram.mutable_histogram()->set_interval(200 + pick(2000));
    if (round % 2 == 0) histogram.add_sub_aggregations()->mutable_stats()->set_field("number");
    v1::ShardSearchRequest lists = windows;
    lists.set_min_score(0);
    expect_same(answer(windows), answer(lists));
  }
}

TEST_F(AggregationPathsTest, OnlyReturnedBucketsCountTowardsMaxBuckets) {
  for (int i = 0; i < 300; ++i) fixture_.index("d" + std::to_string(i), "{\"tag\":\"t" + std::to_string(i) + "\"}");
  fixture_.shard().refresh();
  v1::ShardSearchRequest request;
  request.set_max_buckets(10);
  auto& a = *request.add_aggregations();
  a.set_name("a");
  a.mutable_terms()->mutable_source()->set_field("tag");
  a.mutable_terms()->set_size(10);
  a.mutable_terms()->set_shard_size(10);
  a.mutable_terms()->set_min_doc_count(1);
  a.mutable_terms()->add_order()->set_path("_count");
  EXPECT_EQ(answer(request).terms().buckets_size(), 10);
  EXPECT_EQ(answer(request).terms().sum_other_doc_count(), 290u);
  request.set_max_buckets(9);
  EXPECT_THROW(fixture_.search(request), diagon::Error);
}

TEST_F(AggregationPathsTest, KeyCountsAreChargedToTheRequest) {
  for (int i = 0; i < 3000; ++i) fixture_.index("d" + std::to_string(i), "{\"tag\":\"t" + std::to_string(i) + "\"}");
  fixture_.shard().refresh();
  v1::ShardSearchRequest request;
  auto& a = *request.add_aggregations();
  a.set_name("a");
  a.mutable_terms()->mutable_source()->set_field("tag");
  a.mutable_terms()->set_size(1);
  a.mutable_terms()->set_shard_size(1);
  a.mutable_terms()->set_min_doc_count(1);
  a.mutable_terms()->add_order()->set_path("_count");
  request.set_memory_limit_bytes(20'000);
  EXPECT_NO_THROW(fixture_.search(request));
  request.set_memory_limit_bytes(10'000);
  EXPECT_THROW(fixture_.search(request), diagon::Error);
}

TEST(LiveBatches, ListLiveDocumentsUntilTheDeadline) {
  auto list = [](const BitSet* docs, const Deadline& deadline) {
    std::vector<uint32_t> all;
    each_live_batch(docs, kBatch + 3, deadline, [&](auto batch) { all.insert(all.end(), batch.begin(), batch.end()); });
    return all;
  };
  BitSet live(kBatch + 3);
  live.set(1);
  live.set(kBatch + 2);
  const Deadline unlimited, passed(1, nullptr);
  while (!passed.expired()) continue;
  EXPECT_EQ(list(&live, unlimited), (std::vector<uint32_t>{1, kBatch + 2}));
  EXPECT_EQ(list(nullptr, unlimited).size(), kBatch + 3);
  EXPECT_TRUE(list(nullptr, passed).empty());
}

TEST_F(AggregationPathsTest, TheResultsOfAScriptAggregateLikeAField) {
  fill(true);
  using Format = v1::ValueFormat;
  const std::map<std::string, Format::Kind> kinds{{"tag", Format::STRING},
                                                  {"number", Format::LONG},
                                                  {"price", Format::DOUBLE},
                                                  {"when", Format::DATE},
                                                  {"flag", Format::BOOLEAN}};
  set_script_host(return_field);
  for (int round = 0; round < 150; ++round) {
    SCOPED_TRACE(round);
    v1::ShardSearchRequest request;
    v1::Aggregation* a = request.add_aggregations();
    if (round % 2 == 0) {  // each document is in two buckets
      for (int i = 0; i < 2; ++i) a->mutable_filters()->add_filters()->mutable_match_all();
      a = a->add_sub_aggregations();
    }
    *a = aggregation();
    auto result = [&] { return round % 2 == 0 ? answer(request).filters().sub_aggregations(1) : answer(request); };
    const v1::PartialAggregation expected = result();
    for (const auto* source :
         {&a->terms().source(), &a->histogram().source(), &a->date_histogram().source(), &a->range().source(),
          &a->stats(), &a->sum(), &a->cardinality().source(), &a->value_count()}) {
      if (source->field().empty()) continue;
      v1::ScriptField& field = *a->add_script_fields();
      field.set_name("..script");
      field.mutable_script()->set_source(source->field());
      field.mutable_script()->set_value_type(kinds.at(source->field()));
      const_cast<v1::ValueSource*>(source)->set_field(field.name());
    }
    expect_same(result(), expected);
  }
  set_script_host(nullptr);
}

TEST_F(AggregationPathsTest, TopLevelTermsFindTheBestMetricsLikeThoseInABucket) {
  fill_single_values();
  for (int round = 0; round < 100; ++round) {
    SCOPED_TRACE(round);
    v1::ShardSearchRequest top, within;
    v1::Aggregation& a = *top.add_aggregations();
    auto& terms = *a.mutable_terms();
    terms.mutable_source()->set_field(pick(2) == 0 ? "tag" : "number");
    if (pick(3) == 0) terms.mutable_source()->mutable_missing()->set_long_value(-7);
    terms.set_shard_size(1 + static_cast<uint32_t>(pick(20)));
    terms.set_min_doc_count(1);
    terms.set_shard_min_doc_count(static_cast<uint64_t>(pick(3)));
    terms.add_order()->set_path("m");
    terms.mutable_order(0)->set_ascending(pick(2) == 0);
    if (pick(2) == 0) terms.add_order()->set_path("_count");
    v1::Aggregation& m = *a.add_sub_aggregations();
    m.set_name("m");
    const int kind = pick(4);
    (kind == 0   ? m.mutable_sum()
     : kind == 1 ? m.mutable_min()
     : kind == 2 ? m.mutable_max()
                 : m.mutable_avg())
        ->set_field("price");
    within.add_aggregations()->mutable_filters()->add_filters()->mutable_match_all();
    *within.mutable_aggregations(0)->add_sub_aggregations() = a;
    expect_same(answer(top), answer(within).filters().sub_aggregations(0));
  }
}

// Top-level terms may find their documents in a second pass, and few buckets mark terms in bits. The other request has
// neither way, because its terms are in a bucket and its cardinality has a missing value.
TEST_F(AggregationPathsTest, BucketsCountTheSameDistinctTermsInEachWay) {
  for (int i = 0; i < 7000; ++i) {
    fixture_.index(std::to_string(i % 6900), R"({"number":)" + std::to_string(pick(500) - i / 100) + R"(,"price":)" +
                                                 std::to_string(pick(1 + i / 100)) + R"(,"tag":)" +
                                                 std::to_string(pick(i < 5000 ? 600 : 20)) + "}");
    if (i == 4999 || i == 6999) fixture_.shard().refresh();
  }
  for (int round = 0; round < 30; ++round) {
    SCOPED_TRACE(round);
    v1::ShardSearchRequest top, within;
    v1::Aggregation& a = *top.add_aggregations();
    a.mutable_terms()->mutable_source()->set_field(
        std::array{"tag", "number", "price"}[static_cast<size_t>(round % 3)]);
    a.mutable_terms()->set_shard_size(1 + static_cast<uint32_t>(pick(25)));
    a.mutable_terms()->set_min_doc_count(1);
    a.mutable_terms()->add_order()->set_path(round % 2 == 0 ? "_count" : "m");
    a.add_sub_aggregations()->set_name("m");
    auto& distinct = *a.mutable_sub_aggregations(0)->mutable_cardinality();
    distinct.mutable_source()->set_field("tag");
    distinct.set_precision_threshold(pick(2) == 0 ? 20 : 3000);
    const v1::PartialAggregation found = answer(top);
    distinct.mutable_source()->mutable_missing()->set_string_value("none");
    within.add_aggregations()->mutable_filters()->add_filters()->mutable_match_all();
    *within.mutable_aggregations(0)->add_sub_aggregations() = a;
    expect_same(found, answer(within).filters().sub_aggregations(0));
  }
}

TEST_F(AggregationPathsTest, WindowsFindThePageOfACompositeThatListsFind) {
  fill_single_values();
  for (int round = 0; round < 100; ++round) {
    SCOPED_TRACE(round);
    v1::ShardSearchRequest request;
    auto& composite = *request.add_aggregations()->mutable_composite();
    composite.set_size(1 + static_cast<uint32_t>(pick(30)));
    for (int sources = 1 + pick(2); sources > 0; --sources) {
      v1::KeySource& source = *composite.add_sources();
      source.mutable_terms()->set_field(pick(2) == 0 ? "tag" : "number");
      source.set_descending(pick(2) == 0);
      source.set_missing_bucket(pick(5) == 0);
      if (round % 4 != 0) composite.add_after()->set_string_value(std::to_string(pick(1100) - 100));
    }
    const v1::PartialAggregation of_windows = answer(request);
    request.set_min_score(0);
    expect_same(of_windows, answer(request));
  }
}

}  // namespace
}  // namespace diagon
