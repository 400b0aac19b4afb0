#pragma once

#include <cstdint>

#include "diagon/v1/aggregation.pb.h"

namespace diagon {

// How much more frequent a term is in `size` documents, of which `count` have it, than in the background. Throws
// kIllegalArgument if the background should have these documents and does not. The coordinator computes it again from
// the sums of all shards.
double significance(const v1::Significance& spec, uint64_t count, uint64_t size, uint64_t background_count,
                    uint64_t background_size);

}  // namespace diagon
