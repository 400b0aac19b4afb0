#include <gtest/gtest.h>

#include <numeric>
#include <random>

#include "vectors/quantizer.h"

namespace diagon {
namespace {

const char* bytes_of(const std::vector<float>& vector) { return reinterpret_cast<const char*>(vector.data()); }

TEST(CodesTest, TheRotationKeepsLengthsAndSpreadsASingleValue) {
  for (size_t size : {64, 128, 192, 384, 1088, 1984, 16'000}) {
    for (size_t at : {size_t{0}, size / 2, size - 1}) {
      std::vector<float> vector(size);
      vector[at] = 1;
      rotate(vector);
      EXPECT_NEAR(std::inner_product(vector.begin(), vector.end(), vector.begin(), 0.0), 1, 1e-5);
      for (float value : vector) ASSERT_LT(value * value * static_cast<float>(size), 30) << size;
    }
  }
}

TEST(CodesTest, VectorInstructionsGiveTheSameProducts) {
  std::mt19937 random(1);
  for (uint32_t dimension : {64, 384, 16'000}) {
    std::string bytes(size_t{20} * (dimension / 2 + 8), '\xFF');
    std::generate(bytes.begin() + dimension, bytes.end(), std::ref(random));
    const Codes codes{bytes.data(), dimension / 2 + 8, false};
    std::vector<uint32_t> ordinals(20);
    std::iota(ordinals.rbegin(), ordinals.rend(), 0);
    for (int extreme : {0, 127, -127}) {
      std::vector<int8_t> query(dimension, static_cast<int8_t>(extreme));
      if (extreme == 0) std::ranges::generate(query, std::ref(random));
      std::vector<int32_t> fast(20), plain(20);
      code_products(query.data(), codes, ordinals, fast.data());
      scalar_code_products(query.data(), codes, ordinals, plain.data());
      EXPECT_EQ(fast, plain);
    }
  }
}

// Exact searches rely on it. Sparse vectors and few dimensions are the hard cases for the rotation.
TEST(CodesTest, EstimatesAreWithinTheirError) {
  std::mt19937 random(2);
  std::normal_distribution<float> normal;
  for (uint32_t dimension : {1, 2, 3, 10, 64, 100, 384, 1000}) {
    for (uint32_t sparseness : {1, 30}) {
      const VectorType type{dimension, v1::VectorMapping::FLOAT, v1::L2, 32, 100};
      const std::vector<float> center(Codes::padded(dimension));
      auto rotated = [&](const std::vector<float>& vector) {
        std::vector<float> values;
        normalize(type, bytes_of(vector), values);
        rotate(values);
        return values;
      };
      auto draw = [&] {
        std::vector<float> vector(dimension);
        for (float& value : vector) value = random() % sparseness == 0 ? normal(random) : 0;
        return vector;
      };
      std::string code(Codes::stride_of(type), '\0');
      const Codes codes{code.data(), Codes::stride_of(type), false};
      int outside = 0;
      for (int i = 0; i < 2000; ++i) {
        const std::vector<float> a = draw(), b = draw();
        std::vector<float> values = rotated(a);
        make_code(type, values, center, code.data());
        const CodeQuery query = make_query(type, rotated(b), center);
        float estimate, error, distance = 0;
        query.distances(codes, std::vector{0u}, &estimate, &error);
        for (uint32_t d = 0; d < dimension; ++d) distance += (a[d] - b[d]) * (a[d] - b[d]);
        outside += std::abs(estimate - distance) > error + 1e-6f * distance;
      }
      EXPECT_LE(outside, 1) << dimension << " dimensions, one value in " << sparseness;
    }
  }
}

}  // namespace
}  // namespace diagon
