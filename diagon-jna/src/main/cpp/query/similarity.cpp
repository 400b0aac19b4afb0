#include "query/similarity.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "postings/norm.h"

namespace diagon {

Bm25::Bm25(uint64_t documents, uint64_t token_count, const v1::Similarity& definition) noexcept
    : doc_count(documents),
      k1(definition.has_k1() ? definition.k1() : 1.2f),
      b(definition.has_b() ? definition.b() : 0.75f),
      scale(definition.type() == v1::Similarity::LEGACY_BM25 ? k1 + 1 : 1),
      average_length(documents == 0
                         ? 1.0f
                         : static_cast<float>(static_cast<double>(token_count) / static_cast<double>(documents))) {
  for (uint32_t i = 0; i < 256; ++i) {
    float length = static_cast<float>(decode_length(static_cast<uint8_t>(i)));
    norm_inverse[i] = 1.0f / (k1 * ((1 - b) + b * length / average_length));
  }
}

std::shared_ptr<const Bm25> Bm25::constant() {
  static const auto kConstant = [] {
    auto result = std::make_shared<Bm25>(0, 0);
    result->is_constant = true;
    // With an infinite saturation the score of a term is its weight, see score().
    result->norm_inverse.fill(std::numeric_limits<float>::infinity());
    return result;
  }();
  return kConstant;
}

float Bm25::idf(uint64_t doc_freq) const noexcept {
  if (is_constant) return 1;
  // doc_freq may exceed doc_count, because multi_match with cross_fields blends the statistics of several fields.
  auto n = static_cast<double>(std::min(doc_freq, doc_count));
  return scale * static_cast<float>(std::log(1 + (static_cast<double>(doc_count) - n + 0.5) / (n + 0.5)));
}

}  // namespace diagon
