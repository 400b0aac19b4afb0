// Any allocation within an AllocationGuard may throw. These tests refuse many of them, one at a time. No refusal may
// end the process, leak memory, or change a later answer.

#include <gtest/gtest.h>
#include <malloc.h>

#include <random>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "diagon/v1/restriction.pb.h"
#include "request_generator.h"
#include "search/search.h"
#include "shards.h"
#include "suite.h"
#include "table_generator.h"

#ifndef DIAGON_SANITIZED

namespace diagon {
namespace {

class RefusedAllocationsTest : public testing::Test {
 protected:
  void SetUp() override { mallopt(M_PERTURB, 0x55); }  // so a pointer that was never set is invalid
  void TearDown() override { mallopt(M_PERTURB, 0); }

  // Repeats the work, and its guards refuse a later allocation each time, until it ends without a refusal.
  template <typename Work>
  void refuse_in_turn(Work&& work) {
    for (size_t unchecked = 0; unchecked < AllocationGuard::kCheckInterval;) {
      AllocationGuard::set_process_limit(1, unchecked);
      const bool is_refused = fails_for_memory(work);
      AllocationGuard::set_process_limit(0);
      if (!is_refused) return;
      unchecked += 1 + random_() % (64 + unchecked / 8);
    }
  }

  // The same for a read, which the ABI runs within one guard.
  template <typename Read>
  void refuse_read_in_turn(Read&& read) {
    refuse_in_turn([&] {
      const AllocationGuard guard;
      read();
    });
  }

  // The hits and their sources, or the error.
  static std::string answer(const Snapshot& snapshot, const std::string& request, const std::string& spec) try {
    v1::ShardSearchResponse response;
    response.ParseFromString(search(snapshot, request, 0, 0, nullptr));
    const auto& docs = response.top_hits().docs();
    return response.top_hits().SerializeAsString() + fetch(snapshot, spec, docs.data(), docs.size());
  } catch (const Error& error) {
    return error.what();
  }

 private:
  template <typename Work>
  static bool fails_for_memory(Work& work) try {
    work();
    return false;
  } catch (const std::bad_alloc&) {
    return true;
  } catch (const Error& error) {
    return error.code() == ErrorCode::kCircuitBreaking;
  }

  std::mt19937 random_{test_seed()};
};

TEST_F(RefusedAllocationsTest, ASearchChangesNoLaterAnswer) {
  const auto shards = fuzz::every_shard(), twins = fuzz::every_shard();
  for (unsigned round = 0; round < test_volume(500u, 20'000u); ++round) {
    const unsigned seed = test_seed() + round;
    SCOPED_TRACE("seed " + std::to_string(seed));
    fuzz::RequestGenerator generator(seed);
    v1::ShardSearchRequest request = round % 8 == 1 ? fuzz::TableGenerator(seed).search() : generator.search();
    if (round % 4 == 2) {
      v1::ReadRestriction restriction;
      *restriction.mutable_documents() = generator.search().query();
      for (const char* field : {"body", "tag", "number", "when"}) restriction.mutable_fields()->add_mapped(field);
      request.set_restriction(restriction.SerializeAsString());
    }
    const std::string query = request.SerializeAsString(), spec = generator.fetch().SerializeAsString();
    const size_t layout = shards.size() - 1 - round % 3;
    const auto snapshot = (*shards[layout])->snapshot();
    const uint32_t docs[] = {0, 17, 110};
    refuse_read_in_turn([&] { search(*snapshot, query, 0, 0, nullptr); });
    refuse_read_in_turn([&] { fetch(*snapshot, spec, docs, std::size(docs)); });
    refuse_read_in_turn([&] { statistics(*snapshot, query); });
    EXPECT_TRUE(answer(*snapshot, query, spec) == answer(*(*twins[layout])->snapshot(), query, spec));
  }
}

TEST_F(RefusedAllocationsTest, AMessageLeaksNothing) {
  v1::Query query;
  for (unsigned seed = 0; seed < 500; ++seed) {
    *query.mutable_bool_()->add_should() = fuzz::RequestGenerator(seed).search().query();
    auto& similar = *query.mutable_bool_()->add_should()->mutable_more_like_this();
    for (char field = 'a'; field < 'k'; ++field)
      (*similar.add_like_documents()->mutable_analyzers())[{field}] = "standard";
  }
  const std::string bytes = query.SerializeAsString();
  const size_t before = mallinfo2().uordblks;
  refuse_read_in_turn([&] { v1::Query{query}; });
  refuse_read_in_turn([&] { v1::Query().ParseFromString(bytes); });
  EXPECT_LT(mallinfo2().uordblks, before + 250'000);  // the caches of malloc count as used
}

TEST_F(RefusedAllocationsTest, AShardLosesNoDocument) {
  fuzz::TemporaryShard shard(fuzz::every_field()), twin(fuzz::every_field());
  for (unsigned doc = 0; doc < 12; ++doc) {
    refuse_in_turn([&] { Schema(shard->schema()->mapping(), shard->schema()->shared_analyzers()); });
    ParsedDocuments parsed;
    refuse_in_turn([&] {
      StoredDocument document{"id", "r", fuzz::any_document(doc)};
      v1::IndexMapping missing;
      ParseOptions options;
      options.has_routing = true;
      parsed.add(*shard->schema(), document, options, missing);
    });
    v1::WriteBatch batch;
    v1::WriteOperation& operation = *batch.add_operations();
    operation.set_id(std::to_string(doc));
    operation.set_routing("r");
    operation.set_source(fuzz::any_document(doc));
    for (Shard* each : {&*shard, &*twin}) each->write(batch);
    refuse_in_turn([&] { shard->refresh(); });
    twin->refresh();
  }
  refuse_in_turn([&] { shard->force_merge(1, false); });
  for (Shard* each : {&*shard, &*twin}) each->force_merge(1, false);
  v1::ShardSearchRequest all;
  all.set_size(20);
  v1::FetchSpec sources;
  sources.set_source(true);
  EXPECT_EQ(shard->stats().docs(), 12u);
  EXPECT_EQ(answer(*shard->snapshot(), all.SerializeAsString(), sources.SerializeAsString()),
            answer(*twin->snapshot(), all.SerializeAsString(), sources.SerializeAsString()));
}

}  // namespace
}  // namespace diagon

#endif
