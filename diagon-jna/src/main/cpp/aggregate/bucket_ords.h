#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "aggregate/aggregator.h"

namespace diagon {

// Assigns bucket ordinals 0, 1, … to pairs of owner and key, and counts the documents of each bucket.
class BucketOrds {
 public:
  explicit BucketOrds(const AggregationContext& context) : context_(context) {}

  // Keys in [first, first + count) are looked up in arrays from now on. Other keys are still allowed and use a hash
  // table.
  void use_range(int64_t first, uint64_t count) {
    first_ = first;
    range_ = count;
  }

  uint32_t find_or_add(uint32_t owner, int64_t key) {
    uint64_t offset = static_cast<uint64_t>(key) - static_cast<uint64_t>(first_);
    if (offset < range_ && has_row(owner)) {
      uint32_t& bucket = rows_[owner][offset];
      if (bucket == 0) bucket = add(owner, key) + 1;
      return bucket - 1;
    }
    return find_or_add_hashed(owner, key);
  }

  // For each i: finds the bucket of owner owners[i] and key first + places[i], counts a document in it and writes it to
  // buckets. All keys must be in the range. owners = null: all are 0.
  void count_all(std::span<const uint32_t> places, const uint32_t* owners, uint32_t* buckets);

  size_t size() const noexcept { return keys_.size(); }
  int64_t key(uint32_t bucket) const noexcept { return keys_[bucket]; }
  uint32_t owner(uint32_t bucket) const noexcept { return owners_[bucket]; }

  // Adds the buckets of another aggregator, see Aggregator::merge. Returns the bucket here for each of them. key_of
  // translates its keys.
  template <typename KeyOf = std::identity>
  std::vector<uint32_t> merge(const BucketOrds& other, std::span<const uint32_t> owners, KeyOf&& key_of = {}) {
    std::vector<uint32_t> buckets(other.size());
    for (uint32_t i = 0; i < buckets.size(); ++i) {
      buckets[i] = find_or_add(owners[other.owner(i)], key_of(other.key(i)));
      counts[buckets[i]] += other.counts[i];
    }
    return buckets;
  }

  // The buckets of an owner in order of creation. No bucket may be added afterwards.
  std::span<const uint32_t> ords_of_owner(uint32_t owner);
  // The same in ascending order of their keys.
  std::vector<uint32_t> sorted_by_key(uint32_t owner);

  std::vector<uint64_t> counts;

 private:
  // Owner 0 always has an array. Other owners have one if the range is small, or while all arrays are smaller than the
  // number of matches: clearing them then costs less than hashing.
  static constexpr uint64_t kSmallRange = 4096, kMostCells = 4 << 20;
  static constexpr uint32_t kMostRows = 1024;

  bool has_row(uint32_t owner) {
    if (owner < rows_.size() && !rows_[owner].empty()) return true;
    const bool fits = range_ <= kSmallRange || cells_ + range_ <= std::min(context_.max_matches, kMostCells);
    if (owner != 0 && (!fits || owner >= kMostRows)) return false;
    make_row(owner);
    return true;
  }
  void make_row(uint32_t owner);
  uint32_t find_or_add_hashed(uint32_t owner, int64_t key);
  uint32_t add(uint32_t owner, int64_t key);
  void grow();
  size_t slot_of(uint32_t owner, int64_t key) const noexcept;

  const AggregationContext& context_;
  int64_t first_ = 0;
  uint64_t range_ = 0, cells_ = 0;           // the size of one array, and of all
  std::vector<std::vector<uint32_t>> rows_;  // [owner][key - first_]: bucket + 1, or 0
  std::vector<uint32_t> owners_;             // by bucket, like keys_
  std::vector<int64_t> keys_;
  size_t hashed_ = 0;
  std::vector<uint32_t> slots_;  // hash table: bucket + 1, or 0
  std::vector<uint32_t> owner_ends_, by_owner_;
};

}  // namespace diagon
