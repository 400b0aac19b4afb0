#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// Compresses short strings one by one: each code of one byte stands for a symbol of up to eight bytes (Boncz, Neumann
// and Leis, FSST: Fast Random Access String Compression, VLDB 2020). Blocks of zstd would be about a tenth smaller, but
// a hit would have to decompress a block for each of its keywords, which takes a hundred times as long.
//
// Files store the table as it is. Any content is safe to decode with.
struct SymbolTable {
  static constexpr uint32_t kEscape = 255;  // the next byte stands for itself

  std::array<uint64_t, 256> symbols{};  // little-endian, padded with zeros
  std::array<uint8_t, 256> sizes{};

  // Returns the end of the text. `out` has room for 8 bytes per code.
  char* decode(std::string_view codes, char* out) const noexcept {
    for (size_t at = 0; at < codes.size(); ++at) {
      const auto code = static_cast<uint8_t>(codes[at]);
      if (code == kEscape) [[unlikely]] {
        if (++at < codes.size()) *out++ = codes[at];
        continue;
      }
      // A copy of constant size is a single store. The next symbol overwrites the excess bytes.
      std::memcpy(out, &symbols[code], 8);
      out += std::min<uint8_t>(sizes[code], 8);
    }
    return out;
  }
  void decode(std::string_view codes, std::string& out) const;  // appends
};

class SymbolEncoder {
 public:
  // Chooses the symbols that compress the sample best.
  explicit SymbolEncoder(std::span<const std::string_view> sample);

  const SymbolTable& table() const noexcept { return table_; }
  void encode(std::string_view text, std::string& out) const;  // appends

 private:
  static constexpr size_t kSlots = 2048;

  struct Candidate {
    uint64_t symbol;
    uint32_t size;
    uint64_t gain;
  };

  static size_t slot_of(uint64_t word) noexcept { return ((word & 0xFFFFFF) * 0x9E3779B1 >> 15) % kSlots; }
  // Calls f(code, first byte) for the symbols of the text, each the longest that matches.
  template <typename F>
  void each_code(std::string_view text, F&& f) const;
  std::vector<Candidate> count(std::span<const std::string_view> sample, bool joins) const;
  void choose(std::vector<Candidate> candidates);

  SymbolTable table_;
  std::array<uint8_t, kSlots> long_codes_;  // by the hash of the first three bytes; a slot has one symbol
  std::array<uint8_t, 256> byte_codes_;
  std::vector<uint8_t> pair_codes_;  // by two bytes
};

}  // namespace diagon
