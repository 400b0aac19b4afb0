// Over 400 lines, because all these tests share the fixture that resets the limits of the process.
#include "base/memory.h"

#include <gtest/gtest.h>
#include <malloc.h>
#include <unistd.h>

#include <fstream>
#include <list>
#include <thread>

#include "abi/arguments.h"
#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "diagon/diagon.h"
#include "query/automata/wildcard.h"
#include "query/context.h"
#include "search/search_fixture.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

// The totals are those of the process. Other tests release their memory when they end.
class MemoryTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(native_memory::total(), 0u); }
  void TearDown() override {
    native_memory::set_limit(0);
    AllocationGuard::set_process_limit(0);
  }
};

TEST_F(MemoryTest, TrackedMemoryAddsUpAndIsReleased) {
  {
    TrackedMemory merge(MemoryCategory::kMerges), other(MemoryCategory::kMerges), request(MemoryCategory::kRequests);
    merge.set(100);
    other.add(10);
    request.set(1);
    merge.set(50);
    EXPECT_EQ(native_memory::bytes(MemoryCategory::kMerges), 60u);
    EXPECT_EQ(native_memory::total(), 61u);
  }
  EXPECT_EQ(native_memory::total(), 0u);
}

TEST_F(MemoryTest, ARequestFailsIfTheProcessExceedsTheLimit) {
  native_memory::set_limit(1000);
  TrackedMemory cache(MemoryCategory::kQueryCache), merge(MemoryCategory::kMerges);
  cache.set(900);
  merge.set(5000);  // refuses no request
  MemoryBudget request(500);
  request.reserve(100, "buckets");
  try {
    request.reserve(1, "buckets");
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), ErrorCode::kCircuitBreaking);
    EXPECT_STREQ(error.what(),
                 "[parent] Data too large, data for [buckets] would be larger than the limit of "
                 "[1000b]");
  }
  cache.set(0);
  request.reserve(400, "buckets");
  EXPECT_THROW(request.reserve(1, "buckets"), Error);  // exceeds the limit of the request
  EXPECT_EQ(native_memory::bytes(MemoryCategory::kRequests), 500u);
}

TEST_F(MemoryTest, ASmallRequestPassesWhenLargeOnesFillTheLimit) {
  native_memory::set_limit(256'000);
  MemoryBudget large, small;
  large.reserve(256'000, "buckets");
  small.reserve(1000, "top hits");
  EXPECT_THROW(small.reserve(1, "top hits"), Error);
}

TEST_F(MemoryTest, BufferedDocumentsAreWrittenWhenTheyUseAQuarterOfTheLimit) {
  TemporaryDirectory directory;
  Shard shard(directory.path(), v1::ShardConfig());
  auto write = [&shard](const std::string& id) {
    v1::WriteBatch batch;
    auto* operation = batch.add_operations();
    operation->set_id(id);
    operation->set_source("{\"text\":\"" + std::string(400'000, 'x') + "\"}");
    v1::IndexMapping mapping;
    mapping.set_version(1);
    mapping.set_dynamic(v1::DYNAMIC_FALSE);
    shard.apply_mapping(mapping);
    ASSERT_EQ(shard.write(batch).results_size(), 1);
  };
  write("a");
  EXPECT_EQ(shard.stats().buffer_docs(), 1u);
  EXPECT_GT(native_memory::bytes(MemoryCategory::kWriteBuffers), 400'000u);
  native_memory::set_limit(4'000'000);
  write("b");
  EXPECT_EQ(shard.stats().buffer_docs(), 0u);
  EXPECT_EQ(native_memory::bytes(MemoryCategory::kWriteBuffers), 0u);
  EXPECT_GT(shard.stats().docs(), 0u);
}

TEST_F(MemoryTest, AnOwnerWithoutMergesLeavesMapsToOthers) {
  TemporaryDirectory own, other;
  const auto fill = [](Shard& shard, int64_t group) {  // returns the number of segments at the first refusal
    MemoryOwner::current = &MemoryOwner::of(group, "index");
    for (int segments = 0; segments < 100; ++segments) {
      v1::WriteBatch batch;
      batch.add_operations()->set_id(std::to_string(segments));
      batch.mutable_operations(0)->set_source("{}");
      try {
        shard.write(batch);
      } catch (const std::bad_alloc&) {
        return segments;
      }
      shard.refresh();
    }
    return 100;
  };
  const uint64_t max_maps = native_memory::max_maps();
  native_memory::set_max_maps(100);
  {
    Shard first(own.path(), v1::ShardConfig()), second(other.path(), v1::ShardConfig());
    EXPECT_NEAR(fill(first, 1), 64, 4);
    EXPECT_NEAR(fill(second, 2), 22, 4);
    std::list<TrackedMap> rest;
    EXPECT_THROW(while (rest.size() < 20) rest.emplace_back(), std::bad_alloc);
  }
  MemoryOwner::current = nullptr;
  native_memory::set_max_maps(max_maps);
}

TEST_F(MemoryTest, TheNamesOfCachedFieldsCount) {
  constexpr size_t kNameBytes = 100'000;
  SearchFixture fixture(nullptr, [](v1::IndexMapping& mapping) {
    auto* field = mapping.add_properties();
    field->set_name(std::string(kNameBytes, 'n'));
    field->set_type(v1::TEXT);
    (*field->mutable_other_parameters())["fielddata"] = "true";
  });
  const std::string name(kNameBytes, 'n');
  fixture.index("1", "{\"" + name + "\":\"a\"}");
  fixture.shard().refresh();
  const auto snapshot = fixture.shard().snapshot();

  snapshot->segment(0).load_fielddata(*snapshot->schema().find(name));
  const uint64_t of_fielddata = native_memory::bytes(MemoryCategory::kOrdinals);
  snapshot->ordinals(name);

  EXPECT_GE(of_fielddata, kNameBytes);
  EXPECT_GE(native_memory::bytes(MemoryCategory::kOrdinals) - of_fielddata, kNameBytes);
}

#ifndef DIAGON_SANITIZED

TEST_F(MemoryTest, AnOwnerAboveTheWholeLimitGetsNoFurtherDefinition) {
  std::list<TemporaryDirectory> directories;
  std::vector<diagon_shard> shards;
  v1::ShardConfig config;
  auto open = [&](int64_t owner) {
    config.set_owner(owner);
    const std::string path = directories.emplace_back().path(), encoded = config.SerializeAsString();
    return diagon_shard_open(bytes(path), length(path), bytes(encoded), length(encoded), &shards.emplace_back());
  };
  constexpr auto kRefused = static_cast<int32_t>(ErrorCode::kCircuitBreaking);
  native_memory::set_limit(1);
  EXPECT_EQ(open(1), DIAGON_OK);
  EXPECT_EQ(open(1), kRefused);
  for (int64_t other : {2, 0, 0}) EXPECT_EQ(open(other), DIAGON_OK);
  config.mutable_mapping()->set_version(2);
  const std::string mapping = config.mapping().SerializeAsString();
  EXPECT_EQ(diagon_shard_apply_mapping(shards[0], bytes(mapping), length(mapping)), kRefused);
  EXPECT_EQ(diagon_shard_apply_mapping(shards.back(), bytes(mapping), length(mapping)), DIAGON_OK);
  for (diagon_shard shard : shards) diagon_shard_close(shard);
}

TEST_F(MemoryTest, OnlyLargeGuardedWorkFailsAboveTheLimitOfTheProcess) {
  auto allocate = [](size_t kilobytes) { return std::vector<std::string>(kilobytes, std::string(1024, 'x')).size(); };
  AllocationGuard::set_process_limit(1);
  EXPECT_EQ(allocate(20'000), 20'000u);
  const AllocationGuard guard;
  EXPECT_EQ(allocate(1000), 1000u);
  EXPECT_THROW(allocate(20'000), std::bad_alloc);
}

TEST_F(MemoryTest, ADocumentThatItsMappingMultipliesFailsAlone) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("text");
  field->set_type(v1::TEXT);
  for (int i = 0; i < 100; ++i) field->add_copy_to("text");
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  for (size_t length : {1'000'000, 1}) {
    auto* operation = batch.add_operations();
    operation->set_id(std::to_string(length));
    operation->set_source("{\"text\":\"" + std::string(length, 'x') + "\"}");
  }
  AllocationGuard::set_process_limit(1);
  const v1::WriteBatchResult written = shard.write(batch);
  EXPECT_EQ(written.results(0).failure().code(), static_cast<int32_t>(ErrorCode::kCircuitBreaking));
  batch.mutable_operations()->DeleteSubrange(0, 1);  // a full process ends the call, and the host sends the rest
  EXPECT_EQ(shard.write(batch).results(0).outcome(), v1::WriteResult::CREATED);
}

TEST_F(MemoryTest, ASmallDocumentWithManyFieldsNeedsRoomForTheirColumns) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  std::string source = "{";
  for (int i = 0; i < 4000; ++i) {
    auto& field = *config.mutable_mapping()->add_properties();
    field.set_name("f" + std::to_string(i));
    field.set_type(v1::LONG);
    source += '"' + field.name() + "\":1,";
  }
  source.back() = '}';
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  batch.add_operations()->set_id("a");
  batch.mutable_operations(0)->set_source(source);
  AllocationGuard::set_process_limit(1);
  EXPECT_EQ(shard.write(batch).results(0).failure().code(), static_cast<int32_t>(ErrorCode::kCircuitBreaking));
}

TEST_F(MemoryTest, AnAcknowledgedDocumentThatDoesNotFitFailsItsBatch) {
  TemporaryDirectory directory;
  Shard shard(directory.path(), v1::ShardConfig());
  v1::WriteBatch batch;
  batch.set_origin(v1::HISTORY);
  batch.add_operations()->set_id("a");
  batch.mutable_operations(0)->set_source("{\"text\":\"" + std::string(20'000'000, 'x') + "\"}");
  AllocationGuard::set_process_limit(1);
  try {
    shard.write(batch);
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), ErrorCode::kCircuitBreaking);
  }
}

v1::WriteBatch batch_of(const std::string& source, int count = 1, const std::string& id_prefix = "") {
  v1::WriteBatch batch;
  for (int i = 0; i < count; ++i) {
    batch.add_operations()->set_id(id_prefix + std::to_string(i));
    batch.mutable_operations(i)->set_source(source);
  }
  return batch;
}

uint64_t resident_bytes() {
  malloc_trim(0);
  uint64_t size = 0, resident = 0, mapped = 0;
  std::ifstream("/proc/self/statm") >> size >> resident >> mapped;
  return (resident - mapped) * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
}

// Returns the bytes that the work has allocated and not freed.
int64_t kept_bytes(const std::function<void()>& work) {
  auto allocated = [] { return static_cast<int64_t>(mallinfo2().uordblks + mallinfo2().hblkhd); };
  const int64_t before = allocated();
  work();
  return allocated() - before;
}

TEST_F(MemoryTest, ShapesOfHitsKeepNoLongConstants) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("tag");
  field->set_type(v1::KEYWORD);
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  v1::GetRequest get;
  for (size_t i = 0; i < 300; ++i) {
    batch.add_operations()->set_id(std::to_string(i));
    batch.mutable_operations()->rbegin()->set_source("{" + std::string(i, ' ') + "\"tag\":\"" +
                                                     std::string(30'000, 'x') + "\"}");
    get.add_documents()->set_id(std::to_string(i));
    get.mutable_documents()->rbegin()->set_source(true);
  }
  shard.write(batch);
  shard.refresh();
  native_memory::set_limit(1'000'000);
  EXPECT_LT(kept_bytes([&] { EXPECT_EQ(shard.get(get).documents(299).source(), batch.operations(299).source()); }),
            100'000);
  get.set_max_source_bytes(100'000);
  EXPECT_EQ(shard.get(get).documents_size(), 3);
}

TEST_F(MemoryTest, AWriteBufferGrowsLinearlyWithTheMapping) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  for (int i = 0; i < 2000; ++i) {
    auto* field = config.mutable_mapping()->add_properties();
    field->set_name("n" + std::to_string(i));
    field->set_type(v1::NESTED);
    field->add_properties()->set_name("tag");
    field->mutable_properties(0)->set_type(v1::KEYWORD);
  }
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  batch.add_operations()->set_id("a");
  batch.mutable_operations(0)->set_source("{}");
  EXPECT_LT(kept_bytes([&] { shard.write(batch); }), 2'000'000);
}

TEST_F(MemoryTest, AWriteBufferHasNoLengthsForDocumentsWithoutTheField) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  std::string all_fields = "{";
  for (int i = 0; i < 500; ++i) {
    auto* field = config.mutable_mapping()->add_properties();
    field->set_name("t" + std::to_string(i));
    field->set_type(v1::TEXT);
    all_fields += (i == 0 ? "\"" : ",\"") + field->name() + "\":\"a\"";
  }
  Shard shard(directory.path(), config);
  shard.write(batch_of("{}", 20'000));
  EXPECT_LT(kept_bytes([&] { shard.write(batch_of(all_fields + "}")); }), 2'000'000);
}

TEST_F(MemoryTest, MemoryThatIsAllocatedAndNotTouchedCounts) {
  AllocationGuard::set_process_limit(resident_bytes() + (300 << 20));
  const AllocationGuard guard;
  std::vector<char> first, second;
  first.reserve(200 << 20);
  EXPECT_THROW(second.reserve(200 << 20), std::bad_alloc);
}

TEST_F(MemoryTest, ALargeRequestThatOnlyComputesEndsWhenTheProcessGrows) {
  AllocationGuard::set_process_limit(resident_bytes() + (100 << 20));
  const int32_t flag = 0;
  const CancellationScope cancellation(&flag);
  const AllocationGuard guard;
  const std::string held(50 << 20, 'x');
  auto compute = [] {
    for (int i = 0; i < 100; ++i) {
      CancellationScope::check();
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  };
  EXPECT_NO_THROW(compute());
  std::string of_host;
  std::thread([&] { of_host.assign(resident_bytes() / 8 + (100 << 20), 'x'); }).join();
  EXPECT_THROW(compute(), std::bad_alloc);
}

TEST_F(MemoryTest, ALargeMergeLeavesRoomForOthers) {
  const uint64_t room = uint64_t{8} << 30;
  AllocationGuard::set_process_limit(resident_bytes() + room);
  const auto admit = [](AllocationGuard::Work work, uint64_t bytes) {
    const AllocationGuard guard(work);
    AllocationGuard::admit(bytes);
  };
  EXPECT_NO_THROW(admit(AllocationGuard::Work::kRequest, room / 10 * 9));
  EXPECT_THROW(admit(AllocationGuard::Work::kBackground, room / 10 * 9), std::bad_alloc);
}

TEST_F(MemoryTest, ABufferPaysForTheGraphOfItsVectors) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("v");
  field->set_type(v1::KNN_VECTOR);
  field->mutable_vector()->set_dimension(1);
  field->mutable_vector()->set_m(512);
  field->mutable_vector()->set_ef_construction(100);
  field->mutable_vector()->set_space_type(v1::L2);
  Shard shard(directory.path(), config);
  shard.write(batch_of("{\"v\":[1]}", 1000));
  EXPECT_GT(native_memory::bytes(MemoryCategory::kWriteBuffers), 4'000'000u);
}

TEST_F(MemoryTest, AGetCountsAllMembersOfItsDocuments) {
  v1::GetRequest request;
  request.set_max_source_bytes(100'000);
  for (int i = 0; i < 1000; ++i) request.add_documents()->set_id("1");
  const auto get = [](const auto&, auto& document) { document.add_ignored_fields(std::string(30'000, 'f')); };
  EXPECT_EQ(answer_gets(request, get).documents_size(), 3);
}

TEST_F(MemoryTest, PatternsOnManyNamesEndACancelledRequest) {
  const int32_t flag = 1;
  const PatternPtr pattern = wildcard_pattern("*b", false);
  const CancellationScope cancellation(&flag);
  EXPECT_THROW(for (int i = 0; i < 100'000; ++i) pattern->matches("a"), Cancelled);
  EXPECT_THROW(for (int i = 0; i < 100'000; ++i) matches_wildcard("*b", "a"), Cancelled);
}

TEST_F(MemoryTest, AllocationsEndACancelledRequest) {
  const volatile int32_t flag = 1;
  const CancellationScope cancellation(&flag);
  const AllocationGuard guard;
  EXPECT_THROW(std::vector<std::string>(20'000, std::string(1024, 'x')), Cancelled);
}

TEST_F(MemoryTest, AFullProcessRefusesSmallWritesBeforeSmallReads) {
  TemporaryDirectory directory;
  const std::string& path = directory.path();
  diagon_shard shard = 0;
  ASSERT_EQ(diagon_shard_open(bytes(path), length(path), bytes(""), 0, &shard), DIAGON_OK);
  auto call = [shard](auto function, const std::string& request) {
    int32_t code = 0;
    diagon_buffer out{};
    // A new thread measures the process at once.
    std::thread([&] { code = function(shard, bytes(request), length(request), &out); }).join();
    diagon_buffer_free(&out);
    return code;
  };
  auto get = [](diagon_shard open, const uint8_t* request, int64_t size, diagon_buffer* out) {
    return diagon_shard_get(open, request, size, nullptr, out);
  };
  const std::string write = batch_of("{}").SerializeAsString(), kept(200 << 20, 'x');
  constexpr auto kRefused = static_cast<int32_t>(ErrorCode::kCircuitBreaking);
  AllocationGuard::set_process_limit(resident_bytes() - (5 << 20));
  EXPECT_EQ(call(diagon_shard_write, write), kRefused);
  EXPECT_EQ(call(get, ""), DIAGON_OK);
  AllocationGuard::set_process_limit(resident_bytes() / 2);
  EXPECT_EQ(call(get, ""), kRefused);
  AllocationGuard::set_process_limit(resident_bytes() * 2);
  EXPECT_EQ(call(diagon_shard_write, write), DIAGON_OK);
  EXPECT_EQ(diagon_shard_close(shard), DIAGON_OK);
}

TEST_F(MemoryTest, ARefreshOrMergeWithoutMemoryFailsAndLosesNothing) {
  TemporaryDirectory directory;
  Shard shard(directory.path(), v1::ShardConfig());
  for (const char* prefix : {"a", "b"}) {
    shard.write(batch_of("{" + std::string(10 << 20, ' ') + "}", 1, prefix));
    AllocationGuard::set_process_limit(1);
    EXPECT_THROW(shard.refresh(), Error);
    AllocationGuard::set_process_limit(0);
    EXPECT_TRUE(shard.refresh());
  }
  AllocationGuard::set_process_limit(1);
  EXPECT_THROW(shard.force_merge(1, false), std::bad_alloc);
  AllocationGuard::set_process_limit(0);
  shard.force_merge(1, false);
  EXPECT_EQ(shard.stats().segments(), 1u);
  EXPECT_EQ(shard.stats().docs(), 2u);
}

TEST_F(MemoryTest, ATemplateDoesNotMultiplyWithoutLimit) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_dynamic_templates()->mutable_mapping();
  field->set_type(v1::KEYWORD);
  field->mutable_null_value()->set_string_value(std::string(800'000, 'x'));
  Shard shard(directory.path(), config);
  EXPECT_TRUE(shard.write(batch_of(R"({"a":"x"})")).has_mapping_update());
  EXPECT_FALSE(shard.write(batch_of(R"({"a":"x","b":"x","c":"x"})")).has_mapping_update());
}

size_t malloc_bytes() { return mallinfo2().uordblks + mallinfo2().hblkhd; }

TEST_F(MemoryTest, StatisticsAndChecksKeepNoNamesOfFields) {
  const std::string name(100'000, 'n');
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* vector = config.mutable_mapping()->add_properties();
  vector->set_name(name);
  vector->set_type(v1::KNN_VECTOR);
  vector->mutable_vector()->set_dimension(1);
  vector->mutable_vector()->set_m(16);
  vector->mutable_vector()->set_ef_construction(100);
  vector->mutable_vector()->set_space_type(v1::L1);
  auto* text = config.mutable_mapping()->add_properties();
  text->set_name(name + "t");
  text->set_type(v1::TEXT);
  Shard shard(directory.path(), config);
  shard.write(batch_of("{\"" + name + "\":[1],\"" + name + "t\":\"a\"}"));
  shard.refresh();
  const size_t before = malloc_bytes();

  EXPECT_EQ(shard.stats().vectors(), 1u);
  shard.snapshot()->segments()[0].core()->verify();

  EXPECT_LT(malloc_bytes(), before + name.size() / 2);
}

TEST_F(MemoryTest, SegmentsWithManyFieldsCountMostOfTheirMemory) {
  constexpr int kFields = 1000;
  MemoryOwner::current = &MemoryOwner::of(1, "fields");
  for (auto [type, value] : {std::pair{v1::NESTED, "{}"}, {v1::TEXT, "1"}, {v1::KEYWORD, "1"}, {v1::LONG, "1"}}) {
    TemporaryDirectory directory;
    v1::ShardConfig config;
    std::string source = "{";
    for (int i = 0; i < kFields; ++i) {
      auto& field = *config.mutable_mapping()->add_properties();
      field.set_name("f" + std::to_string(i));
      field.set_type(type);
      source += '"' + field.name() + "\":" + value + (i + 1 < kFields ? ',' : '}');
    }
    Shard shard(directory.path(), config);
    auto add_segment = [&] {
      shard.write(batch_of(source));
      shard.refresh();
      shard.snapshot()->segments().back().core()->verify();  // opens all fields
    };
    add_segment();
    const auto first = shard.snapshot();
    const size_t allocated = malloc_bytes(), counted = native_memory::total();

    add_segment();

    EXPECT_LT(malloc_bytes() - allocated, (native_memory::total() - counted) * 3 / 2) << type;
  }
  MemoryOwner::current = nullptr;
}

TEST_F(MemoryTest, AnalysisCountsWithItsParsedSize) {
  constexpr size_t kWords = 10'000;
  v1::AnalysisSettings settings;
  auto& filter = *settings.add_token_filters();
  filter.set_name("unused");
  filter.set_type("stop");
  auto& words = (*filter.mutable_parameters())["stopwords"];
  words.set_is_array(true);
  for (size_t i = 0; i < kWords; ++i) words.add_values("a");
  MemoryOwner::current = &MemoryOwner::of(1, "analysis");

  const AnalyzerRegistry analyzers(settings);

  EXPECT_GT(native_memory::total(), kWords * sizeof(std::string));
  MemoryOwner::current = nullptr;
}

TEST_F(MemoryTest, APreparedBatchHoldsOnlyWhatItCounts) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("c");
  field->set_type(v1::COMPLETION);
  field->add_contexts()->set_name("k");
  Shard shard(directory.path(), config);
  auto list = [](int size) {
    std::string texts = R"(["a")";
    while (--size > 0) texts += R"(,"a")";
    return texts + "]";
  };
  const size_t before = malloc_bytes();

  const auto prepared =
      shard.prepare(batch_of(R"({"c":{"input":)" + list(500) + R"(,"contexts":{"k":)" + list(1000) + "}}}"), nullptr);

  ASSERT_EQ(prepared->documents().size(), 1u);
  EXPECT_LT(malloc_bytes(), before + native_memory::total() + (1 << 20));
}

TEST_F(MemoryTest, APreparedBatchKeepsNoRoomOfARefusedDocument) {
  TemporaryDirectory directory;
  v1::ShardConfig config;
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("n");
  field->set_type(v1::LONG);
  Shard shard(directory.path(), config);
  std::string source = R"({"n":[)";
  for (int i = 0; i < 500'000; ++i) source += "1,";

  const auto prepared = shard.prepare(batch_of(source + R"("no number"]})"));

  ASSERT_EQ(prepared->documents().size(), 0u);
  EXPECT_LT(prepared->documents().memory_bytes(), 1u << 20);
}

#endif

}  // namespace
}  // namespace diagon
