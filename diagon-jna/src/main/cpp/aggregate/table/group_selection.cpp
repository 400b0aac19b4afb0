#include "aggregate/table/group_selection.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/cancellation.h"

namespace diagon {
namespace {

// Compares two groups by the keys of the order.
struct GroupOrder {
  const v1::TableAggregation& spec;
  const GroupTable& table;

  bool operator()(uint32_t one, uint32_t other) const {
    for (const auto& order : spec.order()) {
      const auto a = table.value(one, order.key()), b = table.value(other, order.key());
      if (a != b) return (a < b) != (a && b ? order.descending() : order.nulls_last());
      CancellationScope::spend(1);
    }
    return false;
  }
};

}  // namespace

FirstGroups::FirstGroups(const v1::TableAggregation& spec, uint32_t max_group, const Snapshot& shard)
    : spec_(spec),
      is_active_(spec.limit() != 0 && !spec.has_top_measure() && !spec.order().empty() && max_group >= kProgramRows &&
                 !shard.hides_documents()) {
  for (const auto& order : spec.order()) {
    if (std::cmp_greater_equal(order.key(), spec.keys_size())) reject_argument("the order has an unknown key");
  }
}

std::optional<uint32_t> FirstGroups::bound(const GroupTable& table) {
  if (!is_active_) return std::nullopt;
  const uint32_t limit = spec_.limit();
  if (table.size() - seen_ >= limit) {  // so each group costs a constant time
    while (seen_ < table.size()) first_.push_back(seen_++);
    std::ranges::nth_element(first_, first_.begin() + (limit - 1), GroupOrder{spec_, table});
    first_.resize(limit);
  }
  return first_.empty() ? std::nullopt : std::optional(first_.back());
}

std::vector<uint32_t> select_groups(const v1::TableAggregation& spec, const GroupTable& table, Measures& measures,
                                    v1::ShardTables& out) {
  std::vector<uint32_t> groups(table.size());
  std::iota(groups.begin(), groups.end(), 0u);
  if (spec.limit() == 0 || groups.size() <= spec.limit()) return groups;
  const GroupOrder by_keys{spec, table};
  const auto counts = spec.has_top_measure() ? measures.counts(spec.top_measure()) : std::span<const int64_t>();
  if (counts.empty() || (spec.is_final() && !spec.order().empty())) {
    std::partial_sort(groups.begin(), groups.begin() + spec.limit(), groups.end(), [&](uint32_t a, uint32_t b) {
      return counts.empty() || counts[a] == counts[b] ? by_keys(a, b) : counts[a] > counts[b];
    });
    groups.resize(spec.limit());
    return groups;
  }
  // A group that all shards omit is far from the top. But if a top group is rare in one shard, the coordinator has to
  // ask for all groups. So a shard omits only rare groups, and only many. The bound is that of TPUT (Cao and Wang,
  // Efficient Top-K Query Calculation in Distributed Networks, PODC 2004).
  constexpr size_t kRareRatio = 4, kMinOmitted = 2000;
  std::vector<int64_t> top(spec.limit());
  std::ranges::partial_sort_copy(counts, top, std::greater());
  const int64_t max_omitted = spec.is_final() ? top.back() - 1 : top.back() / static_cast<int64_t>(kRareRatio);
  auto is_rare = [&](uint32_t group) { return counts[group] <= max_omitted; };
  if (max_omitted <= 0 || std::cmp_less(std::ranges::count_if(groups, is_rare), kMinOmitted)) return groups;
  std::erase_if(groups, is_rare);
  out.set_max_omitted_count(static_cast<uint64_t>(max_omitted));
  return groups;
}

}  // namespace diagon
