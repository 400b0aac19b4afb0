#include "columns/global_ordinals.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "columns/column.h"
#include "columns/column_writer.h"
#include "suite.h"

namespace diagon {
namespace {

ColumnInMemory store_terms(const std::set<std::string>& terms) {
  const std::vector<std::string_view> dictionary(terms.begin(), terms.end());
  std::vector<DocValue> values;
  for (uint32_t i = 0; i < dictionary.size(); ++i) values.push_back({i, i});
  return {Column::Kind::kOrdinal, values, dictionary, static_cast<uint32_t>(dictionary.size())};
}

void expect_same_terms(const GlobalOrdinals& ordinals, const std::vector<const Column*>& columns) {
  for (uint32_t ordinal = 1; ordinal < ordinals.size(); ++ordinal)
    ASSERT_LT(ordinals.terms().term(ordinal - 1), ordinals.terms().term(ordinal));
  for (size_t s = 0; s < columns.size(); ++s) {
    const uint32_t* map = ordinals.of_segment(s);
    for (uint32_t ordinal = 0; columns[s] != nullptr && ordinal < columns[s]->terms.size(); ++ordinal)
      ASSERT_EQ(ordinals.terms().term(map == nullptr ? ordinal : map[ordinal]), columns[s]->term(ordinal));
  }
}

TEST(GlobalOrdinalsTest, NumberTheTermsOfAllSegmentsInOrder) {
  std::mt19937 random(test_seed());
  for (size_t segments = 0; segments < 6; ++segments) {
    std::vector<ColumnInMemory> stored;
    std::vector<const Column*> columns;
    std::set<std::string> all;
    for (size_t s = 0; s < segments; ++s) {
      std::set<std::string> terms;
      // Many terms share their first eight bytes, and some have a zero where others end.
      for (unsigned n = random() % 80; n > 0; --n) {
        std::string term = (random() % 2 == 0 ? "a long prefix " : "") + std::to_string(random() % 100);
        if (random() % 10 == 0) term += '\0';
        terms.insert(term);
      }
      all.insert(terms.begin(), terms.end());
      stored.push_back(store_terms(terms));
      columns.push_back(stored.back().column.get());
    }
    GlobalOrdinals ordinals(columns);
    ASSERT_EQ(ordinals.size(), all.size());
    expect_same_terms(ordinals, columns);
  }
}

TEST(GlobalOrdinalsTest, FollowSegmentsThatComeAndGo) {
  std::mt19937 random(test_seed());
  RecentOrdinals recent;
  std::vector<ColumnInMemory> segments;
  for (int round = 0; round < 200; ++round) {
    if (!segments.empty() && random() % 3 == 0) segments.erase(segments.begin() + random() % segments.size());
    std::set<std::string> terms;
    for (unsigned n = random() % 30; n > 0; --n) terms.insert(std::to_string(random() % (20 + round / 10 * 10)));
    if (segments.size() < 6) segments.push_back(store_terms(terms));
    std::vector<const Column*> columns;
    for (const ColumnInMemory& segment : segments) columns.push_back(segment.column.get());
    recent.count_snapshot();
    expect_same_terms(*recent.build("f", columns), columns);
  }
}

TEST(GlobalOrdinalsTest, SegmentsWithUnchangedOrdinalsNeedNoMap) {
  ColumnInMemory all = store_terms({"a", "b", "c"}), first = store_terms({"a", "b"}), last = store_terms({"b", "c"});
  GlobalOrdinals ordinals({all.column.get(), first.column.get(), nullptr, last.column.get()});
  EXPECT_EQ(ordinals.of_segment(0), nullptr);
  EXPECT_EQ(ordinals.of_segment(1), nullptr);
  ASSERT_NE(ordinals.of_segment(3), nullptr);
  EXPECT_EQ(ordinals.of_segment(3)[0], 1u);
}

}  // namespace
}  // namespace diagon
