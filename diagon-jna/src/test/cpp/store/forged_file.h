#pragma once

#include <xxhash.h>

#include <cstring>
#include <string>

#include "store/section_file.h"

namespace diagon {

// Corrects all checksums of a section file, so that only its content is wrong. Does nothing if the footer is wrong.
inline void correct_checksums(std::string& file) {
  const size_t footer = file.size() - kFooterBytes;
  uint64_t directory[2];
  std::memcpy(directory, file.data() + footer, sizeof(directory));
  const uint64_t body = directory[0] + directory[1];
  if (body > footer || body + 4 * Pages::count(body) != footer) return;
  for (uint64_t page = 0; page < Pages::count(body); ++page) {
    const uint32_t checksum =
        Pages::checksum(std::string_view(file.data(), body).substr(page * Pages::kBytes, Pages::kBytes));
    std::memcpy(file.data() + body + 4 * page, &checksum, sizeof(checksum));
  }
  const uint64_t checksum = XXH3_64bits(file.data() + body, footer + 16 - body);
  std::memcpy(file.data() + footer + 16, &checksum, sizeof(checksum));
}

}  // namespace diagon
