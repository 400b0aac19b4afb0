#include "query/scorers/term_scorer.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/also_avx2.h"
#include "postings/branchless.h"
#include "postings/kernels.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

uint32_t bits_below(uint64_t word, uint32_t bit) {
  return static_cast<uint32_t>(std::popcount(word & ~(~uint64_t{0} << bit)));
}

}  // namespace

void TermScorer::score_all(const uint32_t* docs, const uint32_t* freqs, uint32_t count, Floats& scores) const {
  if (feature_ != nullptr) return feature_->score_all(weight_, freqs, count, scores.data());
  alignas(64) Floats norm_inverses;
  // The kernel reads whole vectors, and is slow for the denormal numbers that the stack may have.
  if (count % kKernelPadding != 0) std::fill_n(&norm_inverses[count - count % kKernelPadding], kKernelPadding, 0.0f);
  if (norms_ == nullptr) {
    std::fill_n(norm_inverses.begin(), count, norm_inverse_[kNoNorm]);
  } else {
#pragma GCC unroll 4
    for (size_t i = 0; i < count; ++i) norm_inverses[i] = norm_inverse_[norms_[docs[i]]];
  }
  kernels().score(freqs, norm_inverses.data(), weight_, count, scores.data());
}

inline uint32_t TermScorer::block_of(uint32_t doc) {
  if (list_.is_short()) {
    if (cursor_->block() == UINT32_MAX) cursor_->to_block(0);
    return doc > cursor_->docs()[doc_freq_ - 1] ? 1 : 0;
  }
  // Most calls want this block or the next one.
  if (block_ < list_.block_count) block_ += list_.last_docs[block_] < doc;
  if (block_ < list_.block_count && list_.last_docs[block_] < doc) block_ = list_.find_block(block_ + 1, doc);
  return block_;
}

uint32_t TermScorer::last_doc(uint32_t block) const noexcept {
  return list_.is_short() ? cursor_->docs()[doc_freq_ - 1] : list_.last_docs[block];
}

uint32_t TermScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  uint32_t block = block_of(target);
  if (cursor_->block() != block || cursor_->doc() > target) cursor_->to_block(block);
  return doc_ = cursor_->doc() == kNoMoreDocs || cursor_->doc() >= target ? cursor_->doc() : cursor_->advance(target);
}

template <typename F>
uint32_t TermScorer::for_each_block(uint32_t from, uint32_t to, F&& f) {
  for (uint32_t block = block_of(from); block < cursor_->block_count(); ++block) {
    uint32_t size = load(block);
    const uint32_t* docs = cursor_->docs();
    if (docs[0] >= to) return to;
    const uint32_t begin = count_in_block_before(docs, size, from), end = count_in_block_before(docs, size, to);
    if (begin < end && !f(begin, end)) return docs[end - 1] + 1;
    if (end < size) return to;
  }
  return kNoMoreDocs;
}

uint32_t TermScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  if (min_competitive_score_ >= 0 && scores != nullptr && !list_.is_short())
    return next_competitive_batch(from, limit, docs, scores);
  uint32_t count = 0;
  from = for_each_block(from, limit, [&](uint32_t begin, uint32_t end) {
    uint32_t n = end - begin;
    std::copy_n(cursor_->docs() + begin, n, docs + count);
    if (scores != nullptr) {
      alignas(64) Floats block_scores;
      score_all(cursor_->docs() + begin, cursor_->freqs() + begin, n, block_scores);
      std::copy_n(block_scores.begin(), n, scores + count);
    }
    count += n;
    return count + kPostingsBlock <= kBatch;
  });
  return count;
}

uint32_t TermScorer::next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  // Hits may raise the minimum competitive score, so a batch ends early. But a query around this one asks for a window,
  // rejects most hits, and has a fixed cost for each batch. With accept docs, the whole window is read at once.
  constexpr uint32_t kHitsOfWindow = 32;
  const uint32_t enough = accept_docs_ != nullptr  ? kBatch - kPostingsBlock
                          : limit - from <= kBatch ? kHitsOfWindow
                                                   : 1;
  uint32_t found = 0;
  for (uint32_t block = block_of(from);; ++block) {
    block = max_scores().next_competitive_block(block, min_competitive_score_);
    if (block == list_.block_count || list_.base_of(block) + 1 >= limit) {
      from = block == list_.block_count ? kNoMoreDocs : limit;
      return found;
    }
    // Only postings with a competitive frequency are decoded and scored. Mostly these are few.
    uint32_t size = list_.block_size(block);
    alignas(64) std::array<uint32_t, kPostingsBlock> freqs;
    list_.unpack_freqs(block, freqs.data());
    uint64_t frequent[2] = {~uint64_t{0}, ~uint64_t{0}};
    uint32_t min_competitive_freq = max_scores().min_competitive_freq(block, min_competitive_score_);
    if (min_competitive_freq > 1) kernels().at_least(freqs.data(), min_competitive_freq, frequent);
    if (size < kPostingsBlock) {
      frequent[0] &= size >= 64 ? ~uint64_t{0} : (uint64_t{1} << size) - 1;
      frequent[1] &= size <= 64 ? 0 : (uint64_t{1} << (size - 64)) - 1;
    }
    if ((frequent[0] | frequent[1]) == 0) continue;
    uint32_t count = list_competitive(block, from, limit, frequent, freqs.data(), docs + found);
    alignas(64) Floats block_scores;
    if (count != 0) score_all(docs + found, freqs.data(), count, block_scores);
    for (uint32_t i = 0, first = found; i < count; ++i) {
      docs[found] = docs[first + i];
      scores[found] = block_scores[i];
      found += block_scores[i] > min_competitive_score_;
    }
    if (list_.last_docs[block] >= limit) {
      from = limit;
      return found;
    }
    if (found < enough) continue;
    from = list_.last_docs[block] + 1;
    return found;
  }
}

DIAGON_ALSO_BMI2 uint32_t TermScorer::list_competitive(uint32_t block, uint32_t from, uint32_t limit,
                                                       const uint64_t* frequent, uint32_t* freqs, uint32_t* docs) {
  uint32_t count = 0;
  const uint64_t* const accepted = accept_docs_;
  const uint32_t accept_from = accept_from_, width = limit - std::min(from, limit);
  uint32_t bit_words = list_.references[block].bit_words;
  if (bit_words == 0) {
    load(block);
    const uint32_t* all = cursor_->docs();
    for (uint32_t half = 0; half < 2; ++half) {
      for (uint64_t bits = frequent[half]; bits != 0; bits &= bits - 1) {
        uint32_t i = half * 64 + static_cast<uint32_t>(std::countr_zero(bits));
        const uint32_t doc = docs[count] = all[i];
        freqs[count] = freqs[i];
        if (doc - from < width) count += accepted == nullptr ? 1 : accepted[(doc - accept_from) / 64] >> doc % 64 & 1;
      }
    }
    return count;
  }
  // `frequent` has a bit per posting, and the block has a bit per document. deposit converts the former to the latter,
  // so the other documents are never listed. The rank of a document's bit is the index of its frequency.
  std::array<uint64_t, kMaxBitWords> words, deposited;
  std::array<uint32_t, kMaxBitWords> ranks;
  std::memcpy(words.data(), list_.data_of(block), bit_words * sizeof(uint64_t));
  const bool are_all_frequent = (frequent[0] & frequent[1]) == UINT64_MAX;
  if (!are_all_frequent) kernels().deposit(frequent, words.data(), bit_words, deposited.data());
  const auto& chosen = are_all_frequent ? words : deposited;
  uint32_t base = list_.bits_from(block), before = 0;
  auto chosen_and_accepted = [&](uint32_t w) {
    ranks[w] = before;
    before += static_cast<uint32_t>(std::popcount(words[w]));
    const uint32_t at = base + 64 * w - accept_from;  // wraps around below accept_from
    return accepted == nullptr ? chosen[w] : at < kBatch ? chosen[w] & accepted[at / 64] : 0;
  };
  for_each_sparse_bit(bit_words, chosen_and_accepted, [&](uint32_t w, uint32_t bit) {
    const uint32_t doc = docs[count] = base + 64 * w + bit;
    freqs[count] = freqs[ranks[w] + bits_below(words[w], bit)];
    count += doc - from < width;
  });
  return count;
}

void TermScorer::read_freqs(uint32_t block, std::span<uint32_t> values) {
  if (list_.is_short() || !list_.has_freqs || list_.block_size(block) < kPostingsBlock) {
    for (uint32_t& value : values) value = list_.is_short() ? cursor_->freqs()[value] : list_.freq_at(block, value);
  } else if (constexpr size_t kReadsPerUnpack = 8; values.size() < kReadsPerUnpack) {
    const uint32_t *data = list_.freq_data_of(block), bits = list_.references[block].freq_bits;
    for (uint32_t& value : values) value = 1 + interleaved_value(data, bits, value);
  } else {
    std::array<uint32_t, kPostingsBlock> all;
    list_.unpack_freqs(block, all.data());
    for (uint32_t& value : values) value = all[value];
  }
}

DIAGON_ALSO_BMI2 uint32_t TermScorer::look_up(const uint32_t* docs, uint32_t count, uint32_t* hits, uint32_t* freqs) {
  uint32_t found = 0;
  for (uint32_t i = 0, block; i < count && (block = block_of(docs[i])) < cursor_->block_count();) {
    const uint32_t last = last_doc(block), first_hit = found;
    if (list_.is_short() || list_.references[block].bit_words == 0) {
      const uint32_t size = load(block), *all = cursor_->docs();
      for (uint32_t doc; i < count && (doc = docs[i]) <= last; ++i) {
        const uint32_t place = find_in_block(all, size, doc);
        if (freqs != nullptr) freqs[found] = place;
        hits[found] = i;
        found += all[place] == doc;
      }
    } else {  // the block is not decoded, because a lookup tests only one bit
      const uint32_t base = list_.bits_from(block), *bits = list_.data_of(block);
      DIAGON_ASSERT(docs[i] >= base);
      for (uint32_t doc; i < count && (doc = docs[i]) <= last; ++i) {
        hits[found] = i;
        found += bits[(doc - base) / 32] >> doc % 32 & 1;
      }
      if (freqs == nullptr || found == first_hit) continue;
      std::array<uint32_t, kMaxBitWords> ranks;  // the documents before each word, up to that of the last hit
      ranks[0] = 0;
      for (uint32_t w = 0, end = (docs[hits[found - 1]] - base) / 64, before = 0; w < end; ++w)
        ranks[w + 1] = before += static_cast<uint32_t>(std::popcount(list_.bit_word(block, w)));
      for (uint32_t k = first_hit; k < found; ++k) {
        const uint32_t at = docs[hits[k]] - base;
        freqs[k] = ranks[at / 64] + bits_below(list_.bit_word(block, at / 64), at % 64);
      }
    }
    if (freqs != nullptr && found != first_hit) read_freqs(block, {freqs + first_hit, freqs + found});
  }
  return found;
}

uint32_t TermScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  const bool scoring = scores != nullptr && occur != Occur::kMustNot;
  std::array<uint32_t, kBatch> hits, freqs;
  const uint32_t found = look_up(docs, count, hits.data(), scoring ? freqs.data() : nullptr);
  for (uint32_t first = 0; scoring && first < found; first += kPostingsBlock) {
    const uint32_t size = std::min(found - first, kPostingsBlock), *places = &hits[first];
    std::array<uint32_t, kPostingsBlock> hit_docs;
    alignas(64) Floats hit_scores;
    for (uint32_t k = 0; k < size; ++k) hit_docs[k] = docs[places[k]];
    score_all(hit_docs.data(), &freqs[first], size, hit_scores);
    for (uint32_t k = 0; k < size; ++k) scores[places[k]] += hit_scores[k];
  }
  if (occur == Occur::kShould || found == (occur == Occur::kMust ? count : 0)) return count;
  if (occur == Occur::kMustNot) {
    for (uint32_t k = 0; k < found; ++k) docs[hits[k]] = kNoMoreDocs;
    return keep_if(docs, scores, count, [docs](uint32_t i) { return docs[i] != kNoMoreDocs; });
  }
  for (uint32_t k = 0; k < found; ++k) {
    docs[k] = docs[hits[k]];
    if (scoring) scores[k] = scores[hits[k]];
  }
  return found;
}

void TermScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  cursor_->into_bit_set(bit_set_block_, from, to, words);
}

void TermScorer::add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) {
  DIAGON_ASSERT(from % 64 == 0);
  for_each_block(from, to, [&](uint32_t begin, uint32_t end) {
    const uint32_t* docs = cursor_->docs() + begin;
    uint32_t count = end - begin;
    alignas(64) Floats block_scores;
    score_all(docs, cursor_->freqs() + begin, count, block_scores);
#pragma GCC unroll 4
    for (size_t i = 0; i < count; ++i) sums[docs[i] - from] += block_scores[i];
    cursor_->block_into_bit_set(begin, end, from, to, words);
    return true;
  });
}

MaxScoreCache& TermScorer::max_scores() {
  if (!max_scores_) max_scores_.emplace(list_, norms_ != nullptr, norm_inverse_, weight_, feature_);
  return *max_scores_;
}

float TermScorer::short_max_score() {
  if (short_max_score_ < 0) {
    load(0);
    Floats all;
    score_all(cursor_->docs(), cursor_->freqs(), doc_freq_, all);
    short_max_score_ = *std::max_element(all.begin(), all.begin() + doc_freq_);
  }
  return short_max_score_;
}

uint32_t TermScorer::advance_shallow(uint32_t target) {
  if (list_.is_short()) {
    shallow_block_ = block_of(target);
    return shallow_block_ == 0 ? last_doc(0) : kNoMoreDocs;
  }
  shallow_block_ = list_.find_block(shallow_block_, target);
  return shallow_block_ < list_.block_count ? list_.last_docs[shallow_block_] : kNoMoreDocs;
}

float TermScorer::max_score(uint32_t to) {
  if (shallow_block_ >= cursor_->block_count()) return 0;
  if (list_.is_short()) return short_max_score();
  uint32_t last = std::min(list_.find_block(shallow_block_, to), list_.block_count - 1);
  return max_scores().of_range(shallow_block_, last);
}

}  // namespace diagon
