#include "aggregate/hyperloglog.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "suite.h"

namespace diagon {

TEST(HyperLogLogTest, KeepsDistinctHashesUntilTheyOutgrowTheRegisters) {
  std::mt19937_64 random(test_seed());
  for (uint32_t round = 0; round < 500; ++round) {
    const uint32_t precision = 4 + round % 7;
    std::vector<uint64_t> hashes(1 + random() % (1u << precision >> 2));  // the first stays 0, the hash of ""
    std::generate(hashes.begin() + 1, hashes.end(), std::ref(random));
    HyperLogLog sketch(precision), other(precision), dense(precision);
    dense.expect_distinct(UINT64_MAX);
    std::set<uint64_t> added;
    for (size_t i = 0; i < 2 * hashes.size(); ++i) {
      const uint64_t hash = hashes[random() % hashes.size()];
      (i % 3 == 0 ? sketch : other).add(hash);
      dense.add(hash);
      added.insert(hash);
    }
    sketch.merge(other);
    v1::CardinalityPartial found, expected;
    sketch.write(found);
    dense.write(expected);
    if (added.size() * 8 <= expected.registers().size()) {
      expected.clear_registers();
      expected.mutable_hashes()->Add(added.begin(), added.end());
    }
    ASSERT_EQ(found.SerializeAsString(), expected.SerializeAsString()) << "round " << round;
  }
}

}  // namespace diagon
