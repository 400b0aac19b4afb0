#pragma once

#include <cstdint>
#include <string_view>

#include "diagon/v1/shard.pb.h"
#include "store/page_cache.h"

namespace diagon {

// Makes the first commit of a shard of a shrunk, split or cloned index. Documents keep their versions and sequence
// numbers, so those of several sources may have the same sequence number.
void combine(const v1::CombineRequest& request, const std::shared_ptr<PageCache>& cache);

// The hash by which a document is routed: MurmurHash3_x86_32 with seed 0 of the text in UTF-16LE.
int32_t routing_hash(std::string_view utf8);

}  // namespace diagon
