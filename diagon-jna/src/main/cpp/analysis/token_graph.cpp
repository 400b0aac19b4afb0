#include "analysis/token_graph.h"

#include <algorithm>
#include <set>

#include "base/depth_guard.h"
#include "base/error.h"

namespace diagon {
namespace {

constexpr size_t kMaxGraphBytes = 16 << 20;  // of all paths together

struct TokenEdge {
  uint32_t from, to;
  const Token* token;
  uint32_t increment;  // that of the first token at its position
};

// Counts the paths of one list, and the bytes of all lists.
class PathLimit {
 public:
  explicit PathLimit(size_t max_paths) : max_paths_(max_paths) {}

  void add(TokenGraph::Path path, std::vector<TokenGraph::Path>& out) {
    for (const auto& word : path) bytes_ += sizeof(word) + word.term.size();
    if (out.size() == max_paths_ || bytes_ > kMaxGraphBytes)
      throw Error(ErrorCode::kTooManyClauses, "maxClauseCount is set to " + std::to_string(max_paths_));
    out.push_back(std::move(path));
  }

 private:
  size_t max_paths_, bytes_ = 0;
};

// The edges on paths from the first position to the last, by ascending start. The edges after a gap begin before it.
std::vector<TokenEdge> live_edges(const TokenStream& tokens) {
  std::vector<TokenEdge> edges;
  uint32_t position = UINT32_MAX, gap = 0, last = 0;
  std::set<uint32_t> reached{0};
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].position_increment > 0 || i == 0) {
      position += gap + 1;
      gap = std::max(tokens[i].position_increment, 1u) - 1;
    }
    const uint32_t to = position + gap + tokens[i].position_length;
    last = std::max(last, to);
    if (!reached.contains(position)) continue;
    edges.push_back({position, to, &tokens[i], gap + 1});
    reached.insert(to);
  }
  std::set<uint32_t> leads_to_end{last};
  for (auto edge = edges.rbegin(); edge != edges.rend(); ++edge) {
    if (leads_to_end.contains(edge->to)) leads_to_end.insert(edge->from);
  }
  std::erase_if(edges, [&](const TokenEdge& edge) { return !leads_to_end.contains(edge.to); });
  return edges;
}

void add_paths(const std::vector<TokenEdge>& edges, uint32_t from, uint32_t end, TokenGraph::Path& path,
               PathLimit& limit, TokenGraph::Part& out) {
  const DepthGuard guard("the graph of tokens");
  if (from == end) return limit.add(path, out);
  for (const TokenEdge& edge : std::ranges::equal_range(edges, from, {}, &TokenEdge::from)) {
    path.push_back({std::string(edge.token->text), edge.increment});
    add_paths(edges, edge.to, end, path, limit, out);
    path.pop_back();
  }
}

}  // namespace

TokenGraph::TokenGraph(const TokenStream& tokens, size_t max_paths) {
  const std::vector<TokenEdge> edges = live_edges(tokens);
  PathLimit limit(max_paths);
  for (size_t next = 0; next < edges.size();) {
    const uint32_t from = edges[next].from;
    uint32_t end = edges[next].to;
    // A part ends at a position that no edge spans. All paths pass through it, so each part lists its paths alone.
    for (; next < edges.size() && edges[next].from < end; ++next) end = std::max(end, edges[next].to);
    Path path;
    add_paths(edges, from, end, path, limit, parts.emplace_back());
  }
}

bool TokenGraph::has_side_path(const Part& part) {
  return std::ranges::any_of(part, [](const Path& path) { return path.size() > 1; });
}

std::vector<TokenGraph::Path> TokenGraph::paths(size_t max_paths) const {
  std::vector<Path> all(parts.empty() ? 0 : 1);
  PathLimit limit(max_paths);
  for (const Part& part : parts) {
    std::vector<Path> longer;
    for (const Path& before : all) {
      for (const Path& alternative : part) {
        Path path = before;
        path.insert(path.end(), alternative.begin(), alternative.end());
        limit.add(std::move(path), longer);
      }
    }
    all = std::move(longer);
  }
  return all;
}

}  // namespace diagon
