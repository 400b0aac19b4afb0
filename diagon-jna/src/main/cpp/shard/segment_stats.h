#pragma once

#include "diagon/v1/shard.pb.h"
#include "segment/segment.h"

namespace diagon {

// Describes a segment of a shard or of an open searcher.
v1::SegmentStats segment_stats(const Segment& segment);

// Adds the ranges of the first date fields.
void add_time_ranges(const ShardSnapshot& snapshot, v1::EngineStats& stats);

}  // namespace diagon
