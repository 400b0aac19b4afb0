#include "aggregate/tdigest.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "suite.h"

namespace diagon {
namespace {

// A single digest is off by a few per cent at the tails. The errors of many digests must average out.
TEST(TDigestTest, ErrorsAtTheTailsAverageOut) {
  std::mt19937_64 random(42);
  std::uniform_real_distribution<double> uniform(0, 1);
  constexpr int kDigests = 20;
  double low = 0, high = 0, middle = 0;
  for (int i = 0; i < kDigests; ++i) {
    TDigest digest(100);
    for (int value = 0; value < 100'000; ++value) digest.add(uniform(random));
    low += digest.quantile(0.01) / kDigests;
    middle += digest.quantile(0.5) / kDigests;
    high += digest.quantile(0.99) / kDigests;
  }
  EXPECT_NEAR(low, 0.01, 0.00025);
  EXPECT_NEAR(middle, 0.5, 0.001);
  EXPECT_NEAR(high, 0.99, 0.00025);
}

TEST(TDigestTest, TheRankBeforeTheLastHasANumber) {
  for (int compression : {1, 10, 20, 50, 100}) {
    for (int count = 4; count <= 4096; count *= 2) {
      TDigest digest(compression);
      for (int value = 0; value < count; ++value) digest.add(value);
      EXPECT_LE(digest.quantile((count - 1.0) / count), count) << compression << " " << count;
    }
  }
}

TEST(TDigestTest, SortedAndUnsortedValuesAgree) {
  TDigest drawn(100), ordered(100);
  std::vector<double> values;
  for (int i = 0; i < 200'000; ++i) values.push_back(i / 2 * 0.5);
  for (size_t from = 0; from < values.size(); from += 50'000)
    ordered.add_ascending(std::span(values).subspan(from, 50'000));
  std::shuffle(values.begin(), values.end(), std::mt19937_64(42));
  for (double value : values) drawn.add(value);
  for (double q : {0.0, 0.001, 0.01, 0.25, 0.5, 0.75, 0.99, 0.999, 1.0}) {
    EXPECT_NEAR(ordered.quantile(q), q * 50'000, 10 + 600 * std::min(q, 1 - q)) << q;
    EXPECT_NEAR(drawn.quantile(q), q * 50'000, 10 + 600 * std::min(q, 1 - q)) << q;
  }
}

TEST(TDigestTest, SupportsARangeThatOverflowsADouble) {
  TDigest digest(10);
  for (int i = 0; i < 5000; ++i) digest.add(i % 2 == 0 ? 1.7e308 : -1.7e308);
  EXPECT_EQ(digest.quantile(0.01), -1.7e308);
  EXPECT_EQ(digest.quantile(0.99), 1.7e308);
  double last = digest.quantile(0);
  for (int percent = 1; percent <= 100; ++percent) {
    double value = digest.quantile(percent / 100.0);
    ASSERT_GE(value, last) << percent;
    last = value;
  }
  v1::PercentilesPartial partial;
  digest.write(partial);
  for (double mean : partial.means()) EXPECT_TRUE(std::isfinite(mean));
}

TEST(TDigestTest, ValuesInAnyOrderMakeTheCentroidsOfSortedOnes) {
  std::mt19937 random(test_seed());
  for (int round = 0; round < 50; ++round) {
    std::vector<double> values(1024);  // one buffer
    for (double& value : values)
      value = std::ldexp(static_cast<int>(random() % 999) - round % 2 * 500,
                         static_cast<int>(random() % 99) % (round / 2 + 1));
    TDigest unsorted(10), sorted(10);
    for (double value : values) unsorted.add(value);
    std::ranges::sort(values);
    sorted.add_ascending(values);
    for (int percent = 0; percent <= 100; ++percent)
      ASSERT_EQ(unsorted.quantile(percent / 100.0), sorted.quantile(percent / 100.0)) << round;
  }
}

}  // namespace
}  // namespace diagon
