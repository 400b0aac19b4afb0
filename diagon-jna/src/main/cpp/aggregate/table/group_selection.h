#pragma once

#include "aggregate/table/group_table.h"
#include "aggregate/table/measures.h"

namespace diagon {

// Knows the first groups of a growing table, if the request has a limit and orders only by keys. A row behind all of
// them is in no group of the response, also after a merge with another table.
class FirstGroups {
 public:
  // Fails with kIllegalArgument if the order has an unknown key. The request must outlive this. max_group: no group has
  // a higher number.
  FirstGroups(const v1::TableAggregation& spec, uint32_t max_group, const Snapshot& shard);

  // False for other requests, and for so few possible groups that counting a row costs less than comparing it. Also
  // false with hidden documents: their values decide where rows are compared, and the size of the table would tell it.
  bool is_active() const noexcept { return is_active_; }
  // Returns a group that is not before the last one of the response. Empty if the table shows none yet.
  std::optional<uint32_t> bound(const GroupTable& table);

 private:
  const v1::TableAggregation& spec_;
  const bool is_active_;
  std::vector<uint32_t> first_;  // among the groups below seen_; the last in their order is at the end
  uint32_t seen_ = 0;
};

// Returns the groups that the response needs for the `limit` of the request, in any order. Sets `max_omitted_count`.
std::vector<uint32_t> select_groups(const v1::TableAggregation& spec, const GroupTable& table, Measures& measures,
                                    v1::ShardTables& out);

}  // namespace diagon
