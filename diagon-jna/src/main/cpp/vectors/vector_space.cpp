#include "vectors/vector_space.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include "base/error.h"
#include "vectors/codes.h"
#include "vectors/lanes.h"

namespace diagon {
namespace {

constexpr float kMaxFloat = std::numeric_limits<float>::max();

constexpr auto kSquaredDifference = [](auto x, auto y) { return (x - y) * (x - y); };
constexpr auto kDifference = [](auto x, auto y) { return x > y ? x - y : y - x; };

}  // namespace

VectorType VectorType::of(const v1::VectorMapping& mapping) {
  const VectorType type{mapping.dimension(), static_cast<uint32_t>(mapping.data_type()),
                        static_cast<uint32_t>(mapping.space_type()), 2 * mapping.m(), mapping.ef_construction()};
  if (!type.is_valid()) throw Error(ErrorCode::kMapperParsing, "the parameters of a knn_vector field are not valid");
  return type;
}

bool VectorType::is_valid() const noexcept {
  return dimension > 0 && dimension <= kMaxDimension && data_type <= v1::VectorMapping::BINARY &&
         space <= v1::HAMMING && is_binary() == (space == v1::HAMMING) && (!is_binary() || dimension % 8 == 0) &&
         degree > 0 && degree <= kMaxGraphDegree && ef_construction > 0;
}

std::string encode_vector(const VectorType& type, std::span<const float> values) {
  for (float value : values) {
    if (!std::isfinite(value))
      reject_argument(std::string("KNN vector values cannot be ") + (std::isnan(value) ? "NaN" : "infinity"));
  }
  if (type.space == v1::COSINESIMIL && std::ranges::all_of(values, [](float value) { return value == 0; }))
    reject_argument("zero vector is not supported when space type is [cosinesimil]");
  if (type.data_type == v1::VectorMapping::FLOAT)
    return {reinterpret_cast<const char*>(values.data()), values.size_bytes()};
  std::string bytes;
  for (float value : values) {
    if (value != std::trunc(value) || value < -128 || value > 127) {
      reject_argument(std::string("[data_type] field was set as [") + (type.is_binary() ? "binary" : "byte") +
                      "] in index mapping. But, KNN vector values are " +
                      (value != std::trunc(value) ? "floats instead of byte integers"
                                                  : "not within in the byte range [-128, 127]"));
    }
    bytes += static_cast<char>(static_cast<int8_t>(value));
  }
  return bytes;
}

void decode_vector(const VectorType& type, const char* stored, float* out) noexcept {
  if (type.data_type == v1::VectorMapping::FLOAT)
    std::memcpy(out, stored, type.bytes());
  else
    std::copy_n(reinterpret_cast<const int8_t*>(stored), type.values(), out);
}

VectorScorer::VectorScorer(const VectorType& type, std::span<const float> query)
    : type_(type), query_(query.begin(), query.end()) {
  if (query.size() != type.values()) {
    reject_argument("Query vector has invalid dimension: " + std::to_string(query.size() * (type.is_binary() ? 8 : 1)) +
                    ". Dimension should be: " + std::to_string(type.dimension));
  }
  encoded_ = encode_vector(type, query);
  query_norm_ = dot_product(query.data(), query.data(), query.size());
  if (type.data_type == v1::VectorMapping::BYTE) decoded_.resize(query.size());
}

float VectorScorer::score(const char* stored) {
  if (type_.is_binary())
    return score_at_distance(v1::HAMMING, static_cast<float>(hamming_distance(encoded_.data(), stored, type_.bytes())));
  if (!decoded_.empty()) decode_vector(type_, stored, decoded_.data());
  const float score = score_floats(decoded_.empty() ? reinterpret_cast<const float*>(stored) : decoded_.data());
  return score > 0 ? std::min(score, kMaxFloat) : 0;  // sums of huge values are infinite or NaN
}

float VectorScorer::score_floats(const float* vector) const noexcept {
  const float* query = query_.data();
  const size_t size = query_.size();
  float distance = 0;
  switch (type_.space) {
    case v1::L2: distance = sum_of(query, vector, size, kSquaredDifference); break;
    case v1::L1: distance = sum_of(query, vector, size, kDifference); break;
    case v1::LINF:
      for (size_t i = 0; i < size; ++i) distance = std::max(distance, std::abs(query[i] - vector[i]));
      break;
    case v1::INNERPRODUCT: distance = -dot_product(query, vector, size); break;
    default:
      const double norms = std::sqrt(static_cast<double>(query_norm_) * dot_product(vector, vector, size));
      return (1 + static_cast<float>(dot_product(query, vector, size) / norms)) / 2;
  }
  return score_at_distance(type_.space, distance);
}

float score_at_distance(uint32_t space, float distance) noexcept {
  if (space == v1::COSINESIMIL) return std::max((2 - distance) / 2, 0.0f);
  return distance < 0 ? 1 - distance : 1 / (1 + distance);
}

float code_distance_at(uint32_t space, float score) noexcept {
  if (!(score > 0)) return std::numeric_limits<float>::infinity();
  const float lowest = score * (1 - 1e-6f);  // before it was rounded
  if (space == v1::COSINESIMIL) return 4 - 4 * lowest;
  if (space == v1::INNERPRODUCT) return 2 * (lowest > 1 ? 1 - lowest : 1 / lowest - 1);
  return 1 / lowest - 1;
}

}  // namespace diagon
