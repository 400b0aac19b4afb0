#pragma once

#include <array>
#include <cstdint>

#include "postings/format.h"

// Loops over few documents without branches that depend on them. The CPU would mispredict every second one.
namespace diagon {

// The index of the first document >= doc in a block of postings. The block must have such a document.
inline uint32_t find_in_block(const uint32_t* docs, uint32_t size, uint32_t doc) noexcept {
  size_t at = 0;
  if (size == kPostingsBlock) {
#pragma GCC unroll 7
    for (size_t half = kPostingsBlock / 2; half > 0; half /= 2) at += half & -size_t{docs[at + half - 1] < doc};
  } else {
    for (uint32_t half; (half = size / 2) > 0; size -= half) at += half & -size_t{docs[at + half - 1] < doc};
  }
  return static_cast<uint32_t>(at);
}

// The number of documents before `doc` in a block of postings.
inline uint32_t count_in_block_before(const uint32_t* docs, uint32_t size, uint32_t doc) noexcept {
  return docs[0] >= doc ? 0 : docs[size - 1] < doc ? size : find_in_block(docs, size, doc);
}

// Calls word_at(w) for each w < count <= kMaxBitWords, and then f(w, bit) for each set bit of these words.
template <typename WordAt, typename F>
void for_each_sparse_bit(uint32_t count, WordAt&& word_at, F&& f) {
  std::array<uint64_t, kMaxBitWords> words;
  std::array<uint32_t, kMaxBitWords> numbers;
  size_t filled = 0;
  for (uint32_t w = 0; w < count; ++w) {
    numbers[filled] = w;
    words[filled] = word_at(w);
    filled += words[filled] != 0;
  }
  for (size_t i = 0; i < filled;) {
    const uint64_t word = words[i], rest = word & (word - 1);
    f(numbers[i], static_cast<uint32_t>(__builtin_ctzll(word)));
    words[i] = rest;
    i += rest == 0;
  }
}

}  // namespace diagon
