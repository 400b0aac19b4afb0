#include "search/fetcher.h"

#include "search/search_fixture.h"

namespace diagon {
namespace {

struct FetchedShard : SearchFixture {
  FetchedShard(size_t count, size_t bytes) {
    for (size_t i = 0; i < count; ++i) index(std::to_string(i), R"({"body":")" + std::string(bytes, ' ') + R"("})");
    shard().refresh();
  }
  int fetch(const std::vector<uint32_t>& docs) {
    v1::FetchSpec spec;
    spec.set_source(true);
    v1::ShardFetchResponse response;
    response.ParseFromString(diagon::fetch(*shard().snapshot(), spec.SerializeAsString(), docs.data(), docs.size()));
    return response.documents_size();
  }
  v1::ShardSearchResponse search_with_documents(uint32_t size, uint32_t fetch_to = 0) {
    v1::ShardSearchRequest request;
    request.mutable_query()->mutable_match_all();
    request.set_size(size);
    request.set_fetch_to(fetch_to);
    request.mutable_fetch()->set_source(true);
    return search(request);
  }
};

TEST(FetcherTest, StopsAfterTheDocumentThatReachesTheLimit) {
  FetchedShard documents(8, kMaxFetchedBytes * 2 / 5);
  EXPECT_EQ(documents.fetch({0, 1, 2, 3, 4, 5, 6, 7}), 3);
  EXPECT_EQ(documents.fetch({3, 4, 5, 6, 7}), 3);
  EXPECT_EQ(documents.fetch({6, 7}), 2);
}

TEST(FetcherTest, ReturnsADocumentAboveTheLimitAlone) {
  FetchedShard documents(2, kMaxFetchedBytes * 2);
  EXPECT_EQ(documents.fetch({0, 1}), 1);
}

TEST(FetcherTest, SearchOfOneShardReturnsTheDocumentsThatFit) {
  FetchedShard documents(8, kMaxFetchedBytes * 2 / 5);
  auto response = documents.search_with_documents(8);
  EXPECT_EQ(response.top_hits().docs_size(), 8);
  EXPECT_EQ(response.fetched().documents_size(), 3);
  EXPECT_FALSE(documents.search_with_documents(8, 8).has_fetched());
  EXPECT_EQ(documents.search_with_documents(2).fetched().documents_size(), 2);
}

TEST(FetcherTest, AHitKeepsNothingOfTheOneBeforeIt) {
  FetchedShard documents(1, 5);
  documents.index("empty", "{}");
  documents.shard().refresh();
  v1::ShardSearchRequest request;
  request.mutable_query()->mutable_match_all();
  request.set_size(2);
  request.mutable_fetch()->add_fields()->set_field("body");
  request.mutable_fetch()->set_profile(true);
  const v1::ShardFetchResponse fetched = documents.search(request).fetched();
  ASSERT_EQ(fetched.documents_size(), 2);
  EXPECT_EQ(fetched.documents(0).fields_size(), 1);
  EXPECT_EQ(fetched.documents(1).fields_size(), 0);
  EXPECT_EQ(fetched.profile().steps_size(), 2);
}

}  // namespace
}  // namespace diagon
