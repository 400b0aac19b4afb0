#include <algorithm>
#include <random>

#include "query/nested_objects.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// Documents with random comments, and the stars of these.
class InnerHitsTest : public ::testing::Test {
 protected:
  InnerHitsTest() {
    for (int i = 0; i < 400; ++i) {
      std::string id = std::to_string(i), source = R"({"comments":[)";
      std::vector<int> stars;
      for (unsigned n = random_() % 6; n > 0; --n) stars.push_back(static_cast<int>(random_() % 9));
      for (int each : stars) source += R"({"stars":)" + std::to_string(each) + "},";
      if (!stars.empty()) source.pop_back();
      fixture_.index(id, source + "]}");
      stars_[id] = stars;
      if (i % 150 == 99) fixture_.shard().refresh();
    }
    for (int i = 0; i < 400; i += 7) fixture_.remove(std::to_string(i));
    fixture_.shard().refresh();
  }

  // The stars of at least `least`, with their place among the comments, best first.
  std::vector<std::pair<int, uint32_t>> expected(const std::string& id, int least) {
    std::vector<std::pair<int, uint32_t>> found;
    for (uint32_t i = 0; i < stars_[id].size(); ++i) {
      if (stars_[id][i] >= least) found.emplace_back(stars_[id][i], i);
    }
    std::stable_sort(found.begin(), found.end(), [](const auto& a, const auto& b) { return a.first > b.first; });
    return found;
  }

  std::mt19937 random_{test_seed(3)};
  SearchFixture fixture_;
  std::map<std::string, std::vector<int>> stars_;  // by id
};

TEST_F(InnerHitsTest, AreTheNestedDocumentsThatMatch) {
  for (int least = 0; least < 9; ++least) {
    v1::ShardSearchRequest request;
    request.set_size(1'000);
    v1::InnerHits& hits = *request.mutable_fetch()->add_inner_hits();
    hits.set_from(random_() % 2);
    hits.set_size(1 + random_() % 3);
    hits.add_sort()->set_field("comments.stars");
    hits.mutable_sort(0)->set_descending(true);
    hits.mutable_fetch()->set_source(true);
    v1::NestedQuery& nested = *hits.mutable_query()->mutable_nested();
    nested.set_path("comments");
    nested.mutable_query()->mutable_range()->set_field("comments.stars");
    nested.mutable_query()->mutable_range()->mutable_from()->set_long_value(least);
    nested.mutable_query()->mutable_range()->set_include_from(true);
    v1::ShardSearchResponse response = fixture_.search(request);
    ASSERT_GT(response.fetched().documents_size(), 300);
    for (const v1::FetchedDocument& document : response.fetched().documents()) {
      const v1::FetchedHits& found = document.inner_hits(0);
      auto all = expected(document.id(), least);
      ASSERT_EQ(found.top_hits().total_hits(), all.size());
      all.erase(all.begin(), all.begin() + std::min<std::ptrdiff_t>(hits.from(), std::ssize(all)));
      all.resize(std::min<size_t>(hits.size(), all.size()));
      ASSERT_EQ(static_cast<size_t>(found.documents_size()), all.size());
      for (size_t i = 0; i < all.size(); ++i) {
        const v1::FetchedDocument& comment = found.documents(static_cast<int>(i));
        EXPECT_EQ(comment.nested(0).offset(), all[i].second);
        EXPECT_EQ(comment.source(), "{\"stars\":" + std::to_string(all[i].first) + "}");
      }
    }
  }
}

// Version 1.0 could rebuild a source with a comment so that it is no JSON.
TEST_F(InnerHitsTest, AMalformedSourceHasNoObjects) {
  const auto snapshot = fixture_.shard().snapshot();
  NestedObjects objects(QueryContext{*snapshot});
  v1::FetchedDocument first;
  first.add_nested()->set_field("comments");

  ASSERT_EQ(objects.read(R"({"comments":[{"word":"a"}]})", first), R"({"word":"a"})");
  for (int i = 0; i < 2; ++i) EXPECT_EQ(objects.read(R"({"comments":[{"word":"b"}] 1})", first), "");
}

}  // namespace
}  // namespace diagon
