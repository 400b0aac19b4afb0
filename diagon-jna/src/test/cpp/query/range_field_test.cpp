#include <algorithm>
#include <random>
#include <set>

#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

struct Span {
  int low, high;  // inclusive
};

bool relates(v1::RangeQuery::Relation relation, Span value, Span wanted) {
  switch (relation) {
    case v1::RangeQuery::CONTAINS: return value.low <= wanted.low && value.high >= wanted.high;
    case v1::RangeQuery::WITHIN: return value.low >= wanted.low && value.high <= wanted.high;
    default: return value.low <= wanted.high && value.high >= wanted.low;
  }
}

// Compares range queries on range fields with the ranges of each document.
TEST(RangeFieldTest, FindsTheRangesThatRelateToThatOfTheQuery) {
  std::mt19937 random(test_seed());
  auto pick = [&](int low, int high) { return std::uniform_int_distribution<int>(low, high)(random); };
  SearchFixture fixture;
  std::map<std::string, std::vector<Span>> documents;
  for (int i = 0; i < 200; ++i) {
    std::string id = std::to_string(i), source = "{\"span\":[";
    for (int n = pick(0, 2); n > 0; --n) {
      Span span{pick(-20, 20), 0};
      span.high = span.low + pick(0, 10);
      documents[id].push_back(span);
      bool open_low = pick(0, 1) == 0, open_high = pick(0, 1) == 0;
      source += std::string("{\"") + (open_low ? "gt" : "gte") + "\":" + std::to_string(span.low - (open_low ? 1 : 0)) +
                ",\"" + (open_high ? "lt" : "lte") + "\":" + std::to_string(span.high + (open_high ? 1 : 0)) + "}" +
                (n > 1 ? "," : "");
    }
    fixture.index(id, source + "]}");
    if (pick(0, 50) == 0) fixture.shard().refresh();
  }
  fixture.shard().refresh();
  for (int round = 0; round < 200; ++round) {
    Span wanted{pick(-25, 25), 0};
    wanted.high = wanted.low + pick(0, 15);
    v1::ShardSearchRequest request;
    request.set_size(1000);
    auto& range = *request.mutable_query()->mutable_range();
    range.set_field("span");
    range.mutable_from()->set_long_value(wanted.low);
    range.mutable_to()->set_long_value(wanted.high);
    range.set_include_from(true);
    range.set_include_to(true);
    range.set_relation(static_cast<v1::RangeQuery::Relation>(pick(0, 2)));
    std::set<std::string> expected;
    for (const auto& [id, spans] : documents) {
      if (std::any_of(spans.begin(), spans.end(), [&](Span span) { return relates(range.relation(), span, wanted); }))
        expected.insert(id);
    }
    auto ids = fixture.ids(fixture.search(request));
    EXPECT_EQ((std::set<std::string>{ids.begin(), ids.end()}), expected) << range.ShortDebugString();
  }
}

TEST(RangeFieldTest, RejectsAQueryWhoseBoundsAreReversed) {
  SearchFixture fixture;
  v1::ShardSearchRequest request;
  auto& range = *request.mutable_query()->mutable_range();
  range.set_field("span");
  range.mutable_from()->set_long_value(5);
  range.mutable_to()->set_long_value(5);
  EXPECT_TRUE(fixture.ids(fixture.search(request)).empty());
  range.mutable_to()->set_long_value(4);
  EXPECT_THROW(fixture.search(request), Error);
}

}  // namespace
}  // namespace diagon
