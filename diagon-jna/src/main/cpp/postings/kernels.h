#pragma once

#include <cstdint>

#include "postings/format.h"

namespace diagon {

// The inner loops over blocks of postings and over columns. kernels() returns the implementation for the widest vectors
// of this CPU. A block of postings has kPostingsBlock values.
struct Kernels {
  // Unpacks the gaps between documents, each less 1, and adds them up: docs[i] = docs[i - 1] + value + 1. The document
  // before the first is `base`.
  void (*unpack_docs)(const uint32_t* words, uint32_t bits, uint32_t base, uint32_t* docs);
  // Sets bit i of out[0, 2) if values[i] >= least.
  void (*at_least)(const uint32_t* values, uint32_t least, uint64_t* out);
  // scores[i] = weight - weight / (1 + freqs[i] * inverses[i]). Rounds `count` up to a multiple of 16, for which the
  // arrays have room. Frequencies are less than 2^31.
  void (*score)(const uint32_t* freqs, const float* inverses, float weight, uint32_t count, float* scores);
  // Copies set bits of words[0, count) to `out`: the i-th set bit is copied if bit i of chosen[0, 2) is set. There are
  // at most kPostingsBlock set bits. This is the PDEP instruction for several words.
  void (*deposit)(const uint64_t* chosen, const uint64_t* words, uint32_t count, uint64_t* out);
  // Writes base + i for every set bit i of words[0, count), and returns their number. `docs` has room for 64 * count
  // values.
  uint32_t (*list_bits)(const uint64_t* words, uint32_t count, uint32_t base, uint32_t* docs);
  // Clears each bit i of words[0, count) unless values[i] > least.
  void (*keep_above)(const double* values, double least, uint32_t count, uint64_t* words);
  // Sets bit i of `words` if codes[i] - first <= span, in unsigned arithmetic of the width of the codes.
  void (*in_range_32)(const uint32_t* codes, uint32_t first, uint32_t span, uint32_t count, uint64_t* words);
  void (*in_range_64)(const uint64_t* codes, uint64_t first, uint64_t span, uint32_t count, uint64_t* words);
  // The inverse of deposit, like the PEXT instruction: for the i-th set bit of words[0, count), sets bit first + i of
  // `out` if the bit is also set in `chosen`. All other bits of `out` up to the end of the word after the last bit are
  // cleared. Returns the bit after the last one.
  uint32_t (*extract)(const uint64_t* chosen, const uint64_t* words, uint32_t count, uint32_t first, uint64_t* out);
  // Selects the frequencies of a block whose bits are set in chosen[0, 2), and returns their number. Each start is
  // `start` plus the sum of all frequencies before the selected one. The outputs have room for kKernelPadding more
  // values.
  uint32_t (*select_freqs)(const uint32_t* freqs, const uint64_t* chosen, uint32_t start, uint32_t* chosen_freqs,
                           uint32_t* starts);
  // Returns how many of kPostingsBlock values are less than `bound`.
  uint32_t (*count_below)(const uint32_t* values, uint32_t bound);
  // Decodes the positions of `count` documents with at most kFewPositions positions each. The deltas of document i
  // start at differences[at[i]]. Each document gets kFewPositions values: its positions plus `add`, then kNoPosition.
  // May read a few values beyond the deltas.
  void (*decode_few_positions)(const uint32_t* differences, const uint32_t* at, const uint32_t* freqs, uint32_t count,
                               uint32_t add, uint32_t* positions);
  // Intersects the positions of `count` documents, as decode_few_positions wrote them: replaces each position that is
  // more than `slop` < 2^31 away from all `others` of the same document, modulo 2^32, by kNoPosition. Sets bit i of
  // `kept` if positions[i] remains. Rounds the number of positions up to a multiple of kKernelPadding, for which the
  // arrays have room.
  void (*intersect_few_positions)(uint32_t* positions, const uint32_t* others, uint32_t count, uint32_t slop,
                                  uint64_t* kept);
  // Prefix sums: sums[i] = base + differences[0] + ... + differences[i]. Rounds `count` up to a multiple of 4.
  void (*prefix_sums)(const uint32_t* differences, uint32_t count, uint32_t base, uint32_t* sums);
  // Moves the positions that are also in `others` to the front, and returns their number. Both arrays ascend, and
  // `others` ends with kKernelPadding times kNoPosition.
  uint32_t (*intersect_positions)(uint32_t* positions, uint32_t count, const uint32_t* others);
};

const Kernels& kernels() noexcept;
// The implementation without vectors. Tests compare the others with it.
const Kernels& scalar_kernels() noexcept;

}  // namespace diagon
