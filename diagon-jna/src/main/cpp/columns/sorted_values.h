#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "encoding/packed_longs.h"

namespace diagon {

// The codes of a single-valued numeric column in ascending order, which is also the order of the values. The number of
// documents in a range or bucket is the difference of two places, without looking at any document.
class SortedValues {
 public:
  explicit SortedValues(const PackedLongs& sorted) : codes(sorted) {}

  // Returns the first place at or after `from` for which the predicate is false. The predicate must be true up to some
  // place, and false from there on. Fast if the result is about `step` places away.
  template <typename Holds>
  uint64_t skip_while(uint64_t from, uint64_t step, Holds&& holds) const {
    return codes.partition_point_near(from, codes.size(), from + step, holds);
  }
  // Returns the number of codes that are at most `code`.
  uint64_t count_up_to(uint64_t code) const {
    return codes.partition_point(0, codes.size(), [code](uint64_t each) { return each <= code; });
  }

  const PackedLongs codes;
};

// Sorts in linear time.
void sort_codes(std::vector<uint64_t>& codes);

// Sorts values in runs, keeps these packed in memory, and merges them at the end.
class SortedValuesWriter {
 public:
  // A run needs 16 bytes for each of its values while it is sorted.
  explicit SortedValuesWriter(size_t run_size = 2 << 20) : run_size_(run_size) {}

  void add(uint64_t value) {
    pending_.push_back(value);
    if (pending_.size() == run_size_) end_run();
  }
  void finish(std::string_view name, SectionWriter& out);

 private:
  void end_run();

  const size_t run_size_;
  std::vector<uint64_t> pending_;
  std::vector<std::shared_ptr<const SectionFile>> files_;
  std::vector<PackedLongs> runs_;
};

}  // namespace diagon
