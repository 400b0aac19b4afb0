#pragma once

#include "aggregate/aggregator.h"

namespace diagon {

// The top_hits aggregation, for ShardAggregator.
std::unique_ptr<Aggregator> make_top_hits(const v1::Aggregation& aggregation, const AggregationContext& context);

}  // namespace diagon
