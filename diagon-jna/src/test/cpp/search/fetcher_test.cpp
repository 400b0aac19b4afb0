#include "search/fetcher.h"

#include <random>

#include "search/search_fixture.h"
#include "suite.h"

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

TEST(FetcherTest, HitsOfSeveralSegmentsEqualThoseFetchedAlone) {
  std::mt19937 random(test_seed());
  SearchFixture fixture;
  for (int id = 0; id < 120; ++id) {
    const std::string tag(random() % 300, 'x'),
        source = R"({"tag":")" + tag + R"(","number":)" + std::to_string(id) + "}";
    fixture.index(std::to_string(id), random() % 5 == 0 ? "{}" : source, random() % 3 == 0 ? tag : "");
    if (id % 30 == 29) fixture.shard().refresh();
  }
  std::vector<uint32_t> docs(300);
  for (uint32_t& doc : docs) doc = random() % 120;
  v1::FetchSpec spec;
  spec.set_source(true);
  v1::FetchSpec with_steps = spec;
  with_steps.add_docvalue_fields()->set_field("price");  // no document has it
  std::string alone;
  for (uint32_t doc : docs) alone += fetch(*fixture.shard().snapshot(), with_steps.SerializeAsString(), &doc, 1);
  for (const v1::FetchSpec& each : {spec, with_steps})
    EXPECT_EQ(fetch(*fixture.shard().snapshot(), each.SerializeAsString(), docs.data(), docs.size()), alone);
}

TEST(FetcherTest, APageOfLongTermsHasTheOriginalSources) {
  SearchFixture fixture;
  auto source = [](int doc) {
    return R"({"tag":")" + std::string(4000 + doc, 'x') + R"(","number":)" + std::to_string(doc) + "}";
  };
  std::vector<uint32_t> docs;
  for (int doc = 0; doc < 128; ++doc) {
    fixture.index(std::to_string(doc), source(doc));
    docs.insert(docs.begin(), doc);
  }
  fixture.shard().refresh();
  v1::FetchSpec spec;
  spec.set_source(true);
  v1::ShardFetchResponse page;
  page.ParseFromString(fetch(*fixture.shard().snapshot(), spec.SerializeAsString(), docs.data(), docs.size()));
  ASSERT_EQ(page.documents_size(), 128);
  for (const auto& hit : page.documents()) ASSERT_EQ(hit.source(), source(std::stoi(hit.id())));
}

}  // namespace
}  // namespace diagon
