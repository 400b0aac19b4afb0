#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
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
    add_register(hash);
    return 0;
  }
  // Switches to registers now if `distinct` hashes would need more memory. Returns by how many bytes the memory grew.
  uint64_t expect_distinct(uint64_t distinct);
  // Adds the hashes of a sketch with the same precision. Returns by how many bytes the memory grew.
  uint64_t merge(const HyperLogLog& other);
  // Equal to HyperLogLog.estimate of the coordinator.
  double estimate();
  void write(v1::CardinalityPartial& out);
  // The precision, between 4 and 18, at which counts up to the threshold are close to exact.
  static uint32_t precision_for(uint32_t threshold) noexcept;

 private:
  uint64_t add_sparse(uint64_t hash);
  // Removes duplicate hashes. Switches to registers if too many remain.
  void compact();
  void to_registers();
  void add_register(uint64_t hash) noexcept {
    size_t index = hash >> (64 - precision_);
    // The bit behind the hash limits the rank if the rest of the hash is 0.
    uint64_t rest = hash << precision_ | uint64_t{1} << (precision_ - 1);
    auto rank = static_cast<char>(std::countl_zero(rest) + 1);
    if (rank > registers_[index]) registers_[index] = rank;
  }
  // The number of hashes that need as much memory as the registers.
  size_t max_hashes() const noexcept { return (size_t{1} << precision_) / sizeof(uint64_t); }

  uint32_t precision_;
  size_t distinct_ = 0;           // the first distinct_ hashes are sorted and distinct
  std::vector<uint64_t> hashes_;  // while there are few
  std::string registers_;         // afterwards
};

}  // namespace diagon
