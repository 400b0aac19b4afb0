#include <gtest/gtest.h>

#include <thread>

#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/format_limits.h"
#include "store/recorded_disk.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

class LargeMergesTest : public testing::Test {
 protected:
  static v1::ShardConfig config() {
    v1::ShardConfig config;
    config.mutable_mapping()->set_version(1);
    for (auto [name, type] : {std::pair("body", v1::TEXT), {"number", v1::LONG}}) {
      auto* field = config.mutable_mapping()->add_properties();
      field->set_name(name);
      field->set_type(type);
    }
    return config;
  }

  void write(uint32_t documents) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    for (uint32_t i = 0; i < documents; ++i, ++written_) {
      const std::string number = std::to_string(written_ * 2'654'435'761u);
      auto* operation = batch.add_operations();
      operation->set_id(std::to_string(written_));
      const char* words = number.back() < '4' ? "fox fox" : "the fox";
      operation->set_source("{\"body\":\"w" + number + " " + words + "\",\"number\":" + number + "}");
    }
    shard_.write(batch);
  }
  void add_segments(int segments, uint32_t documents) {
    for (int i = 0; i < segments; ++i) {
      write(documents);
      shard_.refresh();
    }
  }
  size_t segments() { return shard_.snapshot()->segment_count(); }

  TemporaryDirectory directory_;
  Shard shard_{directory_.path(), config()};
  uint32_t written_ = 0;
};

TEST_F(LargeMergesTest, OnlyASmallMergeRunsBesideAnother) {
  add_segments(10, 2000);
  RecordedDisk disk(directory_.path());
  bool has_merged_small = false, has_merged_large = true;
  disk.on_next_write([&] {
    std::thread([&] {
      add_segments(10, 1);
      has_merged_small = shard_.merge();
      add_segments(10, 2000);
      has_merged_large = shard_.merge();
    }).join();
  });
  EXPECT_TRUE(shard_.merge());
  EXPECT_TRUE(has_merged_small);
  EXPECT_FALSE(has_merged_large);
  EXPECT_EQ(segments(), 12u);
  EXPECT_EQ(shard_.stats().waiting_segments(), 10u);
  EXPECT_EQ(shard_.stats().docs(), written_);
}

TEST_F(LargeMergesTest, NewSegmentsMergeBesideAForcedMerge) {
  add_segments(3, 2000);
  shard_.force_merge(1, false, [&](auto) {
    std::thread([&] {
      add_segments(10, 1);
      EXPECT_TRUE(shard_.merge());
    }).join();
  });
  EXPECT_EQ(segments(), 2u);
  EXPECT_EQ(live_documents(*shard_.snapshot()).size(), written_);
}

TEST_F(LargeMergesTest, WorkBeyondALimitOfTheFormatFailsAndLosesNothing) {
  using namespace format_limits;  // NOLINT
  for (FormatLimit* limit :
       {&column_values, &column_bytes, &terms, &postings_bytes, &positions, &positions_bytes, &buffered_tokens}) {
    SCOPED_TRACE(limit->what);
    add_segments(2, 300);
    if (limit == &buffered_tokens) write(300);
    verify(shard_.snapshot()->segments());
    for (const Segment& segment : shard_.snapshot()->segments()) {  // a reader checks the limits when it opens
      const SegmentFields& fields = segment.core()->fields();
      for (std::string_view name : fields.inverted_names()) fields.inverted(name);
      for (std::string_view name : fields.column_names()) fields.stored_column(name);
    }
    const uint64_t max = std::exchange(limit->max, 1);
    try {
      shard_.force_merge(1, false);
      ADD_FAILURE();
    } catch (const Error& error) {
      EXPECT_NE(std::string(error.what()).find(limit->what), std::string::npos) << error.what();
    }
    limit->max = max;
    shard_.force_merge(1, false);
    EXPECT_EQ(segments(), 1u);
    EXPECT_EQ(live_documents(*shard_.snapshot()).size(), written_);
  }
}

TEST_F(LargeMergesTest, AFlushWithoutWritesDropsExpiredTombstones) {
  const TemporaryDirectory directory;
  Commit commit{.generation = 1, .checkpoint = 1, .segments = {}, .tombstones = {}};
  commit.tombstones = {{"old", {0, 1, 1}, 1000}, {"new", {1, 1, 1}, INT64_MAX}};
  write_commit(directory.path(), commit);
  flush(*std::make_unique<Shard>(directory.path(), config()));
  const Commit flushed = read_commit(directory.path(), true);
  ASSERT_EQ(flushed.tombstones.size(), 1u);
  EXPECT_EQ(flushed.tombstones[0].id, "new");
}

}  // namespace
}  // namespace diagon
