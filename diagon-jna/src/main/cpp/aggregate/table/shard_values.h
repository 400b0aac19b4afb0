#pragma once

#include "aggregate/aggregator.h"
#include "aggregate/term_hashes.h"
#include "base/hash.h"
#include "columns/global_ordinals.h"
#include "query/computed/program.h"

namespace diagon {

// Makes the values of a step comparable between segments: a text becomes its global ordinal.
class ShardValues {
 public:
  ShardValues(const Program& program, uint32_t its_step, const QueryContext& context)
      : step(program.checked(its_step)), bounds(program.bounds(step)), program_(program) {
    if (program.spec(step).type() != v1::Step::TEXT) return;
    if (!program.spec(step).field().empty()) ordinals_ = &context.snapshot.ordinals(program.spec(step).field());
    bounds.min = 0;
    bounds.max = ordinals_ == nullptr ? 0 : std::max(ordinals_->size(), 1u) - 1;
    // The bounds choose arrays, and so the order and the sizes in a response. They must not count hidden texts.
    if (context.snapshot.hides_documents()) bounds.max = UINT32_MAX;
  }

  // Null for numbers.
  const TermDictionary* terms() const noexcept { return ordinals_ == nullptr ? nullptr : &ordinals_->terms(); }
  // Call after that of the program.
  void begin_segment(size_t segment) {
    column_ = ordinals_ == nullptr ? nullptr : program_.column(step);
    map_ = column_ == nullptr ? nullptr : ordinals_->of_segment(segment);
    hashes_ = nullptr;
  }

  // These take values of the current segment.
  int64_t of(int64_t value) const noexcept { return map_ == nullptr ? value : map_[value]; }
  // The result is `values` or `buffer`, which may be the same.
  const int64_t* of(const int64_t* values, size_t count, int64_t* buffer) const noexcept {
    if (map_ == nullptr) return values;
    for (size_t i = 0; i < count; ++i) buffer[i] = map_[values[i]];
    return buffer;
  }
  // Equal values have the same hash in all shards.
  uint64_t hash(int64_t value) {
    if (column_ == nullptr) return mix_bits(static_cast<uint64_t>(value));
    if (hashes_ == nullptr) hashes_ = TermHashes::of(*column_).by_ordinal();
    return hashes_[value];
  }

  // Of a text: the hash of each global ordinal. It reads no term if the segments have kept their hashes.
  std::vector<uint64_t> all_hashes(const Snapshot& snapshot) const {
    std::vector<uint64_t> all(ordinals_->size());
    for (size_t segment = 0; segment < snapshot.segment_count(); ++segment) {
      const Column* column = snapshot.segment(segment).column(program_.spec(step).field());
      if (column == nullptr) continue;
      const uint64_t* hashes = TermHashes::of(*column).by_ordinal();
      const uint32_t* map = ordinals_->of_segment(segment);
      for (uint32_t i = 0; i < column->terms.size(); ++i) all[map == nullptr ? i : map[i]] = hashes[i];
    }
    return all;
  }

  const uint32_t step;
  StepBounds bounds;

 private:
  const Program& program_;
  const GlobalOrdinals* ordinals_ = nullptr;
  const Column* column_ = nullptr;  // only of a text
  const uint32_t* map_ = nullptr;
  const uint64_t* hashes_ = nullptr;
};

// False if the partition is not set, or has all hashes.
inline bool omits_hashes(const v1::TableAggregation::Partition& partition) noexcept {
  return partition.from() > 0 || (partition.to() > 0 && partition.to() <= UINT32_MAX);
}

// The hashes of a partition. The test has no branch, because none could be predicted.
class HashRange {
 public:
  explicit HashRange(const v1::TableAggregation::Partition& partition) noexcept
      : from_(partition.from()), size_(omits_hashes(partition) ? partition.to() - from_ : UINT64_MAX) {}

  bool contains(uint64_t hash) const noexcept { return (hash >> 32) - from_ < size_; }

 private:
  uint64_t from_, size_;
};

}  // namespace diagon
