#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "diagon/v1/mapping.pb.h"

namespace diagon {

inline constexpr uint32_t kMaxDimension = 16'000;
inline constexpr uint32_t kMaxGraphDegree = 1024;

// The kind of vectors in a field, and the parameters of their graph. Segments store it as it is.
struct VectorType {
  uint32_t dimension = 0;
  uint32_t data_type = v1::VectorMapping::FLOAT;
  uint32_t space = v1::L2;
  uint32_t degree = 0;  // the maximum number of neighbors
  uint32_t ef_construction = 0;

  // Fails with kMapperParsing if the mapping is not valid.
  static VectorType of(const v1::VectorMapping& mapping);
  bool is_valid() const noexcept;
  bool is_binary() const noexcept { return data_type == v1::VectorMapping::BINARY; }
  // Whether codes estimate the distances of this space. Otherwise, a search scores all vectors.
  bool has_codes() const noexcept { return space != v1::L1 && space != v1::LINF; }
  // The number of values of a vector in JSON.
  uint32_t values() const noexcept { return is_binary() ? dimension / 8 : dimension; }
  uint32_t bytes() const noexcept { return values() * (data_type == v1::VectorMapping::FLOAT ? 4 : 1); }
  bool operator==(const VectorType&) const = default;
};

// Returns the vector as segments store it. Fails with kIllegalArgument if the type has no such values. The caller
// checks their number.
std::string encode_vector(const VectorType& type, std::span<const float> values);
// The reverse. `out` has room for type.values().
void decode_vector(const VectorType& type, const char* stored, float* out) noexcept;

// Computes the exact scores of stored vectors. The order of all operations is fixed, so all CPUs give the same bits.
// Not thread-safe.
class VectorScorer {
 public:
  // Fails with kIllegalArgument if the query is not a vector of the type.
  VectorScorer(const VectorType& type, std::span<const float> query);

  // Finite and not negative.
  float score(const char* stored);
  const std::string& query() const noexcept { return encoded_; }

 private:
  float score_floats(const float* vector) const noexcept;

  VectorType type_;
  std::string encoded_;
  std::vector<float> query_, decoded_;
  float query_norm_ = 0;
};

// The score at a distance as the max_distance of a query gives it. For innerproduct, that is the negative product.
float score_at_distance(uint32_t space, float distance) noexcept;
// The greatest distance that a vector with at least this score can have, in the unit of CodeQuery.
float code_distance_at(uint32_t space, float score) noexcept;

}  // namespace diagon
