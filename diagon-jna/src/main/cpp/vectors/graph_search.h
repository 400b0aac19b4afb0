#pragma once

#include <bit>
#include <compare>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "base/bit_set.h"
#include "vectors/codes.h"

namespace diagon {

// A vector with its estimated distance, in one integer. Its order is that by distance, then by ordinal, and is total
// even for NaN.
class Neighbor {
 public:
  Neighbor() = default;
  Neighbor(float distance, uint32_t ordinal) noexcept {
    const auto bits = std::bit_cast<uint32_t>(distance);
    key_ = uint64_t{bits ^ (bits >> 31 == 0 ? 0x80000000 : 0xFFFFFFFF)} << 32 | ordinal;
  }
  uint32_t ordinal() const noexcept { return static_cast<uint32_t>(key_); }
  float distance() const noexcept {
    const auto bits = static_cast<uint32_t>(key_ >> 32);
    return std::bit_cast<float>(bits ^ (bits >> 31 == 0 ? 0xFFFFFFFF : 0x80000000));
  }
  auto operator<=>(const Neighbor&) const = default;

 private:
  uint64_t key_ = 0;
};

// Adds to a heap that has the farthest first and keeps the nearest `size`, which is at least 1.
void keep_nearest(std::vector<Neighbor>& heap, size_t size, Neighbor node);

// A navigable graph over the vectors of a segment, like the lowest layer of HNSW. It has no upper layers. A search
// starts at the nearest of about sqrt(count) entry nodes instead, which takes about as long, and lets a merge keep a
// graph whatever was deleted from it.
struct Graph {
  static constexpr uint32_t kNoLink = UINT32_MAX;

  // The ordinals of the entry nodes, at equal distances.
  static std::vector<uint32_t> entries_of(uint32_t count);
  // `degree` slots: the neighbors, and then kNoLink.
  std::span<const uint32_t> slots(uint32_t node) const noexcept { return {links + size_t{node} * degree, degree}; }

  const uint32_t* links = nullptr;  // null: there is no graph
  uint32_t degree = 0;
  uint32_t count = 0;
};

// Walks a graph towards a query, nearest node first. Reuse it for the next search to reuse its memory. Not thread-safe.
class GraphSearch {
 public:
  using Accepts = std::function<bool(uint32_t ordinal)>;

  GraphSearch(const Codes& codes, const Graph& graph);

  // Finds up to `width` accepted nodes, and walks through the others. An empty `accepts` accepts all. Returns false if
  // it gives up, after the distances of more than `max_visits` nodes.
  bool run(const CodeQuery& query, std::span<const uint32_t> starts, uint32_t width, const Accepts& accepts = {},
           uint64_t max_visits = UINT64_MAX);
  // In any order.
  std::vector<Neighbor>& found() noexcept { return found_; }

 private:
  // Returns the nodes that were not visited yet, and leaves their distances in distances_.
  std::span<const uint32_t> visit(const CodeQuery& query, std::span<const uint32_t> nodes);
  void add(Neighbor node, uint32_t width, const Accepts& accepts);

  Codes codes_;
  Graph graph_;
  BitSet visited_;
  std::vector<uint32_t> trail_;  // begins with the visited nodes
  size_t visits_ = 0;
  std::vector<uint32_t> neighbors_;  // of the nodes that are expanded
  std::vector<float> distances_;
  std::vector<Neighbor> candidates_;  // a heap with the nearest first
  std::vector<Neighbor> found_;       // a heap with the farthest first
};

}  // namespace diagon
