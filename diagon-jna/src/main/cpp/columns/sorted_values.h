#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "encoding/packed_longs.h"

namespace diagon {

// The codes of a numeric column in ascending order, which is also the order of the values. The number of
// values in a range or bucket is the difference of two places, without looking at any document.
class SortedValues {
 public:
  explicit SortedValues(const PackedLongs& sorted) : codes(sorted) {}

  // Returns the first place at or after `from` for which the predicate is false. The predicate must be true up to some
  // place, and false from there on. Fast if the result is about `step` places away.
  template <typename Holds>
  uint64_t skip_while(uint64_t from, uint64_t step, Holds&& holds) const {
    return codes.partition_point_near(from, codes.size(), from + step, holds);
  }
  // Returns the places [first, second) of the codes in [least, greatest].
  std::pair<uint64_t, uint64_t> places_of(uint64_t least, uint64_t greatest) const;

  const PackedLongs codes;
};

// Sorts in linear time.
void sort_codes(std::vector<uint64_t>& codes);
// The same by the upper 32 bits. Equal ones keep their order.
void sort_by_upper_half(std::vector<uint64_t>& codes);

// Sorts values with their documents in runs, keeps these in a spool, and merges them at the end.
class SortedValuesWriter {
 public:
  // A run needs 36 bytes of memory for each of its values while it is written, and 12 KiB while it is merged.
  explicit SortedValuesWriter(SectionWriter& out, size_t run_size = 1 << 20)
      : out_(out), run_size_(run_size), runs_(out.spool()) {}

  void add(uint64_t value, uint32_t doc) {
    if (pending_.size() == run_size_) end_run();
    pending_.push_back({value, doc});
  }
  // Equal values keep their order. `docs` may be null.
  void finish(PackedLongsWriter& values, PackedLongsWriter* docs);

 private:
  struct [[gnu::packed]] Entry {
    uint64_t value;
    uint32_t doc;
  };

  void sort_pending();
  void end_run();

  const SectionWriter& out_;
  const size_t run_size_;
  std::vector<Entry> pending_;
  Spool runs_;
};

}  // namespace diagon
