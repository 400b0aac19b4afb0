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

}  // namespace
}  // namespace diagon
