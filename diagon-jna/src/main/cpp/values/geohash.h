#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "values/geo_point.h"

namespace diagon {

inline constexpr uint32_t kMaxGeohash = 12;  // characters

// The bits of the geohash of a point, five for each character: those of its longitude and latitude in turn. The point
// is a column value.
uint64_t geohash_bits(int64_t point, uint32_t length) noexcept;
// The length is at most kMaxGeohash, higher ones count as that.
std::string geohash(int64_t point, uint32_t length);
// The geohashes of the cells that touch the cell with the point.
std::vector<std::string> neighbours(int64_t point, uint32_t length);

}  // namespace diagon
