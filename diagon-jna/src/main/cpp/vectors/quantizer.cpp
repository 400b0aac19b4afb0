#include "vectors/quantizer.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/also_avx2.h"
#include "vectors/lanes.h"

namespace diagon {
namespace {

// For normally distributed values with standard deviation 1, this step between 16 levels has the least error (Max,
// 1960), and the error has the standard deviation kLevelError.
constexpr float kStep = 0.3352f, kLevelError = 0.108f;
constexpr float kErrorDeviations = 4.5f;

typedef float Wide __attribute__((vector_size(32), aligned(4), may_alias));

// A sign for each dimension in each round of the rotation.
constexpr size_t kRounds = 3, kMaxPadded = 16 * 1024;
static_assert(kMaxDimension <= kMaxPadded);

const std::array<float, kRounds * kMaxPadded>& random_signs() {
  static const auto signs = [] {
    std::array<float, kRounds * kMaxPadded> drawn;
    uint64_t state = 1;
    for (float& sign : drawn) {
      state = state * 6364136223846793005 + 1442695040888963407;
      sign = state >> 63 == 0 ? 1 : -1;
    }
    return drawn;
  }();
  return signs;
}

// The orthonormal Walsh-Hadamard transform. The size is a power of two, at least 8.
DIAGON_ALSO_AVX2 void hadamard(float* values, size_t size) noexcept {
  const float scale = 1 / std::sqrt(static_cast<float>(size));
  for (float* at = values; at < values + size; at += 8) {
    Wide x = *reinterpret_cast<Wide*>(at);
    x = __builtin_shufflevector(x, x, 1, 0, 3, 2, 5, 4, 7, 6) + x * Wide{1, -1, 1, -1, 1, -1, 1, -1};
    x = (__builtin_shufflevector(x, x, 2, 3, 0, 1, 6, 7, 4, 5) + x * Wide{1, 1, -1, -1, 1, 1, -1, -1}) * scale;
    *reinterpret_cast<Wide*>(at) =
        __builtin_shufflevector(x, x, 4, 5, 6, 7, 0, 1, 2, 3) + x * Wide{1, 1, 1, 1, -1, -1, -1, -1};
  }
  for (size_t half = 8; half < size; half *= 2) {
    for (size_t first = 0; first < size; first += 2 * half) {
      for (size_t at = first; at < first + half; at += 8) {
        Wide &low = *reinterpret_cast<Wide*>(values + at), &high = *reinterpret_cast<Wide*>(values + at + half);
        const Wide difference = low - high;
        low += high;
        high = difference;
      }
    }
  }
}

// Writes the vector minus the center, and returns its squared length. If that is not finite, it writes zeros.
DIAGON_ALSO_AVX2 float to_residual(const float* vector, std::span<const float> center, float* residual) noexcept {
  Wide sums[4] = {};
  for (size_t first = 0; first < center.size(); first += 32) {
    for (size_t part = 0, at = first; part < 4; ++part, at += 8) {
      const Wide values = *reinterpret_cast<const Wide*>(vector + at) - *reinterpret_cast<const Wide*>(&center[at]);
      *reinterpret_cast<Wide*>(residual + at) = values;
      sums[part] += values * values;
    }
  }
  const Wide all = (sums[0] + sums[1]) + (sums[2] + sums[3]);
  const float squares = ((all[0] + all[1]) + (all[2] + all[3])) + ((all[4] + all[5]) + (all[6] + all[7]));
  if (!std::isnormal(squares)) std::fill_n(residual, center.size(), 0.0f);
  return squares;
}

}  // namespace

// A transform needs a power of two. So each round transforms the first values, then the last ones, and then mixes the
// two halves, in case these parts hardly overlap.
DIAGON_ALSO_AVX2 void rotate(std::span<float> vector) noexcept {
  const size_t size = vector.size(), part = std::bit_floor(size), half = size / 2;
  float* values = vector.data();
  for (size_t round = 0; round < kRounds; ++round) {
    const float* signs = random_signs().data() + round * kMaxPadded;
    for (size_t i = 0; i < size; ++i) values[i] *= signs[i];
    hadamard(values, part);
    if (part == size) continue;
    for (size_t i = 0; i < size; ++i) values[i] *= signs[size - 1 - i];
    hadamard(values + size - part, part);
    for (size_t i = 0; i < half; ++i) {
      const float low = values[i] * 0.70710678f, high = values[half + i] * 0.70710678f;
      values[i] = low + high, values[half + i] = low - high;
    }
  }
}

void normalize(const VectorType& type, const char* stored, std::vector<float>& out) {
  out.assign(Codes::padded(type.dimension), 0);
  decode_vector(type, stored, out.data());
  if (type.space != v1::COSINESIMIL) return;
  double squares = 0;  // a float may overflow
  for (double value : out) squares += value * value;
  const double factor = squares > 0 ? 1 / std::sqrt(squares) : 0;
  for (float& value : out) value = static_cast<float>(value * factor);
}

void make_code(const VectorType& type, std::span<float> vector, std::span<const float> center, char* code) noexcept {
  const float squares = to_residual(vector.data(), center, vector.data());
  // The standard deviation of the values is sqrt(squares / size), and a step is kStep times that.
  const float per_step =
      std::isnormal(squares) ? std::sqrt(static_cast<float>(vector.size())) / std::sqrt(squares) / kStep : 0;
  float product = 0;  // of the values and their levels
  auto level = [&](float value) {
    const auto found = static_cast<int>(std::clamp(value * per_step + 8, 0.0f, 15.0f));
    product += value * (static_cast<float>(found) - 7.5f);
    return found;
  };
  for (size_t first = 0; first < vector.size(); first += Codes::kBlockDimensions) {
    for (size_t d = first; d < first + 32; ++d) {
      const int low = level(vector[d]), high = level(vector[d + 32]);
      *code++ = static_cast<char>(low | high << 4);
    }
  }
  // With the scale squares / product, the product of the code and its own residual is exact. The plain step would
  // ignore the errors of rounding and clamping.
  const Codes::Factors factors{
      type.space == v1::INNERPRODUCT ? -2 * dot_product(vector.data(), center.data(), center.size()) : squares,
      product > 0 ? squares / product : squares};
  std::memcpy(code, &factors, sizeof(factors));
}

DIAGON_ALSO_AVX2 CodeQuery make_query(const VectorType& type, std::span<const float> vector,
                                      std::span<const float> center) {
  const bool is_product = type.space == v1::INNERPRODUCT;
  const float product = is_product ? dot_product(vector.data(), center.data(), center.size()) : 0;
  const float center_norm =  // at most
      type.space == v1::COSINESIMIL ? 1 : std::sqrt(dot_product(center.data(), center.data(), center.size()));
  alignas(32) std::array<float, kMaxPadded> buffer;
  const auto residual = std::span(buffer).first(vector.size());
  const float squares = to_residual(vector.data(), center, residual.data()), norm = std::sqrt(squares);
  int32_t largest_bits = 0;  // positive floats are ordered like their bits, and this loop is vectorized
  for (float value : residual) largest_bits = std::max(largest_bits, std::bit_cast<int32_t>(value) & INT32_MAX);
  const auto largest = std::bit_cast<float>(largest_bits);
  const float per_step = largest > 0 ? 127 / largest : 0;
  CodeQuery query;
  query.values.resize(vector.size());
  int32_t sum = 0;
  std::ranges::transform(residual, query.values.begin(), [per_step, &sum](float value) {
    // The cast truncates towards zero. The offset makes its operand positive, so this rounds to the nearest step.
    const int32_t steps = static_cast<int32_t>(value * per_step + 128.5f) - 128;
    sum += steps;
    return static_cast<int8_t>(steps);
  });
  query.sum = sum;
  query.step = largest / 127;
  query.offset = is_product ? -2 * product : squares;
  // The rotation rounds in proportion to the vectors, which may be much longer than their residuals.
  query.error_per_scale = kErrorDeviations * 2 * (norm + 1e-4f * center_norm) * kLevelError / kStep;
  query.rounding_error = 1e-5f * (norm + center_norm) * (is_product ? norm + center_norm : norm);
  return query;
}

}  // namespace diagon
