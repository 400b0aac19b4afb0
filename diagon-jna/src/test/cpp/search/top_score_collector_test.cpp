#include "search/top_score_collector.h"

#include <gtest/gtest.h>

#include <random>

#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

TEST(TopScoreCollectorTest, KeepsTheTopHitsForAnySize) {
  std::mt19937 random(test_seed(42));
  for (uint32_t size : {1u, 2u, 10u, 128u, 129u, 1000u}) {
    for (uint32_t documents : {0u, 1u, 255u, 256u, 1000u, 20'000u}) {
      TopScoreCollector queue(size), other(size);
      std::vector<ScoreDoc> all;
      while (all.size() < documents) {
        const auto base = static_cast<uint32_t>(all.size());
        std::vector<uint32_t> docs(std::min<size_t>(1 + random() % 200, documents - base));
        std::vector<double> scores;
        for (uint32_t i = 0; i < docs.size(); ++i) {
          all.push_back({static_cast<float>(random() % 3000) - 100, base + (docs[i] = i)});
          scores.push_back(all.back().score);
        }
        (random() % 4 == 0 ? other : queue).collect(docs, scores.data(), base);
      }
      queue.merge(other);
      std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.score > b.score; });
      all.resize(std::min(size, documents));
      ASSERT_EQ(queue.empty(), all.empty());
      if (!all.empty()) ASSERT_EQ(queue.max_score(), all[0].score);
      uint32_t skip = random() % (size + 1);
      all.erase(all.begin(), all.begin() + std::min<size_t>(skip, all.size()));
      std::vector<ScoreDoc> kept = queue.top_docs(skip);
      ASSERT_EQ(kept.size(), all.size());
      for (size_t i = 0; i < all.size(); ++i) ASSERT_EQ(kept[i].doc, all[i].doc) << size << " of " << documents;
    }
  }
}

TEST(TopScoreCollectorTest, SkipLeavesOutTheHitsOfEarlierPages) {
  SearchFixture fixture;
  for (int i = 0; i < 900; ++i) {
    std::string words;
    for (int n = i % 7; n >= 0; --n) words += "word ";
    fixture.index(std::to_string(i), "{\"body\":\"" + words + "\",\"number\":" + std::to_string(i * 7 % 100) + "}");
  }
  fixture.shard().refresh();
  for (bool sorted : {false, true}) {
    v1::ShardSearchRequest request;
    request.mutable_query()->mutable_match()->set_field("body");
    request.mutable_query()->mutable_match()->mutable_query()->set_string_value("word");
    if (sorted) request.add_sort()->set_field("number");
    request.set_size(600);
    auto whole = fixture.search(request);
    request.set_skip(590);
    auto page = fixture.search(request);
    std::vector<std::string> expected = fixture.ids(whole);
    expected.erase(expected.begin(), expected.begin() + 590);
    EXPECT_EQ(fixture.ids(page), expected);
    EXPECT_EQ(page.top_hits().skipped(), 590u);
    EXPECT_EQ(page.top_hits().max_score(), whole.top_hits().max_score());
    request.set_size(100);
    EXPECT_EQ(fixture.search(request).top_hits().docs_size(), 0);
  }
}

}  // namespace
}  // namespace diagon
