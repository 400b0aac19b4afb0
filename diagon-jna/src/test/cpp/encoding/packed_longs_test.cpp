#include "encoding/packed_longs.h"

#include <gtest/gtest.h>

#include <numeric>
#include <random>

#include "suite.h"

namespace diagon {
namespace {

std::shared_ptr<const SectionFile> packed_file(const std::vector<uint64_t>& numbers) {
  SectionWriter out;
  PackedLongsWriter writer;
  for (uint64_t number : numbers) writer.add(number);
  writer.finish("n", out);
  return SectionFile::of_bytes(out.finish(), "test");
}

TEST(PackedLongsTest, RunsOfAnyWidthAndSlopeRoundTrip) {
  std::mt19937_64 random(test_seed());
  for (int round = 0; round < 300; ++round) {
    std::vector<uint64_t> numbers;
    for (unsigned runs = 1 + random() % 5; runs > 0; --runs) {
      const uint64_t base = random() >> random() % 64, step = random() % 3 == 0 ? random() >> random() % 64 : 0;
      const unsigned bits = random() % 3 == 0 ? 0 : random() % 65, shift = random() % 4 == 0 ? random() % 40 : 0;
      const uint64_t sign = random() % 2 == 0 ? 1 : UINT64_MAX, count = 1 + random() % (bits == 0 ? 6000 : 500);
      for (uint64_t i = 0; i < count; ++i)
        numbers.push_back(base + sign * step * i + ((bits == 0 ? 0 : random() >> (64 - bits)) << shift));
    }
    const auto file = packed_file(numbers);
    const PackedLongs packed(file->section("n"), numbers.size());
    PackedLongs::Cursor cursor(packed);
    std::vector<uint32_t> indexes;
    for (uint32_t i = 0; i < numbers.size(); ++i) {
      ASSERT_EQ(packed[i], numbers[i]) << i;
      ASSERT_EQ(cursor[i], numbers[i]) << i;
      if (random() % (1 + round % 40) == 0) indexes.push_back(i);
    }
    std::vector<uint64_t> gathered(indexes.size()), rest(1 + random() % numbers.size());
    packed.gather(indexes, gathered.data());
    for (size_t i = 0; i < indexes.size(); ++i) ASSERT_EQ(gathered[i], numbers[indexes[i]]);
    packed.read(numbers.size() - rest.size(), rest.size(), rest.data());
    ASSERT_TRUE(std::equal(rest.rbegin(), rest.rend(), numbers.rbegin()));

    numbers.resize(std::min<size_t>(numbers.size(), 700));
    std::ranges::sort(numbers);
    const auto sorted_file = packed_file(numbers);
    const PackedLongs sorted(sorted_file->section("n"), numbers.size(), UINT64_MAX, numbers[0]);
    for (int n = 0; n < 30; ++n) {
      const auto [from, to] = std::minmax({random() % numbers.size(), 1 + random() % numbers.size()});
      const uint64_t value = sorted[random() % numbers.size() & (n % 2 == 0 ? -kPackedBlock : ~0u)] + random() % 3 - 1;
      ASSERT_EQ(sorted.lower_bound(from, to, value),
                sorted.partition_point(from, to, [value](uint64_t each) { return each < value; }));
    }
  }
}

TEST(PackedLongsTest, AnyGuessFindsThePartitionPoint) {
  std::vector<uint64_t> numbers(40);
  std::iota(numbers.begin(), numbers.end(), 0);
  const auto file = packed_file(numbers);
  const PackedLongs packed(file->section("n"), numbers.size());
  for (uint64_t point = 0; point < 45; ++point) {
    for (uint64_t guess = 0; guess < 45; ++guess) {
      ASSERT_EQ(packed.partition_point_near(3, 40, guess, [point](uint64_t each) { return each < point; }),
                std::clamp<uint64_t>(point, 3, 40));
    }
  }
}

TEST(PackedLongsTest, NoValueExceedsTheLimit) {
  const auto file = packed_file({5, 900, 7, uint64_t{1} << 40});
  const PackedLongs packed(file->section("n"), 4, 10, 5);
  std::vector<uint64_t> values(4);
  packed.read(0, 4, values.data());
  EXPECT_EQ(values, (std::vector<uint64_t>{0, 10, 2, 10}));
  EXPECT_EQ(packed[1], 10u);
}

TEST(PackedLongsTest, ASectionOfAnotherLengthIsCorrupt) {
  const auto file = packed_file({1, 1000, 5});
  EXPECT_THROW(PackedLongs(file->section("n"), 300), Error);
}

}  // namespace
}  // namespace diagon
