#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <functional>
#include <span>

// Checks a contract between parts of the engine. A violation ends the process, so no handler of errors can hide it from
// a test. A release only compiles the condition. Never assert on requests or on the contents of files: throw an Error.
#ifdef DIAGON_ASSERTIONS
#define DIAGON_ASSERT(...) assert((__VA_ARGS__))
#else
#define DIAGON_ASSERT(...) static_cast<void>(false && (__VA_ARGS__))
#endif

namespace diagon {

inline bool is_strictly_ascending(std::span<const uint32_t> values) noexcept {
  return std::ranges::adjacent_find(values, std::greater_equal{}) == values.end();
}

}  // namespace diagon
