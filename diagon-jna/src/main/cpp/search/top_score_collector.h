#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <vector>

namespace diagon {

struct ScoreDoc {
  float score;
  uint32_t doc;  // document number in the shard
};

// Collects the top hits by score. With equal scores the earlier document wins; since documents arrive in ascending
// order, a hit must score more than the lowest one kept.
//
// Up to 256 hits are kept in a heap, so the minimum competitive score is always exact. For more hits, up to twice as
// many are buffered before the lower half is dropped. The minimum competitive score then rises later, but a hit does
// not cost a walk through a large heap.
class TopScoreCollector {
 public:
  explicit TopScoreCollector(uint32_t size) : size_(size), heap_(size <= kLargestHeap) {}

  bool full() const noexcept { return full_; }
  // When full: a hit must score more than this.
  float min_competitive_score() const noexcept { return worst_; }
  void collect(float score, uint32_t doc) {
    if (full_ && !(score > worst_)) return;
    if (heap_) return add_to_heap({score, doc});
    hits_.push_back({score, doc});
    if (hits_.size() == (full_ ? 2 * size_t{size_} : size_)) drop_worse();
  }
  // Adds the hits of a collector of other documents.
  void merge(const TopScoreCollector& other) {
    std::vector<ScoreDoc> all = std::move(hits_);
    all.insert(all.end(), other.hits_.begin(), other.hits_.end());
    std::ranges::sort(all, {}, &ScoreDoc::doc);
    *this = TopScoreCollector(size_);
    for (const ScoreDoc& hit : all) collect(hit.score, hit.doc);
  }
  // The number of hits, unless it is full.
  size_t size() const noexcept { return hits_.size(); }
  bool empty() const noexcept { return hits_.empty(); }
  // Requires at least one hit.
  float max_score() const noexcept { return std::min_element(hits_.begin(), hits_.end(), better)->score; }
  // The top hits in order, without the first `skip`. Empties the collector.
  std::vector<ScoreDoc> top_docs(uint32_t skip) {
    if (hits_.size() > size_) drop_worse();
    size_t skipped = std::min<size_t>(skip, hits_.size());
    if (!heap_ && skipped > 0) {
      Part before = best_of(skipped);
      std::erase_if(hits_, [&](const ScoreDoc& hit) { return before.takes(hit); });
      skipped = 0;
    }
    if (hits_.size() > kLargestHeap)
      sort_by_score();
    else
      std::sort(hits_.begin(), hits_.end(), better);
    hits_.erase(hits_.begin(), hits_.begin() + static_cast<std::ptrdiff_t>(skipped));
    return std::move(hits_);
  }

 private:
  static constexpr uint32_t kLargestHeap = 256;

  static bool better(const ScoreDoc& a, const ScoreDoc& b) noexcept {
    return a.score != b.score ? a.score > b.score : a.doc < b.doc;
  }
  // Maps a score to an integer with the same order.
  static uint32_t bits_of(float score) noexcept {
    auto bits = std::bit_cast<uint32_t>(score + 0.0f);  // -0 becomes 0
    return bits ^ ((bits >> 31) != 0 ? UINT32_MAX : uint32_t{1} << 31);
  }

  // The hits that score more than `worst`, and the first `ties` of those that score exactly that.
  struct Part {
    float worst;
    uint32_t worst_bits;
    size_t ties;

    // Must be called in ascending order of documents.
    bool takes(const ScoreDoc& hit) noexcept {
      uint32_t bits = bits_of(hit.score);
      if (bits != worst_bits) return bits > worst_bits;
      bool takes = ties > 0;
      ties -= takes ? 1 : 0;
      return takes;
    }
  };
  // Finds the score of the count-th best hit by radix selection, 11 bits at a time from the highest on. It has no
  // data-dependent branches, while comparisons of hits would be mispredicted half of the time. count: between 1 and the
  // number of hits.
  Part best_of(size_t count) const {
    uint32_t found = 0, known = 0;
    for (uint32_t shift : {21u, 10u, 0u}) {
      uint32_t width = shift == 0 ? 10 : 11;
      std::array<uint32_t, 2048> counts{};
      for (const ScoreDoc& hit : hits_) {
        uint32_t bits = bits_of(hit.score);
        counts[bits >> shift & ((1u << width) - 1)] += (bits & known) == found ? 1 : 0;
      }
      uint32_t at = (1u << width) - 1;
      for (; counts[at] < count; --at) count -= counts[at];
      found |= at << shift;
      known |= ((1u << width) - 1) << shift;
    }
    return {std::bit_cast<float>(found ^ ((found >> 31) != 0 ? uint32_t{1} << 31 : UINT32_MAX)), found, count};
  }

  void drop_worse() {
    Part best = best_of(size_);
    std::erase_if(hits_, [&](const ScoreDoc& hit) { return !best.takes(hit); });
    worst_ = best.worst;
    full_ = true;
  }

  // Sorts by score with a stable radix sort over eleven bits at a time, lowest bits first. hits_ is sorted by document,
  // so equal scores keep that order. For 6,500 hits this takes an eighth of the time of std::sort, which mispredicts
  // half of its comparisons.
  void sort_by_score() {
    std::vector<ScoreDoc> sorted(hits_.size());
    for (uint32_t shift : {0u, 11u, 22u}) {
      std::array<uint32_t, 2049> begins{};
      auto digit = [shift](const ScoreDoc& hit) { return ~bits_of(hit.score) >> shift & 2047; };  // descending
      for (const ScoreDoc& hit : hits_) ++begins[digit(hit) + 1];
      for (size_t i = 1; i < begins.size(); ++i) begins[i] += begins[i - 1];
      for (const ScoreDoc& hit : hits_) sorted[begins[digit(hit)]++] = hit;
      hits_.swap(sorted);
    }
  }

  // In heap mode the worst hit is on top. Otherwise hits_ is sorted by document.
  void add_to_heap(ScoreDoc hit) {
    if (full_) {
      std::pop_heap(hits_.begin(), hits_.end(), better);
      hits_.back() = hit;
    } else {
      hits_.push_back(hit);
      full_ = hits_.size() == size_;
    }
    std::push_heap(hits_.begin(), hits_.end(), better);
    worst_ = hits_.front().score;
  }

  uint32_t size_;
  bool heap_;
  bool full_ = false;
  float worst_ = 0;
  std::vector<ScoreDoc> hits_;
};

}  // namespace diagon
