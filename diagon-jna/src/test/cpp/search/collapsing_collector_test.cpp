#include <random>
#include <set>

#include "base/error.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// Collapses random documents, and compares with the sorted list of all hits.
class CollapseTest : public ::testing::Test {
 protected:
  void add_documents(size_t count) {
    for (size_t i = 0; i < count; ++i) {
      std::string id = std::to_string(i);
      std::string source = "{\"price\":" + std::to_string(random_() % 50);
      tags_[id] = random_() % 8 == 0 ? "" : "t" + std::to_string(random_() % 40);
      if (!tags_[id].empty()) source += ",\"tag\":\"" + tags_[id] + "\"";
      if (random_() % 4 != 0) source += ",\"number\":" + std::to_string(random_() % 30);
      fixture_.index(id, source + "}");
      if (i % 170 == 0) fixture_.shard().refresh();
      if (random_() % 20 == 0) fixture_.remove(std::to_string(random_() % (i + 1)));
    }
    fixture_.shard().refresh();
  }

  std::mt19937 random_{test_seed(7)};
  SearchFixture fixture_;
  std::map<std::string, std::string> tags_;  // by id
};

TEST_F(CollapseTest, KeepsTheBestHitOfEachGroup) {
  add_documents(1500);
  for (int i = 0; i < test_volume(100, 300); ++i) {
    v1::ShardSearchRequest request;
    request.set_track_total_hits_up_to(random_() % 2 == 0 ? UINT64_MAX : 0);
    for (const char* field : {"number", "price"}) {
      if (random_() % 3 == 0) continue;
      request.add_sort()->set_field(field);
      request.mutable_sort()->rbegin()->set_descending(random_() % 2 == 0);
    }
    if (random_() % 2 == 0) {
      request.mutable_query()->mutable_range()->set_field("price");
      request.mutable_query()->mutable_range()->mutable_from()->set_long_value(random_() % 50);
    }
    request.set_size(10'000);
    std::vector<std::string> best;
    std::set<std::string> seen;
    for (const std::string& id : fixture_.ids(fixture_.search(request))) {
      if (seen.insert(tags_[id]).second) best.push_back(id);
    }
    request.set_size(1 + random_() % 45);
    request.set_collapse_field("tag");
    if (best.size() > request.size()) best.resize(request.size());
    v1::ShardSearchResponse response = fixture_.search(request);
    ASSERT_EQ(fixture_.ids(response), best) << request.ShortDebugString();
    for (int hit = 0; hit < response.top_hits().docs_size(); ++hit)
      EXPECT_EQ(response.top_hits().collapse_values(hit).string_value(), tags_[best[static_cast<size_t>(hit)]]);
  }
}

TEST_F(CollapseTest, FailsForFieldsWithoutOneValue) {
  fixture_.index("1", R"({"tag":["a","b"],"body":"x"})");
  fixture_.shard().refresh();
  v1::ShardSearchRequest request;
  request.set_size(1);
  for (const char* field : {"tag", "body", "flag", "unmapped"}) {
    request.set_collapse_field(field);
    EXPECT_THROW(fixture_.search(request), Error) << field;
  }
}

}  // namespace
}  // namespace diagon
