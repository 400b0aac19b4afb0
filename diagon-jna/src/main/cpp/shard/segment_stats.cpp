#include "shard/segment_stats.h"

#include <set>

#include "shard/commit.h"

namespace diagon {

v1::SegmentStats segment_stats(const Segment& segment) {
  v1::SegmentStats one;
  one.set_generation(segment_number(segment.core()->name()));
  one.set_docs(segment.live_doc_count());
  one.set_deleted_docs(segment.max_doc() - segment.live_doc_count());
  one.set_bytes(segment.core()->file().bytes().size());
  one.set_nested_docs(segment.core()->live_nested_docs(segment.live_docs(), segment.live_doc_count()));
  one.set_committed(segment.core()->committed());
  return one;
}

// The cluster state has the ranges of each uploaded shard, so they are few and short. `@timestamp` sorts before other
// names.
void add_time_ranges(const ShardSnapshot& snapshot, v1::EngineStats& stats) {
  constexpr int kMaxRanges = 2;
  constexpr size_t kMaxFieldBytes = 256;
  std::set<std::string_view> dates;
  for (const auto& [name, field] : snapshot.schema().fields()) {
    if ((field.type == v1::DATE || field.type == v1::DATE_NANOS) && field.nested == nullptr &&
        name.size() <= kMaxFieldBytes)
      dates.insert(field.name);
  }
  for (auto name = dates.begin(); name != dates.end() && stats.time_ranges_size() < kMaxRanges; ++name) {
    v1::TimeRange* range = nullptr;
    for (const Segment& segment : snapshot.segments()) {
      const Column* column = segment.column(*name);
      if (column == nullptr) continue;
      const bool is_first = range == nullptr;
      if (is_first) (range = stats.add_time_ranges())->set_field(std::string(*name));
      range->set_min(is_first ? column->min : std::min(range->min(), column->min));
      range->set_max(is_first ? column->max : std::max(range->max(), column->max));
    }
  }
}

}  // namespace diagon
