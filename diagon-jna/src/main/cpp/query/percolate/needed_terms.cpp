#include "query/percolate/needed_terms.h"

#include <xxhash.h>

#include <algorithm>
#include <cstring>

#include "base/depth_guard.h"
#include "mapping/value_range.h"
#include "query/clauses/text.h"
#include "segment/segment.h"
#include "values/number.h"

namespace diagon {
namespace {

using Clauses = std::vector<NeededTerms>;

uint64_t hash_of_term(uint64_t field, std::string_view term) {
  return XXH3_64bits_withSeed(term.data(), term.size(), field);
}

uint64_t hash_of_block(uint64_t field, uint64_t block, uint32_t level) {
  const uint64_t key[2] = {block, level};
  return XXH3_64bits_withSeed(key, sizeof(key), ~field);
}

uint64_t hash_of_field(std::string_view name) { return XXH3_64bits(name.data(), name.size()); }

// Maps column values to unsigned integers of the same order.
void make_distinct(std::vector<uint64_t>& terms) {
  std::sort(terms.begin(), terms.end());
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
}

// Matches no document.
NeededTerms impossible() { return {{}, 1}; }

// Returns whether all terms are distinct.
bool join(const Clauses& clauses, std::vector<uint64_t>& terms) {
  size_t size = terms.size();
  for (const auto& clause : clauses) {
    terms.insert(terms.end(), clause.terms.begin(), clause.terms.end());
    size += clause.terms.size();
  }
  make_distinct(terms);
  return terms.size() == size;
}

NeededTerms all_clauses(const Clauses& clauses) {
  NeededTerms result;
  for (const NeededTerms& clause : clauses) {
    std::vector<uint64_t> both = result.terms;
    if (clause.count == 0 || !join({clause}, both)) continue;  // a term must not count twice
    result.terms = std::move(both);
    result.count += clause.count;
  }
  return result;
}

// At least `needed` clauses match.
NeededTerms any_clause(Clauses clauses, size_t needed = 1) {
  needed = std::min(needed, clauses.size());
  size_t unknown = std::erase_if(clauses, [](const NeededTerms& clause) { return clause.count == 0; });
  if (clauses.empty()) return unknown == 0 ? impossible() : NeededTerms{};
  if (needed <= unknown) return {};
  NeededTerms result;
  size_t counted = join(clauses, result.terms) ? needed - unknown : 1;
  std::sort(clauses.begin(), clauses.end(), [](const auto& a, const auto& b) { return a.count < b.count; });
  for (size_t i = 0; i < counted; ++i) result.count += clauses[i].count;
  return result;
}

class TermExtractor {
 public:
  explicit TermExtractor(Compiler& compiler) : compiler_(compiler) {}

  NeededTerms of(const v1::Query& query) {
    const DepthGuard guard("the query");
    switch (query.kind_case()) {
      case v1::Query::kMatchNone: return impossible();
      case v1::Query::kTerm:
        return query.term().case_insensitive() ? NeededTerms{} : value(field(query.term()), query.term().value());
      case v1::Query::kTerms: return query.terms().has_bitmap() ? NeededTerms{} : values(query.terms());
      case v1::Query::kTermsSet: return values(query.terms_set());
      case v1::Query::kMatch: return match(field(query.match()), query.match());
      case v1::Query::kMatchPhrase: return phrase(field(query.match_phrase()), query.match_phrase());
      case v1::Query::kMultiMatch: return multi_match(query.multi_match());
      case v1::Query::kRange: return range(field(query.range()), query.range());
      case v1::Query::kBool: return boolean(query.bool_());
      case v1::Query::kQueryString: return query_string(query.query_string());
      case v1::Query::kConstantScore: return of(query.constant_score().filter());
      case v1::Query::kDisMax: return any_clause(all(query.dis_max().queries()));
      case v1::Query::kBoosting: return of(query.boosting().positive());
      case v1::Query::kFunctionScore:
        return query.function_score().has_query() ? of(query.function_score().query()) : NeededTerms{};
      case v1::Query::kNested: return of(query.nested().query());
      default: return {};
    }
  }

 private:
  template <typename Query>
  const FieldDef* field(const Query& query) const {
    return is_computed(query.field()) ? nullptr : compiler_.field(query.field());
  }

  template <typename Queries>
  Clauses all(const Queries& queries) {
    Clauses clauses;
    for (const v1::Query& query : queries) clauses.push_back(of(query));
    return clauses;
  }

  static NeededTerms any_term(const FieldDef& field, const std::vector<std::string>& terms) {
    NeededTerms result{{}, 1};
    for (const std::string& term : terms) result.terms.push_back(hash_of_term(hash_of_field(field.name), term));
    make_distinct(result.terms);
    return result;
  }

  // The blocks of 2^n values that a range consists of.
  static NeededTerms any_block(const FieldDef& field, int64_t from, int64_t to) {
    uint64_t low = in_unsigned_order(field.column_kind(), from), high = in_unsigned_order(field.column_kind(), to);
    NeededTerms result{{}, 1};
    uint64_t name = hash_of_field(field.name);
    for (uint32_t level = 0; low <= high; ++level, low >>= 1, high >>= 1) {
      if (low == high) {
        result.terms.push_back(hash_of_block(name, low, level));
        break;
      }
      if (low % 2 == 1) result.terms.push_back(hash_of_block(name, low++, level));
      if (high % 2 == 0) result.terms.push_back(hash_of_block(name, high--, level));
    }
    make_distinct(result.terms);
    return result;
  }

  NeededTerms value(const FieldDef* field, const v1::Value& value) {
    if (field == nullptr) return {};
    if (field->is_text() || field->is_keyword() || field->type == v1::IP) {
      bool is_network = field->type == v1::IP && text_of(value).find('/') != std::string::npos;
      return field->has_terms() && !is_network ? any_term(*field, {term_of(*field, value)}) : NeededTerms{};
    }
    if (field->is_date()) {
      v1::RangeQuery exact;
      *exact.mutable_from() = *exact.mutable_to() = value;
      exact.set_include_from(true);
      exact.set_include_to(true);
      return range(field, exact);
    }
    if (!field->is_numeric() && field->type != v1::BOOLEAN) return {};
    auto point = point_of(*field, value);
    return point ? any_block(*field, *point, *point) : impossible();
  }

  template <typename Query>
  NeededTerms values(const Query& query) {
    const FieldDef* searched = field(query);
    Clauses clauses;
    for (const auto& one : query.values()) clauses.push_back(value(searched, one));
    return any_clause(std::move(clauses));
  }

  NeededTerms range(const FieldDef* field, const v1::RangeQuery& query) {
    if (field == nullptr || !(field->is_numeric() || field->is_date())) return {};
    auto is_relative = [](const v1::Value& bound) { return text_of(bound).find("now") != std::string::npos; };
    if ((query.has_from() && is_relative(query.from())) || (query.has_to() && is_relative(query.to()))) return {};
    ValueRange bounds = value_range(*field, query, 0);
    return bounds.empty ? impossible() : any_block(*field, bounds.low, bounds.high);
  }

  NeededTerms match(const FieldDef* field, const v1::MatchQuery& query) {
    if (field == nullptr || query.has_fuzziness() || query.last_token_is_prefix()) return {};
    if (!field->is_text())
      return query.lenient() || !query.analyzer().empty() || field->splits_queries ? NeededTerms{}
                                                                                   : value(field, query.query());
    AnalyzedText text = analyze_query(compiler_, *field, query.analyzer(), text_of(query.query()));
    if (text.terms.empty()) return {};
    Clauses positions;
    for (const auto& terms : text.terms) positions.push_back(any_term(*field, terms));
    if (text.graph || query.has_cutoff_frequency()) return any_clause(std::move(positions));
    if (query.operator_() == v1::AND) return all_clauses(positions);
    int count = static_cast<int>(positions.size()), minimum = 1;
    if (!query.minimum_should_match().empty())
      minimum = std::max(resolve_minimum_should_match(query.minimum_should_match(), count), 1);
    return any_clause(std::move(positions), static_cast<size_t>(minimum));
  }

  NeededTerms phrase(const FieldDef* field, const v1::MatchPhraseQuery& query) {
    if (field == nullptr) return {};
    if (!field->is_text())
      return query.lenient() || query.last_token_is_prefix() ? NeededTerms{} : value(field, query.query());
    AnalyzedText text = analyze_query(compiler_, *field, query.analyzer(), text_of(query.query()), true);
    if (query.last_token_is_prefix() && text.graph) return {};
    if (query.last_token_is_prefix() && !text.terms.empty()) text.terms.pop_back();
    Clauses positions;
    for (const auto& terms : text.terms) positions.push_back(any_term(*field, terms));
    return text.graph ? any_clause(std::move(positions)) : all_clauses(positions);
  }

  // Each match needs a term in one of the fields.
  NeededTerms multi_match(const v1::MultiMatchQuery& query) {
    v1::MatchQuery each = query.match();
    each.set_lenient(false);
    if (query.type() == v1::MultiMatchQuery::BOOL_PREFIX || query.type() == v1::MultiMatchQuery::PHRASE_PREFIX ||
        !query.selection().suffix().empty())
      return {};
    if (query.type() == v1::MultiMatchQuery::CROSS_FIELDS || query.has_selection()) {  // of a query string
      each.set_operator_(v1::OR);
      each.clear_minimum_should_match();
    }
    Clauses clauses;
    for (const auto& given : query.fields()) {
      if (given.field().find('*') != std::string::npos) return {};  // may match fields that are added later
      const FieldDef* searched = compiler_.field(given.field());
      if (searched == nullptr || !searched->is_text()) return {};
      clauses.push_back(match(searched, each));
    }
    return clauses.empty() ? NeededTerms{} : any_clause(std::move(clauses));
  }

  // Analysis decides which clauses are required. Each match needs one of them, unless one is negated.
  NeededTerms query_string(const v1::QueryStringQuery& query) {
    Clauses clauses;
    for (const auto& clause : query.clauses()) {
      if (clause.modifier() != v1::QueryStringQuery::Clause::PROHIBITED)
        clauses.push_back(of(clause.query()));
      else if (query.is_simple())
        return {};
    }
    return clauses.empty() ? NeededTerms{} : any_clause(std::move(clauses));
  }

  NeededTerms boolean(const v1::BoolQuery& query) {
    Clauses required = all(query.must());
    for (NeededTerms& clause : all(query.filter())) required.push_back(std::move(clause));
    int minimum = required.empty() && query.should_size() > 0 ? 1 : 0;
    if (!query.minimum_should_match().empty())
      minimum = std::max(resolve_minimum_should_match(query.minimum_should_match(), query.should_size()), minimum);
    if (query.should_size() > 0 && minimum > 0)
      required.push_back(any_clause(all(query.should()), static_cast<size_t>(minimum)));
    return all_clauses(required);
  }

  Compiler& compiler_;
};

}  // namespace

NeededTerms needed_terms(Compiler& compiler, const v1::Query& query) { return TermExtractor(compiler).of(query); }

void add_terms(const SegmentFields& documents, std::vector<uint64_t>& terms) {
  for (std::string_view name : documents.inverted_names()) {
    uint64_t hash = hash_of_field(name);
    for (auto cursor = documents.inverted(name)->terms(); cursor->next();)
      terms.push_back(hash_of_term(hash, cursor->term()));
  }
  for (std::string_view name : documents.column_names()) {
    const Column* column = documents.column(name);
    if (column->kind == Column::Kind::kOrdinal) continue;
    uint64_t hash = hash_of_field(name);
    for (uint32_t doc = 0; doc < column->max_doc; ++doc) {
      for (auto [from, to] = column->indexes_of(doc); from < to; ++from) {
        uint64_t block = in_unsigned_order(column->kind, column->value_at(from));
        for (uint32_t level = 0; level < 64; ++level, block >>= 1) terms.push_back(hash_of_block(hash, block, level));
        terms.push_back(hash_of_block(hash, 0, 64));
      }
    }
  }
  make_distinct(terms);
}

std::string index_term(uint64_t term) { return {reinterpret_cast<const char*>(&term), sizeof(term)}; }

void index_percolator_query(const Schema& schema, const FieldDef& field, const std::string& bytes, FieldSink& sink) {
  v1::Query query;
  if (!query.ParseFromString(bytes)) throw Error(ErrorCode::kParsing, "query is malformed, or nested too deeply");
  const ShardSnapshot nothing(0, {}, std::shared_ptr<const Schema>(std::shared_ptr<const Schema>(), &schema));
  MemoryBudget memory;
  Deadline deadline;
  QueryContext context{nothing, 0, nullptr, 0, &memory, &deadline};
  context.unmapped =
      schema.settings().unmapped_percolator_fields_as_text() ? UnmappedFields::kAreText : UnmappedFields::kFail;
  Compiler compiler(context, true);
  compiler.compile(query, 1);
  NeededTerms needed = needed_terms(compiler, query);
  sink.term(field, bytes);
  for (uint64_t term : needed.terms) sink.term(*field.query_terms, index_term(term));
  if (needed.count == 0) sink.term(*field.query_terms, kAnyDocument);
  sink.number(*field.term_count, needed.count);
}

}  // namespace diagon
