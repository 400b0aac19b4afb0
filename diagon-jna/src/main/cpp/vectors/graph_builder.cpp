#include "vectors/graph_builder.h"

#include <algorithm>
#include <cstring>

namespace diagon {
namespace {

constexpr uint32_t kNoLink = Graph::kNoLink;
// A graph is kept only if this share of its nodes is. Otherwise too many of its links would be repaired ones.
constexpr double kMinKeptShare = 0.6;
// With the largest degree, one node can take 500 million distances.
constexpr uint64_t kDistancesPerCheck = 1 << 18;

class GraphBuilder {
 public:
  GraphBuilder(const Codes& codes, uint32_t count, const VectorType& type, const std::function<void()>& check)
      : codes_(codes),
        degree_(type.degree),
        ef_construction_(std::max(type.ef_construction, type.degree)),
        check_(check),
        links_(size_t{count} * degree_, kNoLink),
        inserted_(count),
        search_(codes, {links_.data(), degree_, count}) {}

  // Takes over the live part of a graph. Call it first.
  void keep(const InputGraph& input) {
    std::vector<std::pair<uint32_t, uint32_t>> repaired;  // links
    for (uint32_t old = 0; old < input.graph.count; ++old) {
      const uint32_t node = input.old_to_new[old];
      if (node == kNoLink) continue;
      count_work(degree_);
      inserted_.set(node);
      if (starts_.empty()) starts_.push_back(node);
      std::ranges::copy(new_neighbors(input, old), slots(node).begin());
      for (uint32_t neighbor : input.graph.slots(old)) {
        if (neighbor == kNoLink || input.old_to_new[neighbor] != kNoLink) continue;
        if (uint32_t other = repair(node, new_neighbors(input, neighbor)); other != kNoLink)
          repaired.emplace_back(node, other);
      }
    }
    // Like the links of an inserted node, these also lead back.
    for (auto [from, to] : repaired) {
      if (std::ranges::count(slots(to), from) == 0) try_link(to, from);
    }
  }

  void insert_entries() {
    const std::vector<uint32_t> entries = Graph::entries_of(inserted_.size());
    for (uint32_t entry : entries) {
      if (inserted_.get(entry)) starts_.push_back(entry);
    }
    for (uint32_t entry : entries) {
      if (inserted_.get(entry)) continue;
      insert(entry, starts_);
      starts_.push_back(entry);
    }
    starts_ = entries;
  }

  void insert_all(const InputGraph& input) {
    for (uint32_t old = 0; old < input.graph.count; ++old) {
      const uint32_t node = input.old_to_new[old];
      if (node == kNoLink || inserted_.get(node)) continue;
      std::vector<uint32_t> known = new_neighbors(input, old);
      std::erase_if(known, [this](uint32_t neighbor) { return !inserted_.get(neighbor); });
      // With half of ef_construction from there, a merge takes half the time, but searches need a third more.
      insert(node, known.empty() ? starts_ : known);
    }
  }

  std::vector<uint32_t> finish() {
    for (uint32_t node = 0; node < inserted_.size(); ++node) {
      if (!inserted_.get(node)) insert(node, starts_);
    }
    connect();
    return std::move(links_);
  }

 private:
  std::span<uint32_t> slots(uint32_t node) { return {links_.data() + size_t{node} * degree_, degree_}; }

  void count_work(uint64_t distances) {
    if ((work_ += distances) < kDistancesPerCheck) return;
    work_ = 0;
    check_();
  }

  // The live neighbors of a node of an input, by their new ordinals.
  static std::vector<uint32_t> new_neighbors(const InputGraph& input, uint32_t old) {
    std::vector<uint32_t> neighbors;
    for (uint32_t neighbor : input.graph.slots(old)) {
      if (neighbor != kNoLink && input.old_to_new[neighbor] != kNoLink) neighbors.push_back(input.old_to_new[neighbor]);
    }
    return neighbors;
  }

  // Returns false if the node has no free slot.
  bool try_link(uint32_t from, uint32_t to) {
    const auto all = slots(from);
    const auto free = std::ranges::find(all, kNoLink);
    if (free != all.end()) *free = to;
    return free != all.end();
  }

  std::vector<Neighbor> by_distance(uint32_t node, std::span<const uint32_t> others) {
    count_work(others.size());
    other_.assign(codes_, node);
    distances_.resize(others.size());
    other_.distances(codes_, others, distances_.data());
    std::vector<Neighbor> sorted(others.size());
    for (size_t i = 0; i < others.size(); ++i) sorted[i] = {distances_[i], others[i]};
    std::ranges::sort(sorted);
    return sorted;
  }

  // Replaces the link to a deleted node by one to the nearest of its neighbors that no other link leads towards.
  // Returns that neighbor, or kNoLink. With the nearest neighbor alone, recall decays by 0.02 in fifty merges.
  uint32_t repair(uint32_t node, const std::vector<uint32_t>& replacements) {
    const std::vector<uint32_t> linked(slots(node).begin(), std::ranges::find(slots(node), kNoLink));
    for (Neighbor other : by_distance(node, replacements)) {
      if (other.ordinal() == node || std::ranges::count(linked, other.ordinal()) != 0) continue;
      if (!linked.empty() && by_distance(other.ordinal(), linked).front().distance() < other.distance()) continue;
      return try_link(node, other.ordinal()) ? other.ordinal() : kNoLink;
    }
    return kNoLink;
  }

  // Sets the links of a node by the heuristic of HNSW: the nearest candidate is selected, and those that are nearer to
  // it than to the node are dropped, again and again. So are its duplicates. The candidates ascend.
  void select(uint32_t node, std::vector<Neighbor>& candidates) {
    const auto out = slots(node);
    std::ranges::fill(out, kNoLink);
    ordinals_.clear();
    for (Neighbor candidate : candidates) ordinals_.push_back(candidate.ordinal());
    distances_.resize(candidates.size());
    for (size_t next = 0, end = candidates.size(); next < end && next < degree_; ++next) {
      count_work(end - next);
      out[next] = ordinals_[next];
      other_.assign(codes_, out[next]);
      other_.distances(codes_, std::span(ordinals_).subspan(next + 1, end - next - 1), distances_.data() + next + 1);
      size_t kept = next + 1;
      for (size_t i = next + 1; i < end; ++i) {
        const bool is_duplicate = candidates[i].distance() == candidates[next].distance() &&
                                  std::memcmp(codes_.at(ordinals_[i]), codes_.at(out[next]), codes_.stride) == 0;
        candidates[kept] = candidates[i];
        ordinals_[kept] = ordinals_[i];
        kept += !is_duplicate && !(distances_[i] < candidates[i].distance());
      }
      end = kept;
    }
  }

  std::vector<Neighbor>& find_nearest(uint32_t node, std::span<const uint32_t> starts) {
    count_work(uint64_t{ef_construction_} * degree_);
    query_.assign(codes_, node);
    search_.run(query_, starts, ef_construction_);
    std::ranges::sort(search_.found());
    return search_.found();
  }

  void insert(uint32_t node, std::span<const uint32_t> starts) {
    select(node, find_nearest(node, starts));
    inserted_.set(node);
    for (uint32_t neighbor : slots(node)) {
      if (neighbor == kNoLink || try_link(neighbor, node)) continue;
      // The neighbor has no free slot. Dropping its farthest link could remove the only link to another cluster, so the
      // heuristic selects again. It may drop the new link too; see connect().
      std::vector<uint32_t> all(slots(neighbor).begin(), slots(neighbor).end());
      all.push_back(node);
      std::vector<Neighbor> candidates = by_distance(neighbor, all);
      select(neighbor, candidates);
    }
  }

  // Links to the nodes that no entry leads to, because their neighbors dropped them or were deleted.
  void connect() {
    BitSet reached(inserted_.size());
    std::vector<uint32_t> stack;
    auto reach = [&](uint32_t first) {
      reached.set(first);
      for (stack.push_back(first); !stack.empty();) {
        const uint32_t node = stack.back();
        stack.pop_back();
        for (uint32_t next : slots(node)) {
          if (next == kNoLink || reached.get(next)) continue;
          reached.set(next);
          stack.push_back(next);
        }
      }
    };
    for (uint32_t entry : starts_) reach(entry);
    for (uint32_t node = 0; node < reached.size(); ++node) {
      if (reached.get(node)) continue;
      // A search from the entries finds only reachable nodes. So a link from any result makes this node reachable.
      const std::vector<Neighbor>& nearest = find_nearest(node, starts_);
      if (std::ranges::none_of(nearest, [&](Neighbor other) { return try_link(other.ordinal(), node); })) {
        // The node takes the place of a link, and leads on to its target.
        uint32_t& link = slots(nearest.front().ordinal()).back();
        if (std::ranges::count(slots(node), link) == 0 && !try_link(node, link)) slots(node).back() = link;
        link = node;
      }
      reach(node);
    }
  }

  const Codes codes_;
  const uint32_t degree_, ef_construction_;
  const std::function<void()>& check_;
  std::vector<uint32_t> links_;
  BitSet inserted_;
  std::vector<uint32_t> starts_;  // inserted nodes where searches begin
  GraphSearch search_;
  uint64_t work_ = 0;

  CodeQuery query_, other_;
  std::vector<uint32_t> ordinals_;
  std::vector<float> distances_;
};

}  // namespace

std::vector<uint32_t> build_graph(const Codes& codes, uint32_t count, const VectorType& type,
                                  std::span<const InputGraph> inputs, const std::function<void()>& check) {
  const InputGraph* largest = nullptr;
  int64_t most = 0;
  for (const InputGraph& input : inputs) {
    const int64_t live = input.graph.count - std::ranges::count(input.old_to_new, kNoLink);
    if (live <= most || static_cast<double>(live) < kMinKeptShare * input.graph.count) continue;
    largest = &input;
    most = live;
  }
  GraphBuilder builder(codes, count, type, check);
  if (largest != nullptr) builder.keep(*largest);
  // The entries precede the other insertions, because those searches start at them.
  builder.insert_entries();
  for (const InputGraph& input : inputs) builder.insert_all(input);
  return builder.finish();
}

}  // namespace diagon
