#include <functional>

#include "base/event_loop.h"
#include "mapping/source_filter.h"
#include "search/search_fixture.h"

namespace diagon {
namespace {

using Change = std::function<void(v1::ShardSearchRequest&)>;

TEST(EventLoopRulesTest, OnlyListedMembersAndKindsStay) {
  SearchFixture fixture;
  fixture.index("1", R"({"body": "one two", "tag": "a", "number": 1})");
  fixture.shard().refresh();
  v1::ShardSearchRequest simple;
  simple.set_size(10);
  simple.mutable_fetch()->set_source(true);
  simple.mutable_query()->mutable_match()->set_field("body");
  simple.mutable_query()->mutable_match()->mutable_query()->set_string_value("one");
  simple.add_aggregations()->mutable_max()->set_field("number");
  const std::vector<Change> changes = {
      [](auto& search) { search.set_collapse_field("tag"); },
      [](auto& search) { search.mutable_query()->set_name(std::string(3000, 'n')); },
      [](auto& search) { search.mutable_fetch()->set_explain(true); },
      [](auto& search) { search.mutable_query()->mutable_match()->mutable_fuzziness()->set_edits(1); },
      [](auto& search) { search.mutable_post_filter()->mutable_wildcard()->set_field("tag"); },
      [](auto& search) { search.add_aggregations()->mutable_string_stats()->mutable_source()->set_field("tag"); }};
  v1::FetchSpec explained;
  explained.set_explain(true);
  const uint32_t doc = 0;

  const EventLoop loop(INT64_MAX / 2);
  EXPECT_EQ(fixture.search(simple).top_hits().docs_size(), 1);
  for (const Change& change : changes) {
    v1::ShardSearchRequest changed = simple;
    change(changed);
    EXPECT_THROW(fixture.search(changed), WorkerThreadRequired) << &change - changes.data();
  }
  EXPECT_NO_THROW(fetch(*fixture.shard().snapshot(), simple.fetch().SerializeAsString(), &doc, 1));
  EXPECT_THROW(fetch(*fixture.shard().snapshot(), explained.SerializeAsString(), &doc, 1), WorkerThreadRequired);
}

TEST(EventLoopRulesTest, ReadersOfLongArraysCheckTheTime) {
  SearchFixture fixture;
  std::string values = "0";
  for (int i = 0; i < 50'000; ++i) values += "," + std::to_string(i % 3);
  fixture.index("1", "{\"number\": [" + values + "]}");
  fixture.shard().refresh();
  const auto snapshot = fixture.shard().snapshot();
  const Column& column = *snapshot->segment(0).column("number");
  const uint32_t doc = 0;

  const EventLoop overdue(0);
  EXPECT_THROW(column.indexes_of(doc), Cancelled);
  EXPECT_THROW(ColumnCursor(column).indexes_of(doc), Cancelled);
  EXPECT_THROW(column.gather_arrays({&doc, 1}, [](auto, auto) {}), Cancelled);
}

TEST(EventLoopRulesTest, AFilterOfALongPathChecksTheTime) {
  v1::SourceFilter filter;
  filter.add_includes("a");
  SourceFiltering filtering(filter, SourceFiltering::Use::kResponse);

  const EventLoop overdue(0);
  EXPECT_THROW(filtering.apply("{\"" + std::string(1000, '.') + "\":1}"), Cancelled);
}

}  // namespace
}  // namespace diagon
