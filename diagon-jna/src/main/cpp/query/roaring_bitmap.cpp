#include "query/roaring_bitmap.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace diagon {
namespace {

constexpr uint32_t kCookie = 12346, kCookieWithRuns = 12347;
constexpr uint32_t kMinContainersWithOffsets = 4, kLargestArray = 4096, kBitWords = 4096;

template <typename T>
bool read(std::string_view& bytes, T& value) {
  if (bytes.size() < sizeof(T)) return false;
  std::memcpy(&value, bytes.data(), sizeof(T));
  bytes.remove_prefix(sizeof(T));
  return true;
}

}  // namespace

std::optional<RoaringBitmap> RoaringBitmap::parse(std::string_view bytes, int bits) {
  RoaringBitmap result;
  if (bits == 32) return result.parse_32(bytes, 0) ? std::optional(std::move(result)) : std::nullopt;
  uint64_t count;
  if (!read(bytes, count)) return std::nullopt;
  for (uint64_t i = 0; i < count; ++i) {
    uint32_t high;
    if (!read(bytes, high) || !result.parse_32(bytes, uint64_t{high} << 16)) return std::nullopt;
  }
  return result;
}

bool RoaringBitmap::parse_32(std::string_view& bytes, uint64_t high) {
  uint32_t cookie, count;
  if (!read(bytes, cookie)) return false;
  std::string_view has_runs;
  if ((cookie & 0xFFFF) == kCookieWithRuns) {
    count = (cookie >> 16) + 1;
    if (bytes.size() < (count + 7) / 8) return false;
    has_runs = bytes.substr(0, (count + 7) / 8);
    bytes.remove_prefix(has_runs.size());
  } else if (cookie != kCookie || !read(bytes, count) || count > 1 << 16) {
    return false;
  }
  std::string_view keys = bytes.substr(0, count * size_t{4});
  size_t header = keys.size() + (has_runs.empty() || count >= kMinContainersWithOffsets ? count * size_t{4} : 0);
  if (bytes.size() < header) return false;
  bytes.remove_prefix(header);
  for (uint32_t i = 0; i < count; ++i) {
    uint16_t key = 0, cardinality = 0, runs = 0;  // the cardinality is less one
    read(keys, key);
    read(keys, cardinality);
    Container container{high | key, Kind::kArray, static_cast<uint32_t>(words_.size()), cardinality + 1u};
    if (!has_runs.empty() && (has_runs[i / 8] >> (i % 8) & 1) != 0) {
      if (!read(bytes, runs)) return false;
      container.kind = Kind::kRuns;
      container.size = 2u * runs;
    } else if (container.size > kLargestArray) {
      container.kind = Kind::kBits;
      container.size = kBitWords;
    }
    if (bytes.size() < container.size * size_t{2} || (!containers_.empty() && containers_.back().key >= container.key))
      return false;
    words_.resize(words_.size() + container.size);
    std::memcpy(words_.data() + container.begin, bytes.data(), container.size * size_t{2});
    bytes.remove_prefix(container.size * size_t{2});
    containers_.push_back(container);
  }
  return true;
}

std::optional<std::vector<int64_t>> RoaringBitmap::values(size_t limit) const {
  std::vector<int64_t> all;
  for (const Container& container : containers_) {
    const uint16_t* words = words_.data() + container.begin;
    auto add = [&](uint32_t low) { all.push_back(static_cast<int64_t>(container.key << 16 | low)); };
    for (uint32_t i = 0; i < container.size; ++i) {
      if (container.kind == Kind::kArray) {
        add(words[i]);
      } else if (container.kind == Kind::kBits) {
        for (uint32_t bits = words[i]; bits != 0; bits &= bits - 1) add(16 * i + std::countr_zero(bits));
      } else if (i % 2 == 0) {
        for (int low = words[i]; low <= std::min(words[i] + words[i + 1], UINT16_MAX); ++low) add(low);
      }
      if (all.size() > limit) return std::nullopt;
    }
  }
  return all;
}

bool RoaringBitmap::contains(uint64_t value) const noexcept {
  auto found = std::lower_bound(containers_.begin(), containers_.end(), value >> 16,
                                [](const Container& container, uint64_t key) { return container.key < key; });
  if (found == containers_.end() || found->key != value >> 16) return false;
  const uint16_t* words = words_.data() + found->begin;
  auto low = static_cast<uint16_t>(value);
  switch (found->kind) {
    case Kind::kBits: return (words[low / 16] >> (low % 16) & 1) != 0;
    case Kind::kArray: return std::binary_search(words, words + found->size, low);
    case Kind::kRuns: break;
  }
  // Pairs of the first value and the length less one: finds the last run that starts at or before the value.
  uint32_t begin = 0, end = found->size / 2;
  while (begin < end) {
    uint32_t middle = (begin + end) / 2;
    if (words[2 * middle] <= low)
      begin = middle + 1;
    else
      end = middle;
  }
  return begin > 0 && low - words[2 * begin - 2] <= words[2 * begin - 1];
}

}  // namespace diagon
