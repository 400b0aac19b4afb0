#pragma once

#include "aggregate/table/group_selection.h"
#include "aggregate/table/group_table.h"
#include "aggregate/table/measures.h"

namespace diagon {

// GROUP BY of SQL for one shard: exact, over expressions, and with a response in columns. See v1::TableAggregation.
//
// groups.cpp takes the documents one by one. groups_in_bulk.cpp counts many at once, where the index shows that they
// have the same keys.
class GroupsAggregator final : public Aggregator {
 public:
  GroupsAggregator(const v1::TableAggregation& spec, const AggregationContext& context);

  void begin_segment(size_t segment) override;
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override;
  bool try_collect_window(const DocWindow& window) override;
  bool can_precompute_segment() const override;
  void precompute_segment() override;
  // A merge of unique keys would repeat all the work of a helper.
  bool can_merge() const override { return !has_unique_keys_; }
  void merge(Aggregator& other, std::span<const uint32_t> owners) override;
  void result(uint32_t owner, v1::PartialAggregation& out) override;
  double metric(uint32_t, std::string_view) override { reject_argument("a table is no metric"); }

 private:
  // Above this size, the shard asks for partitions. It leaves room for growth and for a merge in the default budget.
  static constexpr uint64_t kMaxStateBytes = MemoryBudget::kDefaultLimit / 4;
  // Each run of equal keys costs a binary search, which takes as long as some hundred documents.
  static constexpr uint32_t kDocsPerRun = 256;

  const v1::TableAggregation::Partition& group_partition() const noexcept {
    return measures_.has_distinct() ? spec_.group_partition() : spec_.partition();
  }
  bool divides_groups() const noexcept { return omits_hashes(group_partition()); }
  // Whether the next partitions would have the same groups, and fewer distinct values.
  bool limits_only_values() const noexcept {
    return measures_.has_distinct() && (spec_.has_partition() || !spec_.has_group_partition());
  }
  bool is_expanded(size_t key) const;
  uint64_t state_bytes() const noexcept;
  bool is_full() const noexcept;
  // Decides from the rows before this document whether most rows have a group of their own, and prepares for that.
  // Keys that repeat in a long cycle mislead it, which may cost time but never asks for a partition.
  void estimate_groups(uint32_t doc);
  // Each may become a group, which has a tuple and its counts.
  uint64_t max_deferred_rows() const noexcept {
    return kMaxStateBytes / sizeof(uint64_t) / (1 + std::max(1, spec_.measures_size()));
  }
  // Looks up the deferred rows after all.
  void stop_deferring();
  // Makes a row for each combination of the values of a document.
  void expand(std::span<const uint32_t> docs);
  // Returns the documents that are not behind the group by the first `keys` of the order. No key may be expanded.
  std::span<const uint32_t> select_up_to(uint32_t group, int keys, std::span<const uint32_t> docs);
  // The values of the expanded keys are in rows_.
  void add_batch(std::span<const uint32_t> docs);
  // Moves the rows of the partition to the front of rows_, and returns their documents.
  std::span<const uint32_t> select_partition(std::span<const uint32_t> docs);
  const StepValues& key_values(size_t key);
  void find_groups(size_t rows);
  // Whether the measure lists texts that rarely repeat.
  bool lists_unique_texts(int measure) const;
  // Whether another search for hashes costs less than such texts, even if they fit.
  bool prefers_hashes();
  // Replaces the tables by an estimate of their size.
  void ask_for_partitions(uint64_t bytes, v1::ShardTables& out) const;

  // The column that decides the only key of a table that only counts. Null for any other table.
  const Column* counted_column() const;
  // The bounds of that key for these codes of the column.
  StepBounds key_bounds(CodeBounds codes);
  void add_rows(std::optional<int64_t> key, uint32_t rows);
  void count_terms(const Column& column);
  // Adds nothing if the bounds do not show the keys, or if the keys change too often.
  bool try_count_sorted(const Column& column);

  const v1::TableAggregation& spec_;
  const AggregationContext& context_;
  Program program_;
  std::vector<ShardValues> keys_;
  const uint32_t max_group_;
  FirstGroups first_groups_{spec_, max_group_, context_.snapshot};
  GroupTable table_;
  Measures measures_;
  size_t segment_ = 0;
  uint64_t matches_ = 0, skipped_ = 0;  // documents that `collect` has got, and those after the state was full
  uint64_t added_rows_ = 0;             // by add_batch
  bool has_estimate_ = false, has_unique_keys_ = false, defers_rows_ = false;
  // Of the current batch.
  std::vector<StepValues> rows_;  // by key
  std::array<uint32_t, kProgramRows> docs_, groups_;
};

}  // namespace diagon
