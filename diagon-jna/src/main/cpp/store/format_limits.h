#pragma once

#include <cstdint>
#include <string>

#include "base/error.h"

namespace diagon {

// A limit of one segment, which follows from the width of an offset or a count.
struct FormatLimit {
  const char* what;
  uint64_t max;  // only tests change it

  // Returns the value. Throws kIllegalState if it exceeds the limit. A merge then fails, and its inputs stay in use.
  uint64_t check(uint64_t value) const {
    if (value > max) [[unlikely]]
      fail();
    return value;
  }
  [[noreturn, gnu::cold, gnu::noinline]] void fail() const {
    throw Error(ErrorCode::kIllegalState, "a segment cannot have more than [" + std::to_string(max) + "] " + what +
                                              "; lower [index.merge.policy.max_merged_segment]");
  }
};

namespace format_limits {
inline FormatLimit column_values{"values of a field", uint64_t{1} << 36};
inline FormatLimit column_bytes{"bytes in a column", (uint64_t{UINT32_MAX} - 64) * 16};
inline FormatLimit terms{"terms of a field", UINT32_MAX - 1};
inline FormatLimit postings_bytes{"bytes in the postings of a term", uint64_t{UINT32_MAX} * 4};
inline FormatLimit positions{"positions of a term", UINT32_MAX};
inline FormatLimit positions_bytes{"bytes in the positions of a term", (uint64_t{1} << 30) - 1};
inline FormatLimit buffered_tokens{"tokens of a field in one refresh", UINT32_MAX};
}  // namespace format_limits

}  // namespace diagon
