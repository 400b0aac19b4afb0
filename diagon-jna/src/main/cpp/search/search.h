#pragma once

#include <google/protobuf/message_lite.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "segment/segment_reader.h"

namespace diagon {

// More fields of a message, as the bytes that follow its own encoding.
using EncodedFields = std::initializer_list<std::string_view>;

// Receives the response message, which is freed after the call.
using Answer = std::function<void(const google::protobuf::MessageLite&, EncodedFields)>;

// The entry points of the engine for searches. Requests are serialized protobuf messages. All functions fail with
// Error.
//
// The query phase: ShardSearchRequest -> ShardSearchResponse. timeout_millis 0: no timeout; cancelled may be null.
void search(const Snapshot& snapshot, std::string_view request, uint32_t ordinal, int64_t timeout_millis,
            const volatile int32_t* cancelled, const Answer& answer);
// The fetch phase: FetchSpec -> ShardFetchResponse.
void fetch(const Snapshot& snapshot, std::string_view spec, const uint32_t* docs, size_t count,
           const volatile int32_t* cancelled, const Answer& answer);
// The DFS phase: ShardSearchRequest -> TermStatistics of this shard.
void statistics(const Snapshot& snapshot, std::string_view request, const Answer& answer);

// The same, with serialized responses.
std::string search(const Snapshot& snapshot, std::string_view request, uint32_t ordinal, int64_t timeout_millis,
                   const volatile int32_t* cancelled);
std::string fetch(const Snapshot& snapshot, std::string_view spec, const uint32_t* docs, size_t count);
std::string statistics(const Snapshot& snapshot, std::string_view request);

}  // namespace diagon
