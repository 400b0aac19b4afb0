#include "vectors/graph_search.h"

#include <algorithm>
#include <cmath>

namespace diagon {
namespace {

// A search begins with this many of its start nodes.
constexpr size_t kNearestStarts = 4;

// The neighbors of this many candidates are visited together, so that their cache misses overlap. A few more nodes are
// visited than with one, but a search of 100,000 vectors takes a quarter less time.
constexpr size_t kExpanded = 4;

}  // namespace

void keep_nearest(std::vector<Neighbor>& heap, size_t size, Neighbor node) {
  if (heap.size() < size) {
    heap.push_back(node);
    std::ranges::push_heap(heap);
  } else if (node < heap.front()) {
    size_t at = 0;
    for (size_t child = 1; child < size; at = child, child = 2 * child + 1) {
      child += child + 1 < size && heap[child] < heap[child + 1];
      if (heap[child] < node) break;
      heap[at] = heap[child];
    }
    heap[at] = node;
  }
}

std::vector<uint32_t> Graph::entries_of(uint32_t count) {
  const auto step = static_cast<uint32_t>(std::sqrt(count)) + 1;
  std::vector<uint32_t> entries;
  for (uint64_t node = 0; node < count; node += step) entries.push_back(static_cast<uint32_t>(node));
  return entries;
}

GraphSearch::GraphSearch(const Codes& codes, const Graph& graph)
    : codes_(codes), graph_(graph), visited_(graph.count) {}

std::span<const uint32_t> GraphSearch::visit(const CodeQuery& query, std::span<const uint32_t> nodes) {
  if (trail_.size() < visits_ + nodes.size()) trail_.resize(2 * (visits_ + nodes.size()));
  if (distances_.size() < nodes.size()) distances_.resize(nodes.size());
  uint32_t* fresh = trail_.data() + visits_;
  size_t count = 0;
  for (uint32_t node : nodes) {
    fresh[count] = node;
    count += !visited_.get(node);  // without a branch, which would be mispredicted half of the time
    visited_.set(node);
  }
  visits_ += count;
  query.distances(codes_, {fresh, count}, distances_.data());
  return {fresh, count};
}

void GraphSearch::add(Neighbor node, uint32_t width, const Accepts& accepts) {
  prefetch(reinterpret_cast<const char*>(graph_.slots(node.ordinal()).data()), graph_.degree * sizeof(uint32_t));
  // A rejected node is still a candidate, because the path to accepted nodes may lead through it.
  candidates_.push_back(node);
  std::ranges::push_heap(candidates_, std::greater{});
  if (!accepts || accepts(node.ordinal())) keep_nearest(found_, width, node);
}

bool GraphSearch::run(const CodeQuery& query, std::span<const uint32_t> starts, uint32_t width, const Accepts& accepts,
                      uint64_t max_visits) {
  // Clearing only the visited bits keeps the cost of this reset independent of the size of the graph.
  for (; visits_ > 0; --visits_) visited_.clear(trail_[visits_ - 1]);
  candidates_.clear();
  found_.clear();
  std::vector<Neighbor> nearest;
  const auto unique = visit(query, starts);
  for (size_t i = 0; i < unique.size(); ++i) {
    nearest.emplace_back(distances_[i], unique[i]);
    // Only the nearest starts become candidates. The search must still be able to reach the others by links.
    visited_.clear(unique[i]);
  }
  const auto last = nearest.begin() + static_cast<ptrdiff_t>(std::min({kNearestStarts, nearest.size(), size_t{width}}));
  std::partial_sort(nearest.begin(), last, nearest.end());
  for (auto start = nearest.begin(); start != last; ++start) {
    visited_.set(start->ordinal());
    add(*start, width, accepts);
  }
  // The stop condition of HNSW: the results are full, and the nearest candidate is farther than all of them.
  auto has_candidate = [&] {
    return !candidates_.empty() && (found_.size() < width || candidates_.front() <= found_.front());
  };
  while (has_candidate()) {
    if (visits_ > max_visits) return false;

    neighbors_.clear();
    for (size_t i = 0; i < kExpanded && has_candidate(); ++i) {
      const auto slots = graph_.slots(candidates_.front().ordinal());
      neighbors_.insert(neighbors_.end(), slots.begin(), std::ranges::find(slots, Graph::kNoLink));
      std::ranges::pop_heap(candidates_, std::greater{});
      candidates_.pop_back();
    }
    const auto fresh = visit(query, neighbors_);
    for (size_t i = 0; i < fresh.size(); ++i) {
      const Neighbor node(distances_[i], fresh[i]);
      if (found_.size() < width || node < found_.front()) add(node, width, accepts);
    }
  }
  return true;
}

}  // namespace diagon
