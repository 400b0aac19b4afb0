#pragma once

#include "diagon/v1/shard.pb.h"

namespace diagon {

// Returns false if a range filter of the search excludes all documents. It needs no segment, so a search can skip a
// closed shard without a request to its bucket.
bool may_match(const v1::MayMatchRequest& request);

}  // namespace diagon
