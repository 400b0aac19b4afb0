#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace diagon {

struct ScoreDoc {
  float score;
  uint32_t doc;  // document number in the shard
};

// Collects the top hits by score. With equal scores the earlier document wins; since documents arrive in ascending
// order, a hit must score more than the lowest one kept.
//
// Few hits are kept in a heap, so the minimum competitive score is always exact. For more hits, up to twice as many
// are buffered before the lower half is dropped. The minimum competitive score then rises later, but a hit does not
// cost a walk through a large heap.
class TopScoreCollector {
 public:
  explicit TopScoreCollector(uint32_t size) : size_(size) {}

  uint32_t capacity() const noexcept { return size_; }
  bool full() const noexcept { return full_; }
  // When full: a hit must score more than this.
  float min_competitive_score() const noexcept { return worst_; }
  // Collects the documents base + docs[i].
  void collect(std::span<const uint32_t> docs, const double* scores, uint32_t base);
  // Adds the hits of a collector of other documents.
  void merge(const TopScoreCollector& other) { add(other.keys_); }
  // The number of hits, unless it is full.
  size_t size() const noexcept { return keys_.size(); }
  bool empty() const noexcept { return keys_.empty(); }
  // Requires at least one hit.
  float max_score() const noexcept;
  // The top hits in order, without the first `skip`. Empties the collector.
  std::vector<ScoreDoc> top_docs(uint32_t skip);

 private:
  void add(std::span<const uint64_t> keys);

  uint32_t size_;
  bool full_ = false;
  float worst_ = 0;
  std::vector<uint64_t> keys_;  // one integer for each hit; the better hit has the lower one
};

}  // namespace diagon
