#include <algorithm>

#include "base/depth_guard.h"
#include "base/utf8.h"
#include "query/automata/fuzzy_pattern.h"
#include "query/automata/regexp.h"
#include "query/clauses/text.h"
#include "query/positions/interval_rules.h"
#include "query/positions/query.h"
#include "query/script/script.h"

namespace diagon {
namespace {

using Filter = v1::IntervalsRule::Filter;
constexpr uint32_t kDefaultExpansions = 128;

void require_intervals(const FieldDef& field) {
  if (!field.indexed || !field.positions)
    reject_query("Cannot create intervals over field [" + field.name + "] with no positions indexed");
}

class RuleCompiler {
 public:
  RuleCompiler(Compiler& compiler, PositionsQuery& query)
      : compiler_(compiler), query_(query), rules_(query.sources()) {}

  int32_t min_extent(PositionClause clause) { return rules_.min_extent(clause.source); }

  // searched: the field whose positions are read. analyzed: the field whose analyzer is used.
  PositionClause compile(const v1::IntervalsRule& rule, const FieldDef* searched, const FieldDef* analyzed) {
    bool is_fixed = !rule.use_field().empty();
    const FieldDef* source_field = searched;
    if (is_fixed) source_field = analyzed = compiler_.field(rule.use_field());
    PositionClause result = compile_kind(rule, *source_field, *analyzed, searched);
    if (is_fixed) result.source = query_.sources().add(PositionOperator::kFixedField, {result.source});
    if (!rule.has_filter()) return result;
    if (rule.filter().has_script()) {
      auto script = std::make_shared<const Script>(rule.filter().script(), compiler_.context());
      auto filter = [script](std::span<const double> intervals) { return script->evaluate(intervals, 3); };
      return {query_.sources().add(filter, result.source), result.documents};
    }
    Filter::Type type = rule.filter().type();
    bool is_difference =
        type == Filter::NOT_CONTAINED_BY || type == Filter::NOT_CONTAINING || type == Filter::NOT_OVERLAPPING;
    excluded_ += is_difference ? 1 : 0;
    PositionClause reference = compile(rule.filter().rule(), searched, analyzed);
    excluded_ -= is_difference ? 1 : 0;
    // A negated filter also accepts documents without the reference, so the reference cannot narrow the candidates.
    return {rules_.filter(result.source, type, reference.source),
            is_difference ? result.documents : query_.all_of({result, reference})};
  }

 private:
  PositionClause compile_kind(const v1::IntervalsRule& rule, const FieldDef& field, const FieldDef& analyzed,
                              const FieldDef* searched) {
    const DepthGuard guard("the rule");
    auto inner = [&](const auto& rules, std::vector<uint32_t>& sources) {
      std::vector<PositionClause> clauses;
      for (const auto& one : rules) {
        clauses.push_back(compile(one, searched, &analyzed));
        sources.push_back(clauses.back().source);
      }
      return clauses;
    };
    std::vector<uint32_t> sources;
    switch (rule.kind_case()) {
      case v1::IntervalsRule::kMatch: return match(rule.match(), field, analyzed);
      case v1::IntervalsRule::kAllOf: {
        auto clauses = inner(rule.all_of().intervals(), sources);
        return {rules_.all_of(sources, rule.all_of().max_gaps(), rule.all_of().mode()), query_.all_of(clauses)};
      }
      case v1::IntervalsRule::kAnyOf: {
        auto clauses = inner(rule.any_of().intervals(), sources);
        return {rules_.any_of(sources), query_.any_of(clauses)};
      }
      case v1::IntervalsRule::kPrefix: {
        require_text(analyzed);
        std::string prefix = normalize(rule.prefix().prefix(), known_analyzer(rule.prefix().analyzer()), analyzed);
        return expansion(rule, field, prefix_pattern(prefix), prefix + "*", 0);
      }
      case v1::IntervalsRule::kWildcard: {
        require_intervals(analyzed);
        std::string pattern = normalize(rule.wildcard().pattern(), rule.wildcard().analyzer(), analyzed);
        return expansion(rule, field, wildcard_pattern(pattern, false), pattern, rule.wildcard().max_expansions());
      }
      case v1::IntervalsRule::kRegexp: return regexp(rule, field, analyzed);
      case v1::IntervalsRule::kFuzzy: return fuzzy(rule, field, analyzed);
      case v1::IntervalsRule::KIND_NOT_SET: break;
    }
    throw Error(ErrorCode::kParsing, "Missing intervals from interval query definition");
  }

  static void require_text(const FieldDef& field) {
    if (!field.is_text()) {
      reject_query("Can only use interval queries on text fields - not on [" + field.name + "] which is of type [" +
                   field.type_name() + "]");
    }
    require_intervals(field);
  }

  PositionClause term(const FieldDef& field, const std::string& text) {
    if (compiler_.visitor() != nullptr && excluded_ == 0) compiler_.visitor()->visit_term(field, text);
    return query_.add(PositionOperator::kTerms, {text, field.name, {text}, {}});
  }

  PositionClause match(const v1::IntervalsRule::Match& match, const FieldDef& field, const FieldDef& analyzed) {
    require_text(analyzed);
    AnalyzedText text = analyze_query(compiler_, analyzed, known_analyzer(match.analyzer()), match.query());
    if (!text.graph) return words(text, field, match.max_gaps(), match.mode());
    std::vector<PositionClause> parts;
    std::vector<uint32_t> sources;
    for (const TokenGraph::Part& part : text.graph->parts) {
      std::vector<PositionClause> alternatives;
      std::vector<uint32_t> any;
      for (const TokenGraph::Path& path : part) {
        alternatives.push_back(words(text_of_path(path), field, 0, v1::IntervalsRule::ORDERED));
        any.push_back(alternatives.back().source);
      }
      sources.push_back(rules_.any_of(any));
      parts.push_back({sources.back(), query_.any_of(alternatives)});
    }
    return {rules_.all_of(sources, match.max_gaps(), match.mode()), query_.all_of(parts)};
  }

  PositionClause words(const AnalyzedText& text, const FieldDef& field, int32_t max_gaps,
                       v1::IntervalsRule::Mode mode) {
    std::vector<PositionClause> clauses;
    std::vector<uint32_t> sources;
    uint32_t next = 0;
    for (size_t i = 0; i < text.terms.size(); ++i) {
      std::vector<PositionClause> alternatives;
      std::vector<uint32_t> any;
      for (const std::string& token : text.terms[i]) {
        alternatives.push_back(term(field, token));
        any.push_back(alternatives.back().source);
      }
      // A single token may be anywhere. Others keep the distance to the token before them.
      bool is_single = text.terms.size() == 1 && any.size() == 1;
      auto skipped = is_single ? 0 : static_cast<int32_t>(text.positions[i] - next);
      next = text.positions[i] + 1;
      sources.push_back(rules_.extend(rules_.any_of(any), skipped, 0));
      clauses.push_back({sources.back(), query_.any_of(alternatives)});
    }
    return {rules_.all_of(sources, max_gaps, mode), query_.all_of(clauses)};
  }

  // An unknown analyzer stands for that of the field.
  std::string known_analyzer(const std::string& name) const {
    return compiler_.context().schema().analyzers().find(name) == nullptr ? "" : name;
  }

  std::string normalize(const std::string& text, const std::string& analyzer, const FieldDef& field) const {
    const Analyzer* chosen =
        analyzer.empty() ? field.search_analyzer : compiler_.context().schema().analyzers().find(analyzer);
    if (chosen == nullptr) reject_query("analyzer [" + analyzer + "] not found");
    return chosen->normalize(text);
  }

  // The terms of a segment that match a pattern.
  PositionClause expansion(const v1::IntervalsRule& rule, const FieldDef& field, PatternPtr matcher,
                           const std::string& pattern, uint32_t max_expansions) {
    if (max_expansions > compiler_.max_clauses()) {
      reject_query("maxExpansions [" + std::to_string(max_expansions) +
                   "] cannot be greater than BooleanQuery.getMaxClauseCount [" +
                   std::to_string(compiler_.max_clauses()) + "]");
    }
    uint32_t limit = max_expansions == 0 ? kDefaultExpansions : max_expansions;
    auto limited = [limit, pattern, matcher, deadline = compiler_.context().deadline](
                       const InvertedField& inverted, const PositionTerms::Found& found) {
      uint32_t count = 0;
      for (MatchingTerms terms(*matcher, inverted, *deadline); terms.next();) {
        if (++count > limit) {
          throw Error(ErrorCode::kTooManyClauses,
                      "Automaton [" + pattern + "] expanded to too many terms (limit " + std::to_string(limit) + ")");
        }
        found(terms.term(), inverted.at(terms.ordinal()));
      }
    };
    if (compiler_.visitor() != nullptr && excluded_ == 0) visit(field, limited);
    return query_.add(PositionOperator::kTerms, {rule.SerializeAsString(), field.name, {}, limited});
  }

  template <typename Expand>
  void visit(const FieldDef& field, const Expand& expand) {
    std::vector<std::string> terms;
    for (size_t i = 0; i < compiler_.snapshot().segment_count(); ++i) {
      if (const InvertedField* inverted = compiler_.snapshot().segment(i).inverted(field.name))
        expand(*inverted, [&](std::string_view term, const TermPostings&) { terms.emplace_back(term); });
    }
    compiler_.visitor()->visit_expansion(field, terms);
  }

  PositionClause regexp(const v1::IntervalsRule& rule, const FieldDef& field, const FieldDef& analyzed) {
    require_intervals(analyzed);
    RegexpOptions options;
    options.flags = rule.regexp().flags();
    options.case_insensitive = rule.regexp().case_insensitive();
    options.memory = compiler_.context().memory;
    return expansion(rule, field, regexp_pattern(rule.regexp().pattern(), options), rule.regexp().pattern(),
                     rule.regexp().max_expansions());
  }

  PositionClause fuzzy(const v1::IntervalsRule& rule, const FieldDef& field, const FieldDef& analyzed) {
    require_intervals(analyzed);
    std::string word = normalize(rule.fuzzy().term(), rule.fuzzy().analyzer(), analyzed);
    auto pattern = std::make_shared<FuzzyPattern>(word, edits_of(rule.fuzzy().fuzziness(), rule.fuzzy().term()),
                                                  rule.fuzzy().transpositions(), rule.fuzzy().prefix_length());
    return expansion(rule, field, std::move(pattern), word, 0);
  }

  Compiler& compiler_;
  PositionsQuery& query_;
  IntervalRules rules_;
  int excluded_ = 0;  // how many rules around the current one take its intervals away
};

// Whether every field that the rule names is mapped.
bool has_fields(const Compiler& compiler, const v1::IntervalsRule& rule) {
  auto all = [&](const auto& rules) {
    return std::all_of(rules.begin(), rules.end(), [&](const auto& one) { return has_fields(compiler, one); });
  };
  return (rule.use_field().empty() || compiler.field(rule.use_field()) != nullptr) && all(rule.all_of().intervals()) &&
         all(rule.any_of().intervals()) && (!rule.has_filter() || has_fields(compiler, rule.filter().rule()));
}

}  // namespace

WeightPtr compile_intervals(Compiler& compiler, const v1::IntervalsQuery& query, float boost) {
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr || !has_fields(compiler, query.rule())) return match_none_weight();
  auto positions = std::make_shared<PositionsQuery>(compiler.max_clauses());
  RuleCompiler rules(compiler, *positions);
  PositionClause root = rules.compile(query.rule(), field, field);
  PositionsScore score;
  score.weight = boost;
  score.min_extent = rules.min_extent(root);
  return positions_weight(compiler.context(), std::move(positions), root, score);
}

}  // namespace diagon
