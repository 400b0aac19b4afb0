#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <random>

#include "base/error.h"
#include "columns/column.h"
#include "columns/column_writer.h"
#include "suite.h"

namespace diagon {
namespace {

TEST(ColumnTest, ValuesOfAnyRangeRoundTripAroundDocumentsWithoutOne) {
  for (uint64_t spread : {uint64_t{0}, uint64_t{255}, uint64_t{UINT32_MAX}, uint64_t{UINT32_MAX} + 1, UINT64_MAX}) {
    for (int64_t base : {INT64_MIN, int64_t{-5}}) {
      const auto top = static_cast<int64_t>(static_cast<uint64_t>(base) + spread);
      const ColumnInMemory stored(Column::Kind::kLong, {{0, top}, {2, base}}, {}, 4);
      const Column& column = *stored.column;
      EXPECT_FALSE(column.multi_valued());
      EXPECT_EQ(column.docs_with_value, 2u);
      EXPECT_TRUE(column.has_value(0) && column.has_value(2));
      EXPECT_FALSE(column.has_value(1) || column.has_value(3));
      EXPECT_EQ(column.value_at(0), top);
      EXPECT_EQ(column.value_at(2), base);
    }
  }
}

TEST(ColumnTest, ValuesOfADocumentAreSorted) {
  std::mt19937 random(test_seed(3));
  std::vector<DocValue> all;
  std::vector<std::vector<int64_t>> model(1000);
  for (uint32_t doc = 0; doc < model.size(); ++doc) {
    for (unsigned i = 0; i < random() % 4; ++i) {
      model[doc].push_back(static_cast<int64_t>(random()) - 2'000'000'000);
      all.push_back({doc, model[doc].back()});
    }
    std::sort(model[doc].begin(), model[doc].end());
  }
  const ColumnInMemory stored(Column::Kind::kLong, all, {}, 1000);
  ASSERT_TRUE(stored.column->multi_valued());
  ColumnCursor cursor(*stored.column);
  for (uint32_t doc = 0; doc < model.size(); ++doc) {
    std::vector<int64_t> values;
    cursor.each_value(doc, [&](int64_t value) { values.push_back(value); });
    EXPECT_EQ(values, model[doc]);
  }
}

TEST(ColumnTest, RunsAreWrittenLikeSingleValues) {
  std::mt19937 random(test_seed());
  for (int round = 0; round < 200; ++round) {
    SectionWriter of_runs, of_values;
    ColumnWriter runs(Column::Kind::kOrdinal, false, of_runs), singles(Column::Kind::kOrdinal, false, of_values);
    uint32_t doc = 0;
    for (unsigned count = 1 + random() % 4; count > 0; --count) {
      doc += random() % 3 == 0 ? 32 * (random() % 9) : 0;
      std::vector<int64_t> values(random() % 2 == 0 ? 256 : random() % 700);
      const unsigned spread = random() % 2 == 0 ? 1 : 1000;
      for (int64_t& value : values) value = doc + random() % spread;
      if (random() % 2 == 0) std::ranges::sort(values);
      runs.add_run(doc, values);
      for (int64_t value : values) singles.add(doc++, value);
    }
    runs.finish("", doc + round % 2);
    singles.finish("", doc + round % 2);
    ASSERT_TRUE(of_runs.finish() == of_values.finish()) << "round " << round;
  }
}

TEST(ColumnTest, UnsignedValuesAreOrderedAsUnsigned) {
  const ColumnInMemory stored(Column::Kind::kUnsigned, {{0, -1}, {0, 1}}, {}, 1);
  EXPECT_EQ(stored.column->min, 1);
  EXPECT_EQ(stored.column->max, -1);
  EXPECT_EQ(stored.column->value_at(0), 1);
  EXPECT_EQ(stored.column->value_at(1), -1);
}

TEST(ColumnTest, OrdinalsMapToTermsAndAreDistinctInADocument) {
  const std::string_view terms[] = {"ant", "bee", "cow"};
  const ColumnInMemory stored(Column::Kind::kOrdinal, {{0, 2}, {0, 0}, {0, 2}, {1, 1}, {2, 0}}, terms, 3);
  const Column& column = *stored.column;
  EXPECT_EQ(column.value_count, 4u);
  EXPECT_EQ(column.term(column.value_at(1)), "cow");
  EXPECT_EQ(column.terms.doc_freqs()[0], 2u);
}

TEST(ColumnTest, AColumnStoresTheSumOfItsNumbers) {
  auto sum = [](Column::Kind kind, int64_t value, uint32_t count) {
    std::vector<DocValue> values;
    for (uint32_t doc = 0; doc < count; ++doc) values.push_back({doc, value});
    return ColumnInMemory(kind, values, {}, count + 5).column->sum;
  };
  EXPECT_EQ(sum(Column::Kind::kLong, INT64_MAX, 4), 4 * 9223372036854775807.0);
  EXPECT_EQ(sum(Column::Kind::kUnsigned, -1, 2), 2 * 18446744073709551615.0);
  EXPECT_EQ(sum(Column::Kind::kDouble, to_sortable(0.1), 10), 1.0);
}

TEST(ColumnTest, SortableDoublesKeepTheirOrder) {
  std::vector<double> values = {
      -std::numeric_limits<double>::infinity(), -1e300, -1, -5e-324, -0.0, 0.0, 5e-324, 1, 1e300,
      std::numeric_limits<double>::infinity()};
  for (size_t i = 0; i < values.size(); ++i) {
    EXPECT_EQ(from_sortable(to_sortable(values[i])), values[i]);
    if (i > 0) {
      EXPECT_LT(to_sortable(values[i - 1]), to_sortable(values[i]));
    }
  }
  EXPECT_GT(to_sortable(std::nan("")), to_sortable(values.back()));
}

}  // namespace
}  // namespace diagon
