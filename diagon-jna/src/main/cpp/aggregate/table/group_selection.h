#pragma once

#include "aggregate/table/group_table.h"
#include "aggregate/table/measures.h"

namespace diagon {

// Returns the groups that the response needs for the `limit` of the request, in any order. Sets `max_omitted_count`.
std::vector<uint32_t> select_groups(const v1::TableAggregation& spec, const GroupTable& table, Measures& measures,
                                    v1::ShardTables& out);

}  // namespace diagon
