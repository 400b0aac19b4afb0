// Match and phrase queries whose tokens form a graph. They have the clauses of OpenSearch's MatchQuery, and so its
// scores.
#include "query/clauses/text.h"

namespace diagon {
namespace {

std::vector<std::string> first_terms(const TokenGraph::Part& part) {
  std::vector<std::string> terms;
  for (const TokenGraph::Path& path : part) terms.push_back(path[0].term);
  return terms;
}

// Writes the spans of a phrase into a span query.
class GraphSpans {
 public:
  GraphSpans(const Compiler& compiler, const FieldDef& field, const v1::MatchPhraseQuery& query)
      : compiler_(compiler), field_(field), query_(query) {}

  void write(const TokenGraph& graph, v1::SpanQuery& all) const {
    in_order(all);
    for (const TokenGraph::Part& part : graph.parts) {
      // Like OpenSearch, this ignores the removed tokens before a part without a side path.
      if (TokenGraph::has_side_path(part)) add_gap(part[0][0], all);
      v1::SpanQuery& any = add(v1::SpanQuery::OR, all);
      for (const TokenGraph::Path& path : part) {
        v1::SpanQuery& words = in_order(add(v1::SpanQuery::NEAR, any));
        for (const TokenGraph::Word& word : path) {
          if (&word != &path[0]) add_gap(word, words);
          add_word(word.term, query_.last_token_is_prefix() && &part == &graph.parts.back() && &word == &path.back(),
                   words);
        }
      }
    }
  }

 private:
  static v1::SpanQuery& add(v1::SpanQuery::Type type, v1::SpanQuery& parent) {
    v1::SpanQuery& child = *parent.add_clauses()->mutable_span();
    child.set_type(type);
    return child;
  }
  static v1::SpanQuery& in_order(v1::SpanQuery& near) {
    near.set_type(v1::SpanQuery::NEAR);
    near.set_in_order(true);
    return near;
  }
  void add_gap(const TokenGraph::Word& word, v1::SpanQuery& near) const {
    if (word.position_increment <= 1) return;
    v1::SpanQuery& gap = add(v1::SpanQuery::GAP, near);
    gap.set_field(field_.name);
    gap.set_gap(static_cast<int32_t>(word.position_increment - 1));
  }
  void add_word(const std::string& word, bool is_prefix, v1::SpanQuery& near) const {
    std::vector<std::string> terms;
    if (is_prefix) {
      terms = expand_terms(
          compiler_, field_, *prefix_pattern(word),
          query_.max_expansions() == 0 ? 50 : std::min<size_t>(query_.max_expansions(), compiler_.max_clauses()));
    }
    if (terms.empty()) terms.push_back(word);
    v1::SpanQuery& parent = terms.size() == 1 ? near : add(v1::SpanQuery::OR, near);
    for (const std::string& each : terms) {
      v1::TermQuery& term = *add(v1::SpanQuery::TERM, parent).add_clauses()->mutable_term();
      term.set_field(field_.name);
      term.mutable_value()->set_string_value(each);
    }
  }

  const Compiler& compiler_;
  const FieldDef& field_;
  const v1::MatchPhraseQuery& query_;
};

}  // namespace

AnalyzedText text_of_path(const TokenGraph::Path& path) {
  AnalyzedText text;
  uint32_t position = UINT32_MAX;
  for (const auto& [term, increment] : path) {
    text.terms.push_back({term});
    text.positions.push_back(position += increment);
  }
  return text;
}

TextClauses graph_clauses(Compiler& compiler, const FieldDef& field, const TokenGraph& graph,
                          const v1::MatchQuery& query, const GraphClauses& clauses) {
  const bool uses_phrases = !query.synonyms_match_all_words() && field.positions;
  std::vector<WeightPtr> parts;
  for (const TokenGraph::Part& part : graph.parts) {
    const bool prefix = query.last_token_is_prefix() && &part == &graph.parts.back();
    if (!TokenGraph::has_side_path(part)) {
      parts.push_back(clauses.position(first_terms(part), prefix));
      continue;
    }
    std::vector<WeightPtr> any;
    for (const TokenGraph::Path& path : part) {
      if (uses_phrases && (prefix || path.size() > 1)) {
        any.push_back(clauses.phrase(text_of_path(path), prefix));
        continue;
      }
      BoolClauses all;
      for (const auto& word : path) all.must.push_back(clauses.position({word.term}, false));
      any.push_back(path.size() == 1 ? std::move(all.must[0]) : bool_weight(compiler, std::move(all)));
    }
    parts.push_back(disjunction_weight(compiler, std::move(any)));
  }
  if (parts.empty()) return match_none_weight();
  return {std::move(parts), query.operator_()};
}

WeightPtr graph_phrase_weight(Compiler& compiler, const FieldDef& field, const TokenGraph& graph,
                              const v1::MatchPhraseQuery& query, float boost) {
  if (graph.parts.empty()) return match_none_weight();
  // Spans list the alternatives part by part. Phrases need one clause for each combination of the alternatives.
  if (query.slop() == 0 && field.type == v1::TEXT) {
    v1::SpanQuery spans;
    GraphSpans(compiler, field, query).write(graph, spans);
    return compile_span(compiler, spans, boost);
  }
  std::vector<WeightPtr> any;
  for (const TokenGraph::Path& path : graph.paths(compiler.max_clauses()))
    any.push_back(analyzed_phrase_weight(compiler, field, text_of_path(path), query, boost));
  return disjunction_weight(compiler, std::move(any));
}

}  // namespace diagon
