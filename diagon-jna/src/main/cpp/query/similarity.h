#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "mapping/schema.h"
#include "query/feature_function.h"

namespace diagon {

// BM25 (Robertson et al.) in float arithmetic, so that scores are those of Lucene's BM25Similarity to the last bit.
struct Bm25 {
  // Computes norm_inverse for all 256 norms. doc_count: the documents that have the field; token_count: the tokens in
  // them.
  Bm25(uint64_t doc_count, uint64_t token_count,
       const v1::Similarity& definition = v1::Similarity::default_instance()) noexcept;

  // Scores every term that matches with its weight.
  static std::shared_ptr<const Bm25> constant();

  // Inverse document frequency of a term that doc_freq documents contain. 1 if scores are constant.
  float idf(uint64_t doc_freq) const noexcept;

  static float score(float weight, float freq, float norm_inverse) noexcept {
    return weight - weight / (1.0f + freq * norm_inverse);
  }

  uint64_t doc_count;
  bool is_constant = false;
  std::array<float, 256> norm_inverse;
  std::optional<FeatureFunction> feature;  // scores the values of a rank feature instead
  float k1, b;
  float scale;  // of all scores: k1 + 1 for LegacyBM25, otherwise 1
  float average_length;
};

// The norm that documents of a field without norms are scored with.
inline constexpr uint8_t kNoNorm = 1;

}  // namespace diagon
