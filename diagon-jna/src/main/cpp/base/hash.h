#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace diagon {

// Differs in each process, so a user cannot choose keys that collide in a table. No file and no order may depend on it.
extern const uint64_t kHashSeed;

// XXH3 with kHashSeed.
uint64_t seeded_hash(std::string_view bytes) noexcept;

// The finalizer of MurmurHash3_x86_32.
inline uint32_t mix_bits32(uint32_t hash) noexcept {
  hash = (hash ^ (hash >> 16)) * 0x85EBCA6B;
  hash = (hash ^ (hash >> 13)) * 0xC2B2AE35;
  return hash ^ (hash >> 16);
}

// MurmurHash3_x86_32 (Austin Appleby, public domain).
inline uint32_t murmur3_32(std::string_view bytes, uint32_t seed) noexcept {
  auto mix = [](uint32_t word) { return std::rotl(word * 0xCC9E2D51, 15) * 0x1B873593; };
  uint32_t hash = seed;
  size_t at = 0;
  for (; at + 4 <= bytes.size(); at += 4) {
    uint32_t word;
    std::memcpy(&word, bytes.data() + at, 4);
    hash = std::rotl(hash ^ mix(word), 13) * 5 + 0xE6546B64;
  }
  uint32_t tail = 0;
  if (at < bytes.size()) std::memcpy(&tail, bytes.data() + at, bytes.size() - at);
  return mix_bits32(hash ^ mix(tail) ^ static_cast<uint32_t>(bytes.size()));
}

// The first half of MurmurHash3_x64_128 with seed 0 (Austin Appleby, public domain).
uint64_t murmur3_64(std::string_view bytes) noexcept;

// A finalizer of 64-bit hashes (David Stafford, "Better Bit Mixing", variant 9).
inline uint64_t mix_bits(uint64_t value) noexcept {
  value = (value ^ (value >> 32)) * 0x4CD6944C5CC20B6D;
  value = (value ^ (value >> 29)) * 0xFC12C5B19D3259E9;
  return value ^ (value >> 32);
}

}  // namespace diagon
