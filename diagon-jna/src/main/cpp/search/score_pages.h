#pragma once

#include "query/context.h"

namespace diagon {

// A page by score has to score all hits of the earlier pages again. So a scroll ranks the hits of many pages at once,
// and a cache of 16 MiB keeps these rankings for all shards. A ranking is eight times as long as the one before, up to
// 65,536 hits. So a scroll that ends early, or loses its ranking, has wasted little.
// Pages with search_after, sorted by _score and _shard_doc, count as a scroll unless their query may depend on the
// time.
//
// Runs the query phase if the request is a later page of a scroll by score. Otherwise returns false. shard: the
// snapshot without the restrictions of a user.
bool try_page_by_score(const Snapshot& shard, const QueryContext& context, const v1::ShardSearchRequest& request,
                       uint32_t ordinal, v1::ShardSearchResponse& response);

}  // namespace diagon
