#pragma once

#include <bit>
#include <cstdint>
#include <string_view>

namespace diagon {

// Finds runs of ASCII letters, digits and underscores in a text. Scans 64 bytes at once.
class AsciiScan {
 public:
  explicit AsciiScan(std::string_view text) : text_(text) {}

  // Returns the offset of the first letter, digit, underscore or non-ASCII byte at or after `at`, or the size of the
  // text.
  size_t find(size_t at) {
    for (; at < text_.size(); at = (at / 64 + 1) * 64) {
      load(at / 64);
      if (uint64_t found = (bits_.words | bits_.non_ascii) >> (at % 64); found != 0)
        return at + static_cast<size_t>(std::countr_zero(found));
    }
    return text_.size();
  }

  struct Run {
    size_t end;
    bool letters, digits;  // whether the run has any
  };
  // Returns the run that begins at `at`.
  Run run(size_t at) {
    uint64_t letters = 0, digits = 0;
    while (at < text_.size()) {
      load(at / 64);
      const uint64_t shift = at % 64, length = static_cast<uint64_t>(std::countr_one(bits_.words >> shift));
      if (length == 0) break;
      const uint64_t mask = ~uint64_t{0} >> (64 - length);
      letters |= bits_.letters >> shift & mask;
      digits |= bits_.digits >> shift & mask;
      at += length;
      if (shift + length < 64) break;
    }
    return {at, letters != 0, digits != 0};
  }

 private:
  // One bit per byte.
  struct Bits {
    uint64_t letters, digits, words, non_ascii;
  };

  void load(size_t block) {
    if (block == block_) return;
    block_ = block;
    read();
  }
  void read();
  static Bits classify(const uint8_t* bytes);

  std::string_view text_;
  size_t block_ = SIZE_MAX;
  Bits bits_{};
};

// These three compare bytes without the bit that tells the case of an ASCII letter. So they also confuse a few other
// bytes, and only select candidates for an analyzer.
inline bool starts_with_folded(std::string_view text, std::string_view word) noexcept {
  if (text.size() < word.size()) return false;
  for (size_t i = 0; i < word.size(); ++i) {
    if (((text[i] ^ word[i]) & ~0x20) != 0) return false;
  }
  return true;
}
// Returns the first offset of the word from `from` on, or the size of the text. The word is not empty.
size_t find_folded(std::string_view text, std::string_view word, size_t from) noexcept;
// The same, but may skip the word unless a gap and then the letter or digit `next` follow it. A gap is one or more
// bytes that are neither.
size_t find_folded_before(std::string_view text, std::string_view word, char next, size_t from) noexcept;

// Extends the bytes [begin, end) of a text to the spaces around them.
inline std::string_view between_spaces(std::string_view text, size_t begin, size_t end) {
  while (begin > 0 && text[begin - 1] != ' ') --begin;
  while (end < text.size() && text[end] != ' ') ++end;
  return text.substr(begin, end - begin);
}

}  // namespace diagon
