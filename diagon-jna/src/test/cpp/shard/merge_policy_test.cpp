#include "shard/merge_policy.h"

#include <gtest/gtest.h>

#include <random>

#include "suite.h"

namespace diagon {
namespace {

// Applies merges to sizes alone.
struct MergedSizes {
  void apply(const MergeRange& merge) {
    uint32_t docs = 0;
    for (size_t i = merge.begin; i < merge.end; ++i) docs += segments[i].live_docs;
    segments.erase(segments.begin() + merge.begin + 1, segments.begin() + merge.end);
    segments[merge.begin] = {merge.bytes, docs, docs};
    written += merge.bytes;
    EXPECT_TRUE(merge.bytes <= limits.bytes && docs <= limits.docs);
  }
  void settle() {
    for (auto due = due_merges(segments, limits); !due.empty(); due = due_merges(segments, limits)) apply(due[0]);
  }
  uint64_t bytes() const {
    uint64_t sum = 0;
    for (const SegmentSize& segment : segments) sum += segment.bytes;
    return sum;
  }

  MergeLimits limits;
  std::vector<SegmentSize> segments;
  uint64_t written = 0;
};

TEST(MergePolicyTest, FiftyGigabytesNeedFewSegmentsAndFewRewritesAndShrinkAfterDeletes) {
  std::mt19937 random(test_seed());
  MergedSizes shard;
  while (shard.bytes() < uint64_t{50} << 30) {
    const auto docs = static_cast<uint32_t>(1 + random() % 60'000);
    shard.segments.push_back({docs * uint64_t{200}, docs, docs});
    shard.settle();
    ASSERT_LT(shard.segments.size(), 70u);
  }
  const uint64_t full = shard.bytes();
  EXPECT_LT(shard.written, 4 * full);
  for (SegmentSize& segment : shard.segments) segment.live_docs -= segment.docs / 2;
  shard.settle();
  EXPECT_LT(shard.bytes(), full / 2 * 11 / 10);
}

TEST(MergePolicyTest, AForceMergeStopsAtTheLimits) {
  for (MergeLimits limits : {MergeLimits{1000, 1000}, MergeLimits{1'000'000, 100}}) {
    MergedSizes shard{limits, std::vector<SegmentSize>(100, {100, 10, 10})};
    auto merges = forced_merges(shard.segments, 1, limits);
    std::ranges::sort(merges, std::greater{}, &MergeRange::begin);
    for (const MergeRange& merge : merges) shard.apply(merge);
    EXPECT_EQ(shard.segments.size(), 10u);
  }
}

}  // namespace
}  // namespace diagon
