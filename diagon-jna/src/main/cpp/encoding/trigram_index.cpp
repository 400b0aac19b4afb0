#include "encoding/trigram_index.h"

#include <algorithm>

namespace diagon {
namespace {

constexpr uint32_t kTrigramByteBits = 6, kTrigrams = 1 << 3 * kTrigramByteBits;
constexpr uint32_t kUnindexedBlocks = 4;

// Appends a byte to a trigram, and drops its first one. Letters, digits and most punctuation stay distinct.
uint32_t next_trigram(uint32_t trigram, char byte) {
  return (trigram << kTrigramByteBits | static_cast<uint32_t>((byte & 0x1F) | (byte & 0x40) >> 1)) % kTrigrams;
}

}  // namespace

void TrigramIndexWriter::add(uint32_t block, std::string_view term, size_t shared) {
  if (block < kUnindexedBlocks) return;
  slots_.resize(kTrigrams);
  const size_t first = shared - std::min<size_t>(shared, 2);
  uint32_t trigram = 0;
  for (size_t at = first; at <= term.size(); ++at) {
    trigram = next_trigram(trigram, at < term.size() ? term[at] : '\0');
    if (at < first + 2) continue;
    if (slots_[trigram] == 0) {
      lists_.emplace_back();
      slots_[trigram] = static_cast<uint32_t>(lists_.size());
    }
    List& list = lists_[slots_[trigram] - 1];
    if (list.last == block) continue;
    append_vint(block - std::exchange(list.last, block), list.bytes);
    ++pending_bytes_;  // most distances take one
  }
  if (pending_bytes_ >= part_bytes_) end_part();
}

void TrigramIndexWriter::end_part() {
  for (uint32_t trigram = 0; trigram < slots_.size(); ++trigram) {
    if (slots_[trigram] == 0) continue;
    bytes_.append(lists_[slots_[trigram] - 1].bytes);
    keys_.add(part_ * kTrigrams + trigram);
    ends_.add(bytes_.size());
  }
  slots_.clear();
  lists_.clear();
  pending_bytes_ = 0;
  ++part_;
}

void TrigramIndexWriter::finish(const std::string& prefix) {
  end_part();
  if (keys_.size() == 0) return;
  out_.add_value(prefix + "trigram_count", keys_.size());
  out_.add(prefix + "trigram_lists", bytes_);
  keys_.finish(prefix + "trigram_keys", out_);
  ends_.finish(prefix + "trigram_ends", out_);
}

TrigramIndex::TrigramIndex(const SectionFile& file, const std::string& prefix, uint32_t block_count)
    : block_count_(block_count), bytes_(file.section(prefix + "trigram_lists")) {
  const auto count = file.value<uint64_t>(prefix + "trigram_count");
  if (count > bytes_.size()) fail_corrupt("trigrams are missing [" + prefix + "]");
  keys_ = PackedLongs(file.section(prefix + "trigram_keys"), count, count * kTrigrams);
  ends_ = PackedLongs(file.section(prefix + "trigram_ends"), count, bytes_.size());
}

TrigramIndex::Lists TrigramIndex::find_lists(std::string_view gram) const {
  uint64_t low = next_trigram(next_trigram(next_trigram(0, gram[0]), gram[1]), gram.size() > 2 ? gram[2] : '\0');
  const uint64_t width = gram.size() > 2 ? 1 : 1 << kTrigramByteBits;
  Lists lists;
  for (uint64_t at = 0; at < keys_.size() && low <= keys_[keys_.size() - 1]; low += kTrigrams) {
    at = keys_.partition_point(at, keys_.size(), [low](uint64_t key) { return key < low; });
    for (; at < keys_.size() && keys_[at] < low + width; ++at) {
      lists.bytes += ends_[at] - begin_of(at);
      lists.keys.push_back(at);
    }
  }
  return lists;
}

void TrigramIndex::keep_containing(std::string_view text, BitSet& blocks) const {
  // Of a long text, evenly spread trigrams are enough. Scanning a block takes as long as reading so many list entries.
  constexpr size_t kMaxGrams = 32, kEntriesPerBlock = 128;
  if (text.size() < 2) return;
  std::vector<Lists> grams;
  for (size_t at = 0; at == 0 || at + 3 <= text.size(); at += text.size() / kMaxGrams + 1)
    grams.push_back(find_lists(text.substr(at, 3)));
  std::ranges::sort(grams, {}, &Lists::bytes);
  for (const Lists& lists : grams) {
    if (lists.bytes > blocks.count() * kEntriesPerBlock) return;
    BitSet listed(block_count_);
    for (uint64_t key : lists.keys) {
      std::string_view list = bytes_.read(begin_of(key), ends_[key] - begin_of(key));
      for (uint64_t block = 0; !list.empty();) {
        if ((block += take_vint(list)) >= block_count_) fail_corrupt("a trigram is in a block that does not exist");
        listed.set(static_cast<uint32_t>(block));
      }
    }
    for (size_t w = 0; w < blocks.word_count(); ++w) blocks.words()[w] &= listed.words()[w];
  }
}

BitSet TrigramIndex::find_blocks(std::span<const Substrings> required) const {
  BitSet blocks(block_count_, true);
  for (const Substrings& alternatives : required) {
    BitSet any(block_count_);
    for (const std::string& text : alternatives) {
      BitSet one = blocks;
      keep_containing(text, one);
      for (size_t w = 0; w < any.word_count(); ++w) any.words()[w] |= one.words()[w];
    }
    blocks = std::move(any);
  }
  blocks.set_range(0, std::min(kUnindexedBlocks, block_count_));
  return blocks;
}

}  // namespace diagon
