#pragma once

#include <cstdint>

#include "encoding/packing.h"

namespace diagon {

inline constexpr uint32_t kPostingsBlock = kPackedBlock;
inline constexpr uint32_t kBlocksPerGroup = 32;
inline constexpr uint32_t kPositionBlock = kPostingsBlock;
// Readers may read this many words beyond packed values. The sections of postings end with as many zeros.
inline constexpr uint32_t kPaddingWords = 8;
// The maximum number of 64-bit words of a block that is a bit set: 50 % more than gaps of 32 bits need.
inline constexpr uint32_t kMaxBitWords = 96;
// Vector kernels may read this many values beyond the end of an array.
inline constexpr uint32_t kKernelPadding = 16;
// Documents with at most this many positions are compared in one vector. Unused lanes have kNoPosition.
inline constexpr uint32_t kFewPositions = 4;
inline constexpr uint32_t kNoPosition = UINT32_MAX;

// The inverted index of a field. Its terms and their document frequencies are in the dictionary of the field, see
// encoding/term_dictionary.h. It consists of these sections "i/<field>/…" of a segment file:
//
//   stats            FieldStats
//   list_starts      PackedLongs by ordinal: the offset of the term's list. If the field has no frequencies and the
//   term
//                    is in one document, it is that document
//   lists            the postings lists, in the order of the terms
//   blocks           u32: the block headers of long lists
//   docs             u32: the documents and frequencies of long lists
//   position_blocks  u32 for each block of positions of long lists: the lowest kPositionBitsBits bits are the width of
//                    its values, the others a quarter of its offset in the positions of the list
//   positions        u32: the positions of long lists
//   norms            one byte per document: the encoded field length, see postings/norm.h
//
// A VInt is a variable-length integer with seven bits per byte, the lowest first. The highest bit of a byte says that
// another one follows. A gap is the difference to the previous document of the list, less 1; the document before the
// first one is -1.
//
// If the field has frequencies, a list begins with a VInt: its number of occurrences less its number of documents.
//
// A short list has less than kPostingsBlock documents, and is stored as a whole. Without frequencies it is a u8 with
// the bits per gap, and the packed gaps. Otherwise it has:
//
//   for each document       VInt gap, if all frequencies are 1
//                           VInt gap << 1 | 1, if this frequency is 1
//                           VInt gap << 1, VInt frequency less 2, otherwise
//   for each position       VInt difference to the previous position of the same document
//
// A long list is stored in blocks of kPostingsBlock documents. The last block may be shorter. kBlocksPerGroup blocks
// form a group. A term in every document has no list, unless the field has impacts. Any other list has five VInts:
//
//   impacts per block       even, from kMinImpacts to kMaxImpacts; 0 if the field has neither frequencies nor norms
//   offset of its headers   in the section blocks
//   offset of its data      in the section docs
//   first position block    index in the section position_blocks; 0 without positions
//   offset of positions     in the section positions; 0 without positions
//
// The headers of a long list with n blocks and g groups:
//
//   u32             n times: the last document of the block
//   BlockReference  n times
//   Impact          n times the impacts per block
//   Impact          g times kGroupImpacts, if there are impacts
//   u32             n times, only with positions: the number of positions in the previous blocks
//
// The data of a block is its documents, followed by its frequencies less 1 if the field has frequencies. Full blocks
// are packed by pack_interleaved, and shorter ones by pack_bits. Documents are stored as gaps. In a full block they may
// instead be a bit set of 64-bit words, which starts at the document after the previous block, rounded down to a
// multiple of 64. A bit set decodes much faster, so it is used even if it is up to 50 % larger.
//
// The positions of a long list are stored as differences to the previous position of the same document, in blocks of
// kPositionBlock. Full blocks are packed by pack_interleaved, and the last one, if it is shorter, by pack_bits.
struct FieldStats {
  uint64_t sum_total_term_freq;
  uint64_t sum_doc_freq;
  uint32_t doc_count;
  uint8_t has_freqs;
  uint8_t has_positions;
  uint8_t has_norms;
  uint8_t has_features;
  uint8_t repeats_positions;
  uint8_t unused[7];

  bool has_impacts() const noexcept { return has_freqs != 0 || has_norms != 0; }
};

struct BlockReference {
  uint32_t word;       // offset in the data of the list
  uint8_t doc_bits;    // bits per gap; unused in a bit set
  uint8_t freq_bits;   // bits per frequency
  uint16_t bit_words;  // number of 64-bit words of the bit set; 0 if documents are gaps
};

// Impacts bound the scores of a block or group. For each posting there is an impact with at least its frequency and at
// most its norm; a lower norm gives a higher score. Both values descend from one impact to the next, and unused impacts
// repeat the last one. Frequencies are rounded up, see encode_impact_freq.
struct Impact {
  uint8_t freq;
  uint8_t norm;
};
// The impact of the value of a feature is exact. Its frequency, which has 16 bits, takes both bytes.
constexpr Impact feature_impact(uint32_t freq) noexcept {
  return {static_cast<uint8_t>(freq >> 8), static_cast<uint8_t>(255 - (freq & 255))};
}
constexpr uint32_t feature_freq(Impact impact) noexcept { return uint32_t{impact.freq} << 8 | (255u - impact.norm); }
inline constexpr uint32_t kMinImpacts = 4, kMaxImpacts = 16, kGroupImpacts = 8;

inline constexpr uint32_t kPositionBitsBits = 6;

static_assert(sizeof(FieldStats) == 32 && sizeof(BlockReference) == 8 && sizeof(Impact) == 2);

}  // namespace diagon
