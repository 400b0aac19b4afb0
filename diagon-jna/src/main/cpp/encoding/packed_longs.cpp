#include "encoding/packed_longs.h"

#include <cstdlib>
#include <cstring>

#include "base/also_avx2.h"
#include "base/assertions.h"
#include "store/format_limits.h"

namespace diagon {
namespace {

// The product of a slope and an index fits into 32 bits.
constexpr int64_t kMaxSlope = (1 << 24) - 1;
// Decoding a block takes as long as reading this many single values.
constexpr size_t kReadsPerDecode = 8;

// Returns the header of the line through the first and the last value, if the differences to it are less than `spread`.
// Then it also sets `spread` to the largest difference.
bool fit_line(std::span<const uint64_t> values, uint64_t& spread, PackedHeader& fitted) {
  if (spread > 2 * kMaxSlope || values.size() < 3) return false;
  const auto rise = static_cast<int64_t>(values.back() - values.front());
  const auto steps = static_cast<int64_t>(values.size() - 1);
  const int64_t slope = (rise * kPackedBlock + (rise < 0 ? -steps : steps) / 2) / steps;
  if (std::abs(slope) > kMaxSlope || static_cast<uint64_t>(std::abs(rise)) < spread / 2) return false;
  int32_t least = 0, most = 0;
  for (uint32_t i = 0; i < values.size(); ++i) {
    const int32_t difference =
        static_cast<int32_t>(values[i] - values[0]) - (static_cast<int32_t>(slope) * static_cast<int32_t>(i) >> 7);
    least = std::min(least, difference);
    most = std::max(most, difference);
  }
  // A slope adds work to decoding, so it must save at least one bit per value.
  if (std::bit_width(static_cast<uint64_t>(most - least)) >= std::bit_width(spread)) return false;
  spread = static_cast<uint64_t>(most - least);
  fitted.base = values[0] + static_cast<uint64_t>(int64_t{least});
  fitted.slope = static_cast<int32_t>(slope);
  return true;
}

// Makes the values of a block from the lower and upper bits of their differences. `high` is null if there are none.
DIAGON_ALSO_AVX2 void widen(const uint32_t* __restrict low, const uint32_t* __restrict high, const PackedHeader& header,
                            uint64_t add, uint64_t* __restrict out) noexcept {
  const uint64_t shift = header.shift;
  const auto slope = static_cast<uint32_t>(header.slope);
  if (high != nullptr && shift == 0) {
    // Interleaving the halves is cheaper than widening and shifting each.
    std::array<uint32_t, 2 * kPackedBlock> halves;
#pragma GCC unroll 4
    for (size_t i = 0; i < kPackedBlock; ++i) halves[2 * i] = low[i], halves[2 * i + 1] = high[i];
#pragma GCC unroll 8
    for (size_t i = 0; i < kPackedBlock; ++i) {
      uint64_t difference;
      std::memcpy(&difference, &halves[2 * i], sizeof(difference));
      out[i] = add + difference;
    }
  } else if (high != nullptr) {
    for (uint32_t i = 0; i < kPackedBlock; ++i) out[i] = add + ((uint64_t{high[i]} << 32 | low[i]) << shift);
  } else if (slope != 0) {
    for (uint32_t i = 0; i < kPackedBlock; ++i)
      out[i] = add + low[i] + static_cast<uint64_t>(int64_t{static_cast<int32_t>(slope * i) >> 7});
  } else {
    for (uint32_t i = 0; i < kPackedBlock; ++i) out[i] = add + (uint64_t{low[i]} << shift);
  }
}

DIAGON_ALSO_AVX2 std::pair<uint64_t, uint64_t> find_min_and_max(std::span<const uint64_t> values) noexcept {
  uint64_t least = UINT64_MAX, most = 0;
  for (uint64_t value : values) {
    least = std::min(least, value);
    most = std::max(most, value);
  }
  return {least, most};
}

DIAGON_ALSO_AVX2 void add_line(uint32_t slope, uint32_t limit, uint32_t* values) noexcept {
  for (uint32_t i = 0, rise = 0; i < kPackedBlock; ++i, rise += slope)
    values[i] = std::min(values[i] + static_cast<uint32_t>(static_cast<int32_t>(rise) >> 7), limit);
}

DIAGON_ALSO_AVX2 void limit_block(uint64_t limit, uint64_t* values) noexcept {
  // Only forged values exceed the limit, and AVX2 has no minimum of 64 bits. Any such value sets the highest bit.
  uint64_t bits = 0;
#pragma GCC unroll 8
  for (uint32_t i = 0; i < kPackedBlock; ++i) bits |= values[i] | (limit - values[i]);
  if (bits <= INT64_MAX) return;
  for (uint32_t i = 0; i < kPackedBlock; ++i) values[i] = std::min(values[i], limit);
}

}  // namespace

std::pair<uint64_t, uint64_t> min_and_max(std::span<const uint64_t> values) noexcept {
  return find_min_and_max(values);
}

void PackedLongsWriter::add_many(uint64_t value, uint64_t count) {
  for (; count > 0 && size_ % kPackedBlock != 0; --count) add(value);
  for (; count >= kPackedBlock; count -= kPackedBlock, size_ += kPackedBlock) add_header({value, 0, 0, 0}, true);
  for (; count > 0; --count) add(value);
}

void PackedLongsWriter::add_header(const PackedHeader& header, bool is_constant) {
  if (blocks_ % 32 == 0) groups_.push_back({0, static_cast<uint32_t>(headers_.size())});
  if (!is_constant || !last_is_constant_ || headers_.back().base != header.base) {
    format_limits::column_bytes.check(data_.size());
    groups_.back().has_header |= 1u << (blocks_ % 32);
    headers_.push_back(header);
    headers_.back().offset = static_cast<uint32_t>(data_.size() / 16);
  }
  last_is_constant_ = is_constant;
  ++blocks_;
}

void PackedLongsWriter::flush(uint32_t count) {
  const std::span<const uint64_t> values(pending_.data(), count);
  const auto [least, most] = min_and_max(values);
  PackedHeader header{least, 0, 0, 0};
  uint64_t spread = most - least;
  // A block has a shift or a slope, never both. widen relies on that.
  if (spread > UINT32_MAX) {
    uint64_t all = 0;
    for (uint64_t value : values) all |= value - least;
    header.shift = static_cast<uint32_t>(std::countr_zero(all));
    spread >>= header.shift;
  } else if (spread != 0) {
    fit_line(values, spread, header);
  }
  add_header(header, least == most);
  const auto bits = static_cast<uint32_t>(std::bit_width(spread));
  words_.clear();
  for (uint32_t done = 0; done < bits; done += 32) {
    std::array<uint32_t, kPackedBlock> differences{};
    const uint32_t shift = header.shift + done;
    if (header.slope == 0) {
      for (uint32_t i = 0; i < count; ++i) differences[i] = static_cast<uint32_t>((values[i] - least) >> shift);
    } else {
      for (uint32_t i = 0; i < count; ++i)
        differences[i] = static_cast<uint32_t>(values[i] - header.base - PackedLongs::line(header, i));
    }
    pack_interleaved(differences.data(), std::min(bits - done, 32u), words_);
  }
  data_.append_array(words_);
}

void PackedLongsWriter::finish(std::string_view name, SectionWriter& out) {
  if (size_ == 0) return;
  if (size_ % kPackedBlock != 0) flush(static_cast<uint32_t>(size_ % kPackedBlock));
  const uint64_t count = headers_.size();
  if (count == 1 && last_is_constant_) return out.add_value(name, headers_[0].base);
  if (count == blocks_) groups_.clear();
  headers_.push_back({0, static_cast<uint32_t>(data_.size() / 16), 0, 0});
  out.begin(name);
  data_.read([&out](std::string_view part) { out.append(part); });
  out.append({reinterpret_cast<const char*>(headers_.data()), headers_.size() * sizeof(PackedHeader)});
  out.append({reinterpret_cast<const char*>(groups_.data()), groups_.size() * sizeof(PackedGroup)});
  out.append({reinterpret_cast<const char*>(&count), sizeof(count)});
  out.end();
}

PackedLongs::PackedLongs(Section section, uint64_t size, uint64_t limit, uint64_t subtrahend)
    : section_(section), size_(size), limit_(limit), subtrahend_(subtrahend) {
  if (size == 0) return;
  const uint64_t count = section.last_word();
  if (section.size() < sizeof(count) || size > UINT64_MAX / 2) fail();
  if (section.size() == sizeof(count)) {
    constant_ = std::min(count - subtrahend, limit);
    return;
  }
  const uint64_t blocks = (size + kPackedBlock - 1) / kPackedBlock;
  if (count == 0 || count > blocks) fail();
  const uint64_t groups = count == blocks ? 0 : (blocks + 31) / 32;
  const uint64_t index_bytes = (count + 1) * sizeof(PackedHeader) + groups * sizeof(PackedGroup) + sizeof(count);
  if (index_bytes > section.size() || (section.size() - index_bytes) % 16 != 0) fail();
  data_units_ = (section.size() - index_bytes) / 16;
  last_header_ = count - 1;
  headers_ = reinterpret_cast<const PackedHeader*>(section.data() + data_units_ * 16);
  if (groups != 0) groups_ = reinterpret_cast<const PackedGroup*>(headers_ + count + 1);
}

void PackedLongs::fail() { fail_corrupt("packed integers are inconsistent"); }

[[gnu::always_inline]] inline void PackedLongs::decode(uint64_t number, uint32_t* out) const {
  const Block block = block_at(number);
  const auto add = static_cast<uint32_t>(block.header->base - subtrahend_), limit = static_cast<uint32_t>(limit_);
  const auto slope = static_cast<uint32_t>(block.header->slope);
  // The differences of values that fit into 32 bits have neither upper bits nor a shift.
  unpack_interleaved(block.words, std::min(block.bits, 32u), add, slope == 0 ? limit : UINT32_MAX, out);
  if (slope != 0) add_line(slope, limit, out);
}

void PackedLongs::decode(uint64_t number, uint64_t* out) const {
  std::array<uint32_t, kPackedBlock> low, high;
  if (limit_ <= UINT32_MAX) {
    decode(number, low.data());
    return widen(low.data(), nullptr, {}, 0, out);
  }
  const Block block = block_at(number);
  unpack_interleaved(block.words, std::min(block.bits, 32u), 0, UINT32_MAX, low.data());
  if (block.bits > 32) unpack_interleaved(block.words + kPackedBlock, block.bits - 32, 0, UINT32_MAX, high.data());
  widen(low.data(), block.bits > 32 ? high.data() : nullptr, *block.header, block.header->base - subtrahend_, out);
  if (!section_.is_trusted() && limit_ != UINT64_MAX) limit_block(limit_, out);
}

template <typename T>
void PackedLongs::read(uint64_t from, size_t count, T* out) const {
  DIAGON_ASSERT(count == 0 || (from + count - 1) / kPackedBlock * kPackedBlock < size_);  // the last block is padded
  if (headers_ == nullptr) return void(std::fill_n(out, count, static_cast<T>(constant_)));
  for (const uint64_t end = from + count; from < end;) {
    const size_t skipped = from % kPackedBlock, taken = std::min(kPackedBlock - skipped, end - from);
    if (taken == kPackedBlock) {
      for (; end - from >= kPackedBlock; from += kPackedBlock, out += kPackedBlock) decode(from / kPackedBlock, out);
      continue;
    }
    std::array<T, kPackedBlock> values;
    decode(from / kPackedBlock, values.data());
    out = std::copy_n(values.begin() + skipped, taken, out);
    from += taken;
  }
}

template <typename T>
void PackedLongs::gather(std::span<const uint32_t> indexes, T* out) const {
  DIAGON_ASSERT(indexes.empty() || std::ranges::max(indexes) < size_);
  if (headers_ == nullptr) return void(std::fill_n(out, indexes.size(), static_cast<T>(constant_)));
  // For ascending indexes, one look ahead shows whether a block has enough reads to be worth decoding.
  auto is_sparse = [indexes](size_t i) {
    return i + kReadsPerDecode >= indexes.size() || (indexes[i + kReadsPerDecode] ^ indexes[i]) >= kPackedBlock;
  };
  for (size_t i = 0; i < indexes.size();) {
    if (is_sparse(i)) {
      // Single values mostly miss the CPU's caches. Several are requested before the first is read, so they wait
      // together.
      std::array<Block, 32> blocks;
      size_t count = 0;
      do {
        if (const size_t ahead = i + count + blocks.size(); ahead < indexes.size() && groups_ == nullptr)
          __builtin_prefetch(headers_ + indexes[ahead] / kPackedBlock);
        const Block& block = blocks[count] = block_at(indexes[i + count] / kPackedBlock);
        const uint32_t row = indexes[i + count] % kPackedBlock / 4;
        __builtin_prefetch(block.words + row * std::min(block.bits, 32u) / 32 * 4);
        if (block.bits > 32) __builtin_prefetch(block.words + kPackedBlock + row * (block.bits - 32) / 32 * 4);
      } while (++count < blocks.size() && i + count < indexes.size() && is_sparse(i + count));
      for (size_t k = 0; k < count; ++k, ++i) out[i] = static_cast<T>(value_in(blocks[k], indexes[i] % kPackedBlock));
      continue;
    }
    const uint32_t block = indexes[i] / kPackedBlock, first = block * kPackedBlock;
    uint32_t others = i + kPackedBlock > indexes.size() || indexes[i + kPackedBlock - 1] != first + kPackedBlock - 1;
    if (others == 0) {
      for (uint32_t k = 0; k < kPackedBlock; ++k) others |= indexes[i + k] ^ (first + k);
    }
    if (others == 0) {  // the indexes are the whole block
      decode(block, out + i);
      i += kPackedBlock;
      continue;
    }
    auto pick = [&]<typename Decoded>(Decoded) {
      std::array<Decoded, kPackedBlock> values;
      decode(block, values.data());
      for (; i + 4 <= indexes.size(); i += 4) {
        const uint32_t a = indexes[i] - first, b = indexes[i + 1] - first, c = indexes[i + 2] - first,
                       d = indexes[i + 3] - first;
        if ((a | b | c | d) >= kPackedBlock) break;
        out[i] = values[a], out[i + 1] = values[b], out[i + 2] = values[c], out[i + 3] = values[d];
      }
      for (; i < indexes.size() && indexes[i] - first < kPackedBlock; ++i) out[i] = values[indexes[i] - first];
    };
    limit_ <= UINT32_MAX ? pick(uint32_t{}) : pick(T{});
  }
}

template void PackedLongs::read(uint64_t, size_t, uint32_t*) const;
template void PackedLongs::read(uint64_t, size_t, uint64_t*) const;
template void PackedLongs::gather(std::span<const uint32_t>, uint32_t*) const;
template void PackedLongs::gather(std::span<const uint32_t>, uint64_t*) const;

uint64_t PackedLongs::lower_bound(uint64_t from, uint64_t to, uint64_t value) const {
  if (headers_ == nullptr || from >= to) return from < to && constant_ < value ? to : from;
  // The header of a block bounds its first value, so the search for the block mostly reads no data.
  auto begins_below = [&](uint64_t block) {
    const PackedHeader* header = header_at(block);
    const uint64_t base = header->base - subtrahend_;
    if (header->slope == 0) return base < value;
    // With a slope, the base is less than 2^bits below the first value. It may have wrapped around.
    const uint64_t end = base + (uint64_t{1} << (header[1].offset - header[0].offset) % 64);
    return (base < end && (value <= base || end <= value) ? base : (*this)[block * kPackedBlock]) < value;
  };
  const uint64_t next = bisect(from / kPackedBlock + 1, (to - 1) / kPackedBlock + 1, begins_below);
  const Block block = block_at(next - 1);
  return bisect(std::max(from, (next - 1) * kPackedBlock), std::min(to, next * kPackedBlock),
                [&](uint64_t i) { return value_in(block, i % kPackedBlock) < value; });
}

uint64_t PackedLongs::Cursor::read(uint64_t index) {
  const uint64_t block = index / kPackedBlock;
  reads_ = block == last_ ? reads_ + 1 : 0;
  last_ = block;
  if (reads_ < kReadsPerDecode / 2) return (*longs_)[index];
  // The read may throw, and values_ must not count as a decoded block then.
  decoded_ = UINT64_MAX;
  longs_->read(block * kPackedBlock, kPackedBlock, values_.data());
  decoded_ = block;
  return values_[index % kPackedBlock];
}

}  // namespace diagon
