#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/context.h"
#include "query/scorer.h"
#include "query/similarity.h"

namespace diagon {

// Compiles a query against the shard's mapping. With scores = false, weights may skip what only scoring needs. The
// context must outlive the weight; the query need not. Fails with kParsing, kQueryShard, kNumberFormat, kTooManyClauses
// or kIllegalArgument.
std::unique_ptr<Weight> compile(const v1::Query& query, const QueryContext& context, bool scores);

class PositionsQuery;  // query/positions/query.h

using TermFilter = std::function<bool(std::string_view term)>;

// Is told the terms of a query while it is compiled. Used for term statistics and for highlighting.
class QueryVisitor {
 public:
  virtual ~QueryVisitor() = default;
  virtual void visit_term(const FieldDef& field, const std::string& term) = 0;
  // A term whose boost is 0.
  virtual void visit_unscored_term(const FieldDef& field, const std::string& term) { visit_term(field, term); }
  // positions[i] is the position of terms[i] in the query text; terms[i] lists the alternatives at that position.
  virtual void visit_phrase(const FieldDef& field, const std::vector<std::vector<std::string>>& terms,
                            const std::vector<uint32_t>& positions, uint32_t slop) = 0;
  // A prefix, wildcard, fuzzy or regexp query, with the terms of this shard that it matches, or the first
  // max_clauses() + 1 of them.
  virtual void visit_expansion(const FieldDef& field, const std::vector<std::string>& terms) = 0;
  // The same before it is expanded. `matches` also knows the terms beyond the limit. `expand` lists the terms.
  virtual void visit_pattern(const FieldDef& field, const TermFilter& /*matches*/,
                             const std::function<std::vector<std::string>()>& expand) {
    visit_expansion(field, expand());
  }
  // A range of terms. Equal ranges have the same name.
  virtual void visit_range(const FieldDef&, const TermFilter& /*matches*/, const std::string& /*name*/) {}
  // A span query, whose spans are those of the source `root`, with the terms that they can have in this field.
  virtual void visit_spans(const FieldDef& field, const std::vector<std::string>& terms,
                           const std::shared_ptr<const PositionsQuery>& query, uint32_t root) = 0;
};

using WeightPtr = std::unique_ptr<Weight>;

// The default of Compiler::max_clauses.
inline constexpr uint32_t kMaxClauses = 1024;
inline constexpr int kMaxDepth = 100;

// Compiles one query tree into weights. Each query type has a compile_ function in clauses/.
class Compiler {
 public:
  Compiler(const QueryContext& context, bool scores, QueryVisitor* visitor = nullptr)
      : context_(context), scores_(scores), drops_boosts_(!scores), visitor_(visitor) {}

  WeightPtr compile(const v1::Query& query, float boost) { return compile(query, boost, scores_); }
  WeightPtr compile(const v1::Query& query, float boost, bool scores);
  // Lucene removes the boosts of a filter clause and of the bool clauses in it, but not those of a filter that stands
  // alone, such as a post_filter. Only the min_score of a function_score shows the difference.
  enum class Boosts { kDrop, kKeep };
  // For queries in filter context, whose scores are not used.
  WeightPtr compile_filter(const v1::Query& query, Boosts boosts = Boosts::kDrop);

  // Null if the field is not mapped; the query then matches nothing.
  const FieldDef* field(const std::string& name) const { return with_terms(context_.field(name)); }
  // The field in which a version is searched as it was written. Other fields stay.
  static const FieldDef* with_terms(const FieldDef* field) {
    return field != nullptr && field->is_version && field->terms != nullptr ? field->terms : field;
  }
  // Uses the statistics of the whole index if the request has them, otherwise those of this shard.
  std::shared_ptr<const Bm25> similarity(const FieldDef& field);
  TermStatistics statistics(const FieldDef& field, const std::string& term) const;
  uint64_t doc_freq(const FieldDef& field, const std::string& term) const { return statistics(field, term).doc_freq; }
  struct FieldStatistics {
    uint64_t doc_count = 0, token_count = 0, sum_doc_freq = 0;
  };
  FieldStatistics statistics(const FieldDef& field) const;

  const QueryContext& context() const noexcept { return context_; }
  const Snapshot& snapshot() const noexcept { return context_.snapshot; }
  uint32_t max_clauses() const noexcept {
    return context_.rules->has_max_clauses() ? std::min(context_.rules->max_clauses(), kMaxScoredClauses) : kMaxClauses;
  }
  bool scores() const noexcept { return scores_; }
  QueryVisitor* visitor() const noexcept { return visitor_; }

  // The required clause that is compiled next, if it is a bool query. The query around it has checked its required
  // clauses at all depths, so that each clause is checked once.
  const v1::BoolQuery* checked_bool = nullptr;

 private:
  WeightPtr compile_kind(const v1::Query& query, float boost);
  const Snapshot& documents_with(const FieldDef& field) const;

  const QueryContext& context_;
  bool scores_;
  bool drops_boosts_;
  QueryVisitor* visitor_;
  int depth_ = 0;
  std::map<std::string, std::shared_ptr<const Bm25>> similarities_;
};

// The number of optional clauses that have to match, out of `count`, by a minimum_should_match specification: "2",
// "-1", "75%", "-25%", "2<-25% 9<-3". The result is never negative, but may exceed `count`. DisjunctionScorer does the
// matching.
int resolve_minimum_should_match(const std::string& specification, int count);

// Compiles a filter of an aggregation. As in OpenSearch, an invalid argument in it fails with kIllegalArgument.
WeightPtr compile_aggregation_filter(const v1::Query& query, const QueryContext& context);

}  // namespace diagon
