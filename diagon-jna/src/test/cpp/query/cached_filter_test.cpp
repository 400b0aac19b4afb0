#include <gtest/gtest.h>

#include <random>
#include <thread>

#include "diagon/v1/restriction.pb.h"
#include "query/compiler.h"
#include "search/search_fixture.h"
#include "search/slices.h"
#include "segment/query_cache.h"
#include "suite.h"

namespace diagon {
namespace {

class CachedFilterTest : public testing::Test {
 protected:
  CachedFilterTest() { write(400); }
  ~CachedFilterTest() override { native_memory::set_limit(0); }

  std::string pick(unsigned bound) { return std::to_string(random_() % bound); }
  // Replaces some documents.
  void write(int count) {
    while (count-- > 0) {
      const std::string id = pick(600), text = "w" + pick(3) + " w" + pick(3);
      fixture_.index(id,
                     R"({"tag":"t)" + pick(300) + R"(","when":)" + std::to_string(100'000 + count) + R"(,"body":")" +
                         text + R"(","message":")" + text + R"(","comments":{"stars":)" + pick(3) + R"(},"join":)" +
                         (id < "3" ? R"("question"})" : R"({"name":"answer","parent":")" + pick(300) + "\"}}"),
                     "r");
    }
    fixture_.shard().refresh();
  }

  static v1::Query prefix(const std::string& value) {
    v1::Query query;
    query.mutable_prefix()->set_field("tag");
    query.mutable_prefix()->set_value(value);
    return query;
  }

  v1::Query draw(int depth) {
    v1::Query query = prefix("t" + pick(4));
    switch (random_() % (depth > 0 ? 14 : 8)) {
      case 0:
      case 1: break;
      case 2:
        query.mutable_terms()->set_field("tag");
        for (int n = 0; n < 40; ++n) query.mutable_terms()->add_values()->set_string_value("t" + pick(300));
        break;
      case 3:
        query.mutable_range()->set_field("when");
        query.mutable_range()->mutable_from()->set_string_value(pick(2) == "0" ? "now" : "100100");
        break;
      case 4:
        query.mutable_match_phrase()->set_field(pick(2) == "0" ? "body" : "message");
        query.mutable_match_phrase()->mutable_query()->set_string_value("w0 w1");
        break;
      case 5:
        query.mutable_has_child()->set_type("answer");
        *query.mutable_has_child()->mutable_query() = prefix("t1");
        break;
      case 6:
        query.mutable_nested()->set_path("comments");
        query.mutable_nested()->mutable_query()->mutable_term()->set_field("comments.stars");
        query.mutable_nested()->mutable_query()->mutable_term()->mutable_value()->set_string_value(pick(3));
        break;
      case 7:
        query.mutable_prefix()->mutable_rewrite()->set_method(v1::Rewrite::TOP_TERMS);
        query.mutable_prefix()->mutable_rewrite()->set_size(30);
        break;
      default:
        for (int n = 0; n < 2; ++n) {
          v1::BoolQuery& all = *query.mutable_bool_();
          *(pick(3) == "0"   ? all.add_must_not()
            : pick(2) == "0" ? all.add_filter()
                             : all.add_should()) = draw(depth - 1);
        }
    }
    return query;
  }

  static v1::ShardSearchRequest filtered(const v1::Query& filter) {
    v1::ShardSearchRequest request;
    request.set_size(20);
    request.set_track_total_hits_up_to(UINT64_MAX);
    *request.mutable_query()->mutable_bool_()->add_filter() = filter;
    return request;
  }
  ShardSnapshot with_cache(const ShardSnapshot& plain) const {
    return {0, plain.segments(), plain.shared_schema(), {}, nullptr, cache_};
  }
  // Expects the answers of the shard, which has no cache.
  void repeat(const v1::ShardSearchRequest& request, int times = 4,
              std::shared_ptr<const ShardSnapshot> plain = nullptr) {
    if (plain == nullptr) plain = fixture_.shard().snapshot();
    const std::string bytes = request.SerializeAsString(), expected = search(*plain, bytes, 0, 0, nullptr);
    while (times-- > 0) ASSERT_TRUE(search(with_cache(*plain), bytes, 0, 0, nullptr) == expected);
  }
  v1::QueryCacheStats stats() const {
    v1::QueryCacheStats out;
    cache_->write_stats(out);
    return out;
  }

  std::mt19937 random_{test_seed()};
  SearchFixture fixture_;
  const std::shared_ptr<QueryCache> cache_ = std::make_shared<QueryCache>();
};

TEST_F(CachedFilterTest, AnswersStayTheSameWhileTheShardAndTheTimeChange) {
  std::vector<v1::Query> filters(50);
  std::ranges::generate(filters, [&] { return draw(2); });
  for (int round = 0; round < test_volume(3, 30); ++round) {
    const auto earlier = fixture_.shard().snapshot();
    write(150);
    if (round % 3 == 2) fixture_.shard().force_merge(1, false);
    for (const v1::Query& filter : filters) {
      v1::ShardSearchRequest request = filtered(filter);
      request.set_now_millis(100'000 + random_() % 200);
      if (pick(2) == "0") *request.mutable_query()->mutable_bool_()->add_must() = draw(0);
      if (pick(3) == "0") request.add_sort()->set_field("when");
      if (pick(4) == "0") {
        v1::ReadRestriction role;
        *role.mutable_documents() = filters[random_() % filters.size()];
        if (pick(2) == "0") role.mutable_fields()->add_mapped("when");
        if (role.has_fields()) request = filtered(prefix("t1"));
        request.set_restriction(role.SerializeAsString());
      }
      const std::jthread other([&] { repeat(request, 2); });
      repeat(request, 2);
      repeat(request, 1, earlier);
    }
  }
  EXPECT_GT(stats().hits(), 100u);
}

TEST_F(CachedFilterTest, TheRuleOfARoleOutlivesARefreshButNotAMapping) {
  v1::ReadRestriction role;
  *role.mutable_documents() = prefix("t1");
  v1::ShardSearchRequest request;
  request.set_restriction(role.SerializeAsString());
  repeat(request, 3);
  write(10);
  repeat(request, 1);
  EXPECT_EQ(stats().hits(), 1u);
  fixture_.shard().apply_analysis({});
  repeat(request, 1);
  EXPECT_EQ(stats().hits(), 1u);
}

TEST_F(CachedFilterTest, AFilterThatTestsFewCandidatesIsNotListed) {
  if (forced_way() != Way::kCheapest) GTEST_SKIP();
  v1::Query terms;
  terms.mutable_terms()->set_field("tag");
  for (int n = 0; n < 200; ++n) terms.mutable_terms()->add_values()->set_string_value("t" + pick(300));
  v1::ShardSearchRequest request = filtered(terms);
  request.mutable_query()->mutable_bool_()->add_must()->mutable_ids()->add_ids(fixture_.id_of(0));
  repeat(request);
  EXPECT_EQ(stats().sets(), 0u);
  repeat(filtered(terms));
  EXPECT_EQ(stats().sets(), 1u);
}

TEST_F(CachedFilterTest, HelpersCountASegmentThatIsCachedDuringTheSearch) {
  for (uint32_t n = 0; n < 2 * kBatch; ++n)
    fixture_.index("n" + std::to_string(n), n % 2 == 0 ? R"({"tag":"t1"})" : R"({"tag":"t12"})", "r");
  fixture_.shard().refresh();
  fixture_.shard().force_merge(1, false);
  SliceSettings& settings = slice_settings();
  const uint32_t docs = settings.slice_docs.exchange(kBatch), threads = settings.max_threads.exchange(3);
  const auto remaining = settings.min_remaining.exchange({});
  v1::ShardSearchRequest request;
  request.set_track_total_hits_up_to(UINT64_MAX);
  *request.mutable_query() = prefix("t1");
  repeat(request);
  settings.slice_docs = docs;
  settings.max_threads = threads;
  settings.min_remaining = remaining;
}

TEST_F(CachedFilterTest, ASearchThatTimesOutCachesNothing) {
  const ShardSnapshot shard = with_cache(*fixture_.shard().snapshot());
  MemoryBudget memory;
  const Deadline deadline(1, nullptr);
  while (!deadline.expired()) continue;
  const QueryContext context{shard, 0, nullptr, 0, &memory, &deadline};
  for (int n = 0; n < 4; ++n) matching_docs(*compile(prefix("t1"), context, false), shard.segment(0), 0);
  EXPECT_EQ(stats().sets(), 0u);
}

TEST_F(CachedFilterTest, TheMemoryIsLimitedAndGivenBack) {
  native_memory::set_limit(native_memory::total() + 100'000);
  for (int n = 0; stats().evictions() == 0; ++n) {
    ASSERT_LT(n, 1000);
    v1::Query filter = prefix("t1");
    filter.set_boost(static_cast<float>(n));
    repeat(filtered(filter));
    ASSERT_LE(stats().bytes(), QueryCache::max_bytes());
  }
  EXPECT_EQ(native_memory::bytes(MemoryCategory::kQueryCache), stats().bytes());
  cache_->clear();
  EXPECT_EQ(native_memory::bytes(MemoryCategory::kQueryCache) + stats().bytes() + stats().sets(), 0u);
}

}  // namespace
}  // namespace diagon
