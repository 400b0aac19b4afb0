#pragma once

#include "aggregate/aggregator.h"

namespace diagon {

// The top_hits aggregation, for ShardAggregator.
std::unique_ptr<Aggregator> make_top_hits(const v1::Aggregation& aggregation, const AggregationContext& context);

// Whether a top_hits aggregation sorts by score, or reports it.
bool top_hits_have_scores(const v1::Aggregation& aggregation);

}  // namespace diagon
