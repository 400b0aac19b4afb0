#pragma once

#include <cstdint>
#include <utility>

namespace diagon {

// The feature level of the cluster for the write that this thread runs. A node of 1.0 may replay a write of level 1,
// so such a write accepts and indexes only the values that 1.0 does. It is a scope, because the rules are far apart:
// a write also compiles the queries of percolator fields.
class FeatureLevelScope {
 public:
  explicit FeatureLevelScope(uint32_t level) noexcept : outer_(std::exchange(level_, level)) {}
  FeatureLevelScope(const FeatureLevelScope&) = delete;
  ~FeatureLevelScope() { level_ = outer_; }

  // True outside of a write.
  static bool allows_version_1_1() noexcept { return level_ != 1; }

 private:
  static inline thread_local uint32_t level_ = 0;
  const uint32_t outer_;
};

}  // namespace diagon
