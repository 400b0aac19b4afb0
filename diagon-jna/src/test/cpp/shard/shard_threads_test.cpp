#include <gtest/gtest.h>

#include <atomic>
#include <map>
#include <random>
#include <thread>

#include "base/error.h"
#include "shard/commits.h"
#include "shard/random_writes.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

v1::ShardConfig tag_config() {
  v1::ShardConfig config;
  config.mutable_mapping()->set_version(1);
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("tag");
  field->set_type(v1::KEYWORD);
  return config;
}

TEST(ShardThreadsTest, SearchersSeeEachDocumentOnceDuringUpdatesCommitsAndMerges) {
  constexpr int kIds = 50;
  TemporaryDirectory directory;
  auto shard = std::make_unique<Shard>(directory.path(), tag_config());
  std::map<std::string, std::string> model;
  std::atomic<bool> done = false;
  auto write_all = [&](int round) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    for (int id = 0; id < kIds; ++id) {
      auto* operation = batch.add_operations();
      operation->set_id(std::to_string(id));
      operation->set_source("{\"tag\":\"r" + std::to_string(round) + "\"}");
      model[operation->id()] = operation->source();
    }
    shard->write(batch);
  };
  write_all(0);
  shard->refresh();
  std::vector<std::thread> threads;
  threads.emplace_back([&] {
    while (!done) shard->refresh();
  });
  threads.emplace_back([&] {
    while (!done) {
      if (!shard->merge()) shard->force_merge(2, false);
    }
  });
  threads.emplace_back([&] {
    while (!done) flush(*shard);
  });
  threads.emplace_back([&] {
    while (!done) {
      auto snapshot = shard->snapshot();
      // A refresh publishes whole batches, so every document is there exactly once.
      EXPECT_EQ(live_documents(*snapshot).size(), static_cast<size_t>(kIds));
      shard->stats();
      v1::GetRequest get;
      get.add_documents()->set_id("7");
      EXPECT_TRUE(shard->get(get).documents(0).found());
    }
  });
  for (int round = 1; round <= 60; ++round) write_all(round);
  done = true;
  for (auto& thread : threads) thread.join();
  shard->refresh();
  EXPECT_EQ(live_documents(*shard->snapshot()), model);
  flush(*shard);
  shard->close();
  EXPECT_THROW(shard->refresh(), Error);
  shard = std::make_unique<Shard>(directory.path(), tag_config());
  EXPECT_EQ(live_documents(*shard->snapshot()), model);
}

}  // namespace
}  // namespace diagon
