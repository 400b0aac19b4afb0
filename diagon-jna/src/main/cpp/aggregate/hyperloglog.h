#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <span>
#include <vector>

#include "diagon/v1/partial_aggregation.pb.h"

namespace diagon {

// HyperLogLog++ (Heule, Nunkesser, Hall, "HyperLogLog in Practice", 2013). Keeps the hashes themselves while there are
// few, so that small counts are exact.
class HyperLogLog {
 public:
  static constexpr uint32_t kMaxPrecision = 18;

  explicit HyperLogLog(uint32_t precision) : precision_(precision) {}

  // Returns by how many bytes the memory grew.
  uint64_t add(uint64_t hash) {
    if (registers_.empty()) return add_sparse(hash);
    add_register(registers_.data(), precision_, hash);
    return 0;
  }
  uint64_t add_all(std::span<const uint64_t> hashes);
  // Switches to registers now if `distinct` hashes would need more memory. Returns by how many bytes the memory grew.
  uint64_t expect_distinct(uint64_t distinct);
  // Adds the hashes of a sketch with the same precision. Returns by how many bytes the memory grew.
  uint64_t merge(const HyperLogLog& other);
  // Equal to HyperLogLog.estimate of the coordinator.
  double estimate() const;
  void write(v1::CardinalityPartial& out) const;
  // Reads the output of `write`. Fails with kIllegalArgument if it is no sketch.
  static HyperLogLog read(const v1::CardinalityPartial& in);
  uint32_t precision() const noexcept { return precision_; }
  // The precision, between 4 and 18, at which counts up to the threshold are close to exact.
  static uint32_t precision_for(uint32_t threshold) noexcept;

 private:
  uint64_t add_sparse(uint64_t hash);
  // The slot of the hash, or the free one where it belongs.
  uint64_t& slot_of(uint64_t hash) noexcept;
  std::vector<uint64_t> hashes() const;
  void to_registers();
  static void add_register(uint8_t* registers, uint32_t precision, uint64_t hash) noexcept {
    size_t index = hash >> (64 - precision);
    // The bit behind the hash limits the rank if the rest of the hash is 0.
    uint64_t rest = hash << precision | uint64_t{1} << (precision - 1);
    auto rank = static_cast<uint8_t>(std::countl_zero(rest) + 1);
    registers[index] = std::max(registers[index], rank);  // a branch would be mispredicted in small sketches
  }
  // The number of hashes that need as much memory as the registers.
  size_t max_hashes() const noexcept { return (size_t{1} << precision_) / sizeof(uint64_t); }

  uint32_t precision_;
  // While the hashes are few, a hash table has them. 0 marks its free slots.
  std::vector<uint64_t> slots_;
  bool has_zero_ = false;
  size_t distinct_ = 0;
  std::vector<uint8_t> registers_;  // afterwards
};

}  // namespace diagon
