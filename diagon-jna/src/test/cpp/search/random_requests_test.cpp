#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "base/error.h"
#include "query/percolate/needed_terms.h"
#include "request_generator.h"
#include "search/search.h"
#include "shards.h"
#include "suite.h"

namespace diagon {
namespace {

// Any request gets a response, or an error that blames the request.
TEST(RandomRequestsTest, EveryRequestGetsAResponseOrARequestError) {
  unsigned first = test_seed();
  auto shards = fuzz::every_shard();
  for (unsigned round = 0; round < test_volume(5000u, 20000u); ++round) {
    unsigned seed = first + round;
    SCOPED_TRACE("seed " + std::to_string(seed));
    fuzz::RequestGenerator generator(seed);
    v1::ShardSearchRequest request = generator.search();
    auto snapshot = (*shards[round % shards.size()])->snapshot();
    auto attempt = [&](auto&& run) {
      try {
        run();
      } catch (const Error& error) {
        EXPECT_TRUE(error.code() != ErrorCode::kInternal && error.code() != ErrorCode::kCorruptIndex &&
                    error.code() != ErrorCode::kIo)
            << error.what();
      }
    };
    attempt([&] {
      v1::ShardSearchResponse response;
      ASSERT_TRUE(response.ParseFromString(search(*snapshot, request.SerializeAsString(), 0, 0, nullptr)));
      const auto& docs = response.top_hits().docs();
      fetch(*snapshot, generator.fetch().SerializeAsString(), docs.data(), static_cast<size_t>(docs.size()));
    });
    attempt([&] { statistics(*snapshot, request.SerializeAsString()); });
  }
}

// Percolate queries rely on it: they only run stored queries whose terms a document has.
TEST(RandomRequestsTest, EveryMatchHasTheTermsThatItsQueryNeeds) {
  unsigned first = test_seed();
  for (unsigned document = 0; document < 24; ++document) {
    fuzz::TemporaryShard shard(fuzz::every_field());
    shard.add(document, document + 1, fuzz::any_document);
    auto snapshot = shard->snapshot();
    std::vector<uint64_t> terms;
    add_terms(snapshot->segments()[0].core()->fields(), terms);
    MemoryBudget memory;
    Deadline deadline;
    QueryContext context{*snapshot, 0, nullptr, 0, &memory, &deadline};
    for (unsigned round = 0; round < 400; ++round) {
      unsigned seed = first + document * 400 + round;
      SCOPED_TRACE("document " + std::to_string(document) + ", seed " + std::to_string(seed));
      v1::Query query = fuzz::RequestGenerator(seed).search().query();
      try {
        Compiler compiler(context, false);
        auto weight = compiler.compile(query, 1);
        auto scorer = weight->scorer(0);
        if (scorer == nullptr || scorer->seek(0) != 0) continue;
        NeededTerms needed = needed_terms(compiler, query);
        auto held = std::count_if(needed.terms.begin(), needed.terms.end(),
                                  [&](uint64_t term) { return std::binary_search(terms.begin(), terms.end(), term); });
        EXPECT_GE(held, needed.count) << query.SerializeAsString();
      } catch (const Error&) {  // the query is invalid
      }
    }
  }
}

}  // namespace
}  // namespace diagon
