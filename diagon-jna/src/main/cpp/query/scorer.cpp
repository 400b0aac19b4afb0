#include "query/scorer.h"

#include <algorithm>
#include <array>

#include "query/scorers/batch.h"

namespace diagon {

uint32_t Scorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  uint32_t count = 0;
  for (uint32_t doc = seek(from); doc < limit; doc = advance(doc + 1)) {
    docs[count] = doc;
    if (scores != nullptr) scores[count] = score();
    if (++count == kBatch) {
      from = doc + 1;
      return count;
    }
  }
  from = limit;
  return count;
}

uint32_t Scorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    uint32_t doc = docs[i];
    bool hit = seek(doc) == doc;
    if (occur == Occur::kShould ? false : hit == (occur == Occur::kMustNot)) continue;
    docs[kept] = doc;
    if (scores != nullptr) scores[kept] = hit && occur != Occur::kMustNot ? scores[i] + score() : scores[i];
    ++kept;
  }
  return kept;
}

void Scorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  for (uint32_t doc = seek(from); doc < to; doc = advance(doc + 1)) {
    words[(doc - from) >> 6] |= uint64_t{1} << ((doc - from) & 63);
  }
}

void Scorer::add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) {
  DIAGON_ASSERT(from % 64 == 0);
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  set_min_competitive_score(-1);
  for (uint32_t at = from; at < to;) {
    uint32_t count = next_batch(at, to, docs.data(), scores.data());
    for (uint32_t i = 0; i < count; ++i) {
      words[(docs[i] - from) >> 6] |= uint64_t{1} << ((docs[i] - from) & 63);
      sums[docs[i] - from] += scores[i];
    }
  }
}

uint32_t apply_matches(Occur occur, uint32_t* docs, double* scores, uint32_t count, const uint32_t* matches,
                       const double* match_scores, uint32_t match_count) noexcept {
  uint32_t next = 0;
  return keep_if(docs, scores, count, [&](uint32_t i) {
    const bool hit = next < match_count && matches[next] == docs[i];
    if (scores != nullptr && match_scores != nullptr && hit) scores[i] += match_scores[next];
    next += hit ? 1 : 0;
    return occur != (hit ? Occur::kMustNot : Occur::kMust);
  });
}

std::optional<float> score_of(Scorer& scorer, uint32_t doc, bool scores) {
  double score = 0;
  if (scorer.apply(Occur::kMust, &doc, scores ? &score : nullptr, 1) == 0) return std::nullopt;
  return static_cast<float>(score);
}

void add_matches(Scorer& scorer, BitSet& bits) {
  for (uint32_t from = 0; from < bits.size(); from += kBatch) {
    CancellationScope::check();
    scorer.into_bit_set(from, std::min(from + kBatch, bits.size()), bits.words() + from / 64);
  }
}

BitSet matching_docs(const Weight& weight, const SegmentReader& reader, size_t segment) {
  BitSet bits(reader.max_doc());
  if (auto scorer = weight.scorer(segment)) add_matches(*scorer, bits);
  return bits;
}

}  // namespace diagon
