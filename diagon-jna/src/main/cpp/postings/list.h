#pragma once

#include <bit>
#include <cstdint>
#include <cstring>

#include "postings/format.h"

namespace diagon {

// Where the parts of one term's postings list are in the mapped file, see postings/format.h.
struct PostingsList {
  uint32_t doc_freq = 0;
  uint64_t total_term_freq = 0;
  bool has_freqs = false;
  bool has_positions = false;  // and they were asked for

  // Only short lists: the encoded list after its statistics.
  const uint8_t* bytes = nullptr;
  const uint8_t* bytes_end = nullptr;
  uint32_t only_doc = 0;  // of a list with one document and no frequencies, which has no bytes

  // Only long lists.
  uint32_t block_count = 0;
  const uint32_t* last_docs = nullptr;
  const BlockReference* references = nullptr;
  uint32_t block_impacts = 0;  // impacts per block; 0 if the field has neither frequencies nor norms
  const Impact* impacts = nullptr;
  const Impact* group_impacts = nullptr;
  const uint32_t* first_positions = nullptr;
  const uint32_t* words = nullptr;
  const uint32_t* position_blocks = nullptr;
  const uint32_t* position_words = nullptr;

  bool is_short() const noexcept { return doc_freq < kPostingsBlock; }
  uint32_t group_count() const noexcept { return (block_count + kBlocksPerGroup - 1) / kBlocksPerGroup; }
  // Returns the number of documents in a block.
  uint32_t block_size(uint32_t block) const noexcept {
    return block + 1 == block_count ? doc_freq - block * kPostingsBlock : kPostingsBlock;
  }
  // Returns the last document before a block, or -1 for the first block.
  uint32_t base_of(uint32_t block) const noexcept { return block == 0 ? UINT32_MAX : last_docs[block - 1]; }
  const uint32_t* data_of(uint32_t block) const noexcept { return words + references[block].word; }
  const uint32_t* freq_data_of(uint32_t block) const noexcept;
  // Returns the first block at or after `from` whose last document is >= doc, or block_count. Uses exponential search,
  // because the block is mostly near.
  uint32_t find_block(uint32_t from, uint32_t doc) const noexcept;
  // Returns the first block whose last document is >= doc, or block_count. The search starts at `hint`, which may be
  // any block.
  uint32_t find_block_near(uint32_t hint, uint32_t doc) const noexcept {
    return find_block(hint < block_count && (hint == 0 || last_docs[hint - 1] < doc) ? hint : 0, doc);
  }

  // Decodes a short list into arrays with room for kPostingsBlock values. Returns where the positions begin.
  const uint8_t* unpack_short(uint32_t* docs, uint32_t* freqs) const noexcept;
  // Decodes the documents of a block. `docs` has room for kPostingsBlock values. May throw Cancelled.
  void unpack_docs(uint32_t block, uint32_t* docs) const;
  void unpack_freqs(uint32_t block, uint32_t* freqs) const noexcept;
  uint32_t freq_at(uint32_t block, uint32_t index) const noexcept;
  // Decodes a block of position deltas. `differences` has room for kPositionBlock values. May throw Cancelled.
  void unpack_positions(uint64_t block, uint32_t* differences) const;
  // For a block that is a bit set: the document of its first bit, and its words.
  uint32_t bits_from(uint32_t block) const noexcept { return (base_of(block) + 1) & ~63u; }
  uint64_t bit_word(uint32_t block, uint32_t i) const noexcept {
    uint64_t word;
    std::memcpy(&word, data_of(block) + 2 * i, sizeof(word));
    return word;
  }
  // Writes the number of documents before each word of a bit set. `ranks` has room for kMaxBitWords values.
  void rank_words(uint32_t block, uint8_t* ranks) const noexcept;

  // Sets bit doc - from of `bits` for each document of a long list in [from, to). `from` is a multiple of 64. The
  // search for the first block starts at `block`, which is then set to it.
  void into_bit_set(uint32_t& block, uint32_t from, uint32_t to, uint64_t* bits) const;
};

}  // namespace diagon
