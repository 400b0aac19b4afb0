#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <span>

#include "diagon/v1/query.pb.h"

namespace diagon {

// A program computes this many rows at once. A few dozen steps then fit into the second-level cache.
inline constexpr uint32_t kProgramRows = 1024;

// The values of one step for a batch of documents. A double is in its sortable form, so all types compare as integers.
// A text is its ordinal in the segment. The value of a null is undefined.
struct StepValues {
  std::array<int64_t, kProgramRows> values;
  std::array<uint8_t, kProgramRows> nulls;

  bool is_true(size_t row) const noexcept { return (values[row] > 0) & (nulls[row] == 0); }
};

// Contains all values of a step. It may be wider than necessary.
struct StepBounds {
  int64_t min = INT64_MIN, max = INT64_MAX;
  bool may_be_null = true;

  bool is_constant() const noexcept { return min == max && !may_be_null; }
  uint64_t span() const noexcept { return static_cast<uint64_t>(max) - static_cast<uint64_t>(min); }
};

// Like to_sortable, but a NaN keeps its bits.
inline int64_t exact_step_value(double number) noexcept {
  const auto bits = std::bit_cast<int64_t>(number);
  return bits ^ ((bits >> 63) & INT64_MAX);
}

// -0.0 is equal to 0.0.
inline int64_t step_value(double number) noexcept { return exact_step_value(number + 0.0); }

// Returns -1 for an unknown operation.
int operand_count(v1::Step::Op op) noexcept;

// These two are for steps whose values depend only on those of their operands. Unused operands repeat the last one.

// Returns the bounds by interval arithmetic.
StepBounds bounds_of_operation(const v1::Step& step, const StepBounds& a, const StepBounds& b, const StepBounds& c);
// Returns false after an overflow. Writes the nulls only if `bounds`, which are those of the step, allow any.
bool apply_operation(const v1::Step& step, const StepBounds& bounds, const StepValues& a, const StepValues& b,
                     const StepValues& c, size_t rows, StepValues& out) noexcept;

}  // namespace diagon
