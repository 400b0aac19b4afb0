#include "query/scorers/max_score_cache.h"

#include <algorithm>
#include <array>

#include "base/assertions.h"
#include "postings/kernels.h"
#include "postings/norm.h"

namespace diagon {
namespace {

// At high frequencies one more occurrence hardly changes the score. Above this value the exact minimum is not searched.
constexpr uint32_t kMaxExactFreq = 256;

}  // namespace

MaxScoreCache::MaxScoreCache(const PostingsList& list, bool norms, const float* norm_inverse, float weight,
                             const FeatureFunction* feature)
    : list_(list),
      norms_(norms),
      norm_inverse_(norm_inverse),
      weight_(weight),
      feature_(feature),
      blocks_(list.block_count, -1.0f) {}

void MaxScoreCache::load(const Impact* impacts, uint32_t each, uint32_t count, float* bounds) const {
  if (list_.block_impacts == 0)
    return void(std::fill_n(bounds, count, Bm25::score(weight_, 1, norm_inverse_[kNoNorm])));
  if (feature_ != nullptr) {  // the first impact is the highest
    for (uint32_t i = 0; i < count; ++i) bounds[i] = feature_->score(weight_, feature_freq(impacts[i * each]));
    return;
  }
  DIAGON_ASSERT(each % 2 == 0);
  constexpr uint32_t kAtOnce = 128;
  std::array<uint32_t, kAtOnce> freqs{};
  std::array<float, kAtOnce> norm_inverses{}, scores;
  for (uint32_t at = 0, fit = kAtOnce / each; at < count; at += fit) {
    uint32_t n = std::min(count - at, fit);
    for (uint32_t i = 0; i < n * each; ++i) {
      const Impact& impact = impacts[at * each + i];
      freqs[i] = decode_impact_freq(impact.freq);
      norm_inverses[i] = norm_inverse_[norms_ ? impact.norm : kNoNorm];
    }
    kernels().score(freqs.data(), norm_inverses.data(), weight_, n * each, scores.data());
    for (uint32_t i = 0; i < n; ++i) {
      float most = 0;
      for (const float *pair = &scores[i * each], *end = pair + each; pair != end; pair += 2)
        most = std::max(most, std::max(pair[0], pair[1]));
      bounds[at + i] = most;
    }
  }
}

void MaxScoreCache::load_blocks(uint32_t group) {
  uint32_t first = group * kBlocksPerGroup, each = list_.block_impacts;
  load(list_.impacts + size_t{first} * each, each, std::min(kBlocksPerGroup, list_.block_count - first),
       blocks_.data() + first);
}

void MaxScoreCache::load_groups() {
  groups_.resize(list_.group_count());
  load(list_.group_impacts, kGroupImpacts, list_.group_count(), groups_.data());
}

uint32_t MaxScoreCache::next_competitive_block(uint32_t block, float min_score) {
  while (block < list_.block_count) {
    uint32_t group_end = std::min((block / kBlocksPerGroup + 1) * kBlocksPerGroup, list_.block_count);
    if (of_group(block / kBlocksPerGroup) > min_score) {
      of_block(block);
      for (; block < group_end; ++block) {
        if (blocks_[block] > min_score) return block;
      }
    }
    block = group_end;
  }
  return block;
}

float MaxScoreCache::of_range(uint32_t first, uint32_t last) {
  float best = 0;
  while (first <= last) {
    uint32_t group_end = std::min((first / kBlocksPerGroup + 1) * kBlocksPerGroup - 1, list_.block_count - 1);
    if (first % kBlocksPerGroup == 0 && last > group_end) {
      // The bound of a group may be less tight than those of its blocks, but it avoids scoring their impacts.
      best = std::max(best, of_group(first / kBlocksPerGroup));
      first = group_end + 1;
      continue;
    }
    of_block(first);
    for (uint32_t end = std::min(last, group_end); first <= end; ++first) best = std::max(best, blocks_[first]);
  }
  return best;
}

uint32_t MaxScoreCache::min_competitive_freq(uint32_t block, float min_score) const {
  if (list_.block_impacts == 0) return 1;
  const Impact* impacts = list_.impacts + size_t{block} * list_.block_impacts;
  if (feature_ != nullptr) return feature_->min_competitive_freq(weight_, min_score, feature_freq(*impacts));
  if (!(min_score > 0) || min_score >= weight_) return 1;
  // Impacts descend by frequency and norm: a posting with a higher frequency than impact i + 1 has at least the norm of
  // impact i.
  uint32_t low = 1;
  for (uint32_t i = list_.block_impacts; i-- > 0;) {
    uint32_t high = decode_impact_freq(impacts[i].freq);
    if (high < low) continue;
    float norm_inverse = norm_inverse_[norms_ ? impacts[i].norm : kNoNorm];
    auto enough = [&](uint32_t freq) {
      return Bm25::score(weight_, static_cast<float>(freq), norm_inverse) > min_score;
    };
    // BM25 solved for the frequency. Rounding makes it inexact, so the real score corrects it below. A result that is
    // too low only scores more postings; one that is too high would lose hits.
    float about = min_score / ((weight_ - min_score) * norm_inverse);
    if (about >= kMaxExactFreq) {
      if (enough(high)) return std::max(low, kMaxExactFreq / 2);
    } else if (about <= static_cast<float>(high) + 1) {
      uint32_t freq = std::clamp(static_cast<uint32_t>(about), low, high);
      while (freq < high && !enough(freq)) ++freq;
      while (freq > low && enough(freq - 1)) --freq;
      if (enough(freq)) return freq;
    }
    low = high + 1;
  }
  return 1;
}

}  // namespace diagon
