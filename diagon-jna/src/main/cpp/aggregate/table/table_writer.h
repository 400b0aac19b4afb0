#pragma once

#include <cstdint>
#include <vector>

#include "aggregate/aggregator.h"
#include "encoding/term_dictionary.h"

namespace diagon {

// Collects one column of a response; see v1::TableColumn for its three parts.
struct TableColumn {
  std::vector<int64_t> values, nulls, ends;

  void add(int64_t value) { values.push_back(value); }
  void add_null() {
    nulls.resize(values.size());
    nulls.push_back(1);
    values.push_back(0);
  }
  // Makes a row of all values since the last call.
  void end_list() { ends.push_back(std::ssize(values)); }
};

// Replaces each ordinal by the hash of its text, which is that of ShardValues.
void replace_by_hashes(std::vector<int64_t>& ordinals, const TermDictionary& terms);

// Writes the columns of a response, and counts its size as TableAggregation.max_bytes does. Above that limit it only
// estimates the size.
class TableWriter {
 public:
  // counts_packed: see TableAggregation.is_sorted.
  TableWriter(uint64_t max_bytes, const AggregationContext& context, bool counts_packed = false)
      : max_bytes_(max_bytes), context_(context), counts_packed_(counts_packed) {}

  // terms: has the values as its ordinals; null: they are numbers.
  void write(TableColumn column, const TermDictionary* terms, v1::Table& table);
  // Whether a column of so many values may fit. If not, it counts as written.
  bool admit(uint64_t values);
  uint64_t bytes() const noexcept { return bytes_; }
  bool is_full() const noexcept { return max_bytes_ != 0 && bytes_ > max_bytes_; }

 private:
  void write_texts(TableColumn& column, const TermDictionary& terms, v1::TableColumn& out);

  const uint64_t max_bytes_;
  const AggregationContext& context_;
  const bool counts_packed_;
  uint64_t bytes_ = 0;
};

}  // namespace diagon
