#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// A matching term contains one of these non-empty texts. They only select candidates, so comparisons ignore the ASCII
// case bit.
using Substrings = std::vector<std::string>;
inline constexpr char kCaseBit = 0x20;

// Rejects most terms that contain none of some Substrings. It compares the first, the middle and the last byte of each
// at 16 places at once.
class SubstringFilter {
 public:
  // It reads so many bytes after a term.
  static constexpr size_t kPadding = 16;

  explicit SubstringFilter(const Substrings& texts = {}) {
    for (const std::string& text : texts) {
      auto repeated = [&](size_t at) { return Bytes{} | static_cast<int8_t>(text[at] | kCaseBit); };
      const size_t last = text.size() - 1;
      probes_.push_back({repeated(0), repeated(last / 2), repeated(last), last});
    }
  }

  // The first `known` bytes of the term contain none of the texts.
  bool may_match(std::string_view term, size_t known) const noexcept {
    constexpr Bytes kPlaces{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    auto load = [&](size_t at) {
      Bytes bytes;
      std::memcpy(&bytes, term.data() + at, sizeof(bytes));
      return bytes | kCaseBit;
    };
    Bytes found{};
    for (const auto& [first, middle, last, distance] : probes_) {
      for (size_t end = std::max(known, distance); end < term.size(); end += kPadding) {
        found |= (load(end - distance) == first) & (load(end - distance + distance / 2) == middle) &
                 (load(end) == last) & (kPlaces < static_cast<int8_t>(std::min(term.size() - end, kPadding)));
      }
    }
    return std::bit_cast<__int128>(found) != 0;
  }

 private:
  using Bytes = int8_t __attribute__((vector_size(kPadding)));
  struct Probe {
    Bytes first, middle, last;
    size_t distance;  // of the last byte to the first
  };

  std::vector<Probe> probes_;
};

}  // namespace diagon
