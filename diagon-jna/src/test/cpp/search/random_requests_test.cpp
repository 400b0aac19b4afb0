#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "base/error.h"
#include "diagon/v1/restriction.pb.h"
#include "query/percolate/needed_terms.h"
#include "query/script/script_call.h"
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

std::string with_sorted_maps(const v1::ShardSearchResponse& response) {
  std::string bytes;
  google::protobuf::io::StringOutputStream stream(&bytes);
  google::protobuf::io::CodedOutputStream out(&stream);
  out.SetSerializationDeterministic(true);
  response.SerializeToCodedStream(&out);
  out.Trim();
  return bytes;
}

// Another cluster sends its own requests, and gets the shard's responses as they are.
TEST(RandomRequestsTest, NoResponseDependsOnTheContentOfHiddenDocuments) {
  v1::ReadRestriction role;
  for (unsigned i = 0; i < 600; i += 5) role.mutable_documents()->mutable_ids()->add_ids(std::to_string(i));
  auto fill = [](fuzz::TemporaryShard& shard, auto hidden) {
    auto source = [&](unsigned i) { return i % 5 == 0 ? fuzz::any_document(i / 5) : hidden(i); };
    shard.add(0, 400, source);
    shard.add(400, 600, source);
  };
  fuzz::TemporaryShard one(fuzz::every_field()), other(fuzz::every_field());
  fill(one, fuzz::any_document);
  fill(other, [](unsigned i) {
    const std::string n = std::to_string(i), text = "\"t" + n + "\"";
    return "{\"body\":\"fox quicx w" + n + "\",\"tag\":" + text + ",\"column\":" + text + ",\"number\":" + n +
           ",\"price\":" + n + ",\"when\":" + n + ",\"name\":\"fox\",\"rank\":1e6}";
  });
  for (unsigned round = 0; round < test_volume(3000u, 100'000u); ++round) {
    const unsigned seed = test_seed() + round;
    fuzz::RequestGenerator generator(seed);
    v1::ShardSearchRequest request = generator.search();
    v1::FetchSpec spec = generator.fetch();
    request.set_restriction(role.SerializeAsString());
    spec.set_restriction(request.restriction());
    auto answers = [&](fuzz::TemporaryShard& shard) {
      std::vector<std::string> all;
      try {
        const auto snapshot = shard->snapshot();
        v1::ShardSearchResponse response;
        response.ParseFromString(search(*snapshot, request.SerializeAsString(), 0, 0, nullptr));
        all.push_back(with_sorted_maps(response));
        all.push_back(statistics(*snapshot, request.SerializeAsString()));
        const auto& docs = response.top_hits().docs();
        all.push_back(fetch(*snapshot, spec.SerializeAsString(), docs.data(), static_cast<size_t>(docs.size())));
      } catch (const Error& error) {
        all.push_back(error.what());
      }
      return all;
    };
    ASSERT_EQ(answers(one), answers(other)) << "seed " << seed;
  }
}

// The master should never give a shard such a mapping. If it does, no request may read outside of the segments.
TEST(RandomRequestsTest, AMappingThatContradictsTheSegmentsGivesErrorsOrWrongAnswers) {
  const unsigned first = test_seed();
  fuzz::TemporaryShard shard(fuzz::every_field());
  shard.add(0, 200, fuzz::any_document);
  for (unsigned round = 0; round < test_volume(20u, 200u); ++round) {
    SCOPED_TRACE("seed " + std::to_string(first + round));
    std::mt19937 random(first + round);
    v1::IndexMapping mapping = fuzz::every_field().mapping();
    std::vector<std::string> names;
    for (const auto& field : mapping.properties()) names.push_back(field.name());
    std::ranges::shuffle(names, random);
    for (int i = 0; i < mapping.properties_size(); ++i) mapping.mutable_properties(i)->set_name(names[size_t(i)]);
    mapping.set_version(2 + round);
    shard->apply_mapping(mapping);
    const auto snapshot = shard->snapshot();
    for (unsigned i = 0; i < 100; ++i) try {
        fuzz::RequestGenerator generator(static_cast<unsigned>(random()));
        v1::ShardSearchResponse response;
        response.ParseFromString(search(*snapshot, generator.search().SerializeAsString(), 0, 0, nullptr));
        const auto& docs = response.top_hits().docs();
        fetch(*snapshot, generator.fetch().SerializeAsString(), docs.data(), static_cast<size_t>(docs.size()));
      } catch (const Error&) {
      }
  }
}

TEST(RandomRequestsTest, AScriptReadsNoValuesOfAnotherTypeThanTheMapping) {
  fuzz::TemporaryShard shard(fuzz::every_field());
  shard.add(0, 1, fuzz::any_document);
  v1::IndexMapping mapping;
  mapping.set_version(2);
  fuzz::add_vector_field(mapping);
  mapping.mutable_properties(0)->mutable_vector()->set_dimension(8);
  fuzz::add_field(mapping, "number", v1::KEYWORD);
  shard->apply_mapping(mapping);
  const auto snapshot = shard->snapshot();
  MemoryBudget memory;
  Deadline deadline;
  const QueryContext context{*snapshot, 0, nullptr, 0, &memory, &deadline};
  const uint32_t docs[] = {0};
  ScriptCall call(context, 0, docs);

  const diagon_script_column texts = call.read("number", 0, 1, nullptr);
  EXPECT_TRUE(texts.offsets != nullptr && texts.offsets[1] == 0);
  EXPECT_THROW(call.read("vector", 0, 1, nullptr), Error);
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
