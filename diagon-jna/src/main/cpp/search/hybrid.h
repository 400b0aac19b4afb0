#pragma once

#include "query/context.h"

namespace diagon {

// Runs a request with a hybrid_depth. The total and the aggregations are those of all matches. Each query of the hybrid
// query has its own hits, because only the coordinator can normalize their scores.
void search_hybrid(const QueryContext& context, const v1::ShardSearchRequest& request, uint32_t ordinal,
                   v1::ShardSearchResponse& response);

}  // namespace diagon
