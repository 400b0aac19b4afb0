
#include <cstring>

#include "store/forged_file.h"
#include "suite.h"
#include "vectors/vector_fixture.h"

namespace diagon {
namespace {

using Type = v1::VectorMapping;

void expect_scores(const VectorShard::Hits& hits, const std::vector<double>& expected) {
  ASSERT_EQ(hits.size(), expected.size());
  for (size_t i = 0; i < hits.size(); ++i) EXPECT_NEAR(hits[i].second, expected[i], 1e-5 * expected[i]) << i;
}

TEST(KnnTest, SmallSegmentsGiveTheExactNeighborsInEverySpace) {
  for (v1::SpaceType space : {v1::L2, v1::COSINESIMIL, v1::INNERPRODUCT, v1::L1, v1::LINF, v1::HAMMING}) {
    for (Type::DataType type :
         space == v1::HAMMING ? std::vector{Type::BINARY} : std::vector{Type::FLOAT, Type::BYTE}) {
      for (uint32_t dimension : {8, 72, 200}) {
        SCOPED_TRACE(testing::Message() << "space " << space << ", type " << type << ", dimension " << dimension);
        VectorShard shard(dimension, space, type, dimension == 72);
        shard.fill(0, 300);
        for (uint32_t id = 1000; id < 1050; ++id) shard.put_source(id, "");
        shard.fill(250, 500);
        for (uint32_t id = 0; id < 500; id += 7) shard.remove(id);
        shard.fill(500, 501);
        for (int round = 0; round < 12; ++round) {
          if (round == 4) shard.shard().force_merge(1, false);
          if (round == 8) shard.reopen();
          const Vector query = shard.random_vector();
          const uint32_t k = round % 4 == 0 ? 1000 : 1 + shard.random()() % 20;
          constexpr uint32_t kMaxN[] = {100, 20, 100, 30};
          const uint32_t max_n = kMaxN[round % 4];
          const auto hits = shard.find(VectorShard::knn(query, k, max_n));
          expect_scores(hits, shard.best_scores(query, k, max_n));
          for (const auto& [id, score] : hits)
            EXPECT_NEAR(score, shard.score(query, shard.model().at(id)), 1e-5 * score);
        }
      }
    }
  }
}

TEST(KnnTest, GraphsFindMostNeighborsWithFiltersAndDeletions) {
  const std::vector<v1::SpaceType> spaces{v1::COSINESIMIL, v1::HAMMING, v1::L2, v1::INNERPRODUCT};
  for (v1::SpaceType space : std::span(spaces).first(test_volume(1, 4))) {
    SCOPED_TRACE(space);
    VectorShard shard(space == v1::HAMMING ? 32 : 12, space, space == v1::HAMMING ? Type::BINARY : Type::FLOAT);
    shard.fill(0, 6000);
    shard.fill(6000, 12'000);
    shard.fill(12'000, 12'100);
    ASSERT_EQ(shard.shard().stats().vector_graphs(), 2u);
    EXPECT_GT(shard.recall(80), 0.95);
    for (uint32_t id = 0; id < 12'000; id += 10) shard.remove(id);
    shard.refresh();
    EXPECT_GT(shard.recall(80), 0.95);
    shard.shard().force_merge(1, false);
    EXPECT_GT(shard.recall(80), 0.95);
    EXPECT_LT(shard.recall(10), 0.99) << "the graph is not used";
    EXPECT_EQ(shard.recall(10, 5), 1);
  }
}

TEST(KnnTest, AWideFilterWalksTheGraph) {
  VectorShard shard(600);
  auto flat = [&] {  // the graph needs few dimensions, and the filter many
    Vector vector = shard.random_vector();
    std::fill(vector.begin() + 8, vector.end(), 0);
    return vector;
  };
  for (uint32_t id = 0; id < 6000; ++id) shard.put(id, flat());
  shard.refresh();
  EXPECT_GT(shard.recall(40, 70, 20), 0.9);
}

TEST(KnnTest, TheSegmentWithAllNeighborsIsSearchedAgain) {
  VectorShard shard(12);
  for (uint32_t id = 0; id < 30'000; ++id) {
    Vector vector = shard.random_vector();
    if (id >= 5000) vector[0] += 20;
    shard.put(id, vector);
    if (id % 5000 == 4999) shard.refresh();
  }
  EXPECT_GT(shard.recall(80), 0.98);
}

TEST(KnnTest, ARadiusFindsMoreThanEfSearch) {
  VectorShard shard(8);
  shard.fill(0, 20'000);
  const Vector query = shard.random_vector();
  const auto scores = shard.best_scores(query, 151);
  v1::Query radial = VectorShard::knn(query, 0);
  radial.mutable_knn()->set_ef_search(20);
  radial.mutable_knn()->set_min_score(static_cast<float>(scores[149] + scores[150]) / 2);
  EXPECT_NEAR(static_cast<double>(shard.find(radial).size()), 149, 1);
  radial.mutable_knn()->set_max_distance(static_cast<float>(2 / (scores[4] + scores[5]) - 1));
  expect_scores(shard.find(radial), {scores.begin(), scores.begin() + 5});
}

TEST(KnnTest, NestedVectorsGiveKParents) {
  VectorShard shard(8);
  const Vector query = shard.random_vector();
  std::map<uint32_t, double> best;
  for (uint32_t id = 0; id < 300; ++id) {
    const Vector center = shard.random_vector();
    std::string parts;
    for (int i = 0; i < 60; ++i) {  // close together, so the nearest vectors have few parents
      Vector vector = shard.random_vector();
      for (size_t d = 0; d < vector.size(); ++d) vector[d] = center[d] + vector[d] / 4;
      parts += (i == 0 ? "{\"v\":" : ",{\"v\":") + VectorShard::json(vector) + "}";
      best[id] = std::max(best[id], shard.score(query, vector));
    }
    shard.put_source(id, "\"parts\":[{}," + parts + "],");
  }
  for (uint32_t id = 0; id < 300; id += 3) shard.remove(id), best.erase(id);
  shard.refresh();
  for (uint32_t max_n : {100, 30}) {
    v1::Query nested;
    nested.mutable_nested()->set_path("parts");
    v1::Query& inner = *nested.mutable_nested()->mutable_query() = VectorShard::knn(query, 5, max_n);
    inner.mutable_knn()->set_field("parts.v");
    inner.mutable_knn()->set_ef_search(20);
    std::vector<double> expected;
    for (const auto& [id, score] : best) expected.push_back(id % 100 < max_n ? score : 0);
    std::ranges::sort(expected, std::greater{});
    expect_scores(shard.find(nested), {expected.begin(), expected.begin() + 5});
  }
}

TEST(KnnTest, EqualVectorsStayReachable) {
  VectorShard shard(8);
  const Vector same = shard.random_vector();
  for (uint32_t id = 0; id < 9000; ++id) shard.put(id, id % 3 == 0 ? same : shard.random_vector());
  shard.refresh();
  expect_scores(shard.find(VectorShard::knn(same, 50)), std::vector<double>(50, 1));
  EXPECT_GT(shard.recall(100), 0.9);
}

TEST(KnnTest, ExtremeValuesDoNotHideOtherVectors) {
  for (v1::SpaceType space : {v1::L2, v1::COSINESIMIL, v1::INNERPRODUCT}) {
    VectorShard shard(4, space);
    shard.put(5000, {3e38f, -3e38f, 3e38f, 0});
    shard.put(5001, {1e-44f, 0, 0, 0});
    shard.fill(0, 3000);
    const Vector query = {-1, 1, -1, 1};
    expect_scores(shard.find(VectorShard::knn(query, 10)), shard.best_scores(query, 10));
    for (const auto& [id, score] : shard.find(VectorShard::knn({3e38f, 3e38f, 0, 0}, 4000)))
      ASSERT_TRUE(std::isfinite(score));
  }
}

TEST(KnnTest, RecallAfterRoundsOfUpdatesDeletesAndMergesIsThatOfANewIndex) {
  VectorShard shard(16), fresh(16);
  shard.fill(0, 6000);
  uint32_t next = 6000;
  for (int round = 0; round < test_volume(3, 50); ++round) {
    std::vector<uint32_t> ids;
    for (const auto& [id, vector] : shard.model()) ids.push_back(id);
    std::ranges::shuffle(ids, shard.random());
    for (size_t i = 0; i < 300; ++i) {
      shard.put(ids[i], shard.random_vector());
      shard.remove(ids[300 + i]);
    }
    shard.fill(next, next + 300);
    next += 300;
    shard.shard().force_merge(1, false);
  }
  for (const auto& [id, vector] : shard.model()) fresh.put(id, vector);
  fresh.refresh();
  const double aged = shard.recall(50, 100, 500), expected = fresh.recall(50, 100, 500);
  RecordProperty("aged", std::to_string(aged));
  RecordProperty("fresh", std::to_string(expected));
  EXPECT_LT(expected, 0.99) << "the searches are too easy to show a difference";
  EXPECT_GT(aged, expected - 0.01);
}

TEST(KnnTest, TheSameOperationsGiveTheSameFile) {
  std::vector<std::string> files;
  for (int copy = 0; copy < 2; ++copy) {
    VectorShard shard(70, v1::COSINESIMIL);
    shard.fill(0, 2500);
    shard.fill(2000, 4500);
    shard.shard().force_merge(1, false);
    files.emplace_back(shard.shard().snapshot()->segments()[0].core()->file().bytes());
  }
  EXPECT_TRUE(files[0] == files[1]);
}

TEST(KnnTest, AnyChangedVectorSectionIsReadableOrCorrupt) {
  VectorShard shard(4);
  shard.put_source(9000, "");
  shard.fill(0, 2100);
  const SectionFile& file = shard.shard().snapshot()->segments()[0].core()->file();
  v1::ShardSearchRequest request;
  *request.mutable_query() = VectorShard::knn(shard.random_vector(), 3);
  request.mutable_query()->mutable_knn()->set_ef_search(5);
  request.set_size(3);
  int refused = 0;
  for (const char* name : {"type", "docs", "values", "center", "codes", "links"}) {
    const std::string_view section = file.section(std::string("v/v/") + name).read();
    for (size_t i = 0; i < 40; ++i) {
      std::string bytes(file.bytes());
      const auto start = static_cast<size_t>(section.data() - file.bytes().data());
      if (i % 2 == 0)
        bytes[start + shard.random()() % section.size()] ^= static_cast<char>(1 << i % 7);
      else
        std::memset(&bytes[start + shard.random()() % (section.size() / 4) * 4], 0xFF, 4);  // NaN, or no link
      correct_checksums(bytes);
      try {
        const Segment segment(std::make_shared<SegmentCore>("s0", SectionFile::of_bytes(std::move(bytes), "test")),
                              nullptr);
        search(ShardSnapshot(1, {segment}, shard.shard().schema()), request.SerializeAsString(), 0, 0, nullptr);
        SectionWriter merged;
        merge_segments({segment}, {}, merged);
      } catch (const Error& error) {
        EXPECT_EQ(error.code(), ErrorCode::kCorruptIndex) << error.what();
        ++refused;
      }
    }
  }
  EXPECT_GT(refused, 0);
}

}  // namespace
}  // namespace diagon
