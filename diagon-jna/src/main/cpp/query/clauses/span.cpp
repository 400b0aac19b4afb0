#include <map>
#include <set>

#include "base/depth_guard.h"
#include "query/clauses/clauses.h"
#include "query/positions/query.h"
#include "query/script/derived_field.h"

namespace diagon {
namespace {

// Collects the terms that a query expands to.
class ExpansionCollector final : public QueryVisitor {
 public:
  void visit_term(const FieldDef&, const std::string& term) override { terms.push_back(term); }
  void visit_phrase(const FieldDef&, const std::vector<std::vector<std::string>>&, const std::vector<uint32_t>&,
                    uint32_t) override {}
  void visit_expansion(const FieldDef&, const std::vector<std::string>& found) override { terms = found; }
  void visit_spans(const FieldDef&, const std::vector<std::string>&, const std::shared_ptr<const PositionsQuery>&,
                   uint32_t) override {}

  std::vector<std::string> terms;
};

class SpanCompiler {
 public:
  struct Span {
    PositionClause clause;
    std::string field;   // that other clauses have to have
    std::string scored;  // whose norms and statistics score the spans
  };

  SpanCompiler(Compiler& compiler, PositionsQuery& query) : compiler_(compiler), query_(query) {}

  // Of all terms that spans can have.
  std::vector<TermStatistics> statistics() const {
    std::vector<TermStatistics> all;
    for (const auto& [field, terms] : scored_terms_) {
      for (const std::string& term : terms) all.push_back(compiler_.statistics(*field, term));
    }
    return all;
  }
  float idf(const Bm25& similarity) const {
    if (similarity.is_constant) return 1;
    double sum = 0;
    for (const auto& term : statistics()) sum += term.doc_freq > 0 ? similarity.idf(term.doc_freq) : 0;
    return static_cast<float>(sum);
  }
  void visit(const std::shared_ptr<const PositionsQuery>& query, const Span& root) const {
    for (const auto& [field, terms] : scored_terms_) {
      if (scored_terms_.size() == 1) {
        compiler_.visitor()->visit_spans(*field, {terms.begin(), terms.end()}, query, root.clause.source);
        continue;
      }
      // A highlighter sees one field at a time, so it can not find spans over several.
      for (const std::string& term : terms) compiler_.visitor()->visit_term(*field, term);
    }
  }

  Span compile(const v1::SpanQuery& query) {
    const DepthGuard guard("the query");
    switch (query.type()) {
      case v1::SpanQuery::TERM: return term(clause(query, 0).term());
      case v1::SpanQuery::MULTI: return multi(clause(query, 0));
      case v1::SpanQuery::NEAR: return near(query);
      case v1::SpanQuery::OR: {
        std::vector<Span> spans;
        for (const auto& one : query.clauses()) spans.push_back(compile(one.span()));
        if (spans.empty()) break;
        require_same_field(spans, "Clauses must have same field.");
        return join(PositionOperator::kSpanOr, spans, 0, 0);
      }
      case v1::SpanQuery::FIRST:
        return join(PositionOperator::kSpanFirst, {compile(clause(query, 0).span())}, query.end(), 0);
      case v1::SpanQuery::NOT: {
        Span include = compile(clause(query, 0).span());
        ++excluded_;
        Span exclude = compile(clause(query, 1).span());
        --excluded_;
        require_same_field({include, exclude}, "Clauses must have same field.");
        Span result = join(PositionOperator::kSpanNot, {include, exclude}, query.pre(), query.post());
        // A document without the excluded span can match, so only the included span selects the candidates.
        result.clause.documents = include.clause.documents;
        return result;
      }
      case v1::SpanQuery::CONTAINING:
      case v1::SpanQuery::WITHIN: {
        std::vector<Span> spans{compile(clause(query, 0).span()), compile(clause(query, 1).span())};
        require_same_field(spans, "big and little not same field");
        return join(
            query.type() == v1::SpanQuery::WITHIN ? PositionOperator::kSpanWithin : PositionOperator::kSpanContaining,
            spans, 0, 0);
      }
      case v1::SpanQuery::FIELD_MASKING: {
        Span masked = compile(clause(query, 0).span());
        masked.field = query.field();
        return masked;
      }
      default: break;
    }
    throw Error(ErrorCode::kParsing, "span query malformed");
  }

 private:
  static const v1::Query& clause(const v1::SpanQuery& query, int i) {
    if (i >= query.clauses_size()) throw Error(ErrorCode::kParsing, "span query malformed, a clause is missing");
    return query.clauses(i);
  }

  static void require_same_field(const std::vector<Span>& spans, const std::string& otherwise) {
    for (const Span& span : spans) {
      if (span.field != spans[0].field) reject_query(otherwise);
    }
  }

  Span join(PositionOperator op, const std::vector<Span>& spans, int32_t a, int32_t b) {
    std::vector<PositionClause> clauses;
    std::vector<uint32_t> sources;
    for (const Span& span : spans) {
      clauses.push_back(span.clause);
      sources.push_back(span.clause.source);
    }
    uint32_t documents = op == PositionOperator::kSpanOr ? query_.any_of(clauses) : query_.all_of(clauses);
    return {{query_.sources().add(op, std::move(sources), a, b), documents}, spans[0].field, spans[0].field};
  }

  Span near(const v1::SpanQuery& query) {
    std::vector<Span> spans;
    std::optional<int64_t> leading_gap;
    for (const auto& one : query.clauses()) {
      if (one.span().type() != v1::SpanQuery::GAP) {
        spans.push_back(compile(one.span()));
        if (spans.back().field != spans[0].field)
          reject_query("Cannot add clause for field " + spans.back().field + " to SpanNearQuery for field " +
                       spans[0].field);
        continue;
      }
      if (!query.in_order()) reject_query("Gaps can only be added to ordered near queries");
      if (one.span().gap() < 0) reject_query("[span_gap] cannot be negative");
      if (spans.empty()) {
        leading_gap = std::min<int64_t>(leading_gap.value_or(0) + one.span().gap(), INT32_MAX);
        continue;
      }
      if (one.span().field() != spans[0].field) reject_query("[span_near] clauses must have same field");
      uint32_t& before = spans.back().clause.source;
      before = query_.sources().add(PositionOperator::kSpanGap, {before}, one.span().gap());
    }
    if (spans.empty()) throw Error(ErrorCode::kParsing, "span_near must include [clauses]");
    if (query.clauses_size() == 1) return spans[0];
    if (leading_gap) {
      // Each span can follow one gap for each position of the slop.
      if (query.slop() > static_cast<int32_t>(kMaxClauses))
        reject_query("a [span_near] that begins with a [span_gap] has a slop of at most " +
                     std::to_string(kMaxClauses));
      spans.insert(spans.begin(), Span(spans[0]));
      spans[0].clause.source = query_.sources().add(PositionOperator::kSpanLeadingGap, {spans[0].clause.source},
                                                    static_cast<int32_t>(*leading_gap), query.slop());
    }
    return join(query.in_order() ? PositionOperator::kSpanNearInOrder : PositionOperator::kSpanNear, spans,
                query.slop(), 0);
  }

  Span terms(const std::string& name, const FieldDef* field, const std::string& key, std::vector<std::string> texts) {
    if (field != nullptr && excluded_ == 0) scored_terms_[field].insert(texts.begin(), texts.end());
    std::string indexed = field == nullptr ? name : field->name;
    return {query_.add(PositionOperator::kSpanTerms, {key, indexed, std::move(texts), {}}), name, name};
  }

  const FieldDef* field_with_positions(const std::string& name) const {
    if (DerivedField::definition(compiler_.context(), name) != nullptr)
      reject_query("Cannot use span queries on [" + name + "] which is of type [derived]");
    return compiler_.field(name);
  }

  Span term(const v1::TermQuery& query) {
    const FieldDef* field = field_with_positions(query.field());
    if (field == nullptr) return terms(query.field(), nullptr, "", {});
    if (!field->is_text() && !field->is_keyword())
      reject_query("Cannot extract a term from a query on [" + field->name + "] which is of type [" +
                   field->type_name() + "]");
    if (!field->has_terms()) fail_not_indexed(*field);
    std::string text = term_of(*field, query.value());
    return terms(query.field(), field, text, {text});
  }

  // Fails with kTooManyClauses if the query matches too many terms.
  Span multi(const v1::Query& query) {
    const std::string& name = query.has_prefix()     ? query.prefix().field()
                              : query.has_wildcard() ? query.wildcard().field()
                              : query.has_regexp()   ? query.regexp().field()
                              : query.has_fuzzy()    ? query.fuzzy().field()
                                                     : query.range().field();
    const FieldDef* field = field_with_positions(name);
    if (field == nullptr) return terms(name, nullptr, "", {});
    if (query.has_prefix() && !field->is_text()) {
      reject_query("Can only use span prefix queries on text fields - not on [" + field->name + "] which is of type [" +
                   field->type_name() + "]");
    }
    ExpansionCollector expansion;
    if (query.has_range())
      expansion.terms = terms_in_range(*field, query.range());
    else
      Compiler(compiler_.context(), false, &expansion).compile(query, 1);
    if (expansion.terms.size() > compiler_.max_clauses()) {
      throw Error(ErrorCode::kTooManyClauses, "[" + field->name +
                                                  "] exceeds maxClauseCount [ Boolean maxClauseCount is set to " +
                                                  std::to_string(compiler_.max_clauses()) + "]");
    }
    return terms(name, field, query.SerializeAsString(), std::move(expansion.terms));
  }

  std::vector<std::string> terms_in_range(const FieldDef& field, const v1::RangeQuery& query) {
    if (!field.is_text() && !field.is_keyword())
      reject_query("unsupported inner query, should be a multi term query but was a range of [" + field.type_name() +
                   "]");
    if (!field.has_terms()) fail_not_indexed(field);
    TermRange range{{}, {}, query.include_from(), query.include_to()};
    if (query.has_from()) range.low = term_of(field, query.from());
    if (query.has_to()) range.high = term_of(field, query.to());
    return expand_terms(compiler_, field, *range.pattern(), compiler_.max_clauses() + 1);
  }

  Compiler& compiler_;
  PositionsQuery& query_;
  std::map<const FieldDef*, std::set<std::string>> scored_terms_;
  int excluded_ = 0;  // how many queries around the current one take its spans away
};

}  // namespace

WeightPtr compile_span(Compiler& compiler, const v1::SpanQuery& query, float boost) {
  auto positions = std::make_shared<PositionsQuery>(compiler.max_clauses());
  SpanCompiler spans(compiler, *positions);
  SpanCompiler::Span root = spans.compile(query);
  if (compiler.visitor() != nullptr) spans.visit(positions, root);
  const FieldDef* field = compiler.field(root.scored);
  if (field == nullptr) return match_none_weight();
  auto similarity = compiler.similarity(*field);
  PositionsScore score;
  score.weight = boost * (compiler.scores() ? spans.idf(*similarity) : 1.0f);
  WeightPtr matches =
      positions_weight(compiler.context(), std::move(positions), root.clause, score, similarity, field->name);
  if (!scores_by_model(compiler, *field)) return matches;
  return model_weight(compiler, *field, std::move(matches), spans.statistics(), boost);
}

}  // namespace diagon
