// Another cluster sends parsed requests, which no JSON parser has checked.

#include <gtest/gtest.h>

#include "base/error.h"
#include "diagon/v1/restriction.pb.h"
#include "request_generator.h"
#include "request_seeds.h"
#include "search/search.h"
#include "shards.h"
#include "suite.h"
#include "table_generator.h"
#include "wire_mutator.h"

// Replaces the function of libFuzzer. It flips one bit, which the bytes choose.
extern "C" size_t LLVMFuzzerMutate(uint8_t* data, size_t size, size_t) {
  const size_t hash = std::hash<std::string_view>()({reinterpret_cast<const char*>(data), size});
  if (size > 0) data[hash / 8 % size] ^= static_cast<uint8_t>(1 << hash % 8);
  return size;
}

namespace diagon {
namespace {

// Applies a few mutations, and skips each one that makes the message invalid.
template <typename Message>
void mutate_message(Message& message, std::mt19937& random) {
  fuzz::WireMutator mutator(static_cast<unsigned>(random()));
  for (auto n = 1 + random() % 4; n > 0; --n) {
    Message changed;
    if (changed.ParseFromString(mutator.mutate(message.SerializeAsString()))) message = std::move(changed);
  }
}

TEST(MutatedRequestsTest, EveryDecodableRequestGetsAResponseOrAnError) {
  const google::protobuf::LogSilencer silencer;  // protobuf logs each string that is not UTF-8
  const auto shards = fuzz::every_shard();
  const auto queries = fuzz::seed_queries();
  v1::ReadRestriction role;
  role.mutable_documents()->mutable_exists()->set_field("flag");
  for (unsigned round = 0; round < test_volume(12'000u, 200'000u); ++round) {
    const unsigned seed = test_seed() + round;
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937 random(seed);
    fuzz::RequestGenerator generator(seed);
    v1::ShardSearchRequest request = random() % 4 == 0 ? fuzz::TableGenerator(seed).search() : generator.search();
    if (random() % 4 == 0) *request.mutable_query() = queries[random() % queries.size()];
    if (random() % 2 == 0) mutate_message(*request.mutable_query(), random);
    if (random() % 2 == 0) mutate_message(request, random);
    v1::FetchSpec spec = generator.fetch();
    if (random() % 2 == 0) {
      *spec.mutable_query() = request.query();
      spec.set_explain(true);
    }
    if (random() % 2 == 0) mutate_message(spec, random);
    // The receiving cluster sets these.
    request.set_memory_limit_bytes(16 << 20);
    request.set_max_buckets(1000);
    request.set_restriction(random() % 3 == 0 ? role.SerializeAsString() : "");
    spec.set_restriction(request.restriction());

    const auto snapshot = (*shards[random() % 2 == 0 ? 4 : random() % shards.size()])->snapshot();
    auto attempt = [](auto&& run) {
      try {
        run();
      } catch (const Error& error) {
        EXPECT_NE(error.code(), ErrorCode::kCorruptIndex) << error.what();  // it would fail the shard
      }
    };
    const uint32_t docs[] = {0, 5, 15};
    attempt([&] { search(*snapshot, request.SerializeAsString(), 0, 0, nullptr); });
    attempt([&] { statistics(*snapshot, request.SerializeAsString()); });
    attempt([&] { fetch(*snapshot, spec.SerializeAsString(), docs, std::size(docs)); });
  }
}

}  // namespace
}  // namespace diagon
