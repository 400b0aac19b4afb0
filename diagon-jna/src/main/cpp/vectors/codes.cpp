#include "vectors/codes.h"

#include <algorithm>
#include <array>
#include <numeric>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

namespace diagon {
namespace {

constexpr size_t kBlockBytes = Codes::kBlockDimensions / 2;
// How many codes ahead are prefetched.
constexpr size_t kAhead = 8;

// Calls product(i, code) for each code, and prefetches the following ones.
template <typename F>
[[gnu::always_inline]] inline void for_each_code(const Codes& codes, std::span<const uint32_t> ordinals, F product) {
  for (size_t i = 0; i < std::min(kAhead, ordinals.size()); ++i) prefetch(codes.at(ordinals[i]), codes.stride);
  for (size_t i = 0; i < ordinals.size(); ++i) {
    if (i + kAhead < ordinals.size()) prefetch(codes.at(ordinals[i + kAhead]), codes.stride);
    product(i, codes.at(ordinals[i]));
  }
}

#if defined(__x86_64__)
// Highway 1.0 has no operation for the products of bytes, and with 16-bit lanes this loop has twice the instructions.
// Four codes share the loads of the query and the final sums.
[[gnu::target("avx2")]] void avx2_code_products(const int8_t* query, const Codes& codes,
                                                std::span<const uint32_t> ordinals, int32_t* out) noexcept {
  const size_t blocks = codes.stride / kBlockBytes, count = ordinals.size();
  const auto* values = reinterpret_cast<const __m256i*>(query);
  const __m256i half = _mm256_set1_epi8(15), ones = _mm256_set1_epi16(1);
  for (size_t i = 0; i < std::min(kAhead, count); ++i) prefetch(codes.at(ordinals[i]), codes.stride);
  for (size_t first = 0; first < count; first += 4) {
    if (first + kAhead < count) {
      const char* next[4];
      for (size_t i = 0; i < 4; ++i) next[i] = codes.at(ordinals[std::min(first + kAhead + i, count - 1)]);
      for (size_t at = 0; at < codes.stride; at += 64) {
        for (const char* each : next) __builtin_prefetch(each + at);
      }
      for (const char* each : next) __builtin_prefetch(each + codes.stride - 1);
    }
    const __m256i* code[4];
    // An incomplete last group repeats its last code, so no scalar loop is needed for the rest.
    for (size_t i = 0; i < 4; ++i)
      code[i] = reinterpret_cast<const __m256i*>(codes.at(ordinals[std::min(first + i, count - 1)]));
    __m256i sums[4] = {};
    for (size_t block = 0; block < blocks; ++block) {
      const __m256i low = _mm256_loadu_si256(values + 2 * block), high = _mm256_loadu_si256(values + 2 * block + 1);
      for (size_t i = 0; i < 4; ++i) {
        const __m256i levels = _mm256_loadu_si256(code[i] + block);
        // A 16-bit lane adds four products of at most 15 * 128, so it cannot overflow.
        const __m256i narrow = _mm256_add_epi16(_mm256_maddubs_epi16(levels & half, low),
                                                _mm256_maddubs_epi16(_mm256_srli_epi16(levels, 4) & half, high));
        sums[i] = _mm256_add_epi32(sums[i], _mm256_madd_epi16(narrow, ones));
      }
    }
    const __m256i all = _mm256_hadd_epi32(_mm256_hadd_epi32(sums[0], sums[1]), _mm256_hadd_epi32(sums[2], sums[3]));
    _mm_storeu_si128(reinterpret_cast<__m128i*>(out + first),
                     _mm_add_epi32(_mm256_castsi256_si128(all), _mm256_extracti128_si256(all, 1)));
  }
}
#endif

}  // namespace

uint32_t hamming_distance(const char* a, const char* b, size_t bytes) noexcept {
  int bits = 0;
  size_t at = 0;
  for (uint64_t x, y; at + 8 <= bytes; at += 8) {
    std::memcpy(&x, a + at, 8);
    std::memcpy(&y, b + at, 8);
    bits += std::popcount(x ^ y);
  }
  for (; at < bytes; ++at) bits += std::popcount(static_cast<uint8_t>(a[at] ^ b[at]));
  return static_cast<uint32_t>(bits);
}

void scalar_code_products(const int8_t* query, const Codes& codes, std::span<const uint32_t> ordinals,
                          int32_t* out) noexcept {
  for_each_code(codes, ordinals, [&](size_t i, const char* code) {
    int32_t sum = 0;
    for (size_t at = 0; at + kBlockBytes < codes.stride; at += kBlockBytes) {
      for (size_t d = 0; d < kBlockBytes; ++d) {
        const auto levels = static_cast<uint8_t>(code[at + d]);
        sum += (levels & 15) * query[2 * at + d] + (levels >> 4) * query[2 * at + kBlockBytes + d];
      }
    }
    out[i] = sum;
  });
}

void code_products(const int8_t* query, const Codes& codes, std::span<const uint32_t> ordinals, int32_t* out) noexcept {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx2")) return avx2_code_products(query, codes, ordinals, out);
#endif
  scalar_code_products(query, codes, ordinals, out);
}

void CodeQuery::assign(const Codes& codes, uint32_t ordinal) {
  const auto* __restrict code = reinterpret_cast<const uint8_t*>(codes.at(ordinal));
  if (codes.is_binary) {
    values.assign(code, code + codes.stride);
    return;
  }
  const size_t bytes = codes.stride - Codes::kFactorBytes;
  values.resize(2 * bytes);
  int8_t* __restrict out = values.data();
  for (size_t at = 0; at < bytes; at += kBlockBytes) {
    for (size_t d = 0; d < kBlockBytes; ++d) {
      // l - 7.5 is not an integer. So the values are doubled, and the step is halved.
      out[2 * at + d] = static_cast<int8_t>(2 * (code[at + d] & 15) - 15);
      out[2 * at + kBlockBytes + d] = static_cast<int8_t>(2 * (code[at + d] >> 4) - 15);
    }
  }
  sum = std::accumulate(values.begin(), values.end(), 0);
  step = codes.factors(ordinal).scale / 2;
  offset = codes.factors(ordinal).offset;
}

void CodeQuery::distances(const Codes& codes, std::span<const uint32_t> ordinals, float* __restrict out,
                          float* __restrict errors) const noexcept {
  if (codes.is_binary) {
    for_each_code(codes, ordinals, [&](size_t i, const char* code) {
      out[i] = static_cast<float>(hamming_distance(reinterpret_cast<const char*>(values.data()), code, codes.stride));
    });
    if (errors != nullptr) std::fill_n(errors, ordinals.size(), 0.0f);
    return;
  }
  std::array<int32_t, kMaxBatch> products;
  std::array<Codes::Factors, kMaxBatch> factors;  // side by side, so that the arithmetic is vectorized
  const int32_t center = 15 * sum;                // a level l stands for l - 7.5 steps
  for (size_t first = 0; first < ordinals.size(); first += products.size()) {
    const auto part = ordinals.subspan(first, std::min(products.size(), ordinals.size() - first));
    code_products(values.data(), codes, part, products.data());
    for (size_t i = 0; i < part.size(); ++i) factors[i] = codes.factors(part[i]);
    for (size_t i = 0; i < part.size(); ++i) {
      // |q - x|^2 = |q|^2 + |x|^2 - 2 q.x for the residuals. Only the product needs the levels.
      const auto twice = static_cast<float>(2 * products[i] - center);
      out[first + i] = offset + factors[i].offset - twice * (step * factors[i].scale);
    }
    for (size_t i = 0; errors != nullptr && i < part.size(); ++i)
      errors[first + i] = error_per_scale * factors[i].scale + rounding_error;
  }
}

}  // namespace diagon
