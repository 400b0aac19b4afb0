#include <gtest/gtest.h>

#include <random>

#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// The pages of a search with search_after contain all hits in order.
class SearchAfterTest : public testing::Test {
 protected:
  int pick(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }

  std::vector<std::string> by_pages(v1::ShardSearchRequest request, uint32_t size) {
    std::vector<std::string> all;
    request.set_size(size);
    for (;;) {
      v1::ShardSearchResponse page = fixture_.search(request);
      for (const std::string& id : fixture_.ids(page)) all.push_back(id);
      if (page.top_hits().docs_size() == 0 || all.size() > 1000) return all;
      *request.mutable_search_after() = page.top_hits().sort_keys(page.top_hits().docs_size() - 1).values();
    }
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
};

TEST_F(SearchAfterTest, PagesContainEveryHitForAnyMissingValue) {
  int id = 0;
  for (int segment = 0; segment < 6; ++segment) {
    bool with_tags = pick(4) != 0;
    for (int n = 1 + pick(8); n > 0; --n) {
      std::string tag = "\"tag\":\"" + std::string(1, static_cast<char>('a' + pick(12))) + "\"";
      fixture_.index("d" + std::to_string(id++), with_tags && pick(3) != 0 ? "{" + tag + "}" : "{}");
    }
    fixture_.shard().refresh();
  }
  for (int round = 0; round < 100; ++round) {
    v1::ShardSearchRequest request;
    auto& sort = *request.add_sort();
    sort.set_field("tag");
    sort.set_descending(pick(2) == 0);
    if (pick(4) != 0) sort.mutable_missing_value()->set_string_value(std::string(1, static_cast<char>('a' + pick(13))));
    request.add_sort()->set_field("_id");
    request.set_size(1000);
    std::vector<std::string> all = fixture_.ids(fixture_.search(request));
    ASSERT_EQ(all.size(), static_cast<size_t>(id));
    EXPECT_EQ(by_pages(request, 1 + static_cast<uint32_t>(pick(4))), all) << sort.missing_value().string_value();
  }
}

// A request with another limit is not known as a scroll, so it searches. Each page of a point in time has its own time.
TEST_F(SearchAfterTest, PagesByScoreSearchRarelyAndEqualSearchedOnes) {
  for (int id = 0; id < 300; ++id) {
    std::string body;
    for (int n = pick(6); n >= 0; --n) body += pick(2) == 0 ? "a " : "b ";
    fixture_.index(std::to_string(id), R"({"body":")" + body + "\"}");
    if (id % 100 == 99) fixture_.shard().refresh();
  }
  v1::ShardSearchRequest first;
  first.mutable_query()->mutable_term()->set_field("body");
  first.mutable_query()->mutable_term()->mutable_value()->set_string_value("a");
  first.add_sort()->set_score(true);
  first.mutable_sort(0)->set_descending(true);
  first.add_sort()->set_shard_doc(true);
  first.set_size(1 + static_cast<uint32_t>(pick(4)));
  first.set_track_scores(pick(2) == 0);
  first.set_track_total_hits_up_to(pick(2) == 0 ? 0 : 10'000);
  // The second scroll begins before the ranking of the first. The third has other documents, and a second shard.
  for (int round = 0, now = 0; round < 3; ++round) {
    const volatile int32_t cancelled = 1;
    size_t searched = 0;
    for (v1::ShardSearchRequest request = first;;) {
      v1::ShardSearchRequest other = request;
      other.set_max_buckets(static_cast<uint32_t>(++now));
      request.set_now_millis(now);
      const v1::TopHits expected = fixture_.search(other, 1).top_hits();
      try {  // only a search notices the cancellation
        search(*fixture_.shard().snapshot(), request.SerializeAsString(), 1, 0, &cancelled);
      } catch (const Error&) {
        ++searched;
      }
      ASSERT_EQ(fixture_.search(request, 1).top_hits().SerializeAsString(), expected.SerializeAsString());
      if (expected.docs().empty()) break;
      *request.mutable_search_after() = expected.sort_keys(pick(expected.docs_size())).values();
      if (round == 2 && pick(20) == 0) request.mutable_search_after(1)->set_long_value(int64_t{2} << 32);
    }
    EXPECT_TRUE(searched > 0 && (searched < 6 || round == 2)) << searched;
    for (int id = 0; round == 1 && id < 300; id += 7) fixture_.remove(std::to_string(id));
    if (round == 1) fixture_.shard().refresh();
  }
  // The time is the seed of these scores.
  first.mutable_query()->mutable_function_score()->add_functions()->mutable_random_score();
  first.add_search_after()->set_score(2);
  first.add_search_after()->set_long_value(0);
  for (uint32_t now = 1; now < 5; ++now) {
    first.set_now_millis(now);
    v1::ShardSearchRequest other = first;
    other.set_max_buckets(now);
    EXPECT_EQ(fixture_.search(first).top_hits().SerializeAsString(),
              fixture_.search(other).top_hits().SerializeAsString());
  }
}

}  // namespace
}  // namespace diagon
