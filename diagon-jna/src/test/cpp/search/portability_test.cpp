#include <gtest/gtest.h>

#include <fstream>

#include "base/error.h"
#include "request_generator.h"
#include "search/search.h"
#include "shard/commits.h"
#include "shards.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

constexpr int kPortableSearches = 1000;

// The hits with their scores, sort values and sources. Empty if there are none, or if the request is invalid.
std::string hits_of(const Snapshot& snapshot, const std::string& request) {
  v1::ShardSearchResponse response;
  v1::FetchSpec spec;
  spec.set_source(true);
  try {
    response.ParseFromString(search(snapshot, request, 0, 0, nullptr));
  } catch (const Error&) {
    return "";
  }
  const auto& docs = response.top_hits().docs();
  if (docs.empty()) return "";
  return response.top_hits().SerializeAsString() + fetch(snapshot, spec.SerializeAsString(), docs.data(), docs.size());
}

// The requests are stored, because the generator depends on the order in which a compiler evaluates arguments.
void record_searches(const std::filesystem::path& directory) {
  fuzz::TemporaryShard shard(fuzz::every_field());
  shard.add(0, 3000, fuzz::any_document);
  shard.add(3000, 3200, fuzz::any_document);
  shard.remove(100, 150);
  flush(*shard);
  std::filesystem::copy(shard.path(), directory / "shard");
  for (unsigned seed = 0, number = 0; number < kPortableSearches; ++seed) {
    v1::ShardSearchRequest request = fuzz::RequestGenerator(seed).search();
    request.clear_aggregations();
    request.clear_fetch();
    request.set_size(std::min(request.size(), 20u));
    const std::string bytes = request.SerializeAsString(), hits = hits_of(*shard->snapshot(), bytes);
    if (hits.empty()) continue;
    std::ofstream(directory / (std::to_string(number) + ".request"), std::ios::binary) << bytes;
    std::ofstream(directory / (std::to_string(number++) + ".hits"), std::ios::binary) << hits;
  }
}

// diagon-jna/test-arm64 runs it on both architectures with the same DIAGON_RECORDED_SEARCHES. The first run records.
TEST(PortabilityTest, RecordedSearchesFindTheSameHitsInTheRecordedFiles) {
  const TemporaryDirectory own;
  const char* shared = std::getenv("DIAGON_RECORDED_SEARCHES");
  const std::filesystem::path directory = shared != nullptr ? shared : own.path();
  if (std::filesystem::is_empty(directory)) record_searches(directory);
  Shard shard(directory / "shard", fuzz::every_field());
  for (int number = 0; number < kPortableSearches; ++number) {
    auto recorded = [&](const char* extension) {
      std::ifstream file(directory / (std::to_string(number) + extension), std::ios::binary);
      return std::string(std::istreambuf_iterator<char>(file), {});
    };
    ASSERT_FALSE(recorded(".hits").empty());
    EXPECT_TRUE(hits_of(*shard.snapshot(), recorded(".request")) == recorded(".hits")) << "search " << number;
  }
}

}  // namespace
}  // namespace diagon
