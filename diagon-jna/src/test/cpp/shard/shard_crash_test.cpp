#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>

#include "base/error.h"
#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

namespace fs = std::filesystem;

Documents documents_in(const std::string& directory) {
  return live_documents(*Shard(directory, random_writes_config()).snapshot());
}

// A power failure during a commit leaves all old files complete, any part of the new files, and either the old commit
// or the new one.
TEST(ShardCrashTest, APowerFailureAtAnyPointOfACommitLeavesTheLastOne) {
  std::mt19937 random(test_seed());
  for (int round = 0; round < 12; ++round) {
    TemporaryDirectory directory, before, crashed;
    Documents model, committed;
    {
      Shard shard(directory.path(), random_writes_config());
      for (int i = 0; i < 12; ++i) {
        write_randomly(shard, model, random, 10);
        shard.refresh();
      }
      flush(shard);
      committed = model;
      fs::copy(directory.path(), before.path(), fs::copy_options::recursive);
      for (int i = 0; i < 3; ++i) {
        write_randomly(shard, model, random, 10);
        shard.refresh();
      }
      shard.merge();
      flush(shard);
    }
    fs::copy(before.path(), crashed.path(), fs::copy_options::recursive);
    for (const auto& entry : fs::directory_iterator(directory.path())) {
      std::string name = entry.path().filename();
      if (fs::exists(before.path() + "/" + name) && name != "commit") continue;
      std::string target = crashed.path() + "/" + (name == "commit" ? "commit.tmp" : name);
      if (random() % 3 == 0) continue;
      fs::copy_file(entry.path(), target);
      fs::resize_file(target, random() % (fs::file_size(target) + 1));
    }
    EXPECT_EQ(documents_in(crashed.path()), committed);
    for (const auto& entry : fs::directory_iterator(crashed.path())) {
      EXPECT_TRUE(fs::exists(before.path() + "/" + entry.path().filename().string())) << "left over: " << entry.path();
    }
    EXPECT_EQ(documents_in(directory.path()), model);
  }
}

TEST(ShardCrashTest, UncommittedDocumentsAndTheirFilesAreRemoved) {
  TemporaryDirectory directory;
  std::mt19937 random(test_seed(11));
  Documents model, committed;
  {
    Shard shard(directory.path(), random_writes_config());
    write_randomly(shard, model, random, 30);
    flush(shard);
    committed = model;
    write_randomly(shard, model, random, 30);
    shard.refresh();
    shard.force_merge(1, false);
  }
  size_t files = 0;
  EXPECT_EQ(documents_in(directory.path()), committed);
  for (const auto& entry : fs::directory_iterator(directory.path()))
    files += entry.path().extension() == ".seg" ? 1 : 0;
  EXPECT_EQ(files, 1u);
}

TEST(ShardCrashTest, AMissingOrTruncatedSegmentIsCorrupt) {
  TemporaryDirectory directory;
  std::mt19937 random(test_seed(5));
  Documents model;
  {
    Shard shard(directory.path(), random_writes_config());
    write_randomly(shard, model, random, 30);
    flush(shard);
  }
  for (const auto& entry : fs::directory_iterator(directory.path())) {
    if (entry.path().extension() != ".seg") continue;
    std::string whole;
    {
      std::ifstream in(entry.path(), std::ios::binary);
      whole.assign(std::istreambuf_iterator<char>(in), {});
    }
    for (size_t size : {size_t{0}, size_t{1}, size_t{31}, size_t{32}, whole.size() / 2, whole.size() - 1}) {
      fs::resize_file(entry.path(), size);
      EXPECT_THROW(documents_in(directory.path()), Error) << size;
      std::ofstream(entry.path(), std::ios::binary) << whole;
    }
    fs::remove(entry.path());
    try {
      documents_in(directory.path());
      ADD_FAILURE() << "opened without a segment";
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), ErrorCode::kCorruptIndex) << error.what();
    }
  }
}

TEST(ShardCrashTest, AMissingCommitIsCorruptIfThereWasOne) {
  TemporaryDirectory directory;
  std::mt19937 random(test_seed(6));
  Documents model;
  auto committed = random_writes_config();
  committed.set_committed(true);
  EXPECT_THROW(Shard(directory.path(), committed), Error);
  {
    Shard shard(directory.path(), random_writes_config());
    write_randomly(shard, model, random, 30);
    flush(shard);
  }
  EXPECT_EQ(Shard(directory.path(), committed).stats().docs(), model.size());
  size_t files = std::distance(fs::directory_iterator(directory.path()), {});
  fs::remove(directory.path() + "/commit");
  try {
    Shard shard(directory.path(), committed);
    ADD_FAILURE() << "opened without a commit";
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), ErrorCode::kCorruptIndex) << error.what();
  }
  EXPECT_EQ(static_cast<size_t>(std::distance(fs::directory_iterator(directory.path()), {})), files - 1);
}

TEST(ShardCrashTest, ASegmentThatIsDamagedWhileOpenIsNotMerged) {
  TemporaryDirectory directory;
  std::mt19937 random(test_seed(7));
  Documents model;
  Shard shard(directory.path(), random_writes_config());
  for (int i = 0; i < 2; ++i) {
    write_randomly(shard, model, random, 30);
    flush(shard);
  }
  verify(read_commit(directory.path(), true).segments);
  std::string damaged;
  for (const auto& entry : fs::directory_iterator(directory.path())) {
    if (entry.path().extension() == ".seg") damaged = entry.path();
  }
  {
    std::fstream file(damaged, std::ios::binary | std::ios::in | std::ios::out);
    file.seekg(100);
    char byte = static_cast<char>(file.get() ^ 1);
    file.seekp(100);
    file.put(byte);
  }
  for (auto attempt : {+[](Shard& opened) { opened.force_merge(1, false); },
                       +[](Shard& opened) { verify(opened.snapshot()->segments()); }}) {
    try {
      attempt(shard);
      ADD_FAILURE() << "damage was not seen";
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), ErrorCode::kCorruptIndex) << error.what();
    }
  }
}

TEST(ShardCrashTest, ReplayedOperationsAreAppliedOnce) {
  TemporaryDirectory directory;
  auto operation = [](int64_t seq_no, const std::string& id, bool is_delete) {
    v1::WriteOperation made;
    made.set_type(is_delete ? v1::WriteOperation::DELETE : v1::WriteOperation::INDEX);
    made.set_id(id);
    if (!is_delete) made.set_source("{\"n\":" + std::to_string(seq_no) + "}");
    made.set_seq_no(seq_no);
    made.set_version(seq_no + 1);
    made.set_primary_term(1);
    return made;
  };
  std::vector<v1::WriteOperation> history = {operation(0, "a", false), operation(1, "b", false),
                                             operation(2, "a", true),  operation(3, "b", false),
                                             operation(4, "a", false), operation(5, "b", true)};
  auto replay = [&](Shard& shard, std::vector<size_t> order) {
    v1::WriteBatch batch;
    batch.set_origin(v1::HISTORY);
    for (size_t i : order) *batch.add_operations() = history[i];
    return shard.write(batch);
  };
  {
    Shard shard(directory.path(), random_writes_config());
    replay(shard, {0, 1, 2, 1, 0, 3, 4, 5});
    EXPECT_EQ(flush(shard), 5);
  }
  EXPECT_EQ(documents_in(directory.path()), (Documents{{"a", "{\"n\":4}"}}));
  Shard shard(directory.path(), random_writes_config());
  auto results = replay(shard, {0, 1, 2, 3, 4, 5});
  for (const auto& result : results.results()) EXPECT_EQ(result.outcome(), v1::WriteResult::NOOP);
  EXPECT_EQ(flush(shard), 5);
  EXPECT_EQ(documents_in(directory.path()), (Documents{{"a", "{\"n\":4}"}}));
}

}  // namespace
}  // namespace diagon
