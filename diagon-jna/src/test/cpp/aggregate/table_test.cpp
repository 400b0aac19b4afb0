#include <gtest/gtest.h>

#include <cstring>
#include <map>
#include <numeric>
#include <set>

#include "query/scorer.h"
#include "search/search.h"
#include "search/slices.h"
#include "shards.h"
#include "suite.h"
#include "table_generator.h"

namespace diagon {
namespace {

class TableTest : public testing::Test {
 protected:
  using Rows = std::vector<std::vector<std::string>>;

  static void SetUpTestSuite() {
    shard_ = std::make_unique<fuzz::TemporaryShard>(fuzz::every_field());
    shard_->add(0, kBatch + 200, document);
    shard_->add(5000, 5200, document);
    shard_->remove(5110, 5130);
  }
  static void TearDownTestSuite() { shard_.reset(); }
  void TearDown() override { use(SliceSettings()); }

  static void use(const SliceSettings& settings) {
    slice_settings().slice_docs = settings.slice_docs.load();
    slice_settings().min_remaining = settings.min_remaining.load();
    slice_settings().max_threads = settings.max_threads.load();
  }

  static std::string document(unsigned i) {
    auto number = [i](int values) { return std::to_string(static_cast<int>(i * 2'654'435'761u % values) - 3); };
    std::string json = "{\"number\":" + number(199) + ",\"when\":" + std::to_string(10'000 + i / 40 * 40);
    if (i % 11 != 0)
      json += ",\"tag\":\"t" + number(90) + "\",\"column\":[\"t" + number(3) + "\",\"t" + number(5) + "\"]";
    if (i % 5 != 0) json += ",\"price\":" + number(40) + ".25,\"small\":" + number(7);
    return json + (i > 5000 ? ",\"flag\":true}" : "}");
  }

  static int64_t long_at(const v1::Longs& longs, int64_t index) {
    uint64_t difference = 0;
    if (index >= 0) std::memcpy(&difference, longs.data().data() + index * longs.width(), longs.width());
    return index < 0 ? 0 : static_cast<int64_t>(static_cast<uint64_t>(longs.base()) + difference);
  }

  // A list is sorted, and a null is empty.
  static std::string cell(const v1::TableColumn& column, int64_t row) {
    std::vector<std::string> all;
    const int64_t end = column.has_ends() ? long_at(column.ends(), row) : row + 1;
    for (int64_t i = column.has_ends() ? long_at(column.ends(), row - 1) : row; i < end; ++i) {
      if (long_at(column.nulls(), i) != 0) continue;
      const int64_t value = long_at(column.values(), i);
      const int64_t from = column.text_count() == 0 ? 0 : long_at(column.text_ends(), value - 1);
      all.push_back(column.text_count() == 0 ? std::to_string(value)
                                             : column.texts().substr(from, long_at(column.text_ends(), value) - from));
    }
    std::ranges::sort(all);
    std::string text;
    for (const std::string& each : all) text += each + " ";
    return text;
  }

  // by_documents: a query hides that all documents match, and passes them as lists.
  static Rows rows_as_sent(const v1::TableAggregation& spec, bool by_documents = false) {
    v1::ShardSearchRequest request;
    *request.add_aggregations()->mutable_table() = spec;
    if (by_documents) request.set_terminate_after(UINT32_MAX);
    v1::ShardSearchResponse response;
    response.ParseFromString(search(*(*shard_)->snapshot(), request.SerializeAsString(), 0, 0, nullptr));
    Rows rows;
    for (const v1::Table& table : response.aggregations(0).table().shards(0).tables()) {
      for (uint32_t row = 0; row < table.rows(); ++row) {
        rows.emplace_back();
        for (const auto& column : table.columns()) rows.back().push_back(cell(column, row));
      }
    }
    return rows;
  }
  static Rows rows_of(const v1::TableAggregation& spec, bool by_documents = false) {
    Rows rows = rows_as_sent(spec, by_documents);
    std::ranges::sort(rows);
    return rows;
  }

  static inline std::unique_ptr<fuzz::TemporaryShard> shard_;
  fuzz::TableGenerator generator_{test_seed()};
};

TEST_F(TableTest, HelpersAndTheMetadataOfSegmentsGiveTheGroupsOfSingleDocuments) {
  use({3, kBatch, std::chrono::nanoseconds(0)});
  for (int round = 0; round < test_volume(150, 5000); ++round) {
    const v1::TableAggregation table = generator_.groups();
    ASSERT_EQ(rows_of(table), rows_of(table, true)) << round;
  }
}

TEST_F(TableTest, TheFirstGroupsByKeysLackNoRow) {
  use({3, kBatch, std::chrono::nanoseconds(0)});
  std::mt19937 random(test_seed());
  for (int round = 0; round < test_volume(150, 5000); ++round) {
    v1::TableAggregation table = generator_.groups();
    table.set_limit(1 + random() % 30);
    for (int key = table.keys_size(); key-- > 0;) {
      auto& order = *table.add_order();
      order.set_key(key);
      order.set_descending(random() % 2 == 0);
      order.set_nulls_last(random() % 2 == 0);
    }
    const Rows first = rows_of(table);
    table.set_top_measure(
        table.measures_size());  // an unknown measure orders nothing, but keeps all groups until the end
    ASSERT_EQ(first, rows_of(table)) << round;
  }
}

TEST_F(TableTest, TheGroupsOfAnExpressionCountItsRowsAlsoInPartitions) {
  for (int round = 0; round < test_volume(80, 5000); ++round) {
    v1::TableAggregation table;
    *table.mutable_program() = generator_.program();
    table.add_keys()->set_step(table.program().steps_size() - 1);
    std::map<std::string, int> counts;
    for (const auto& row : rows_of(table)) ++counts[row[0]];
    Rows expected;
    for (const auto& [key, count] : counts) expected.push_back({key, std::to_string(count) + " "});
    table.set_is_grouped(true);
    table.add_measures();
    ASSERT_EQ(rows_of(table), expected) << round;

    table.mutable_partition()->set_to(INT32_MAX);
    const Rows lower = rows_of(table);
    table.mutable_partition()->set_from(INT32_MAX);
    table.mutable_partition()->set_to(uint64_t{1} << 32);
    Rows both;
    std::ranges::merge(lower, rows_of(table), std::back_inserter(both));
    ASSERT_EQ(both, expected) << round;
  }
}

TEST_F(TableTest, SortedGroupsHaveTheFirstRowsOfASortOfAllRows) {
  use({3, kBatch, std::chrono::nanoseconds(0)});
  std::mt19937 random(test_seed());
  using Number = std::optional<int64_t>;
  auto number = [](const std::string& text) { return text.empty() ? Number() : Number(std::stoll(text)); };
  for (int round = 0; round < test_volume(20, 2000); ++round) {
    v1::TableAggregation table;
    const auto& steps = (*table.mutable_program() = generator_.program()).steps();
    while (table.keys_size() < 3) {
      const int step = static_cast<int>(random() % steps.size());
      if (steps[step].type() != v1::Step::TEXT) table.add_keys()->set_step(step);
    }
    std::map<std::pair<Number, Number>, std::vector<std::pair<Number, int>>> groups;
    for (int doc = 0; const auto& row : rows_as_sent(table)) {
      if (doc == kBatch + 310) doc += 20;  // they are deleted
      groups[{number(row[0]), number(row[1])}].emplace_back(number(row[2]), doc++);
    }
    auto& first = *table.add_measures();
    first.set_function(first.FIRST);
    first.set_rows(1 + random() % 9);
    first.add_order()->set_key(table.keys(2).step());
    table.mutable_keys()->RemoveLast();
    table.set_is_grouped(true);
    table.set_is_sorted(true);
    const Rows found = rows_as_sent(table);
    ASSERT_EQ(found.size(), groups.size()) << round;
    for (size_t i = 0; auto& [key, rows] : groups) {
      std::ranges::sort(rows);
      std::set<std::string> docs;
      while (docs.size() < std::min<size_t>(first.rows(), rows.size()))
        docs.insert(std::to_string(rows[docs.size()].second) + " ");
      ASSERT_EQ(found[i++].back(), std::accumulate(docs.begin(), docs.end(), std::string())) << round;
    }
  }
}

TEST_F(TableTest, ExtremeValuesAndMalformedProgramsGiveAResultOrAnError) {
  fuzz::TemporaryShard extremes(fuzz::every_field());
  for (unsigned from = 0; from < 60; from += 20) extremes.add(from, from + 20, fuzz::any_document);
  int results = 0;
  for (int round = 0; round < test_volume(2000, 100'000); ++round) {
    v1::ShardSearchRequest request = generator_.search();
    auto& steps = *request.mutable_aggregations(0)->mutable_table()->mutable_program()->mutable_steps();
    if (round % 3 == 0 && !steps.empty()) steps[round % steps.size()].set_type(static_cast<v1::Step::Type>(round % 4));
    if (round % 7 == 0 && !steps.empty()) steps[round % steps.size()].set_op(static_cast<v1::Step::Op>(round % 62));
    try {
      search(*(round % 10 == 0 ? *shard_ : extremes)->snapshot(), request.SerializeAsString(), 0, 0, nullptr);
      ++results;
    } catch (const Error& error) {
      ASSERT_TRUE(error.code() == ErrorCode::kUnsupportedOperation || error.code() == ErrorCode::kIllegalArgument ||
                  error.code() == ErrorCode::kParsing)
          << error.what();
    }
  }
  EXPECT_GT(results, 100);
}

}  // namespace
}  // namespace diagon
