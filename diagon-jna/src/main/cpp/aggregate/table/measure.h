#pragma once

#include <memory>
#include <span>

#include "aggregate/table/shard_values.h"
#include "aggregate/table/table_writer.h"

namespace diagon {

// The state of one aggregate function for all groups of a table. Values are those of ShardValues.
class Measure {
 public:
  virtual ~Measure() = default;

  // Call after that of the program.
  virtual void begin_segment(size_t /*segment*/) {}
  // Makes room for the groups below this number. All other methods take only such groups.
  virtual void resize(uint32_t groups) = 0;
  // Adds at most kProgramRows values. groups = null: all are in group 0. A count reads no values.
  virtual void add(const uint32_t* groups, const int64_t* values, size_t count) = 0;
  // Only the two kinds of counts have one for each group. Callers may add to a count of rows.
  virtual std::span<int64_t> counts() { return {}; }
  // Group i of the other measure is groups[i] here.
  virtual void merge(Measure& other, std::span<const uint32_t> groups) = 0;
  // The memory that a partition divides.
  virtual uint64_t bytes() const noexcept = 0;
  // Writes the columns that v1::TableAggregation::Measure describes, with a row for each of these groups.
  virtual void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) = 0;
};

// Calls f(i) for each i below count, in four interleaved runs. Neighbours in sorted data update the same state, and
// each update would wait for the store of the last one.
template <typename F>
void each_interleaved(size_t count, F&& f) {
  const size_t run = count / 4;
  for (size_t i = 0; i < run; ++i) f(i), f(i + run), f(i + 2 * run), f(i + 3 * run);
  for (size_t i = 4 * run; i < count; ++i) f(i);
}

// The operands must outlive the measures.
std::unique_ptr<Measure> make_count(const AggregationContext& context);
std::unique_ptr<Measure> make_sum(const ShardValues& operand, bool of_doubles, const AggregationContext& context);
std::unique_ptr<Measure> make_extreme(const ShardValues& operand, bool is_max, const AggregationContext& context);
enum class DistinctOutput { kCount, kValues, kSortedValues, kSortedHashes, kFrequencies };
// max_group: no group has a higher number.
std::unique_ptr<Measure> make_distinct(const ShardValues& operand, uint32_t max_group, DistinctOutput output,
                                       const AggregationContext& context);

// Its values are the documents of the current batch of the program.
std::unique_ptr<Measure> make_first_rows(const v1::TableAggregation::Measure& spec, Program& program,
                                         const AggregationContext& context);

}  // namespace diagon
