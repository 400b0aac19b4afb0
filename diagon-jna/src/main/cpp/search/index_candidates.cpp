#include "search/index_candidates.h"

#include <queue>

namespace diagon {

std::optional<IndexCandidates> find_candidates(const IndexedKeys& keys, KeyBounds range, uint64_t wanted,
                                               uint64_t max_values) {
  if (keys.missing == range.least) return std::nullopt;
  if (keys.missing > range.least) range.greatest = std::min(range.greatest, *keys.missing - 1);
  struct Open {
    KeyBounds bounds;
    ValueIndex::Cell cell;
    bool operator<(const Open& other) const { return bounds.least > other.bounds.least; }
  };
  std::priority_queue<Open> open;
  auto add = [&](const ValueIndex::Cell& cell) {
    const KeyBounds bounds = keys.between(cell.low, cell.high);
    if (bounds.greatest >= range.least && bounds.least <= range.greatest) open.push({bounds, cell});
  };
  std::priority_queue<int64_t> best;
  std::vector<std::pair<int64_t, uint32_t>> found;
  PackedLongs::Cursor values(keys.index.keys.codes), docs(keys.index.docs);
  for (add(keys.index.root()); !open.empty() && open.top().bounds.least <= range.greatest;) {
    const auto [bounds, cell] = open.top();
    open.pop();
    if (!cell.is_leaf()) {
      std::ranges::for_each(keys.index.split(cell), add);
      continue;
    }
    if (cell.size() > max_values) return std::nullopt;
    max_values -= cell.size();
    for (uint64_t at = cell.begin; at < cell.end; ++at) {
      int64_t key = bounds.least;
      if (cell.low != cell.high) {
        const int64_t value = keys.index.value_of(values[at]);
        key = keys.between(value, value).least;
      }
      if (key < range.least || key > range.greatest) continue;
      found.emplace_back(key, docs[at]);
      if (key == range.greatest) continue;
      best.push(key);
      if (best.size() < wanted) continue;
      range.greatest = best.top();
      best.pop();
    }
  }
  IndexCandidates candidates{{}, range.greatest};
  for (const auto& [key, doc] : found) {
    if (key <= range.greatest) candidates.docs.push_back(doc);
  }
  std::ranges::sort(candidates.docs);
  candidates.docs.erase(std::ranges::unique(candidates.docs).begin(), candidates.docs.end());
  return candidates;
}

}  // namespace diagon
