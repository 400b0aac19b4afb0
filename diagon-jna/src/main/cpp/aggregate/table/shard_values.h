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

inline bool is_in_partition(uint64_t hash, const v1::TableAggregation::Partition& partition) noexcept {
  return !omits_hashes(partition) || (hash >> 32 >= partition.from() && hash >> 32 < partition.to());
}

}  // namespace diagon
