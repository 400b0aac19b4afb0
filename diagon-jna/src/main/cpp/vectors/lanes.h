#pragma once

#include <cstddef>

namespace diagon {

// Four floats at any address, which every CPU adds with one instruction. Clang lowers the alignment only of a typedef.
typedef float Lanes __attribute__((vector_size(16), aligned(4), may_alias));

// Returns the sum of term(a[i], b[i]), in 16 lanes. The order is fixed, so all CPUs give the same bits.
template <typename Term>
float sum_of(const float* a, const float* b, size_t size, Term term) noexcept {
  Lanes sums[4] = {};
  size_t i = 0;
  for (; i + 16 <= size; i += 16) {
    for (size_t part = 0; part < 4; ++part)
      sums[part] += term(reinterpret_cast<const Lanes*>(a + i)[part], reinterpret_cast<const Lanes*>(b + i)[part]);
  }
  const Lanes all = (sums[0] + sums[1]) + (sums[2] + sums[3]);
  float sum = (all[0] + all[1]) + (all[2] + all[3]);
  for (; i < size; ++i) sum += term(a[i], b[i]);
  return sum;
}

inline float dot_product(const float* a, const float* b, size_t size) noexcept {
  return sum_of(a, b, size, [](auto x, auto y) { return x * y; });
}

}  // namespace diagon
