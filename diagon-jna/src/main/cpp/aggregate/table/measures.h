#pragma once

#include <deque>

#include "aggregate/table/measure.h"

namespace diagon {

// Feeds the measures of a table. It leaves out nulls, the rows that a filter rejects, and the distinct values of other
// partitions. It passes each of several values of a field.
class Measures {
 public:
  Measures(const v1::TableAggregation& spec, Program& program, uint32_t max_group, const AggregationContext& context);

  // Whether all measures count all rows. Then add_rows and set_rows may replace add.
  bool only_count() const noexcept { return only_count_; }
  // If so, a partition divides the distinct values instead of the groups.
  bool has_distinct() const noexcept { return has_distinct_; }

  void begin_segment(size_t segment);
  void resize(uint32_t groups);
  // The documents are the batch of the program. groups = null: all are in group 0.
  void add(std::span<const uint32_t> docs, const uint32_t* groups);
  void add_rows(std::span<const uint32_t> groups, const uint32_t* rows);
  void set_rows(std::span<const uint32_t> by_group);
  // Adds all documents of the segment to group 0, from the metadata of the columns.
  bool can_add_segment() const;
  void add_segment(uint32_t max_doc);

  void merge(Measures& other, std::span<const uint32_t> groups);
  // The memory of the measures with distinct values, or of the others.
  uint64_t bytes(bool of_distinct) const noexcept;
  // Empty unless the measure is a count.
  std::span<const int64_t> counts(uint32_t measure);
  // of_values: for the lists of distinct values. of_groups: for the other columns.
  void write(std::span<const uint32_t> groups, TableWriter& of_values, TableWriter& of_groups, v1::Table& table);

 private:
  using Spec = v1::TableAggregation::Measure;
  struct Entry {
    const Spec& spec;
    std::optional<ShardValues> operand{};  // COUNT and FIRST have none
    std::unique_ptr<Measure> state{};

    bool is_distinct() const noexcept {
      return spec.function() == Spec::DISTINCT || spec.function() == Spec::FREQUENCIES;
    }
  };

  bool omits_values(const Entry& entry) const noexcept {
    return entry.is_distinct() && (omits_hashes(spec_.partition()) || !entry.spec.hash_filter().empty());
  }
  void add(Entry& entry, std::span<const uint32_t> docs, const uint32_t* groups);
  // Passes the first values of the buffers, which are those of the segment.
  void flush(Entry& entry, size_t count, bool has_groups);

  const v1::TableAggregation& spec_;
  Program& program_;
  std::deque<Entry> entries_;
  bool only_count_ = true, has_distinct_ = false;
  std::array<uint32_t, kProgramRows> groups_{};
  std::array<int64_t, kProgramRows> values_{};
};

}  // namespace diagon
