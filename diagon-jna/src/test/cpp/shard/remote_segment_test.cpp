#include <gtest/gtest.h>

#include <filesystem>
#include <random>
#include <thread>

#include "base/error.h"
#include "diagon/v1/restriction.pb.h"
#include "diagon/v1/search.pb.h"
#include "search/search.h"
#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/cached_file.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

// A shard with a bucket in memory. Its cache has no room and chunks of one page, so each call finds holes wherever it
// has not asked for a page.
class RemoteSegmentTest : public testing::Test {
 protected:
  bool load(uint64_t ticket, const BlobRange& range) {
    std::string bytes = blobs.at(range.blob).substr(range.offset, range.bytes);
    ++loads;
    if (damaged_reads > 0 && damaged_reads-- > 0) bytes[0] ^= 1;
    is_down ? cache->fail(ticket, "down") : cache->finish(ticket, bytes);
    return true;
  }

  void upload_and_release() {
    const auto transfer = shard->transfer(shard->view(), {});
    v1::ShardView view = transfer->description();
    for (v1::ViewFile& file : *view.mutable_segments()) {
      if (!file.has_location()) blobs[file.name()] = transfer->read(file.name(), 0, file.bytes());
      file.mutable_location()->set_blob(file.name());
    }
    shard->release_files(view);
  }

  void fill() {
    for (int segment = 0; segment < 3; ++segment) {
      v1::WriteBatch batch;
      for (int i = 0; i < 20'000; ++i) {
        v1::WriteOperation& operation = *batch.add_operations();
        operation.set_id(std::to_string(random() % 100'000));
        operation.set_source(R"({"n":)" + std::to_string(random()) + R"(,"t":"w)" + std::to_string(random() % 50) +
                             " w" + std::to_string(random() % 5000) + R"(","k":"k)" + std::to_string(random()) + "\"}");
      }
      shard->write(batch);
      shard->refresh();
    }
  }

  static std::string answer(const Snapshot& snapshot, uint64_t number) {
    v1::ShardSearchRequest request;
    request.set_size(10);
    request.set_track_total_hits_up_to(UINT32_MAX);
    request.mutable_fetch()->set_source(true);
    request.mutable_query()->mutable_term()->set_field("t");
    request.mutable_query()->mutable_term()->mutable_value()->set_string_value("w" + std::to_string(number % 100));
    if (number % 3 != 0) request.add_sort()->set_field(number % 3 == 1 ? "n" : "k");
    const CachePin pin;
    return search(snapshot, request.SerializeAsString(), 0, 0, nullptr);
  }

  std::mt19937 random{static_cast<uint32_t>(test_seed())};
  std::map<std::string, std::string> blobs;
  bool is_down = false;
  int damaged_reads = 0;
  std::atomic<int> loads = 0;
  TemporaryDirectory directory, cache_directory;
  std::shared_ptr<PageCache> cache =
      std::make_shared<PageCache>(PageCache::Options{cache_directory.path(), 0, 1 << 30, Pages::kBytes},
                                  [this](uint64_t ticket, const BlobRange& range) { return load(ticket, range); });
  std::unique_ptr<Shard> shard = std::make_unique<Shard>(directory.path(), random_writes_config(), cache);
};

TEST_F(RemoteSegmentTest, DocumentsSurviveReleasesDownloadsMergesAndRestarts) {
  Documents model;
  for (int step = 0; step < 150; ++step) {
    const CachePin pin;
    write_randomly(*shard, model, random, 10);
    if (random() % 3 == 0) upload_and_release();
    if (random() % 5 == 0) shard->download_file();
    if (random() % 12 == 0) shard->force_merge(2, false);
    shard->refresh();
    if (random() % 8 == 0) {
      flush(*shard);
      shard = std::make_unique<Shard>(directory.path(), random_writes_config(), cache);
    }
    ASSERT_EQ(live_documents(*shard->snapshot()), model);
  }
  upload_and_release();
  flush(*shard);
  for (const auto& file : std::filesystem::directory_iterator(directory.path()))
    EXPECT_NE(file.path().extension(), ".seg");
}

TEST_F(RemoteSegmentTest, ConcurrentSearchesStayEqualUnderEviction) {
  fill();
  const auto local = shard->snapshot();
  upload_and_release();
  std::vector<std::jthread> threads;
  for (int thread = 0; thread < 3; ++thread) {
    threads.emplace_back([&, first = random()] {
      for (uint64_t number = first; number < first + 30; ++number) {
        EXPECT_TRUE(answer(*shard->snapshot(), number) == answer(*local, number)) << number;
        cache->trim(0);
      }
    });
  }
  threads.clear();
  EXPECT_GT(cache->stats().evicted_bytes, 0u);
  shard = nullptr;
  cache->trim(0);
  EXPECT_EQ(cache->stats().bytes, 0u);
  EXPECT_TRUE(std::filesystem::is_empty(cache_directory.path()));
}

TEST_F(RemoteSegmentTest, ASearchLoadsNoPageForAHiddenField) {
  fill();
  upload_and_release();
  v1::ReadRestriction restriction;
  restriction.mutable_fields()->add_mapped("n");
  auto loads_for = [&](const std::string& hidden) {
    v1::ShardSearchRequest request;
    request.set_restriction(restriction.SerializeAsString());
    for (const std::string& field : {std::string("n"), hidden}) {
      auto& count = *request.add_aggregations();
      count.set_name(field);
      count.mutable_terms()->mutable_source()->set_field(field);
      count.mutable_terms()->set_size(1);
      count.mutable_terms()->set_shard_size(1);
    }
    cache->trim(0);
    loads = 0;
    const CachePin pin;
    search(*shard->snapshot(), request.SerializeAsString(), 0, 0, nullptr);
    return loads.load();
  };
  loads_for("unmapped");  // opens the column

  const int without = loads_for("unmapped");
  EXPECT_GT(without, 0);
  EXPECT_EQ(loads_for("k"), without);
}

TEST_F(RemoteSegmentTest, ADamagedPageIsLoadedAgainAndAFailureLeavesTheShardIntact) {
  fill();
  const std::string expected = answer(*shard->snapshot(), 1);
  upload_and_release();
  is_down = true;
  EXPECT_THROW(answer(*shard->snapshot(), 1), RemoteFailure);
  is_down = false;
  damaged_reads = INT32_MAX;
  EXPECT_THROW(answer(*shard->snapshot(), 1), RemoteFailure);
  damaged_reads = 0;
  EXPECT_TRUE(answer(*shard->snapshot(), 1) == expected);
}

TEST_F(RemoteSegmentTest, PagesThatTheDiskDoesNotTakeStayInMemory) {
  fill();
  const auto local = shard->snapshot();
  upload_and_release();
  std::filesystem::rename(cache_directory.path(), directory.path() + "/away");
  EXPECT_TRUE(answer(*shard->snapshot(), 1) == answer(*local, 1));
  std::filesystem::rename(directory.path() + "/away", cache_directory.path());
  cache->trim(0);
  EXPECT_TRUE(answer(*shard->snapshot(), 1) == answer(*local, 1));
}

TEST_F(RemoteSegmentTest, AFailedMappingIsNoCorruption) {
  flush(*shard);
  try {
    SectionFile::map(directory.path());  // a directory opens, and has a size
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), ErrorCode::kIo);
  }
}

}  // namespace
}  // namespace diagon
