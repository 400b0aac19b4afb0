#pragma once

#include "diagon/v1/shard.pb.h"

namespace diagon {

// The values that the range query of the search accepts in its date field; min > max: none. It needs no segment, so a
// node can skip shards by their time ranges.
v1::TimeRange wanted_time_range(const v1::MayMatchRequest& request);

}  // namespace diagon
