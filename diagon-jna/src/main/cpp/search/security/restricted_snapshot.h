#pragma once

#include <memory>
#include <string>

#include "diagon/v1/search.pb.h"
#include "diagon/v1/write.pb.h"
#include "segment/segment_reader.h"

namespace diagon {

class Shard;

// Returns the shard as a user with this ReadRestriction sees it; without one, the shard itself. Queries, aggregations
// and all other readers work on the result, so none of them has to know about restrictions. The shard must outlive the
// result, and must be a ShardSnapshot if there is a restriction. It keeps the views that were used last.
std::shared_ptr<const Snapshot> restrict_snapshot(const Snapshot& shard, const std::string& restriction);

// The same for a request with an alias_filter: the view has only the documents that match it too. Unlike the query of a
// restriction, the filter finds no hidden fields.
std::shared_ptr<const Snapshot> restrict_to_aliases(const Snapshot& shard, const v1::ShardSearchRequest& request);

// Answers a get that has a restriction. A hidden document is not found.
v1::GetResponse get_restricted(Shard& shard, const v1::GetRequest& request);

}  // namespace diagon
