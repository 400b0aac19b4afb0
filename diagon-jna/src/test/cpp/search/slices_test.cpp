#include "search/slices.h"

#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <gtest/gtest.h>

#include <mutex>
#include <set>

#include "request_generator.h"
#include "search/search.h"
#include "shards.h"
#include "suite.h"

namespace diagon {
namespace {

// Every search gets helpers, and the first segment has three slices.
class SlicesTest : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    shard_ = std::make_unique<fuzz::TemporaryShard>(fuzz::every_field());
    shard_->add(0, 2 * kBatch + 100, document);
    for (unsigned from = 10'000; from < 10'400; from += 100) shard_->add(from, from + 100, document);
    shard_->remove(10'110, 10'130);
  }
  static void TearDownTestSuite() { shard_.reset(); }

  void SetUp() override {
    slice_settings().slice_docs = kBatch;
    slice_settings().min_remaining = std::chrono::nanoseconds(0);
    slice_settings().max_threads = 3;
  }
  void TearDown() override {
    const SliceSettings defaults;
    slice_settings().slice_docs = defaults.slice_docs.load();
    slice_settings().min_remaining = defaults.min_remaining.load();
    slice_settings().max_threads = defaults.max_threads.load();
  }

  // Sums of these values are exact in any order.
  static std::string document(unsigned i) {
    auto number = [i](unsigned values) { return std::to_string(i * 2'654'435'761u % values); };
    std::string json = "{\"body\":\"the quick fox w" + number(7) + (i % 3 == 0 ? " brown fox\"" : "\"");
    if (i % 11 != 0)
      json += ",\"tag\":\"t" + number(900) + "\",\"column\":[\"t" + number(3) + "\",\"t" + number(5) + "\"]";
    if (i % 5 != 0) json += ",\"price\":" + number(40) + ".25,\"flag\":" + (i % 4 == 0 ? "true" : "false");
    if (i % 9 == 0) json += ",\"big\":[1," + number(20) + "],\"address\":\"10.0.0." + number(9) + "\"";
    if (i / 100 == 103) json += ",\"ratio\":0.5";
    return json + ",\"number\":" + number(3000) + ",\"small\":" + number(4) + ",\"when\":" + number(999) + "000000}";
  }

  // Returns the response with a total that does not depend on where counting has stopped; empty after an error.
  static std::string answer(const v1::ShardSearchRequest& request, uint32_t threads) {
    slice_settings().max_threads = threads;
    v1::ShardSearchResponse response;
    try {
      response.ParseFromString(search(*(*shard_)->snapshot(), request.SerializeAsString(), 0, 0, nullptr));
    } catch (const Error&) {
      return "";
    }
    v1::TopHits& hits = *response.mutable_top_hits();
    if (hits.total_hits() > request.track_total_hits_up_to()) hits.set_total_hits(request.track_total_hits_up_to() + 1);
    hits.clear_total_is_lower_bound();
    std::string bytes;
    {
      google::protobuf::io::StringOutputStream stream(&bytes);
      google::protobuf::io::CodedOutputStream out(&stream);
      out.SetSerializationDeterministic(true);  // sorts the entries of maps
      response.SerializeToCodedStream(&out);
    }
    return bytes;
  }

  static inline std::unique_ptr<fuzz::TemporaryShard> shard_;
};

TEST_F(SlicesTest, EachSliceIsSearchedOnceAndAHelperGetsSome) {
  std::mutex lock;
  std::multiset<std::pair<size_t, uint32_t>> searched;
  size_t helped = 0;
  const SliceSearch own = [&](const Slice& slice) {
    const std::lock_guard locked(lock);
    searched.emplace(slice.segment, slice.from);
    return true;
  };
  const SearchingThread searching;
  slice_settings().max_threads = 2;
  search_slices(*(*shard_)->snapshot(), own,
                [&]() -> SliceSearch { return [&](const Slice& slice) { return own(slice) && ++helped > 0; }; }, {});
  EXPECT_EQ(searched, (decltype(searched){{0, 0}, {0, kBatch}, {0, 2 * kBatch}, {1, 0}, {2, 0}, {3, 0}, {4, 0}}));
  EXPECT_GT(helped, 0u);
}

TEST_F(SlicesTest, NoHelperStartsWhileOtherSearchesUseTheThreads) {
  const SearchingThread searching[3];
  int helpers = 0;
  const SliceSearch any = [](const Slice&) { return true; };
  search_slices(*(*shard_)->snapshot(), any, [&] { return ++helpers, any; }, {});
  EXPECT_EQ(helpers, 0);
}

TEST_F(SlicesTest, TheErrorOfAHelperFailsTheSearchButNotThatOfItsStart) {
  int slices = 0;
  const SliceSearch own = [&](const Slice&) { return ++slices > 0; };
  search_slices(*(*shard_)->snapshot(), own, []() -> SliceSearch { throw std::bad_alloc(); }, {});
  EXPECT_EQ(slices, 7);
  const SliceSearch failing = [](const Slice&) -> bool { throw Error(ErrorCode::kTaskCancelled, "cancelled"); };
  EXPECT_THROW(search_slices(*(*shard_)->snapshot(), own, [&] { return failing; }, {}), Error);
}

TEST_F(SlicesTest, HelpersDoNotChangeTheResponse) {
  const unsigned first = test_seed();
  for (unsigned seed = first; seed < first + test_volume(4000u, 100'000u); ++seed) {
    v1::ShardSearchRequest request = fuzz::RequestGenerator(seed).search();
    request.clear_fetch();
    if (seed % 2 == 0) request.clear_query();
    const std::string alone = answer(request, 1);
    if (alone.empty()) continue;
    EXPECT_TRUE(answer(request, 3) == alone) << "seed " << seed;
  }
}

}  // namespace
}  // namespace diagon
