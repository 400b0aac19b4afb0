#pragma once

#include <functional>

#include "query/compiler.h"

namespace diagon {

// Returns the weight of a query without scores, which takes its matches from the shard's QueryCache where it can. It
// calls `create` for the plain weight, unless all segments are cached.
//
// A segment is cached once repeated searches have spent half the work of listing all matches there. So a filter that
// only tests few candidates causes no pass over the segment. The views of restricted users have no cache, but the
// document rules of their roles run on the whole shard, and use it.
WeightPtr cached_filter_weight(const Compiler& compiler, const v1::Query& query,
                               const std::function<WeightPtr()>& create);

}  // namespace diagon
