#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/token_graph.h"
#include "diagon/v1/query.pb.h"
#include "geo/shape.h"
#include "query/automata/wildcard.h"
#include "query/compiler.h"
#include "query/scorers/term_union.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

// ---- weights that several queries are built from ----

WeightPtr match_none_weight();
// Matches nothing because analysis left no token.
WeightPtr no_tokens_weight();
WeightPtr match_all_weight(const Snapshot& snapshot, float score);
// Every match of the filter scores `score`.
WeightPtr constant_score_weight(WeightPtr filter, float score);
// Returns the scorer of the filter for a scorer of such a weight, and any other scorer itself.
Scorer& without_constant_score(Scorer& scorer);
// A filter, given as a function that creates the scorer of a segment; null: nothing in the segment matches.
using MakeScorer = std::function<std::unique_ptr<Scorer>(size_t segment)>;
// The number of matches in the segment, including deleted documents, if it is known without reading postings or
// columns.
using CountMatches = std::function<std::optional<uint64_t>(size_t segment)>;
WeightPtr filter_weight(const Compiler& compiler, MakeScorer make, CountMatches count = {}, bool cheap_to_count = true);
// Drops the matches that a restricted user may not see, before they can change the plan. The compiler applies it to
// each leaf of a query, and filter_weight to their parts.
WeightPtr visible_matches_weight(const Compiler& compiler, WeightPtr filter);

// Documents that contain a term. The frequencies are those to score with; 0: they are looked up.
WeightPtr term_weight(Compiler& compiler, const FieldDef& field, const std::string& term, float boost,
                      uint64_t doc_freq = 0, uint64_t total_term_freq = 0);
// The same, scored by the given similarity.
WeightPtr term_weight(const Snapshot& snapshot, const FieldDef& field, const std::string& term,
                      std::shared_ptr<const Bm25> similarity, float weight);
// A term query as the mapping defines it: with the boost of the field, and with a constant score for most keywords.
WeightPtr field_term_weight(Compiler& compiler, const FieldDef& field, const std::string& term, float boost,
                            uint64_t doc_freq = 0, uint64_t total_term_freq = 0);
// Whether the field has a similarity that model_weight computes, and scores are needed.
bool scores_by_model(const Compiler& compiler, const FieldDef& field);
// Scores the matches of a term, phrase or span by their frequencies. terms: those that they consist of.
WeightPtr model_weight(Compiler& compiler, const FieldDef& field, WeightPtr matches,
                       const std::vector<TermStatistics>& terms, float boost);
WeightPtr scripted_similarity_weight(Compiler& compiler, const FieldDef& field, WeightPtr matches,
                                     const std::vector<TermStatistics>& terms, float boost);

// Documents that contain one of several terms at the same position, scored as if they were one term.
WeightPtr synonym_weight(Compiler& compiler, const FieldDef& field, const std::vector<std::string>& terms, float boost);
// terms[i]: the alternatives at positions[i].
WeightPtr phrase_weight(Compiler& compiler, const FieldDef& field, std::vector<std::vector<std::string>> terms,
                        std::vector<uint32_t> positions, uint32_t slop, float boost);
// Documents that contain at least one of the terms. Every match scores the boost.
WeightPtr term_in_set_weight(Compiler& compiler, const FieldDef& field, std::vector<std::string> terms, float boost);

struct BoolClauses {
  std::vector<WeightPtr> must, should, filter, must_not;
  uint32_t minimum_should_match = 0;
};
WeightPtr bool_weight(Compiler& compiler, BoolClauses clauses);
// Documents that match at least one clause. The score is the sum of those that match.
WeightPtr disjunction_weight(Compiler& compiler, std::vector<WeightPtr> clauses);
// The score is that of the best clause, plus tie_breaker times the sum of the others.
WeightPtr dis_max_weight(Compiler& compiler, std::vector<WeightPtr> clauses, float tie_breaker);

// ---- queries ----

WeightPtr compile_term(Compiler& compiler, const v1::TermQuery& query, float boost);
WeightPtr compile_terms(Compiler& compiler, const v1::TermsQuery& query, float boost);
WeightPtr compile_terms_set(Compiler& compiler, const v1::TermsSetQuery& query, float boost);
WeightPtr compile_rank_feature(Compiler& compiler, const v1::RankFeatureQuery& query, float boost);
WeightPtr compile_match(Compiler& compiler, const v1::MatchQuery& query, float boost);
WeightPtr compile_match_phrase(Compiler& compiler, const v1::MatchPhraseQuery& query, float boost);
WeightPtr compile_query_string(Compiler& compiler, const v1::QueryStringQuery& query, float boost);
WeightPtr compile_range(Compiler& compiler, const v1::RangeQuery& query, float boost);
WeightPtr compile_bool(Compiler& compiler, const v1::BoolQuery& query, float boost);
// Whether a required clause is match_none, has an unmapped field or names another index, at any depth. As OpenSearch
// does, such a query ignores the errors and names of its other clauses.
bool requires_match_none(Compiler& compiler, const v1::Query& query);
WeightPtr compile_prefix(Compiler& compiler, const v1::PrefixQuery& query, float boost);
WeightPtr compile_wildcard(Compiler& compiler, const v1::WildcardQuery& query, float boost);
WeightPtr compile_regexp(Compiler& compiler, const v1::RegexpQuery& query, float boost);
WeightPtr compile_fuzzy(Compiler& compiler, const v1::FuzzyQuery& query, float boost);
WeightPtr compile_exists(Compiler& compiler, const v1::ExistsQuery& query, float boost);
WeightPtr compile_ids(Compiler& compiler, const v1::IdsQuery& query, float boost);
WeightPtr compile_slice(Compiler& compiler, const v1::SliceQuery& query);
WeightPtr compile_dis_max(Compiler& compiler, const v1::DisMaxQuery& query, float boost);
WeightPtr compile_boosting(Compiler& compiler, const v1::BoostingQuery& query, float boost);
WeightPtr compile_function_score(Compiler& compiler, const v1::FunctionScoreQuery& query, float boost);
WeightPtr compile_script(Compiler& compiler, const v1::Script& script);
// The field of a query that has exactly one; otherwise null.
const std::string* field_of(const v1::Query& query);
// For a query whose field_of has a DerivedField::definition.
WeightPtr compile_derived(Compiler& compiler, const v1::Query& query, float boost);
WeightPtr compile_expr(Compiler& compiler, const v1::ExprQuery& query);
WeightPtr compile_computed(Compiler& compiler, const v1::Program& spec);
WeightPtr compile_doc_range(Compiler& compiler, const v1::DocRangeQuery& range);
WeightPtr compile_doc_list(Compiler& compiler, const v1::DocListQuery& list);
WeightPtr compile_geo(Compiler& compiler, const v1::GeoQuery& query, float boost);
WeightPtr compile_percolate(Compiler& compiler, const v1::PercolateQuery& query);
WeightPtr compile_geo_shape(Compiler& compiler, const v1::GeoShapeQuery& query, float boost);
WeightPtr compile_nested(Compiler& compiler, const v1::NestedQuery& query, float boost);
WeightPtr compile_has_child(Compiler& compiler, const v1::HasChildQuery& query, float boost);
WeightPtr compile_has_parent(Compiler& compiler, const v1::HasParentQuery& query, float boost);
WeightPtr compile_parent_id(Compiler& compiler, const v1::ParentIdQuery& query, float boost);
WeightPtr compile_intervals(Compiler& compiler, const v1::IntervalsQuery& query, float boost);
WeightPtr compile_span(Compiler& compiler, const v1::SpanQuery& query, float boost);
WeightPtr compile_more_like_this(Compiler& compiler, const v1::MoreLikeThisQuery& query, float boost);
WeightPtr compile_distance_feature(Compiler& compiler, const v1::DistanceFeatureQuery& query, float boost);
WeightPtr compile_combined_fields(Compiler& compiler, const v1::CombinedFieldsQuery& query, float boost);
WeightPtr compile_knn(Compiler& compiler, const v1::KnnQuery& query, float boost);

// Adds a score to the combined one of `count` other documents. SCORE_AVG gives their sum.
inline double combine_scores(v1::NestedQuery::ScoreMode mode, double combined, uint32_t count, double score) noexcept {
  if (count == 0) return score;
  if (mode == v1::NestedQuery::SCORE_MIN) return std::min(combined, score);
  return mode == v1::NestedQuery::SCORE_MAX ? std::max(combined, score) : combined + score;
}

// Documents whose geo_shape has the relation to the parts of a shape.
WeightPtr shape_weight(Compiler& compiler, const FieldDef& field, const std::vector<ShapePart>& parts,
                       v1::GeoShapeQuery::Relation relation);
// Documents with a geo_point in the shape.
WeightPtr points_in_shape_weight(Compiler& compiler, const FieldDef& field, const v1::Geometry& shape);

// ---- exact values, ranges and terms ----

// Documents with this value, for fields of any type but text. For numbers, dates and ip addresses every match scores
// the boost.
WeightPtr exact_value_weight(Compiler& compiler, const FieldDef& field, const v1::Value& value, float boost);
// A filter on the column of a field. `make` returns null if nothing matches. A search reads the index of a segment
// once.
class ColumnScorer;
WeightPtr column_filter_weight(Compiler& compiler, const FieldDef& field,
                               std::function<std::unique_ptr<ColumnScorer>(const Column&)> make);
// Documents with a column value in [low, high].
WeightPtr column_range_weight(Compiler& compiler, const FieldDef& field, int64_t low, int64_t high, float boost);
// The same for booleans, which are 0 and 1. A single value is scored like a term.
WeightPtr boolean_weight(Compiler& compiler, const FieldDef& field, int64_t low, int64_t high, float boost);
// Whether the prefix is a term of FieldDef::prefixes.
bool has_indexed_prefix(const FieldDef& field, std::string_view prefix);
WeightPtr prefix_weight(Compiler& compiler, const FieldDef& field, const std::string& prefix, float boost,
                        const v1::Rewrite& rewrite);
// Normalizes the literal parts of a wildcard pattern. Without a normalizer, it returns the pattern.
std::string normalize_pattern(const Analyzer* normalizer, const std::string& pattern);
// The first `limit` terms of the field in this shard that match the pattern, in ascending order.
std::vector<std::string> expand_terms(const Compiler& compiler, const FieldDef& field, TermPattern& pattern,
                                      size_t limit);
// Documents with a term that matches the pattern. By default, every match scores the boost.
WeightPtr multi_term_weight(Compiler& compiler, const FieldDef& field, PatternPtr pattern, float boost,
                            const v1::Rewrite& rewrite = v1::Rewrite::default_instance());
// Selects and scores terms as the rewrite says. The terms are in ascending order, each with its similarity.
WeightPtr rewritten_weight(Compiler& compiler, const FieldDef& field, std::vector<std::pair<std::string, float>> terms,
                           const v1::Rewrite& rewrite, float boost);
// Documents with a term within `edits` edits of the given one.
struct FuzzyOptions {
  uint32_t edits = 0;
  uint32_t prefix_length = 0;
  uint32_t max_expansions = 50;
  bool transpositions = true;
  const v1::Rewrite* rewrite = nullptr;  // null: the max_expansions most similar terms, with blended frequencies
};
WeightPtr fuzzy_weight(Compiler& compiler, const FieldDef& field, const std::string& term, const FuzzyOptions& options,
                       float boost);
// The number of edits that a fuzziness (AUTO, or a number) allows for a term.
uint32_t edits_of(const v1::Fuzziness& fuzziness, const std::string& term);

// Fails with kIllegalState if the field was indexed without positions.
void require_positions(const FieldDef& field);
// Fails with kIllegalArgument: Cannot search on field [x] since it is not indexed.
[[noreturn]] void fail_not_indexed(const FieldDef& field);
bool boolean_of(const v1::Value& value);
// The indexed term of a value: unchanged for text, normalized for keyword, 16 bytes for ip.
std::string term_of(const FieldDef& field, const v1::Value& value);
// The column value of a number or boolean. Empty if the field cannot contain it, such as a fraction in an integer
// field.
std::optional<int64_t> point_of(const FieldDef& field, const v1::Value& value);

struct TermRange {
  std::optional<std::string> low, high;
  bool include_low = true;
  bool include_high = true;

  PatternPtr pattern() const;
};
WeightPtr term_range_weight(Compiler& compiler, const FieldDef& field, const TermRange& range, float boost);

// Like multi_term_weight with a constant score, for a pattern of whole terms. It does not tell the visitor.
WeightPtr pattern_weight(Compiler& compiler, const FieldDef& field, PatternPtr pattern, float boost);

// Reports an invalid argument of f as a failure to create the query. That includes regexp states: they are created
// while terms are matched, but OpenSearch creates them with the query.
template <typename F>
auto as_part_of_query(F&& f) {
  try {
    return f();
  } catch (const Error& error) {
    if (error.code() != ErrorCode::kIllegalArgument) throw;
    reject_query(error.what());
  }
}

struct RegexpOptions;  // query/automata/regexp_nodes.h
// A Regexp that fails as_part_of_query.
PatternPtr regexp_pattern(std::string_view pattern, const RegexpOptions& options);

// ---- _id, _index and _seq_no, which have neither terms nor a column ----

bool is_computed(std::string_view field) noexcept;
// Fails a kind of query that needs terms or a column. Under must_not, an empty result would select all documents.
void reject_if_computed(const std::string& field, const char* kind);
// All documents if a pattern matches the name of the index or one of its aliases.
WeightPtr index_name_weight(Compiler& compiler, std::span<const std::string> patterns, bool case_insensitive,
                            float boost);
// Documents with one of the values. Those for _index may have wildcards.
WeightPtr computed_values_weight(Compiler& compiler, const std::string& field, std::span<const v1::Value* const> values,
                                 float boost);
// A text query, whose whole text is the value.
WeightPtr match_computed(Compiler& compiler, const std::string& field, const v1::Value& text, bool lenient,
                         float boost);
WeightPtr seq_no_range_weight(Compiler& compiler, const v1::RangeQuery& query, float boost);

}  // namespace diagon
