#pragma once

#include <algorithm>
#include <cstdint>

namespace diagon {

// An exact division as shifts and a multiplication: (((code + add) >> before) * reciprocal) >> after. code + add must
// fit into before + 32 bits.
struct Division {
  uint64_t add;
  uint32_t before;
  uint32_t reciprocal;
  uint32_t after;
};

// Statistics of selected codes, fewer than 2^32. `least` has no meaning if there are none.
struct CodeTotals {
  uint64_t least = UINT64_MAX, most = 0;
  uint64_t low = 0, high = 0;  // the sum is low + 2^32 * high

  void add(uint64_t code) noexcept {
    least = std::min(least, code);
    most = std::max(most, code);
    low += static_cast<uint32_t>(code);
    high += code >> 32;
  }
};

// The inner loops over the codes of columns. code_kernels() returns the implementation for the widest vectors of this
// CPU. Each kernel processes those codes of [0, count) whose bits are set in `words`. `count` is at most 2^15, and all
// bits from `count` on are 0.
struct CodeKernels {
  // Writes the selected codes and returns their number. `out` has room for count + kCodePadding values.
  uint32_t (*select_32)(const uint32_t* codes, const uint64_t* words, uint32_t count, uint32_t* out);
  // Like select, and divides each code.
  uint32_t (*divide_64)(const uint64_t* codes, const uint64_t* words, uint32_t count, const Division& by,
                        uint32_t* out);
  // Adds the number of codes with each value to `counts`, which has kFewCodes elements. All codes are less than
  // `values`.
  void (*count_few)(const uint8_t* codes, const uint64_t* words, uint32_t count, uint32_t values, uint32_t* counts);
  CodeTotals (*total_32)(const uint32_t* codes, const uint64_t* words, uint32_t count);
  CodeTotals (*total_64)(const uint64_t* codes, const uint64_t* words, uint32_t count);
};

// The maximum number of different codes for count_few.
inline constexpr uint32_t kFewCodes = 16;
// How many values a kernel may write beyond the last one.
inline constexpr uint32_t kCodePadding = 16;

const CodeKernels& code_kernels() noexcept;
// The implementation without vectors. Tests compare the others with it.
const CodeKernels& scalar_code_kernels() noexcept;

}  // namespace diagon
