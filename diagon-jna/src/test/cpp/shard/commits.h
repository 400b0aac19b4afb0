#pragma once

#include <vector>

#include "shard/shard.h"

namespace diagon {

// Refreshes and commits. Returns the checkpoint of the commit.
inline int64_t flush(Shard& shard) {
  shard.refresh();
  return shard.commit(*shard.view());
}

// Throws kCorruptIndex unless the checksums and the content of all segments are intact.
inline void verify(const std::vector<Segment>& segments) {
  for (const Segment& segment : segments) segment.core()->verify();
}

}  // namespace diagon
