#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include "base/hash.h"

namespace diagon {

// Hashes with kHashSeed. With std::hash, a user can choose keys that all collide.
struct SeededHash {
  using is_transparent = void;
  size_t operator()(std::string_view text) const { return seeded_hash(text); }
  size_t operator()(std::optional<int64_t> number) const {
    return mix_bits(static_cast<uint64_t>(number.value_or(0)) ^ kHashSeed);
  }
};

// Tables for keys that come from users. Their order differs in each process.
template <typename Key, typename Value>
using HashMap = std::unordered_map<Key, Value, SeededHash, std::equal_to<>>;
template <typename Key>
using HashSet = std::unordered_set<Key, SeededHash, std::equal_to<>>;

}  // namespace diagon
