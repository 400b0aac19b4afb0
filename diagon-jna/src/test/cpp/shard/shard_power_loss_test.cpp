#include <gtest/gtest.h>

#include <map>
#include <random>

#include "base/error.h"
#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/recorded_disk.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

Documents refreshed_documents(Shard& shard) {
  shard.refresh();
  return live_documents(*shard.snapshot());
}

// A commit with its documents, and the number of system calls before and after it.
struct Committed {
  size_t begin, end;
  Documents documents;
};

void expect_committed(const RecordedDisk& disk, const std::vector<Committed>& commits, size_t cut,
                      std::mt19937& random) {
  TemporaryDirectory left;
  disk.cut(cut, random, left.path());
  const Committed* last = &commits.front();
  const Committed* under_way = nullptr;
  for (const Committed& commit : commits) {
    if (commit.end <= cut)
      last = &commit;
    else if (commit.begin < cut)
      under_way = &commit;
  }
  Documents found;
  try {
    Shard shard(left.path(), random_writes_config());
    found = refreshed_documents(shard);
    EXPECT_TRUE(found == last->documents || (under_way != nullptr && found == under_way->documents))
        << "cut at call " << cut << ": " << found.size() << " documents instead of " << last->documents.size();
    verify(shard.snapshot()->segments());
    // Later writes are as safe as on a disk without a failure.
    write_randomly(shard, found, random, 20);
    flush(shard);
  } catch (const Error& error) {
    ADD_FAILURE() << "cut at call " << cut << ": " << error.what();
    return;
  }
  Shard again(left.path(), random_writes_config());
  EXPECT_EQ(refreshed_documents(again), found);
}

class ShardPowerLossTest : public ::testing::Test {
 protected:
  std::mt19937 random_{test_seed()};
  TemporaryDirectory directory_;
  Documents model_;
  std::vector<Committed> commits_{{0, 0, {}}};

  void commit(Shard& shard, const RecordedDisk& disk) {
    size_t begin = disk.calls();
    flush(shard);
    commits_.push_back({begin, disk.calls(), model_});
  }

  void expect_nothing_lost(const RecordedDisk& disk) {
    for (int i = 0; i < test_volume(30, 100); ++i)
      expect_committed(disk, commits_, random_() % (disk.calls() + 1), random_);
  }
};

TEST_F(ShardPowerLossTest, APowerLossAtAnyPointOfAFlushKeepsEveryCommit) {
  RecordedDisk disk(directory_.path());
  Shard shard(directory_.path(), random_writes_config());
  for (int i = 0; i < 15; ++i) {
    write_randomly(shard, model_, random_, 15);
    if (random_() % 2 == 0) shard.refresh();
    commit(shard, disk);
  }
  ASSERT_EQ(refreshed_documents(shard), model_);
  expect_nothing_lost(disk);
}

TEST_F(ShardPowerLossTest, APowerLossAtAnyPointOfAMergeKeepsEveryCommit) {
  RecordedDisk disk(directory_.path());
  Shard shard(directory_.path(), random_writes_config());
  for (int i = 0; i < 8; ++i) {
    for (int refreshes = 0; refreshes < 12; ++refreshes) {
      write_randomly(shard, model_, random_, 8);
      shard.refresh();
      if (random_() % 4 == 0) commit(shard, disk);
    }
    shard.merge();
    if (random_() % 2 == 0) shard.force_merge(1, false);
    if (random_() % 2 == 0) commit(shard, disk);
  }
  ASSERT_EQ(refreshed_documents(shard), model_);
  expect_nothing_lost(disk);
}

TEST_F(ShardPowerLossTest, AFullDiskFailsWritesAndLosesNothing) {
  for (int round = 0; round < 40; ++round) {
    TemporaryDirectory directory;
    RecordedDisk disk(directory.path());
    Documents model, committed;
    {
      Shard shard(directory.path(), random_writes_config());
      write_randomly(shard, model, random_, 30);
      flush(shard);
      committed = model;
      write_randomly(shard, model, random_, 30);
      disk.fill_after(random_() % 4000);
      bool flushed = true;
      try {
        flush(shard);
        if (round % 2 == 0) shard.force_merge(1, false);
      } catch (const Error& error) {
        flushed = false;
        EXPECT_EQ(error.code(), ErrorCode::kDiskFull) << error.what();
      }
      TemporaryDirectory copy;
      std::filesystem::copy(directory.path(), copy.path(), std::filesystem::copy_options::recursive);
      disk.make_room();
      {
        Shard other(copy.path(), random_writes_config());
        Documents found = refreshed_documents(other);
        EXPECT_TRUE(found == model || (!flushed && found == committed));
      }
      EXPECT_EQ(refreshed_documents(shard), model) << "round " << round;
      write_randomly(shard, model, random_, 10);
      flush(shard);
    }
    Shard shard(directory.path(), random_writes_config());
    EXPECT_EQ(refreshed_documents(shard), model);
  }
}

}  // namespace
}  // namespace diagon
