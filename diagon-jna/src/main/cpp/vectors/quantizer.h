#pragma once

#include <span>
#include <vector>

#include "vectors/codes.h"

namespace diagon {

// Makes codes and queries of vectors that are not binary, see Codes. If a vector is so large that sums overflow, its
// estimates are infinite or NaN.

// Writes the values of a stored vector, with length 1 for cosinesimil, and pads them with zeros.
void normalize(const VectorType& type, const char* stored, std::vector<float>& out);

// Rotates a padded vector in place. The rotation is pseudo-random, and the same for all vectors of a size. It is part
// of the file format.
void rotate(std::span<float> vector) noexcept;

// Both take a vector and the center of a segment that are normalized and rotated. make_code overwrites the vector.
// `code` has room for Codes::stride_of(type) bytes.
void make_code(const VectorType& type, std::span<float> vector, std::span<const float> center, char* code) noexcept;
CodeQuery make_query(const VectorType& type, std::span<const float> vector, std::span<const float> center);

}  // namespace diagon
