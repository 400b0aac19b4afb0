#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// The number of values that pack_interleaved packs.
inline constexpr uint32_t kPackedBlock = 128;

// Returns the number of bits that the largest value needs.
uint32_t bits_required(const uint32_t* values, uint32_t count) noexcept;

// Appends values of `bits` bits each, starting with a new word. The lowest bits come first.
void pack_bits(const uint32_t* values, uint32_t count, uint32_t bits, std::vector<uint32_t>& words);
// Appends kPackedBlock values in four interleaved columns, so that a vector unpacks four values at once. Value i is
// number i / 4 of column i % 4. Word w of column c is at index 4 * w + c.
void pack_interleaved(const uint32_t* values, uint32_t bits, std::vector<uint32_t>& words);
inline constexpr uint32_t interleaved_words(uint32_t bits) noexcept { return kPackedBlock / 32 * bits; }

// Returns one value written by pack_bits. Reads up to two words beyond it.
inline uint32_t packed_value(const uint32_t* words, uint32_t bits, uint64_t index) noexcept {
  uint64_t bit = index * bits, both;
  std::memcpy(&both, words + (bit >> 5), sizeof(both));
  return static_cast<uint32_t>(both >> (bit & 31) & ((uint64_t{1} << bits) - 1));
}
// Returns one value written by pack_interleaved. Reads up to eight words beyond the block.
inline uint32_t interleaved_value(const uint32_t* words, uint32_t bits, uint32_t index) noexcept {
  const uint32_t bit = index / 4 * bits;
  const uint32_t* column = words + bit / 32 * 4 + index % 4;
  return static_cast<uint32_t>((column[0] | uint64_t{column[4]} << 32) >> bit % 32 & ((uint64_t{1} << bits) - 1));
}
// Writes min(value + add, limit) for all values written by pack_interleaved. `bits` is at most 32.
void unpack_interleaved(const uint32_t* words, uint32_t bits, uint32_t add, uint32_t limit, uint32_t* out) noexcept;

// Variable-length integers: seven bits per byte, the lowest first. The highest bit of a byte says that another one
// follows.
inline void append_vint(uint64_t value, std::string& bytes) {
  for (; value >= 0x80; value >>= 7) bytes += static_cast<char>(value | 0x80);
  bytes += static_cast<char>(value);
}
// Reads a value and moves `at` behind it, but never beyond `end`.
inline uint64_t read_vint(const uint8_t*& at, const uint8_t* end) noexcept {
  if (at < end && *at < 0x80) return *at++;  // most are short
  uint64_t value = 0;
  for (uint32_t shift = 0; at < end && shift < 64; shift += 7) {
    uint8_t byte = *at++;
    value |= static_cast<uint64_t>(byte & 0x7F) << shift;
    if (byte < 0x80) break;
  }
  return value;
}

// A string after its length as a variable-length integer.
inline void append_string(std::string_view text, std::string& bytes) {
  append_vint(text.size(), bytes);
  bytes += text;
}
// Removes a variable-length integer from the beginning of the bytes.
inline uint64_t take_vint(std::string_view& bytes) noexcept {
  const auto* begin = reinterpret_cast<const uint8_t*>(bytes.data());
  const uint8_t* at = begin;
  const uint64_t value = read_vint(at, begin + bytes.size());
  bytes.remove_prefix(static_cast<size_t>(at - begin));
  return value;
}
// Removes a string and its length from the beginning of the bytes. It is cut off if they end too early.
inline std::string_view take_string(std::string_view& bytes) noexcept {
  const uint64_t size = take_vint(bytes);
  const std::string_view text = bytes.substr(0, size);
  bytes.remove_prefix(text.size());
  return text;
}

}  // namespace diagon
