#include "values/geohash.h"

#include <algorithm>

namespace diagon {
namespace {

constexpr uint32_t kSign = 1u << 31;  // added to coordinates, so that they ascend as unsigned numbers

// Moves the bits of a number apart, so that there is a zero in front of each.
uint64_t spread(uint32_t value) noexcept {
  uint64_t bits = value;
  bits = (bits | bits << 16) & 0x0000FFFF0000FFFF;
  bits = (bits | bits << 8) & 0x00FF00FF00FF00FF;
  bits = (bits | bits << 4) & 0x0F0F0F0F0F0F0F0F;
  bits = (bits | bits << 2) & 0x3333333333333333;
  return (bits | bits << 1) & 0x5555555555555555;
}

}  // namespace

uint64_t geohash_bits(int64_t point, uint32_t length) noexcept {
  auto latitude = static_cast<uint32_t>(static_cast<uint64_t>(point) >> 32), longitude = static_cast<uint32_t>(point);
  return length == 0 ? 0 : (spread(longitude ^ kSign) << 1 | spread(latitude ^ kSign)) >> (64 - 5 * length);
}

std::string geohash(int64_t point, uint32_t length) {
  length = std::min(length, kMaxGeohash);
  std::string text(length, '0');
  uint64_t bits = geohash_bits(point, length);
  for (uint32_t i = length; i-- > 0; bits >>= 5) text[i] = "0123456789bcdefghjkmnpqrstuvwxyz"[bits & 31];
  return text;
}

std::vector<std::string> neighbours(int64_t point, uint32_t length) {
  std::vector<std::string> found;
  length = std::min(length, kMaxGeohash);
  if (length == 0) return found;
  uint32_t latitude = static_cast<uint32_t>(static_cast<uint64_t>(point) >> 32) ^ kSign;
  // The extent of a cell, whose longitude has one more bit than its latitude if their sum is odd.
  int64_t height = int64_t{1} << (32 - 5 * length / 2), width = int64_t{1} << (32 - (5 * length + 1) / 2);
  for (int64_t up = -1; up <= 1; ++up) {
    int64_t y = latitude + up * height;
    if (y < 0 || y > UINT32_MAX) continue;  // there is nothing beyond the poles
    for (int64_t right = -1; right <= 1; ++right) {
      if (up == 0 && right == 0) continue;
      auto x = static_cast<uint32_t>(static_cast<uint32_t>(point) + right * width);  // wraps around the earth
      found.push_back(geohash(static_cast<int64_t>(uint64_t{static_cast<uint32_t>(y) ^ kSign} << 32 | x), length));
    }
  }
  return found;
}

}  // namespace diagon
