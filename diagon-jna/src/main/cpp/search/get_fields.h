#pragma once

#include "diagon/v1/write.pb.h"
#include "shard/shard.h"

namespace diagon {

// Adds the stored fields that the documents of a get ask for. It reads them from the sources in the response.
void add_stored_fields(const Shard& shard, const v1::GetRequest& request, v1::GetResponse& response);

}  // namespace diagon
