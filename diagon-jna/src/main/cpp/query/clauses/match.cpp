#include <algorithm>
#include <cmath>

#include "mapping/field_names.h"
#include "query/clauses/text.h"
#include "values/number.h"

namespace diagon {

AnalyzedText analyze_query(const Compiler& compiler, const FieldDef& field, const std::string& analyzer,
                           const std::string& text, bool phrase) {
  const Analyzer* chosen = !analyzer.empty() ? compiler.context().schema().analyzers().analyzer(analyzer)
                           : phrase          ? field.quote_analyzer
                                             : field.search_analyzer;
  AnalyzedText result;
  if (chosen == nullptr) {
    const char* separators = field.splits_queries && !phrase ? " \t\n\v\f\r" : "";
    for (size_t at = 0, end = 0; end != std::string::npos; at = end + 1) {
      end = text.find_first_of(separators, at);
      v1::Value value;
      value.set_string_value(text.substr(at, end - at));
      result.ends_with_word = !value.string_value().empty() || *separators == 0;
      if (!result.ends_with_word) continue;
      result.positions.push_back(static_cast<uint32_t>(result.terms.size()));
      result.terms.push_back({term_of(field, value)});
      check_clause_count(result.terms.size(), compiler.max_clauses());
    }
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
    check_clause_count(alternatives.size(), compiler.max_clauses());
    result.ends_with_word = token.end == text.size();
  }
  if (is_graph && tokens.size() > 1 && !chosen->description().disables_graph())
    result.graph.emplace(tokens, compiler.max_clauses());
  return result;
}

// The alternatives at one position of a match query.
static WeightPtr position_weight(Compiler& compiler, const FieldDef& field, const std::vector<std::string>& terms,
                                 const v1::MatchQuery& query, float boost, bool prefix) {
  std::vector<WeightPtr> alternatives;
  // Synonyms are neither fuzzy nor prefixes, except for the prefixes of query_string.
  if ((prefix || query.has_fuzziness()) && (terms.size() == 1 || (prefix && query.has_wildcard_rewrite()))) {
    for (const std::string& term : terms) {
      if (prefix) {
        alternatives.push_back(prefix_weight(compiler, field, term, boost, query.wildcard_rewrite()));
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
  if (!field.has_terms()) {
    for (const std::string& term : terms)
      alternatives.push_back(term_range_weight(compiler, field, {term, term, true, true}, boost * field.boost));
    return disjunction_weight(compiler, std::move(alternatives));
  }
  if (terms.size() > 1) return synonym_weight(compiler, field, terms, boost);
  return query.has_wildcard_rewrite() ? term_weight(compiler, field, terms[0], boost)
                                      : field_term_weight(compiler, field, terms[0], boost);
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
  const std::string minimum = query.operator_() == v1::OR ? query.minimum_should_match() : "";
  joined.must.push_back(TextClauses(std::move(rare), query.operator_()).join(compiler, minimum));
  if (!frequent.empty()) joined.should.push_back(TextClauses(std::move(frequent), query.operator_()).join(compiler));
  return bool_weight(compiler, std::move(joined));
}

TextClauses match_clauses(Compiler& compiler, const FieldDef& field, const v1::MatchQuery& query, float boost) {
  // match_bool_prefix takes the text of a metadata field as a whole term, as in OpenSearch.
  const bool has_prefix = query.last_token_is_prefix() && (query.has_wildcard_rewrite() || !is_metadata(field.name));
  const bool is_analyzed = query.has_fuzziness() || has_prefix || !query.analyzer().empty() || field.splits_queries;
  if (!field.is_text() && !(field.is_keyword() && is_analyzed))
    return exact_value_weight(compiler, field, query.query(), boost);
  AnalyzedText text = analyze_query(compiler, field, query.analyzer(), text_of(query.query()));
  if (text.terms.empty())
    return query.zero_terms_all() ? match_all_weight(compiler.snapshot(), boost) : no_tokens_weight();
  if (!field.has_terms() && !field.has_column()) fail_not_indexed(field);
  check_clause_count(text.terms.size(), compiler.max_clauses());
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
    return graph_clauses(compiler, field, *text.graph, query, {position, phrase});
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
  return position_clauses(std::move(positions), query.operator_());
}

WeightPtr compile_match(Compiler& compiler, const v1::MatchQuery& query, float boost) {
  if (is_computed(query.field())) return match_computed(compiler, query.field(), query.query(), query.lenient(), boost);
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  if (!query.analyzer().empty()) compiler.context().schema().analyzers().analyzer(query.analyzer());  // never lenient
  return leniently(query.lenient(), [&] { return match_clauses(compiler, *field, query, boost); })
      .join(compiler, query.minimum_should_match());
}

}  // namespace diagon
