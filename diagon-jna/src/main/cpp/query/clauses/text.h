// Queries whose text is analyzed: match, multi_match and query strings.

#pragma once

#include <algorithm>
#include <array>

#include "query/clauses/clauses.h"

namespace diagon {

// The tokens of a query text, analyzed by the named analyzer, or else by the field's search analyzer (for phrases: its
// search quote analyzer). terms[i] are the alternatives at positions[i].
struct AnalyzedText {
  std::vector<std::vector<std::string>> terms;
  std::vector<uint32_t> positions;  // ascending; a gap stands for removed tokens
  bool ends_with_word = false;      // whether the last token ends where the text ends
  std::optional<TokenGraph> graph;  // only if a token spans several positions
};
AnalyzedText text_of_path(const TokenGraph::Path& path);
AnalyzedText analyze_query(const Compiler& compiler, const FieldDef& field, const std::string& analyzer,
                           const std::string& text, bool phrase = false);

// A text query before its clauses are joined. A query string may add clauses to it, or require some number of them.
struct TextClauses {
  TextClauses() = default;  // the text has no tokens
  TextClauses(WeightPtr only);
  TextClauses(std::vector<WeightPtr> weights, v1::Operator between);

  void add(Occur occur, WeightPtr weight) { clauses.emplace_back(occur, std::move(weight)); }
  // minimum_should_match applies only to a bool query.
  WeightPtr join(Compiler& compiler, const std::string& minimum_should_match = "") &&;

  std::vector<std::pair<Occur, WeightPtr>> clauses;
  bool is_bool = false;     // Lucene would build a BooleanQuery; otherwise there is at most one clause
  bool is_boosted = false;  // and a BoostQuery around it
};

// A match query on one mapped field. It ignores minimum_should_match, unless it has a cutoff_frequency.
TextClauses match_clauses(Compiler& compiler, const FieldDef& field, const v1::MatchQuery& query, float boost);
TextClauses multi_match_clauses(Compiler& compiler, const v1::MultiMatchQuery& query, float boost);
TextClauses each_field_clauses(Compiler& compiler, const v1::EachFieldQuery& query, float boost);
// One clause for each position. A single position is no bool query.
TextClauses position_clauses(std::vector<WeightPtr> positions, v1::Operator between);
// The only alternative with tokens, or else the best of them as in dis_max.
TextClauses best_of(Compiler& compiler, std::vector<TextClauses> alternatives, float tie_breaker,
                    const std::string& minimum_should_match = "");

WeightPtr match_phrase_field(Compiler& compiler, const FieldDef& field, const v1::MatchPhraseQuery& query, float boost);
// A phrase without a graph. Its terms are not empty.
WeightPtr analyzed_phrase_weight(Compiler& compiler, const FieldDef& field, AnalyzedText text,
                                 const v1::MatchPhraseQuery& query, float boost);
// How a match query finds the alternatives at one position, and a phrase. prefix: the last token is a prefix.
struct GraphClauses {
  std::function<WeightPtr(const std::vector<std::string>& terms, bool prefix)> position;
  std::function<WeightPtr(AnalyzedText words, bool prefix)> phrase;
};
// A match query whose text is a graph. Each part is one clause.
TextClauses graph_clauses(Compiler& compiler, const FieldDef& field, const TokenGraph& graph,
                          const v1::MatchQuery& query, const GraphClauses& clauses);
WeightPtr graph_phrase_weight(Compiler& compiler, const FieldDef& field, const TokenGraph& graph,
                              const v1::MatchPhraseQuery& query, float boost);
// For cutoff_frequency: documents must match the clauses of rare terms, which are joined like positions. Frequent terms
// only add to their scores. If all terms are frequent, documents must match all of them. doc_freqs[i]: that of the term
// of clauses[i].
WeightPtr join_by_frequency(Compiler& compiler, std::vector<WeightPtr> clauses, const std::vector<uint64_t>& doc_freqs,
                            const v1::MatchQuery& query);

// The fields of a query on several fields.
struct SelectedFields {
  struct Field {
    const FieldDef* field;  // null: see is_computed, or else it is derived
    std::string name;
    float boost;
  };
  std::vector<Field> fields;
  bool is_lenient = false;
  bool are_all = false;  // the query names no field, and index.query.default_field has "*"
};
// Compiles a multi_match or each_field query for one of its fields, which is derived.
template <typename Query>
WeightPtr derived_field_weight(Compiler& compiler, Query query, Query* (v1::Query::*kind)(), const std::string& field,
                               float boost) {
  query.clear_fields();
  query.add_fields()->set_field(field);
  v1::Query single;
  *(single.*kind)() = std::move(query);
  return compile_derived(compiler, single, boost);
}

// Expands patterns as OpenSearch does. Fails with kIllegalArgument for more than max_clauses() fields.
SelectedFields select_fields(Compiler& compiler, const google::protobuf::RepeatedPtrField<v1::FieldAndBoost>& given,
                             const v1::FieldSelection& selection, bool is_lenient);

// With lenient, a query that the field cannot answer matches nothing instead of failing. Limits still apply.
template <typename F>
auto leniently(bool lenient, F&& make) -> decltype(make()) {
  try {
    return make();
  } catch (const Error& error) {
    using enum ErrorCode;
    constexpr std::array kOfUnsuitableValue{kIllegalArgument, kParsing,         kMapperParsing, kQueryShard,
                                            kIllegalState,    kNumberFormat,    kParse,         kUnsupportedOperation,
                                            kJsonParse,       kInvalidIndexName};
    if (!lenient || std::ranges::count(kOfUnsuitableValue, error.code()) == 0) throw;
    return match_none_weight();
  }
}

}  // namespace diagon
