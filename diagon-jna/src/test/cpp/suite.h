#pragma once

#include <cstdlib>
#include <string_view>

#include "store/section_file.h"

namespace diagon {

// Tests write the newest format, as a new cluster does.
inline const bool kWritesNewestFiles = (set_written_file_version(kNewestFileVersion), true);

// The seed of a random test. It is `fixed`, unless the environment has the number DIAGON_SEED. Tests of
// statistical bounds, such as recall, do not use it, because some seeds exceed any tight bound.
inline unsigned test_seed(unsigned fixed = 1) {
  const char* text = std::getenv("DIAGON_SEED");
  const unsigned long long drawn = text == nullptr ? 0 : std::strtoull(text, nullptr, 10);
  return fixed + static_cast<unsigned>((drawn * 0x9E3779B97F4A7C15) >> 32);
}

// How much a test does: `full` if the environment has DIAGON_SUITE=full.
template <typename T>
T test_volume(T quick, T full) {
  const char* suite = std::getenv("DIAGON_SUITE");
  return suite != nullptr && std::string_view(suite) == "full" ? full : quick;
}

}  // namespace diagon
