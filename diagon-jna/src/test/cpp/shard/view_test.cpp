#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <random>
#include <thread>

#include "base/error.h"
#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/directory.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

// A shard that can be the primary or a replica.
struct Copy {
  TemporaryDirectory directory, incoming;
  std::unique_ptr<Shard> shard = std::make_unique<Shard>(directory.path(), random_writes_config());
  View base;  // the last view that it got from its primary

  void receive(const ViewTransfer& transfer, const v1::ViewFile& file) {
    std::string bytes;
    while (bytes.size() < file.bytes()) bytes += transfer.read(file.name(), bytes.size(), 5000);
    write_file(incoming.path() + "/" + file.name(), bytes);
  }
  void follow(const Shard& primary) {
    const auto view = primary.view();
    const auto transfer = primary.transfer(view, base);
    for (const v1::ViewFile& file : transfer->description().segments()) {
      if (find_segment(shard->view()->segments, file.name()) == nullptr) receive(*transfer, file);
    }
    if (transfer->description().has_deletions()) receive(*transfer, transfer->description().deletions());
    shard->install(transfer->description(), incoming.path());
    base = *view;
  }
  void reopen() {
    shard = std::make_unique<Shard>(directory.path(), random_writes_config());
    base = {};
  }
};

v1::WriteResult write_one(Shard& shard, const std::string& id, const std::string& source) {
  v1::WriteBatch batch;
  batch.set_now_millis(INT64_MAX);
  v1::WriteOperation& operation = *batch.add_operations();
  operation.set_id(id);
  operation.set_type(source.empty() ? v1::WriteOperation::DELETE : v1::WriteOperation::INDEX);
  operation.set_source(source);
  return shard.write(batch).results(0);
}

TEST(ViewTest, AReplicaRefusesTombstonesAboveTheLimitOfItsOwner) {
  Copy primary, replica;
  for (int id = 0; id < 1000; ++id) write_one(*primary.shard, std::to_string(id), "");
  primary.shard->refresh();
  MemoryOwner::current = &MemoryOwner::of(1, "index");

  native_memory::set_limit(100'000);
  EXPECT_THROW(replica.follow(*primary.shard), std::bad_alloc);
  native_memory::set_limit(0);
  EXPECT_NO_THROW(replica.follow(*primary.shard));

  replica.base = {};  // as after a failover
  native_memory::set_limit(100'000);
  EXPECT_NO_THROW(replica.follow(*primary.shard));
  native_memory::set_limit(0);
  MemoryOwner::current = nullptr;
}

TEST(ViewTest, AReplicaRefusesSegmentsAboveTheLimitOfItsOwner) {
  Copy primary, replica;
  for (int id = 0; id < 2; ++id) {
    write_one(*primary.shard, std::to_string(id), "{}");
    primary.shard->refresh();
  }
  MemoryOwner::current = &MemoryOwner::of(2, "index");

  native_memory::set_limit(1);
  EXPECT_THROW(replica.follow(*primary.shard), std::bad_alloc);
  native_memory::set_limit(0);
  EXPECT_NO_THROW(replica.follow(*primary.shard));

  native_memory::set_limit(1);
  EXPECT_NO_THROW(replica.follow(*primary.shard));
  native_memory::set_limit(0);
  MemoryOwner::current = nullptr;
}

TEST(ViewTest, CopiesStayEqualThroughMergesRestartsAndPromotions) {
  std::mt19937 random(test_seed());
  auto primary = std::make_unique<Copy>(), replica = std::make_unique<Copy>();
  Documents model;
  for (int step = 0; step < 150; ++step) {
    write_randomly(*primary->shard, model, random, 10);
    if (random() % 8 == 0) primary->shard->force_merge(2, false);
    primary->shard->refresh();
    if (random() % 8 == 0) flush(*(random() % 2 == 0 ? primary : replica)->shard);
    if (random() % 10 == 0) replica->reopen();
    if (random() % 3 == 0) continue;
    replica->follow(*primary->shard);
    ASSERT_EQ(live_documents(*replica->shard->snapshot()), model);
    ASSERT_EQ(replica->shard->view()->checkpoint, primary->shard->view()->checkpoint);
    if (random() % 6 != 0) continue;
    primary.swap(replica);
    replica->reopen();
  }
}

TEST(ViewTest, AViewHoldsExactlyTheOperationsUpToItsCheckpoint) {
  auto id_of = [](int64_t seq_no) { return std::to_string(seq_no * 7 % 101); };
  auto source_of = [](int64_t seq_no) { return seq_no % 3 == 0 ? "" : "{\"n\":" + std::to_string(seq_no) + "}"; };
  Copy primary, replica;
  std::atomic<int> allowed = 0;
  auto repeat = [](auto work) {
    return std::jthread([work](std::stop_token stop) mutable {
      for (; !stop.stop_requested(); std::this_thread::yield()) work();
    });
  };
  const auto writer = repeat([&, next = 0]() mutable {
    for (; next < allowed; ++next) write_one(*primary.shard, id_of(next), source_of(next));
  });
  const auto merger = repeat([&] { primary.shard->force_merge(2, false); });
  Documents model;
  for (int next = 0; next < 3000; allowed = next + 50) {
    primary.shard->refresh();
    replica.follow(*primary.shard);
    for (; next <= replica.base.checkpoint; ++next) {
      model[id_of(next)] = source_of(next);
      if (source_of(next).empty()) model.erase(id_of(next));
    }
    ASSERT_EQ(live_documents(*replica.shard->snapshot()), model);
  }
}

TEST(ViewTest, APromotedCopyKnowsTheTombstonesOfItsViewOnly) {
  Copy primary, replica;
  for (const char* id : {"first", "second"}) {
    write_one(*primary.shard, id, "");
    primary.shard->refresh();
    write_one(*primary.shard, id, "{}");
    replica.follow(*primary.shard);
    write_one(*primary.shard, id, "");
  }
  flush(*replica.shard);
  replica.reopen();
  EXPECT_EQ(write_one(*replica.shard, "first", "{}").version(), 4);
  EXPECT_EQ(write_one(*replica.shard, "second", "{}").version(), 2);
}

TEST(ViewTest, AMergedSegmentIsOfferedBeforeAViewHasIt) {
  Copy primary;
  for (const char* id : {"a", "b"}) {
    write_one(*primary.shard, id, "{}");
    primary.shard->refresh();
  }
  std::string merged;
  primary.shard->force_merge(1, false, [&](auto transfer) {
    merged = transfer->description().segments(0).name();
    write_one(*primary.shard, "c", "{}");
    primary.shard->refresh();
    const v1::ShardView meanwhile = primary.shard->transfer(primary.shard->view(), {})->description();
    EXPECT_EQ(meanwhile.segments_size(), 3);
    EXPECT_EQ(meanwhile.upcoming(0), merged);
  });
  EXPECT_NE(find_segment(primary.shard->view()->segments, merged), nullptr);
}

TEST(ViewTest, APrimaryDoesNotShareADamagedSegment) {
  Copy primary, replica;
  write_one(*primary.shard, "a", "{}");
  primary.shard->refresh();
  const std::string path = segment_path(primary.directory.path(), primary.shard->view()->segments[0].core()->name());
  std::fstream(path, std::ios::in | std::ios::out) << "damage";
  EXPECT_THROW(replica.follow(*primary.shard), Error);
  EXPECT_TRUE(list_directory(replica.incoming.path()).empty());
}

}  // namespace
}  // namespace diagon
