#include <algorithm>

#include "query/clauses/clauses.h"

#include "base/depth_guard.h"

namespace diagon {
namespace {

using Words = std::vector<std::string>;

struct WordEdge {
  uint32_t from, to;
  std::string word;
};

// Adds the words of each path between two positions to `out`.
void add_paths(const std::vector<WordEdge>& edges, uint32_t from, uint32_t end, Words& words, std::vector<Words>& out) {
  const DepthGuard guard("the graph of tokens");
  if (from == end) {
    if (out.size() == kMaxClauses)
      throw Error(ErrorCode::kTooManyClauses, "maxClauseCount is set to " + std::to_string(kMaxClauses));
    if (std::find(out.begin(), out.end(), words) == out.end()) out.push_back(words);
    return;
  }
  auto at =
      std::lower_bound(edges.begin(), edges.end(), from, [](const WordEdge& e, uint32_t p) { return e.from < p; });
  for (; at != edges.end() && at->from == from; ++at) {
    words.push_back(at->word);
    add_paths(edges, at->to, end, words, out);
    words.pop_back();
  }
}

}  // namespace

std::vector<std::vector<Words>> token_graph(const TokenStream& tokens) {
  std::vector<WordEdge> edges;
  std::vector<uint32_t> positions;
  bool has_synonym = false, has_long = false;
  uint32_t position = 0;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (i > 0) position += tokens[i].position_increment;
    if (positions.empty() || positions.back() != position) positions.push_back(position);
    edges.push_back({position, position + tokens[i].position_length, std::string(tokens[i].text)});
    has_synonym |= std::string_view(tokens[i].type) == "SYNONYM";
    has_long |= tokens[i].position_length > 1;
  }
  if (!has_synonym || !has_long) return {};  // shingles are long too, but no alternatives
  // Paths continue at the next position that has a token: other filters may have removed some.
  for (WordEdge& edge : edges) {
    auto next = std::lower_bound(positions.begin(), positions.end(), edge.to);
    edge.to = next == positions.end() ? UINT32_MAX : *next;
  }
  std::vector<std::vector<Words>> parts;
  for (size_t begin = 0; begin < edges.size();) {
    // A part ends at the first position that no token reaches across.
    uint32_t end = edges[begin].to;
    size_t next = begin;
    for (; next < edges.size() && edges[next].from < end; ++next) end = std::max(end, edges[next].to);
    Words words;
    add_paths(edges, edges[begin].from, end, words, parts.emplace_back());
    begin = next;
  }
  return parts;
}

WeightPtr match_part(Compiler& compiler, const FieldDef& field, const std::vector<Words>& alternatives,
                     const v1::MatchQuery& query, float boost) {
  std::vector<WeightPtr> any;
  Words single;
  for (const Words& words : alternatives) {
    if (words.size() == 1) {
      single.push_back(words[0]);
      continue;
    }
    std::vector<std::vector<std::string>> terms;
    std::vector<uint32_t> positions;
    BoolClauses all;
    for (const std::string& word : words) {
      if (query.synonyms_match_all_words()) all.must.push_back(term_weight(compiler, field, word, boost));
      positions.push_back(static_cast<uint32_t>(terms.size()));
      terms.push_back({word});
    }
    any.push_back(query.synonyms_match_all_words()
                      ? bool_weight(compiler, std::move(all))
                      : phrase_weight(compiler, field, std::move(terms), std::move(positions), 0, boost));
  }
  if (any.empty()) return position_weight(compiler, field, single, query, boost, false);
  for (const std::string& word : single) any.push_back(term_weight(compiler, field, word, boost));
  return disjunction_weight(compiler, std::move(any));
}

}  // namespace diagon
