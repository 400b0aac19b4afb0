#include <algorithm>
#include <cmath>
#include <set>

#include "query/clauses/clauses.h"
#include "values/number.h"

namespace diagon {

AnalyzedText analyze_query(const Compiler& compiler, const FieldDef& field, const std::string& analyzer,
                           const std::string& text, bool phrase) {
  const Analyzer* chosen = !analyzer.empty() ? compiler.context().schema().analyzers().analyzer(analyzer)
                           : phrase          ? field.quote_analyzer
                                             : field.search_analyzer;
  AnalyzedText result;
  if (chosen == nullptr) {
    v1::Value value;
    value.set_string_value(text);
    result.terms.push_back({term_of(field, value)});
    result.positions.push_back(0);
    result.ends_with_word = true;
    return result;
  }
  TokenStream tokens;
  chosen->analyze(text, tokens);
  uint32_t position = UINT32_MAX;
  bool is_graph = false;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if (i == 0)
      position = token.position_increment == 0 ? 0 : token.position_increment - 1;
    else
      position += token.position_increment;
    if (result.positions.empty() || position != result.positions.back()) {
      result.positions.push_back(position);
      result.terms.emplace_back();
    }
    auto& alternatives = result.terms.back();
    alternatives.emplace_back(token.text);
    is_graph |= token.position_length > 1;
    if (alternatives.size() > kMaxClauses)
      throw Error(ErrorCode::kTooManyClauses, "maxClauseCount is set to " + std::to_string(kMaxClauses));
    result.ends_with_word = token.end == text.size();
  }
  if (is_graph && tokens.size() > 1 && !chosen->description().disables_graph())
    result.graph.emplace(tokens, kMaxClauses);
  return result;
}

WeightPtr position_weight(Compiler& compiler, const FieldDef& field, const std::vector<std::string>& terms,
                          const v1::MatchQuery& query, float boost, bool prefix) {
  std::vector<WeightPtr> alternatives;
  // Synonyms are neither fuzzy nor prefixes, except for the prefixes of query_string.
  if ((prefix || query.has_fuzziness()) && (terms.size() == 1 || (prefix && query.has_wildcard_rewrite()))) {
    for (const std::string& term : terms) {
      if (prefix) {
        alternatives.push_back(multi_term_weight(
            compiler, field, term, [](std::string_view) { return true; }, boost, query.wildcard_rewrite()));
        continue;
      }
      FuzzyOptions options;
      options.edits = edits_of(query.fuzziness(), term);
      options.prefix_length = query.prefix_length();
      options.max_expansions = query.max_expansions();
      options.transpositions = !query.has_fuzzy_transpositions() || query.fuzzy_transpositions();
      if (query.has_fuzzy_rewrite()) options.rewrite = &query.fuzzy_rewrite();
      alternatives.push_back(fuzzy_weight(compiler, field, term, options, boost));
    }
    if (alternatives.size() == 1) return std::move(alternatives[0]);
    return disjunction_weight(compiler, std::move(alternatives));
  }
  return terms.size() == 1 ? term_weight(compiler, field, terms[0], boost)
                           : synonym_weight(compiler, field, terms, boost);
}

WeightPtr join_positions(Compiler& compiler, std::vector<WeightPtr> positions, const v1::MatchQuery& query) {
  return positions.size() == 1 ? std::move(positions[0]) : join_clauses(compiler, std::move(positions), query);
}

WeightPtr join_clauses(Compiler& compiler, std::vector<WeightPtr> positions, const v1::MatchQuery& query) {
  BoolClauses clauses;
  if (query.operator_() == v1::AND) {
    // The operator AND leaves no optional clauses, so a minimum_should_match above 0 cannot be reached.
    if (!query.minimum_should_match().empty() && resolve_minimum_should_match(query.minimum_should_match(), 0) > 0)
      return match_none_weight();
    clauses.must = std::move(positions);
    return bool_weight(compiler, std::move(clauses));
  }
  int count = static_cast<int>(positions.size());
  int minimum = query.minimum_should_match().empty()
                    ? 1
                    : std::max(resolve_minimum_should_match(query.minimum_should_match(), count), 1);
  if (minimum > count) return match_none_weight();
  clauses.should = std::move(positions);
  clauses.minimum_should_match = static_cast<uint32_t>(minimum);
  return bool_weight(compiler, std::move(clauses));
}

WeightPtr join_by_frequency(Compiler& compiler, std::vector<WeightPtr> clauses, const std::vector<uint64_t>& doc_freqs,
                            const v1::MatchQuery& query) {
  float cutoff = query.cutoff_frequency();
  if (cutoff < 1) cutoff = std::ceil(cutoff * static_cast<float>(documents_with_nested(compiler.snapshot())));
  std::vector<WeightPtr> rare, frequent;
  for (size_t i = 0; i < clauses.size(); ++i)
    (static_cast<float>(doc_freqs[i]) > cutoff ? frequent : rare).push_back(std::move(clauses[i]));
  BoolClauses joined;
  if (rare.empty()) {
    joined.must = std::move(frequent);
    return bool_weight(compiler, std::move(joined));
  }
  v1::MatchQuery required;
  required.set_operator_(query.operator_());
  if (query.operator_() == v1::OR && !query.minimum_should_match().empty()) {
    required.set_minimum_should_match(query.minimum_should_match());
    int optional = static_cast<int>(rare.size());
    if (resolve_minimum_should_match(query.minimum_should_match(), optional) > optional) return match_none_weight();
  }
  joined.must.push_back(join_positions(compiler, std::move(rare), required));
  if (!frequent.empty()) {
    v1::MatchQuery optional;
    optional.set_operator_(query.operator_());
    joined.should.push_back(join_positions(compiler, std::move(frequent), optional));
  }
  return bool_weight(compiler, std::move(joined));
}

WeightPtr match_field(Compiler& compiler, const FieldDef& field, const v1::MatchQuery& query, float boost) {
  if (!field.is_text() &&
      !(field.is_keyword() && (query.has_fuzziness() || query.last_token_is_prefix() || !query.analyzer().empty()))) {
    return leniently(query.lenient(), [&] { return exact_value_weight(compiler, field, query.query(), boost); });
  }
  if (!field.has_terms()) fail_not_indexed(field);
  AnalyzedText text = analyze_query(compiler, field, query.analyzer(), text_of(query.query()));
  if (text.terms.empty())
    return query.zero_terms_all() ? match_all_weight(compiler.snapshot(), boost) : no_tokens_weight();
  if (text.terms.size() > kMaxClauses)
    throw Error(ErrorCode::kTooManyClauses, "maxClauseCount is set to " + std::to_string(kMaxClauses));
  if (text.graph && !query.has_wildcard_rewrite()) {
    auto position = [&](const std::vector<std::string>& terms, bool prefix) {
      return position_weight(compiler, field, terms, query, boost, prefix);
    };
    auto phrase = [&](AnalyzedText words, bool prefix) {
      v1::MatchPhraseQuery exact;
      exact.set_last_token_is_prefix(prefix);
      exact.set_max_expansions(query.max_expansions());
      return analyzed_phrase_weight(compiler, field, std::move(words), exact, boost);
    };
    return graph_weight(compiler, field, *text.graph, query, {position, phrase});
  }
  std::vector<WeightPtr> positions;
  bool ends_with_prefix = query.last_token_is_prefix() && (text.ends_with_word || query.has_wildcard_rewrite());
  for (size_t i = 0; i < text.terms.size(); ++i) {
    bool prefix = ends_with_prefix && i + 1 == text.terms.size();
    positions.push_back(position_weight(compiler, field, text.terms[i], query, boost, prefix));
  }
  bool plain = std::all_of(text.terms.begin(), text.terms.end(), [](const auto& terms) { return terms.size() == 1; });
  if (query.has_cutoff_frequency() && plain && !query.has_fuzziness() && positions.size() > 1) {
    std::vector<uint64_t> doc_freqs;
    for (const auto& terms : text.terms) doc_freqs.push_back(compiler.doc_freq(field, terms[0]));
    return join_by_frequency(compiler, std::move(positions), doc_freqs, query);
  }
  return join_positions(compiler, std::move(positions), query);
}

WeightPtr compile_match(Compiler& compiler, const v1::MatchQuery& query, float boost) {
  if (is_computed(query.field())) return match_computed(compiler, query.field(), query.query(), query.lenient(), boost);
  const FieldDef* field = compiler.field(query.field());
  return field == nullptr ? match_none_weight() : match_field(compiler, *field, query, boost);
}

WeightPtr analyzed_phrase_weight(Compiler& compiler, const FieldDef& field, AnalyzedText text,
                                 const v1::MatchPhraseQuery& query, float boost) {
  if (query.last_token_is_prefix()) {
    size_t limit = query.max_expansions() == 0 ? 50 : query.max_expansions();
    std::set<std::string> expanded;
    for (const std::string& prefix : text.terms.back()) {
      // As in OpenSearch, a prefix that finds the limit reached still adds its first term.
      for (std::string& term : expand_terms(
               compiler, field, prefix, [](std::string_view) { return true; }, limit)) {
        expanded.insert(std::move(term));
        if (expanded.size() >= limit) break;
      }
      if (expanded.size() > limit) break;
    }
    if (expanded.empty()) return match_none_weight();
    if (text.terms.size() == 1) {
      std::vector<WeightPtr> any;
      for (const std::string& term : expanded) any.push_back(term_weight(compiler, field, term, boost));
      return disjunction_weight(compiler, std::move(any));
    }
    text.terms.back().assign(expanded.begin(), expanded.end());
  }
  if (text.terms.size() == 1) {
    return text.terms[0].size() == 1 ? term_weight(compiler, field, text.terms[0][0], boost)
                                     : synonym_weight(compiler, field, text.terms[0], boost);
  }
  return phrase_weight(compiler, field, std::move(text.terms), std::move(text.positions), query.slop(), boost);
}

WeightPtr match_phrase_field(Compiler& compiler, const FieldDef& field, const v1::MatchPhraseQuery& query,
                             float boost) {
  if (!field.is_text() && !(field.is_keyword() && query.last_token_is_prefix())) {
    return leniently(query.lenient(), [&] { return exact_value_weight(compiler, field, query.query(), boost); });
  }
  if (!field.has_terms()) fail_not_indexed(field);
  AnalyzedText text = analyze_query(compiler, field, query.analyzer(), text_of(query.query()), true);
  if (text.terms.empty())
    return query.zero_terms_all() ? match_all_weight(compiler.snapshot(), boost) : no_tokens_weight();
  return text.graph ? graph_phrase_weight(compiler, field, *text.graph, query, boost)
                    : analyzed_phrase_weight(compiler, field, std::move(text), query, boost);
}

WeightPtr compile_match_phrase(Compiler& compiler, const v1::MatchPhraseQuery& query, float boost) {
  if (is_computed(query.field())) return match_computed(compiler, query.field(), query.query(), query.lenient(), boost);
  const FieldDef* field = compiler.field(query.field());
  return field == nullptr ? match_none_weight() : match_phrase_field(compiler, *field, query, boost);
}

}  // namespace diagon
