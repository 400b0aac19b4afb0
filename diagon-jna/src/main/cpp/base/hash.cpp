#include "base/hash.h"

#include <xxhash.h>

#include <algorithm>
#include <random>

namespace diagon {

static uint64_t finish_murmur3(uint64_t k) noexcept {
  k = (k ^ (k >> 33)) * 0xFF51AFD7ED558CCD;
  k = (k ^ (k >> 33)) * 0xC4CEB9FE1A85EC53;
  return k ^ (k >> 33);
}

uint64_t murmur3_64(std::string_view bytes) noexcept {
  constexpr uint64_t c1 = 0x87C37B91114253D5, c2 = 0x4CF5AD432745937F;
  uint64_t h1 = 0, h2 = 0;
  size_t blocks = bytes.size() / 16;
  for (size_t i = 0; i < blocks; ++i) {
    uint64_t k1, k2;
    std::memcpy(&k1, bytes.data() + i * 16, 8);
    std::memcpy(&k2, bytes.data() + i * 16 + 8, 8);
    h1 = (std::rotl(h1 ^ (std::rotl(k1 * c1, 31) * c2), 27) + h2) * 5 + 0x52DCE729;
    h2 = (std::rotl(h2 ^ (std::rotl(k2 * c2, 33) * c1), 31) + h1) * 5 + 0x38495AB5;
  }
  uint64_t k1 = 0, k2 = 0;
  std::string_view tail = bytes.substr(blocks * 16);
  for (size_t i = tail.size(); i-- > 8;) k2 = k2 << 8 | static_cast<uint8_t>(tail[i]);
  for (size_t i = std::min<size_t>(tail.size(), 8); i-- > 0;) k1 = k1 << 8 | static_cast<uint8_t>(tail[i]);
  if (tail.size() > 8) h2 ^= std::rotl(k2 * c2, 33) * c1;
  if (!tail.empty()) h1 ^= std::rotl(k1 * c1, 31) * c2;
  h1 ^= bytes.size();
  h2 ^= bytes.size();
  h1 += h2;
  h2 += h1;
  return finish_murmur3(h1) + finish_murmur3(h2);
}

const uint64_t kHashSeed = uint64_t{std::random_device()()} << 32 | std::random_device()();

uint64_t seeded_hash(std::string_view bytes) noexcept {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), kHashSeed);
}

}  // namespace diagon
