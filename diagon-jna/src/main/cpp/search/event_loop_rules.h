#pragma once

#include <string_view>

namespace diagon {

// An event loop serves many users, so a loop without a check there would freeze the node. These functions throw
// WorkerThreadRequired on an event loop, unless the encoded message is small and has only listed members. So a new
// member runs on a thread of its group. The compilers of queries and aggregations have such lists of kinds.
void leave_unless_simple_search(std::string_view shard_search_request);
void leave_unless_simple_fetch(std::string_view fetch_spec);

}  // namespace diagon
