#include "search/top_score_collector.h"

#include <algorithm>
#include <array>
#include <bit>

// The CPU would mispredict half of the comparisons between hits, so the loops here turn them into arithmetic.
namespace diagon {
namespace {

// Maps the bits of a score to an integer with the reverse order, and back.
uint32_t reverse_score_bits(uint32_t bits) { return bits ^ ((bits >> 31) - 1) >> 1; }

uint64_t key_of_hit(float score, uint32_t doc) {
  return uint64_t{reverse_score_bits(std::bit_cast<uint32_t>(score + 0.0f))} << 32 | doc;  // -0 becomes 0
}

ScoreDoc hit_of_key(uint64_t key) {
  return {std::bit_cast<float>(reverse_score_bits(static_cast<uint32_t>(key >> 32))), static_cast<uint32_t>(key)};
}

// A quicksort of [begin, end) that only sorts the ranks [from, to). Lower keys come before them, and higher ones after.
void sort_ranks(uint64_t* begin, uint64_t* end, const uint64_t* from, const uint64_t* to, int depth_left = 48) {
  if (end <= from || to <= begin) return;
  if (end - begin <= 8 || depth_left == 0) return std::sort(begin, end);
  const ptrdiff_t quarter = (end - begin) / 4;
  const uint64_t a = begin[quarter], b = begin[2 * quarter], c = begin[3 * quarter];
  const uint64_t pivot = std::clamp(a, std::min(b, c), std::max(b, c));
  uint64_t* middle = begin;
  for (uint64_t* at = begin; at < end; ++at) {
    const uint64_t key = *at;
    *at = *middle;
    *middle = key;
    middle += key < pivot;
  }
  sort_ranks(begin, middle, from, to, depth_left - 1);
  sort_ranks(middle, end, from, to, depth_left - 1);
}

void replace_greatest(std::span<uint64_t> heap, uint64_t key) {
  size_t at = 0;
  for (size_t child; (child = 2 * at + 1) < heap.size(); at = child) {
    child += heap[std::min(child + 1, heap.size() - 1)] > heap[child];
    if (heap[child] < key) break;
    heap[at] = heap[child];
  }
  heap[at] = key;
}

}  // namespace

void TopScoreCollector::collect(std::span<const uint32_t> docs, const double* scores, uint32_t base) {
  std::array<uint64_t, 64> keys;
  for (size_t i = 0; i < docs.size();) {
    const bool takes_all = !full_;
    size_t count = 0;
    for (const size_t end = std::min(i + keys.size(), docs.size()); i < end; ++i) {
      keys[count] = i;
      count += takes_all | (static_cast<float>(scores[i]) > worst_);
    }
    for (uint64_t& key : std::span(keys).first(count))
      key = key_of_hit(static_cast<float>(scores[key]), base + docs[key]);
    if (count != 0) add({keys.data(), count});
  }
}

void TopScoreCollector::add(std::span<const uint64_t> keys) {
  constexpr uint32_t kLargestHeap = 128;
  if (full_ && size_ <= kLargestHeap) {
    for (const uint64_t key : keys) {
      if (key < keys_[0]) replace_greatest(keys_, key);
    }
    worst_ = hit_of_key(keys_[0]).score;
    return;
  }
  keys_.insert(keys_.end(), keys.begin(), keys.end());
  if (keys_.size() < (full_ ? 2 * size_t{size_} : size_)) return;
  sort_ranks(keys_.data(), keys_.data() + keys_.size(), keys_.data() + size_ - 1, keys_.data() + size_);
  keys_.resize(size_);
  worst_ = hit_of_key(keys_.back()).score;
  full_ = true;
  if (size_ <= kLargestHeap) std::ranges::make_heap(keys_);
}

float TopScoreCollector::max_score() const noexcept { return hit_of_key(std::ranges::min(keys_)).score; }

std::vector<ScoreDoc> TopScoreCollector::top_docs(uint32_t skip) {
  std::vector<uint64_t> keys = std::move(keys_);
  const size_t to = std::min<size_t>(size_, keys.size()), from = std::min<size_t>(skip, to);
  // Hits with a constant score arrive in order.
  if (!std::ranges::is_sorted(keys))
    sort_ranks(keys.data(), keys.data() + keys.size(), keys.data() + from, keys.data() + to);
  std::vector<ScoreDoc> hits(to - from);
  std::transform(keys.data() + from, keys.data() + to, hits.begin(), hit_of_key);
  return hits;
}

}  // namespace diagon
