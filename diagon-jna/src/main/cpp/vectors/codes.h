#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

#include "vectors/vector_space.h"

namespace diagon {

// The codes of vectors estimate distances with an eighth of the bytes of floats. They are the extended codes of RaBitQ
// (Gao et al., 2024) with 4 bits. A vector is normalized for cosinesimil, padded to a multiple of 64 dimensions,
// rotated and moved by the center of its segment. After the rotation its values are close to normally distributed,
// whatever the data is, so 16 levels with equal steps fit all of them. A code consists of
//
//   blocks   32 bytes for 64 dimensions: the low halves have the first 32 levels, the high halves the others
//   offset   f32: the part of the distance that does not depend on the query
//   scale    f32: the step between levels, corrected so that the estimate has no bias
//
// Distances are squared for l2, 2 - 2 cos for cosinesimil, and -2 times the product for innerproduct. A binary vector
// is its own code, with the exact Hamming distance.
struct Codes {
  struct Factors {
    float offset, scale;
  };
  static constexpr uint32_t kBlockDimensions = 64, kFactorBytes = sizeof(Factors);

  static uint32_t padded(uint32_t dimension) noexcept {
    return (dimension + kBlockDimensions - 1) / kBlockDimensions * kBlockDimensions;
  }
  static uint32_t stride_of(const VectorType& type) noexcept {
    return type.is_binary() ? type.bytes() : padded(type.dimension) / 2 + kFactorBytes;
  }

  const char* at(uint32_t ordinal) const noexcept { return bytes + size_t{ordinal} * stride; }
  Factors factors(uint32_t ordinal) const noexcept {
    Factors found;
    std::memcpy(&found, at(ordinal) + stride - sizeof(found), sizeof(found));
    return found;
  }

  const char* bytes = nullptr;
  uint32_t stride = 0;
  bool is_binary = false;
};

uint32_t hamming_distance(const char* a, const char* b, size_t bytes) noexcept;

// Starts to read the bytes into the CPU's cache.
inline void prefetch(const char* bytes, size_t size) noexcept {
#pragma GCC unroll 4
  for (size_t at = 0; at < size; at += 64) __builtin_prefetch(bytes + at);
  __builtin_prefetch(bytes + size - 1);
}

// Writes the sum of level times query value for each of the codes. The sums are integers, so all CPUs agree on them.
// `out` has room for a multiple of 4.
void code_products(const int8_t* query, const Codes& codes, std::span<const uint32_t> ordinals, int32_t* out) noexcept;
// The same without vector instructions. Tests compare the two.
void scalar_code_products(const int8_t* query, const Codes& codes, std::span<const uint32_t> ordinals,
                          int32_t* out) noexcept;

// A vector whose distances to codes are estimated.
struct CodeQuery {
  // Distances are computed for this many codes at once, which stay in the first cache of the CPU.
  static constexpr uint32_t kMaxBatch = 96;

  // Makes it the vector that a code stands for.
  void assign(const Codes& codes, uint32_t ordinal);
  // errors: null, or gets how far each estimate is from the distance at most. That is 4.5 standard deviations, which 7
  // in a million exceed.
  void distances(const Codes& codes, std::span<const uint32_t> ordinals, float* out,
                 float* errors = nullptr) const noexcept;

  std::vector<int8_t> values;  // in multiples of `step`
  float step = 0;
  int32_t sum = 0;  // of the values
  float offset = 0;
  float error_per_scale = 0, rounding_error = 0;
};

}  // namespace diagon
