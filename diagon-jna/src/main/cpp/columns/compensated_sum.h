#pragma once

#include <array>
#include <cmath>
#include <cstddef>
#include <span>

namespace diagon {

// Kahan summation: a sum that compensates for rounding errors.
struct CompensatedSum {
  double value = 0;
  double lost = 0;

  void add(double x) noexcept {
    double corrected = x - lost;
    double next = value + corrected;
    lost = std::isfinite(next) ? (next - value) - corrected : 0;  // the error of an infinite sum would be NaN
    value = next;
  }
};

// Returns the sum of of(value) for all values.
template <typename F>
double sum_of_each(std::span<const double> values, F&& of) noexcept {
  // Four independent sums, because a single one would wait for each addition.
  std::array<double, 4> sums{};
  size_t i = 0;
  for (; i + 4 <= values.size(); i += 4) {
    for (size_t s = 0; s < 4; ++s) sums[s] += of(values[i + s]);
  }
  for (; i < values.size(); ++i) sums[0] += of(values[i]);
  return (sums[0] + sums[1]) + (sums[2] + sums[3]);
}

}  // namespace diagon
