#pragma once

#include <xxhash.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>
#include <vector>
#include "base/hash.h"

namespace diagon {

// A string in 16 bytes. Up to twelve bytes, like nearly all words, it holds the string itself, otherwise a pointer to
// it.
class TermKey {
 public:
  static constexpr size_t kWhole = 12;

  TermKey() = default;
  // A string longer than twelve bytes must outlive the key.
  explicit TermKey(std::string_view term) noexcept : second_(uint64_t{static_cast<uint32_t>(term.size())} << 32) {
    const char* at = term.data();
    const size_t size = term.size();
    // The reads overlap, so that none goes beyond the string.
    if (size > kWhole) {
      first_ = reinterpret_cast<uintptr_t>(at);
    } else if (size >= 8) {
      first_ = read<uint64_t>(at);
      second_ |= uint64_t{read<uint32_t>(at + size - 4)} >> (8 * (kWhole - size));
    } else if (size >= 4) {
      first_ = read<uint32_t>(at) | uint64_t{read<uint32_t>(at + size - 4)} << (8 * (size - 4));
    } else if (size > 0) {
      first_ = byte(at[0]) | byte(at[size / 2]) << (8 * (size / 2)) | byte(at[size - 1]) << (8 * (size - 1));
    }
  }

  size_t size() const noexcept { return second_ >> 32; }
  bool is_whole() const noexcept { return size() <= kWhole; }
  std::string_view text() const noexcept {
    return {is_whole() ? reinterpret_cast<const char*>(this) : reinterpret_cast<const char*>(first_), size()};
  }

  // The first twelve bytes as big-endian numbers, padded with zeros, so that they compare like the string.
  struct Prefix {
    uint64_t first;
    uint32_t second;
  };
  Prefix prefix() const noexcept {
    const char* at = text().data();
    return {__builtin_bswap64(read<uint64_t>(at)), __builtin_bswap32(read<uint32_t>(at + 8))};
  }

  uint32_t hash() const noexcept {
    if (!is_whole()) return static_cast<uint32_t>(XXH3_64bits_withSeed(text().data(), size(), kHashSeed));
    // The same mixing function as in wyhash: the halves of a 128-bit product.
    unsigned __int128 product = static_cast<unsigned __int128>(first_ ^ kHashSeed) * (second_ ^ 0xC2B2AE3D27D4EB4Fu);
    return static_cast<uint32_t>(static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64));
  }

  bool operator==(const TermKey& other) const noexcept {
    if (second_ == other.second_ && first_ == other.first_) return true;
    return !is_whole() && second_ == other.second_ && std::memcmp(text().data(), other.text().data(), size()) == 0;
  }

 private:
  template <typename T>
  static T read(const char* at) noexcept {
    T value;
    std::memcpy(&value, at, sizeof(value));
    return value;
  }
  static uint64_t byte(char c) noexcept { return static_cast<unsigned char>(c); }

  // Bytes 0 to 7 of the string, or its address; then bytes 8 to 11, and the size in the upper half. Padded with zeros.
  uint64_t first_ = 0, second_ = 0;
};

static_assert(sizeof(TermKey) == 16);

// Numbers distinct strings from 0, in the order of their first appearance.
class TermTable {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;

  // A lookup in progress. Prefetching the slots and terms of several lookups before intern() lets their cache misses
  // overlap.
  struct Probe {
    Probe() = default;
    explicit Probe(std::string_view term) noexcept : key(term), hash(key.hash()) {}
    Probe(std::string_view term, uint32_t known_hash) noexcept : key(term), hash(known_hash) {}
    TermKey key;
    uint32_t hash = 0;
  };
  void prefetch_slot(uint32_t hash) const noexcept {
    if (!slots_.empty()) __builtin_prefetch(&slots_[hash & (slots_.size() - 1)]);
  }
  void prefetch_term(uint32_t hash) const noexcept {
    if (slots_.empty()) return;
    uint64_t slot = slots_[hash & (slots_.size() - 1)];
    if (slot != 0) __builtin_prefetch(&terms_[number_in(slot)]);
  }

  uint32_t intern(const Probe& probe) {
    if ((terms_.size() + 1) * 2 > slots_.size()) grow();
    uint64_t& slot = slots_[place_of(probe)];
    if (slot != 0) return number_in(slot);
    slot = uint64_t{probe.hash} << 32 | (terms_.size() + 1);
    terms_.push_back(probe.key.is_whole() ? probe.key : TermKey(keep(probe.key.text())));
    return static_cast<uint32_t>(terms_.size() - 1);
  }
  uint32_t intern(std::string_view term) { return intern(Probe(term)); }

  uint32_t find(std::string_view term) const {
    if (slots_.empty()) return kNone;
    uint64_t slot = slots_[place_of(Probe(term))];
    return slot == 0 ? kNone : number_in(slot);
  }

  size_t size() const noexcept { return terms_.size(); }
  // Valid until the next intern().
  std::string_view term(uint32_t number) const noexcept { return terms_[number].text(); }
  void prefetch(uint32_t number) const noexcept { __builtin_prefetch(&terms_[number]); }
  // Returns the numbers in ascending byte order of their terms.
  std::vector<uint32_t> sorted() const;
  size_t memory_bytes() const noexcept {
    return kept_bytes_ + terms_.size() * (sizeof(TermKey) + 2 * sizeof(uint64_t));  // two slots
  }

 private:
  static constexpr size_t kChunk = 32 * 1024;

  static uint32_t number_in(uint64_t slot) noexcept { return static_cast<uint32_t>(slot) - 1; }

  // Returns the slot of the term, or the empty slot where it belongs.
  size_t place_of(const Probe& probe) const noexcept {
    size_t mask = slots_.size() - 1, at = probe.hash & mask;
    while (slots_[at] != 0 && !(slots_[at] >> 32 == probe.hash && terms_[number_in(slots_[at])] == probe.key))
      at = (at + 1) & mask;
    return at;
  }

  std::string_view keep(std::string_view term) {
    if (chunks_.empty() || used_ + term.size() > capacity_) {
      capacity_ = std::max(std::min(kChunk, kept_bytes_), term.size());  // a buffer may have thousands of tables
      chunks_.push_back(std::make_unique_for_overwrite<char[]>(capacity_));
      used_ = 0;
    }
    char* at = chunks_.back().get() + used_;
    std::memcpy(at, term.data(), term.size());
    used_ += term.size();
    kept_bytes_ += term.size();
    return {at, term.size()};
  }

  void grow() {
    std::vector<uint64_t> old(slots_.empty() ? 16 : slots_.size() * 2);
    old.swap(slots_);
    for (uint64_t slot : old) {
      if (slot == 0) continue;
      size_t at = (slot >> 32) & (slots_.size() - 1);
      while (slots_[at] != 0) at = (at + 1) & (slots_.size() - 1);
      slots_[at] = slot;
    }
  }

  std::vector<TermKey> terms_;
  std::vector<uint64_t> slots_;                  // hash << 32 | number + 1; 0 if empty
  std::vector<std::unique_ptr<char[]>> chunks_;  // the bytes of terms longer than twelve bytes
  size_t used_ = 0, capacity_ = 0, kept_bytes_ = 0;
};

}  // namespace diagon
