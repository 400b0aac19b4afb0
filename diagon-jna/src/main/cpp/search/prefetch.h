#pragma once

#include <functional>
#include <span>

#include "diagon/v1/search.pb.h"
#include "query/context.h"

// A request to a bucket takes tens of milliseconds, and a search needs many pages, each known only after the last.
// These functions run a phase of a search. If it lacks a page of a remote segment, they end it, load the pages of all
// segments or hits in a few rounds, and run it again. So a warm search does nothing twice.
//
// `shard` is the snapshot before any restriction. The phase clears its result when it begins.

namespace diagon {

using SearchPhase = std::function<void(const QueryContext&)>;

void query_with_prefetch(const Snapshot& shard, const QueryContext& context, const v1::ShardSearchRequest& request,
                         const SearchPhase& query);
void fetch_with_prefetch(const Snapshot& shard, const QueryContext& context, std::span<const uint32_t> docs,
                         bool with_source, const SearchPhase& fetch);

}  // namespace diagon
