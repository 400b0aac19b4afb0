#include <gtest/gtest.h>

#include <cstring>
#include <map>
#include <numeric>
#include <set>
#include <sstream>

#include "base/hash.h"
#include "diagon/v1/restriction.pb.h"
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
  static v1::ShardTables tables_of(Shard& shard, const v1::TableAggregation& spec, bool by_documents = false) {
    v1::ShardSearchRequest request;
    *request.add_aggregations()->mutable_table() = spec;
    if (by_documents) request.set_terminate_after(UINT32_MAX);
    v1::ShardSearchResponse response;
    response.ParseFromString(search(*shard.snapshot(), request.SerializeAsString(), 0, 0, nullptr));
    return response.aggregations(0).table().shards(0);
  }
  static Rows rows_as_sent(const v1::TableAggregation& spec, bool by_documents = false) {
    const v1::ShardTables shard = tables_of(**shard_, spec, by_documents);
    Rows rows;
    for (const v1::Table& table : shard.tables()) {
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

  static uint32_t add_step(v1::TableAggregation& table, const char* field, v1::Step::Type type) {
    v1::Step& step = *table.mutable_program()->add_steps();
    step.set_op(v1::Step::FIELD);
    step.set_type(type);
    step.set_field(field);
    return table.program().steps_size() - 1;
  }
  // They are too far apart for an array of all pairs.
  static int64_t value_of_pair(int position) { return 10'000 + position * 1000; }
  // A document with a row for each pair of `count` values of two fields. Without a first value, `number` is null.
  static std::string pairs(std::optional<int> first, int second, int count) {
    auto list = [count](int from) {
      std::string json;
      for (int i = 0; i < count; ++i) json += (i == 0 ? "[" : ",") + std::to_string(value_of_pair(from + i));
      return json + "]";
    };
    return "{\"number\":" + (first ? list(*first) : "null") + ",\"when\":" + list(second) + "}";
  }
  static v1::TableAggregation counts_of_pairs() {
    v1::TableAggregation table;
    for (const char* field : {"number", "when"}) {
      auto& key = *table.add_keys();
      key.set_step(add_step(table, field, v1::Step::LONG));
      key.set_each_value(true);
    }
    table.set_is_grouped(true);
    table.add_measures();
    return table;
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

TEST_F(TableTest, KeysThatBeginAsUniqueHaveTheCountsOfAMap) {
  std::mt19937 random(test_seed());
  fuzz::TemporaryShard shard(fuzz::every_field());
  std::map<std::pair<std::optional<int64_t>, int64_t>, int64_t> expected;
  auto source = [&](unsigned doc) {
    if (doc > 4 && doc < kBatch + 4) return std::string("{}");
    const int count = doc == 4 ? 140 : doc < 4 ? 3 : 30, from = random() % 130, second = doc == 4 ? 0 : random() % 130;
    const auto first = doc % 7 == 0 ? std::nullopt : std::optional(doc == 4 ? 0 : from);
    for (int i = 0; i < (first ? count * count : count); ++i) {
      const auto number = first ? std::optional(value_of_pair(*first + i / count)) : std::nullopt;
      ++expected[{number, value_of_pair(second + i % count)}];
    }
    return pairs(first, second, count);
  };
  // A helper takes the second segment. The first batch of the third one is the sample, and the next one is deferred.
  for (auto [from, to] : {std::pair{0u, 2u}, {2, 4}, {4, kBatch + 14}}) shard.add(from, to, source);
  shard.remove(5, kBatch + 4);
  v1::TableAggregation spec = counts_of_pairs();
  spec.set_is_sorted(true);
  // One thread sorts the deferred rows, and a merge looks them up.
  for (uint32_t threads : {1, 2}) {
    use({threads, 2 * kBatch, std::chrono::nanoseconds(0)});
    const v1::Table table = tables_of(*shard, spec).tables(0);
    ASSERT_EQ(table.rows(), expected.size());
    for (int64_t row = 0; const auto& [key, count] : expected) {
      auto at = [&](int column) { return long_at(table.columns(column).values(), row); };
      const auto first = long_at(table.columns(0).nulls(), row) != 0 ? std::nullopt : std::optional(at(0));
      ASSERT_TRUE(first == key.first && at(1) == key.second && at(2) == count) << threads << " threads, row " << row;
      ++row;
    }
  }
}

TEST_F(TableTest, TheTopOfMillionsOfRowsNeedsNoPartitions) {
  if (test_volume(true, false)) GTEST_SKIP() << "only in the full suite";
  // The keys are unique, or they only begin so, and have more rows than a shard defers.
  for (const bool are_unique : {true, false}) {
    fuzz::TemporaryShard shard(fuzz::every_field());
    auto source = [&](int doc) { return are_unique ? pairs(0, doc * 200, 200) : pairs(0, 0, doc == 0 ? 140 : 400); };
    for (auto [from, to] : {std::pair{0, 1}, {1, 99}, {99, 100}}) shard.add(from, to, source);
    v1::TableAggregation spec = counts_of_pairs();
    spec.set_max_bytes(1000);
    spec.set_is_final(true);
    spec.set_limit(1);
    spec.set_top_measure(0);
    for (uint32_t key : {0, 1}) spec.add_order()->set_key(key);
    for (const bool has_sum : {false, true}) {
      if (has_sum) {
        spec.add_measures()->set_function(v1::TableAggregation::Measure::SUM);
        spec.mutable_measures(1)->set_step(add_step(spec, "small", v1::Step::LONG));
      }
      const v1::ShardTables found = tables_of(*shard, spec);
      ASSERT_EQ(found.tables_size(), 1) << are_unique << has_sum;
      EXPECT_EQ(found.groups(), are_unique ? 4'000'000 : 160'000);
      EXPECT_EQ(long_at(found.tables(0).columns(2).values(), 0), are_unique ? 1 : 100);
    }
  }
}

TEST_F(TableTest, FewOrAllTextsOfSeveralSegmentsHaveTheirOwnHashes) {
  for (uint64_t to : {uint64_t{1} << 29, uint64_t{1} << 32}) {
    v1::TableAggregation spec;
    spec.set_is_grouped(true);
    spec.mutable_partition()->set_to(to);
    auto& measure = *spec.add_measures();
    measure.set_function(measure.DISTINCT);
    measure.set_step(add_step(spec, "tag", v1::Step::TEXT));
    std::istringstream texts(rows_of(spec)[0][0]);
    std::set<std::string> hashes;
    for (std::string text; texts >> text;) hashes.insert(std::to_string(static_cast<int64_t>(murmur3_64(text))) + " ");
    measure.set_as_hashes(true);
    EXPECT_EQ(rows_of(spec)[0][0], std::accumulate(hashes.begin(), hashes.end(), std::string()));
  }
}

// Another cluster sends its own plans, and gets the shard's response as it is.
TEST_F(TableTest, NoPlanTellsTheContentOfHiddenDocuments) {
  auto fill = [](fuzz::TemporaryShard& shard, unsigned texts) {
    shard.add(0, 2400, [texts](unsigned i) {
      const std::string text = "\"t" + std::to_string(i % texts) + "x\"";
      if (i % 8 == 0) return document(5001 + i);
      if (texts > 1 && i % 8 == 1) return std::string(R"({"tag":["a","b"],"number":[1,2],"unused_tag":["a","b"]})");
      return "{\"tag\":" + text + ",\"column\":" + text + "}";
    });
  };
  fuzz::TemporaryShard few(fuzz::every_field()), many(fuzz::every_field());
  fill(few, 1);
  fill(many, 2400);
  v1::ReadRestriction role;
  role.mutable_documents()->mutable_exists()->set_field("flag");
  for (int round = 0; round < test_volume(1000, 50'000); ++round) {
    v1::ShardSearchRequest request = generator_.search();
    request.set_restriction(role.SerializeAsString());
    auto& table = *request.mutable_aggregations(0)->mutable_table();
    const uint32_t text = add_step(table, "tag", v1::Step::TEXT);
    if (round % 4 == 0) table.mutable_measures()->rbegin()->set_step(text);
    if (round % 16 == 5) add_step(table, "unused_tag", v1::Step::LONG);
    if (round % 16 == 1) table.mutable_measures()->rbegin()->set_filter(text);
    if (round % 16 == 2) *request.mutable_sort(0)->mutable_computed() = table.program();
    if (round % 16 == 3) *request.mutable_query()->mutable_computed() = table.program();
    auto answer = [&](fuzz::TemporaryShard& shard) -> std::string {
      try {
        return search(*shard->snapshot(), request.SerializeAsString(), 0, 0, nullptr);
      } catch (const Error& error) {
        return error.what();
      }
    };
    ASSERT_EQ(answer(few), answer(many)) << round;
  }
}

TEST_F(TableTest, TheNumberOfGroupsDoesNotTellThatAHiddenDocumentHasSeveralValues) {
  auto groups = [](const std::string& hidden) {
    fuzz::TemporaryShard shard(fuzz::every_field());
    for (unsigned from : {0, 30}) {
      shard.add(from, from + 30, [&](unsigned i) {
        return i % 30 == 0 ? "{\"tag\":" + hidden + "}"
                           : "{\"flag\":true,\"tag\":\"t" + std::to_string(100 + i) + "\"}";
      });
    }
    v1::ReadRestriction role;
    role.mutable_documents()->mutable_exists()->set_field("flag");
    v1::ShardSearchRequest request;
    request.set_restriction(role.SerializeAsString());
    v1::TableAggregation& table = *request.add_aggregations()->mutable_table();
    table.set_is_grouped(true);
    table.set_limit(1);
    table.add_keys()->set_step(add_step(table, "tag", v1::Step::TEXT));
    table.mutable_keys(0)->set_each_value(true);
    table.add_order();
    table.add_measures();
    v1::ShardSearchResponse response;
    EXPECT_TRUE(response.ParseFromString(search(*shard->snapshot(), request.SerializeAsString(), 0, 0, nullptr)));
    return response.aggregations(0).table().shards(0).groups();
  };
  EXPECT_EQ(groups(R"("a")"), groups(R"(["a","b"])"));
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
