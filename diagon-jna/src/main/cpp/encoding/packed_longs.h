#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "encoding/packing.h"
#include "store/section_file.h"

namespace diagon {

// A sequence of unsigned 64-bit integers in one section, with random access. It is stored in blocks of kPackedBlock
// values. A block has the differences of its values to a line, with as many bits as the largest one needs, like the
// blocks of Lucene's DirectMonotonicWriter. So constant and evenly rising values take no bits.
//
//   data     for each block: the lower 32 bits of its differences, then the upper bits, each by pack_interleaved
//   headers  a PackedHeader for each block, and one more with the end of the data. A constant block has none if the
//            block before it has the same value
//   groups   a PackedGroup for every 32 blocks. Missing if each block has a header
//   count    u64: the number of headers, without the last one
//
// A section of 8 bytes is the value of a constant sequence. The owner of a sequence stores its length.
struct PackedHeader {
  uint64_t base;       // value i is base + (slope * i >> 7) + (difference << shift), modulo 2^64
  uint32_t offset;     // of the data, in units of 16 bytes. The distance to the next offset is the number of bits
  int32_t slope : 26;  // the rise over 128 values; less than 2^24 in magnitude
  uint32_t shift : 6;  // only blocks that span more than 32 bits have one, such as floats as doubles
};
struct PackedGroup {
  uint32_t has_header;  // one bit for each block
  uint32_t before;      // the number of headers of earlier groups
};
static_assert(sizeof(PackedHeader) == 16);

// The least and the greatest of some values.
std::pair<uint64_t, uint64_t> min_and_max(std::span<const uint64_t> values) noexcept;

class PackedLongsWriter {
 public:
  explicit PackedLongsWriter(Spool spool = {}) : data_(std::move(spool)) {}

  void add(uint64_t value) {
    pending_[size_++ % kPackedBlock] = value;
    if (size_ % kPackedBlock == 0) flush(kPackedBlock);
  }
  template <typename T>
  void add_all(std::span<const T> values) {
    while (!values.empty()) {
      const size_t filled = size_ % kPackedBlock, taken = std::min(kPackedBlock - filled, values.size());
      std::copy_n(values.begin(), taken, pending_.begin() + filled);
      values = values.subspan(taken);
      if ((size_ += taken) % kPackedBlock == 0) flush(kPackedBlock);
    }
  }
  void add_many(uint64_t value, uint64_t count);
  uint64_t size() const noexcept { return size_; }
  // Without the last block.
  uint64_t bytes() const noexcept { return data_.size() + headers_.size() * sizeof(PackedHeader); }

  // Writes the section, unless there is no value. Throws kIllegalState if the data exceed 64 GiB.
  void finish(std::string_view name, SectionWriter& out);

 private:
  void flush(uint32_t count);
  void add_header(const PackedHeader& header, bool is_constant);

  Spool data_;
  std::vector<PackedHeader> headers_;
  std::vector<PackedGroup> groups_;
  std::vector<uint32_t> words_;
  std::array<uint64_t, kPackedBlock> pending_;
  uint64_t size_ = 0, blocks_ = 0;
  bool last_is_constant_ = false;
};

// Reads such a sequence in place. Every method may throw what Section::need throws. Indexes are less than size().
class PackedLongs {
 public:
  PackedLongs() = default;
  // Reads each value as min(value - subtrahend, limit). So even the values of a forged file are valid array indexes.
  // Throws kCorruptIndex if the section does not have `size` values.
  PackedLongs(Section section, uint64_t size, uint64_t limit = UINT64_MAX, uint64_t subtrahend = 0);

  uint64_t size() const noexcept { return size_; }
  uint64_t operator[](uint64_t index) const {
    return headers_ == nullptr ? constant_ : value_in(block_at(index / kPackedBlock), index % kPackedBlock);
  }
  // These write `count` values from an index on, or the values at the indexes. T is uint64_t, or uint32_t if the limit
  // fits into it.
  template <typename T>
  void read(uint64_t from, size_t count, T* out) const;
  template <typename T>
  void gather(std::span<const uint32_t> indexes, T* out) const;

  // Returns the first index in [from, to) whose value is at least `value`, or `to`. The whole sequence ascends.
  uint64_t lower_bound(uint64_t from, uint64_t to, uint64_t value) const;
  // Returns the first index in [from, to) for which the predicate is false, or `to`. The predicate must be true up to
  // some value, and false from there on.
  template <typename Holds>
  uint64_t partition_point(uint64_t from, uint64_t to, Holds&& holds) const {
    return bisect(from, to, [&](uint64_t i) { return holds((*this)[i]); });
  }

  // The same, but faster if the result is near `guess`: the steps away from it double.
  template <typename Holds>
  uint64_t partition_point_near(uint64_t from, uint64_t to, uint64_t guess, Holds&& holds) const {
    if (from >= to) return from;
    guess = std::clamp(guess, from, to - 1);
    uint64_t step = 1;
    if (holds((*this)[guess])) {
      for (; step < to - guess && holds((*this)[guess + step]); step *= 2) guess += step;
      return partition_point(guess + 1, std::min(guess + step, to), holds);
    }
    for (; step <= guess - from && !holds((*this)[guess - step]); step *= 2) guess -= step;
    return partition_point(step <= guess - from ? guess - step + 1 : from, guess, holds);
  }

  // Reads values that are mostly near each other. Decodes a whole block once it is read several times.
  class Cursor {
   public:
    explicit Cursor(const PackedLongs& longs) : longs_(&longs) {}
    uint64_t operator[](uint64_t index) {
      return index / kPackedBlock == decoded_ ? values_[index % kPackedBlock] : read(index);
    }

   private:
    uint64_t read(uint64_t index);

    const PackedLongs* longs_;
    uint64_t decoded_ = UINT64_MAX, last_ = UINT64_MAX;
    uint32_t reads_ = 0;  // of the block last_
    std::array<uint64_t, kPackedBlock> values_;
  };

  static uint64_t line(const PackedHeader& header, uint32_t i) noexcept {
    return static_cast<uint64_t>(int64_t{header.slope} * i >> 7);
  }

 private:
  struct Block {
    const PackedHeader* header;
    const uint32_t* words;
    uint32_t bits;
  };

  // Like partition_point, for a predicate of indexes.
  template <typename Holds>
  static uint64_t bisect(uint64_t from, uint64_t to, Holds&& holds) {
    while (from < to) {
      const uint64_t middle = from + (to - from) / 2;
      if (holds(middle))
        from = middle + 1;
      else
        to = middle;
    }
    return from;
  }
  // The next header can be read too.
  [[gnu::always_inline]] const PackedHeader* header_at(uint64_t block) const {
    if (block > size_ / kPackedBlock) fail();
    if (groups_ != nullptr) {
      const PackedGroup& group = groups_[block / 32];
      section_.need(&group, sizeof(group));
      block = std::min(group.before + std::popcount(group.has_header << (31 - block % 32)) - uint64_t{1}, last_header_);
    }
    const PackedHeader* header = headers_ + block;
    section_.need(header, 2 * sizeof(PackedHeader));
    return header;
  }
  [[gnu::always_inline]] Block block_at(uint64_t block) const {
    const PackedHeader* header = header_at(block);
    const uint32_t bits = header[1].offset - header[0].offset;
    if (bits > 64 || uint64_t{header->offset} + bits > data_units_) [[unlikely]]
      fail();
    const auto* words = reinterpret_cast<const uint32_t*>(section_.data()) + uint64_t{4} * header->offset;
    section_.need(words, 16 * (bits + 2));  // interleaved_value reads beyond the block, at most into the two headers
    return {header, words, bits};
  }
  [[gnu::always_inline]] uint64_t value_in(const Block& block, uint32_t i) const noexcept {
    const PackedHeader& header = *block.header;
    uint64_t difference = interleaved_value(block.words, std::min(block.bits, 32u), i);
    if (block.bits > 32) [[unlikely]]
      difference |= uint64_t{interleaved_value(block.words + kPackedBlock, block.bits - 32, i)} << 32;
    return std::min(header.base - subtrahend_ + line(header, i) + (difference << header.shift), limit_);
  }
  // Write kPackedBlock values.
  void decode(uint64_t block, uint32_t* out) const;
  void decode(uint64_t block, uint64_t* out) const;
  [[noreturn]] static void fail();

  Section section_;
  const PackedHeader* headers_ = nullptr;  // null: the sequence is constant
  const PackedGroup* groups_ = nullptr;
  uint64_t size_ = 0, limit_ = 0, subtrahend_ = 0, constant_ = 0, last_header_ = 0, data_units_ = 0;
};

}  // namespace diagon
