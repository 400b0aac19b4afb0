// Joins the clauses of query strings, by the rules of Lucene's classic and simple query parsers.

#include <algorithm>

#include "base/depth_guard.h"
#include "query/clauses/text.h"
#include "values/number.h"

namespace diagon {
namespace {

using Clause = v1::QueryStringQuery::Clause;

Occur occur_of(v1::Operator between) { return between == v1::AND ? Occur::kMust : Occur::kShould; }

// Each change of the operator wraps the clauses before it, which are compiled already. So they count in advance, and
// like parentheses as two levels.
int levels_of(const v1::QueryStringQuery& query) {
  auto between = [&](int i) {
    return query.clauses(i).has_conjunction() ? query.clauses(i).conjunction() : query.default_operator();
  };
  int levels = 1;
  for (int i = 2; query.is_simple() && i < query.clauses_size(); ++i) levels += between(i) != between(i - 1) ? 2 : 0;
  return levels;
}

class QueryStringCompiler {
 public:
  explicit QueryStringCompiler(Compiler& compiler) : compiler_(compiler) {}

  // is_counted: a minimum_should_match may apply to the result, or to its only clause.
  TextClauses group(const v1::QueryStringQuery& query, float boost, bool is_counted) {
    const DepthGuard guard("the query", levels_of(query));
    return query.is_simple() ? simple(query, boost, is_counted) : classic(query, boost, is_counted);
  }

 private:
  TextClauses compile(const Clause& clause, float boost, bool keeps_clauses) {
    const v1::Query& query = clause.query();
    if (clause.modifier() == Clause::PROHIBITED) return compiler_.compile_filter(query);
    if (!keeps_clauses) return compiler_.compile(query, boost);
    const float own = query.has_boost() ? query.boost() : 1;
    switch (query.kind_case()) {
      case v1::Query::kQueryString: return group(query.query_string(), boost * own, true);
      case v1::Query::kMultiMatch: return multi_match_clauses(compiler_, query.multi_match(), boost * own);
      case v1::Query::kEachField: return each_field_clauses(compiler_, query.each_field(), boost * own);
      default: return compiler_.compile(query, boost);
    }
  }

  // AND and OR also change the clause before them. A plain first clause that stays alone is the whole query.
  TextClauses classic(const v1::QueryStringQuery& query, float boost, bool is_counted) {
    const bool requires_all = query.default_operator() == v1::AND;
    std::vector<std::pair<Occur, TextClauses>> kept;
    bool has_plain_first = false;
    for (const Clause& clause : query.clauses()) {
      const bool is_and = clause.has_conjunction() && clause.conjunction() == v1::AND;
      const bool is_or = clause.has_conjunction() && !is_and;
      if (!kept.empty() && kept.back().first != Occur::kMustNot && (is_and || (is_or && requires_all)))
        kept.back().first = occur_of(clause.conjunction());
      const bool is_plain_first = &clause == &query.clauses(0) && clause.modifier() == Clause::NONE;
      TextClauses compiled = compile(clause, boost, clause.is_words() || (is_plain_first && is_counted));
      if (compiled.clauses.empty()) continue;
      const bool is_required = requires_all ? !is_or : is_and || clause.modifier() == Clause::REQUIRED;
      const Occur occur = clause.modifier() == Clause::PROHIBITED ? Occur::kMustNot
                          : is_required                           ? Occur::kMust
                                                                  : Occur::kShould;
      if (clause.is_words() && compiled.is_bool && !compiled.is_boosted) {
        for (auto& position : compiled.clauses) kept.emplace_back(occur, std::move(position.second));
      } else {
        has_plain_first |= is_plain_first;
        kept.emplace_back(occur, std::move(compiled));
      }
      check_clause_count(kept.size(), compiler_.max_clauses());
    }
    if (kept.size() == 1 && has_plain_first) return std::move(kept[0].second);
    TextClauses all;
    all.is_bool = true;
    for (auto& [occur, each] : kept) all.add(occur, std::move(each).join(compiler_));
    return all;
  }

  // When the operator changes, the query so far becomes the first clause of a new bool query.
  TextClauses simple(const v1::QueryStringQuery& query, float boost, bool is_counted) {
    TextClauses all;
    std::optional<v1::Operator> pending, previous;
    for (const Clause& clause : query.clauses()) {
      if (clause.has_conjunction() && !pending && !all.clauses.empty()) pending = clause.conjunction();
      if (!clause.has_query()) {
        pending.reset();
        continue;
      }
      TextClauses next = compile(clause, boost, is_counted && all.clauses.empty());
      if (next.clauses.empty()) continue;
      if (clause.modifier() == Clause::PROHIBITED) {
        next.clauses[0].first = Occur::kMustNot;
        next.add(Occur::kShould, match_all_weight(compiler_.snapshot(), boost));
        next.is_bool = true;
      }
      const v1::Operator between = std::exchange(pending, std::nullopt).value_or(query.default_operator());
      if (all.clauses.empty()) {
        all = next.is_boosted ? TextClauses(std::move(next).join(compiler_)) : std::move(next);
        continue;
      }
      if (std::exchange(previous, between) != between) {
        WeightPtr before = std::move(all).join(compiler_);
        all = {{}, between};
        all.add(occur_of(between), std::move(before));
      }
      all.add(occur_of(between), std::move(next).join(compiler_));
      check_clause_count(all.clauses.size(), compiler_.max_clauses());
    }
    return all;
  }

  Compiler& compiler_;
};

// Returns the query on this field, with normalized values. analyzer: null if the values stay as they are.
v1::Query on_field(v1::Query query, const std::string& field, const Analyzer* analyzer) {
  auto normalize = [analyzer](const std::string& text) {
    return analyzer == nullptr ? text : analyzer->normalize(text);
  };
  auto set_text = [&](auto& leaf) {
    leaf.set_field(field);
    leaf.set_value(normalize(leaf.value()));
  };
  auto set_value = [&](v1::Value& value) { value.set_string_value(normalize(text_of(value))); };
  switch (query.kind_case()) {
    case v1::Query::kPrefix: set_text(*query.mutable_prefix()); break;
    case v1::Query::kRegexp: set_text(*query.mutable_regexp()); break;
    case v1::Query::kExists: query.mutable_exists()->set_field(field); break;
    case v1::Query::kWildcard:
      query.mutable_wildcard()->set_field(field);
      query.mutable_wildcard()->set_value(normalize_pattern(analyzer, query.wildcard().value()));
      break;
    case v1::Query::kFuzzy:
      query.mutable_fuzzy()->set_field(field);
      set_value(*query.mutable_fuzzy()->mutable_value());
      break;
    case v1::Query::kRange:
      query.mutable_range()->set_field(field);
      if (query.range().has_from()) set_value(*query.mutable_range()->mutable_from());
      if (query.range().has_to()) set_value(*query.mutable_range()->mutable_to());
      break;
    default: throw Error(ErrorCode::kParsing, "a clause of a query string has an unknown kind");
  }
  return query;
}

TextClauses one_field_clauses(Compiler& compiler, const v1::EachFieldQuery& query, const SelectedFields::Field& on,
                              const Analyzer* forced, float boost) {
  if (on.field == nullptr && !is_computed(on.name))
    return derived_field_weight(compiler, query, &v1::Query::mutable_each_field, on.name, boost);
  const v1::Query& leaf = query.query();
  if (leaf.has_wildcard()) reject_if_computed(on.name, "wildcard");
  const bool is_text = on.field != nullptr && on.field->is_text();
  const bool has_strings = is_text || (on.field != nullptr && on.field->is_keyword());
  if (leaf.has_prefix() && query.analyzes_prefix() && query.is_simple() && !has_strings) return match_none_weight();
  if (leaf.has_prefix() && query.analyzes_prefix() && (is_text || query.is_simple())) {
    v1::MatchQuery words;
    words.mutable_query()->set_string_value(leaf.prefix().value());
    words.set_operator_(query.default_operator());
    words.set_analyzer(query.analyzer());
    words.set_last_token_is_prefix(true);
    *words.mutable_wildcard_rewrite() = leaf.prefix().rewrite();
    return match_clauses(compiler, *on.field, words, boost);
  }
  // The classic syntax leaves the prefixes of keywords alone, and their patterns unless wildcards are analyzed.
  const bool takes_forced =
      is_text || query.is_simple() || !(leaf.has_prefix() || (leaf.has_wildcard() && !query.analyzes_prefix()));
  const Analyzer* analyzer = forced != nullptr && takes_forced ? forced : is_text ? on.field->search_analyzer : nullptr;
  return compiler.compile(on_field(leaf, on.name, analyzer), boost);
}

}  // namespace

WeightPtr compile_query_string(Compiler& compiler, const v1::QueryStringQuery& query, float boost) {
  const std::string& minimum = query.minimum_should_match();
  return QueryStringCompiler(compiler).group(query, boost, !minimum.empty()).join(compiler, minimum);
}

TextClauses each_field_clauses(Compiler& compiler, const v1::EachFieldQuery& query, float boost) {
  const SelectedFields selected = select_fields(compiler, query.fields(), query.selection(), query.lenient());
  if (query.query().has_exists() && selected.are_all) return match_all_weight(compiler.snapshot(), boost);
  const Analyzer* forced =
      query.analyzer().empty() ? nullptr : compiler.context().schema().analyzers().analyzer(query.analyzer());
  std::vector<TextClauses> alternatives;
  for (const auto& field : selected.fields) {
    alternatives.push_back(leniently(
        selected.is_lenient, [&] { return one_field_clauses(compiler, query, field, forced, boost * field.boost); }));
    alternatives.back().is_boosted = field.boost != 1;
  }
  TextClauses best = best_of(compiler, std::move(alternatives), query.tie_breaker());
  if (best.clauses.empty() && (query.is_simple() || selected.fields.empty())) return match_none_weight();
  return best;
}

}  // namespace diagon
