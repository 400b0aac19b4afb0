#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace diagon {

// A set of integers in the portable serialization format of roaring bitmaps. Containers stay in their serialized form,
// so a small bitmap with billions of values takes little memory.
class RoaringBitmap {
 public:
  // bits: the size of the integers, 32 or 64. Returns nothing if the bytes are malformed.
  static std::optional<RoaringBitmap> parse(std::string_view bytes, int bits);

  bool contains(uint64_t value) const noexcept;
  // Returns nothing if there are more than `limit`.
  std::optional<std::vector<int64_t>> values(size_t limit) const;

 private:
  enum class Kind : uint8_t { kArray, kRuns, kBits };
  // The values that differ only in the lower 16 bits.
  struct Container {
    uint64_t key;  // the upper 48 bits
    Kind kind;
    uint32_t begin, size;  // in words_
  };

  bool parse_32(std::string_view& bytes, uint64_t high);

  std::vector<Container> containers_;  // by key
  std::vector<uint16_t> words_;        // little endian
};

}  // namespace diagon
