#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// Decodes the code point at `offset` and returns the offset after it. Each byte that is not valid UTF-8 decodes to
// U+FFFD.
size_t decode_utf8(std::string_view text, size_t offset, char32_t& out) noexcept;
inline bool is_ascii(std::string_view text) noexcept {
  auto read = [&](auto& part, size_t at) {
    std::memcpy(&part, text.data() + at, sizeof(part));
    return part;
  };
  constexpr uint64_t kHighest = 0x8080808080808080u;
  uint64_t all = 0, part = 0;
  uint32_t half = 0;
  const size_t size = text.size();
  if (size >= sizeof(part)) {
    for (size_t at = 0; at + sizeof(part) < size; at += sizeof(part)) all |= read(part, at);
    all |= read(part, size - sizeof(part));
  } else if (size >= sizeof(half)) {
    all = uint64_t{read(half, 0)} | read(half, size - sizeof(half));
  } else {
    for (char c : text) all |= static_cast<unsigned char>(c);
  }
  return (all & kHighest) == 0;
}
// Returns the offset of the first byte from `from` on that is not ASCII, or the size of the text.
size_t find_non_ascii(std::string_view text, size_t from) noexcept;
// Counts the bytes that start a code point. In valid UTF-8 that is the number of code points.
size_t count_code_points(std::string_view text) noexcept;
// Returns the beginning of the text with at most this many code points.
std::string_view first_code_points(std::string_view text, size_t count) noexcept;
void append_utf8(std::string& out, char32_t code_point);
// Returns the text with the function int32_t map(int32_t) applied to each code point.
template <typename F>
std::string map_code_points(std::string_view text, F&& map) {
  std::string out;
  for (size_t at = 0; at < text.size();) {
    char32_t c;
    at = decode_utf8(text, at, c);
    append_utf8(out, static_cast<char32_t>(map(static_cast<int32_t>(c))));
  }
  return out;
}

// Maps byte offsets of a UTF-8 text to offsets in UTF-16 code units, which the REST API uses.
class Utf16Offsets {
 public:
  explicit Utf16Offsets(std::string_view text);

  // A byte inside a character has the offset of that character.
  uint32_t at(uint32_t byte) const noexcept {
    if (blocks_.empty()) return byte;
    const Block& block = blocks_[byte / 64];
    const uint64_t before = (uint64_t{1} << byte % 64) - 1;
    return block.units +
           static_cast<uint32_t>(std::popcount(block.ends & before) + std::popcount(block.pairs & before));
  }
  uint32_t total() const noexcept { return at(bytes_); }
  // The first byte of the character at an offset in UTF-16 units. An offset inside a character moves to its end.
  uint32_t byte_at(uint32_t units) const noexcept;

 private:
  // For 64 bytes: a bit for the last byte of each character, and of each that takes two units.
  struct Block {
    uint64_t ends = UINT64_MAX, pairs = 0;
    uint32_t units = 0;  // before the block
  };

  uint32_t bytes_;
  std::vector<Block> blocks_;  // none if the text is ASCII
};

}  // namespace diagon
