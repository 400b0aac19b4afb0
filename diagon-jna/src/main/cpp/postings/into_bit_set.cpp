#include <algorithm>

#include "postings/postings.h"

#include "base/also_avx2.h"
#include "base/assertions.h"
#include "postings/branchless.h"

namespace diagon {
namespace {

DIAGON_ALSO_BMI2 void set_bits(const uint32_t* docs, uint32_t count, uint32_t from, uint64_t* words) {
  auto set = [&](uint32_t doc) { words[(doc - from) >> 6] |= uint64_t{1} << (doc & 63); };
  // Neighbouring documents share a word, and each store would wait for the previous one. So four quarters take turns.
  uint32_t quarter = count / 4;
  for (uint32_t i = 0; i < quarter; ++i) {
    set(docs[i]);
    set(docs[i + quarter]);
    set(docs[i + 2 * quarter]);
    set(docs[i + 3 * quarter]);
  }
  for (uint32_t i = 4 * quarter; i < count; ++i) set(docs[i]);
}

// Sets the bits of those documents that are in [from, to).
void set_bits_within(const uint32_t* docs, uint32_t count, uint32_t from, uint32_t to, uint64_t* words) {
  const uint32_t begin = count_in_block_before(docs, count, from), end = count_in_block_before(docs, count, to);
  if (begin < end) set_bits(docs + begin, end - begin, from, words);
}

// Copies the bits in [from, to) of a block that is a bit set.
[[gnu::always_inline]] inline void copy_bits(const PostingsList& list, uint32_t block, uint32_t from, uint32_t to,
                                             uint64_t* words) {
  const uint32_t base = list.bits_from(block);
  uint32_t first = 0, end = list.references[block].bit_words;
  if (base < from || base + 64 * end > to) [[unlikely]] {
    if (std::max(base, from) >= to) return;
    first = (std::max(base, from) - base) / 64;
    if (const uint32_t cut = (to - base) / 64; cut < end) {
      if (to % 64 != 0) words[(to - from) / 64] |= list.bit_word(block, cut) & ((uint64_t{1} << to % 64) - 1);
      end = cut;
    }
    if (first >= end) return;
  }
  words += (base + 64 * first - from) / 64;
  // Two words at a time. Blocks have too few for a wider loop.
  typedef uint64_t Pair __attribute__((vector_size(16), aligned(4), may_alias));
  const Pair* pairs = reinterpret_cast<const Pair*>(list.data_of(block) + 2 * first);
  const uint64_t last = list.bit_word(block, end - 1);
  for (size_t i = 0; i < (end - first) / 2; ++i) reinterpret_cast<Pair*>(words)[i] |= pairs[i];
  words[end - first - 1] |= last;
}

// Calls decode(block) for each block from `block` on that has documents before `to` and is not a bit set, and copies
// the others.
template <typename F>
void each_block(const PostingsList& list, uint32_t block, uint32_t from, uint32_t to, uint64_t* words, F&& decode) {
  for (; block < list.block_count && list.base_of(block) + 1 < to; ++block) {
    if (list.references[block].bit_words != 0)
      copy_bits(list, block, from, to, words);
    else
      decode(block);
  }
}

}  // namespace

void PostingsList::into_bit_set(uint32_t& block, uint32_t from, uint32_t to, uint64_t* bits) const {
  DIAGON_ASSERT(!is_short() && from % 64 == 0);
  block = find_block_near(block, from);
  each_block(*this, block, from, to, bits, [&](uint32_t at) {
    uint32_t docs[kPostingsBlock];
    unpack_docs(at, docs);
    set_bits_within(docs, block_size(at), from, to, bits);
  });
}

void PostingsCursor::into_bit_set(uint32_t& block, uint32_t from, uint32_t to, uint64_t* words) {
  if (list_.is_short()) {
    if (block_ != 0) to_block(0);
    set_bits_within(docs_, list_.doc_freq, from, to, words);
    return;
  }
  block = list_.find_block_near(block, from);
  each_block(list_, block, from, to, words, [&](uint32_t at) {
    if (block_ != at) to_block(at);
    set_bits_within(docs_, list_.block_size(at), from, to, words);
  });
}

void PostingsCursor::block_into_bit_set(uint32_t begin, uint32_t end, uint32_t from, uint32_t to,
                                        uint64_t* words) const {
  if (!list_.is_short() && list_.references[block_].bit_words != 0)
    copy_bits(list_, block_, from, to, words);
  else
    set_bits(docs_ + begin, end - begin, from, words);
}

PostingsWindowReader::PostingsWindowReader(const PostingsList& list) : list_(list) {
  if (!list_.is_short()) return;
  std::array<uint32_t, kPostingsBlock> freqs;
  list_.unpack_short(docs_.data(), freqs.data());
  size_ = list_.doc_freq;
}

void PostingsWindowReader::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  if (list_.is_short()) {
    set_next_bits(from, to, words);
    return;
  }
  block_ = list_.find_block_near(block_, from);
  each_block(list_, block_, from, to, words, [&](uint32_t at) {
    if (unpacked_ != at) {
      list_.unpack_docs(at, docs_.data());
      unpacked_ = at;
      size_ = list_.block_size(at);
      next_ = 0;
    }
    set_next_bits(from, to, words);
  });
}

void PostingsWindowReader::set_next_bits(uint32_t from, uint32_t to, uint64_t* words) {
  if (next_ != 0 && docs_[next_ - 1] >= from) next_ = 0;
  while (next_ < size_ && docs_[next_] < from) ++next_;
  for (; next_ < size_ && docs_[next_] < to; ++next_)
    words[(docs_[next_] - from) >> 6] |= uint64_t{1} << (docs_[next_] & 63);
}

}  // namespace diagon
