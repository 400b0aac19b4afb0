#include "shard/merge_policy.h"

#include <algorithm>

namespace diagon {
namespace {

constexpr size_t kSegmentsPerMerge = 10;
// Smaller segments count as this size.
constexpr uint64_t kFloorBytes = 2 << 20;
// A level has the largest segment, and those up to the last one that has at least this share of its size.
constexpr double kLevelSpan = 0.18;
// A segment is rewritten if one document in this many is deleted. So an index takes at most 1.2 times the space of its
// live documents, and removing a document writes at most five others. Fewer bytes are not worth a merge.
constexpr uint32_t kDocsPerDeletion = 6;
constexpr uint64_t kMinReclaimedBytes = 256 << 10;
// A larger remote segment merges only for its deletions. Searches then visit more segments, but old data are not
// downloaded and uploaded again.
constexpr uint64_t kMaxRemoteBytes = 256 << 20;

// Returns the longest merge from `begin` on that the limits allow. It has at least one segment.
MergeRange longest_merge(std::span<const SegmentSize> segments, size_t begin, size_t end, const MergeLimits& limits) {
  MergeRange merge{begin, begin + 1, segments[begin].live_bytes()};
  for (uint64_t docs = segments[begin].live_docs; merge.end < end; ++merge.end) {
    const SegmentSize& next = segments[merge.end];
    if (merge.bytes + next.live_bytes() > limits.bytes || (docs += next.live_docs) > limits.docs) break;
    merge.bytes += next.live_bytes();
  }
  return merge;
}

void add_merges_by_level(std::span<const SegmentSize> segments, size_t begin, size_t end, const MergeLimits& limits,
                         std::vector<MergeRange>& merges) {
  auto size = [segments](size_t i) { return static_cast<double>(std::max(segments[i].live_bytes(), kFloorBytes)); };
  while (begin < end) {
    double largest = 0;
    for (size_t i = begin; i < end; ++i) largest = std::max(largest, size(i));
    // Segments at the floor are a level of their own, so that tiny ones do not make larger ones merge again and again.
    auto is_in_level = [&](size_t i) {
      return size(i) == largest || size(i) > std::max<double>(largest * kLevelSpan, kFloorBytes);
    };
    size_t level_end = end;
    while (!is_in_level(level_end - 1)) --level_end;
    while (begin < level_end) {
      const size_t most = std::min(begin + kSegmentsPerMerge, level_end);
      const MergeRange merge = longest_merge(segments, begin, most, limits);
      // A shorter merge waits for more segments. If a limit has ended it, it cannot grow, so it is due now.
      if (merge.end - begin == kSegmentsPerMerge || (merge.end < most && merge.end - begin > 1))
        merges.push_back(merge);
      begin = merge.end;
    }
  }
}

}  // namespace

uint64_t SegmentSize::live_bytes() const noexcept {
  return docs == 0 ? 0 : static_cast<uint64_t>(static_cast<unsigned __int128>(bytes) * live_docs / docs);
}

std::vector<MergeRange> due_merges(std::span<const SegmentSize> segments, const MergeLimits& limits) {
  std::vector<MergeRange> merges;
  // Merges take only neighbours, so an excluded segment splits the list into independent runs. A segment above half of
  // a limit is excluded, because it cannot merge with another one of its size.
  for (size_t begin = 0, end = 0; end <= segments.size(); ++end) {
    if (end < segments.size() && !segments[end].is_merging && segments[end].live_bytes() <= limits.bytes / 2 &&
        segments[end].live_docs <= limits.docs / 2 &&
        !(segments[end].is_remote && segments[end].bytes > kMaxRemoteBytes))
      continue;
    add_merges_by_level(segments, begin, end, limits, merges);
    begin = end + 1;
  }
  for (size_t i = 0; i < segments.size(); ++i) {
    const SegmentSize& segment = segments[i];
    if (!segment.is_merging && uint64_t{segment.docs - segment.live_docs} * kDocsPerDeletion >= segment.docs &&
        segment.bytes - segment.live_bytes() >= kMinReclaimedBytes &&
        std::ranges::none_of(merges, [i](const MergeRange& merge) { return merge.begin <= i && i < merge.end; }))
      merges.push_back({i, i + 1, segment.live_bytes()});
  }
  std::ranges::stable_sort(merges, {}, &MergeRange::bytes);
  return merges;
}

std::vector<MergeRange> forced_merges(std::span<const SegmentSize> segments, size_t max_segments,
                                      const MergeLimits& limits) {
  // One merge of `length` neighbours leaves exactly max_segments. The range with the fewest live bytes writes the
  // least. The limits may then split it into several merges.
  const size_t length = segments.size() > max_segments ? segments.size() - max_segments + 1 : 0;
  MergeRange cheapest{0, segments.size(), UINT64_MAX};
  for (size_t begin = 0; length != 0 && begin + length <= segments.size(); ++begin) {
    const MergeRange merge = longest_merge(segments, begin, begin + length, {UINT64_MAX, UINT64_MAX});
    if (merge.bytes < cheapest.bytes) cheapest = merge;
  }
  std::vector<MergeRange> merges;
  for (size_t begin = cheapest.begin; begin < cheapest.end;) {
    const MergeRange merge = longest_merge(segments, begin, length == 0 ? begin + 1 : cheapest.end, limits);
    if (merge.end - begin > 1 || segments[begin].live_docs < segments[begin].docs) merges.push_back(merge);
    begin = merge.end;
  }
  return merges;
}

}  // namespace diagon
