#include <algorithm>

#include "mapping/field_names.h"
#include "query/clauses/clauses.h"
#include "query/compiler.h"
#include "query/explain.h"
#include "query/scorers/batch.h"
#include "query/scorers/column_scorer.h"
#include "query/scorers/conjunction.h"
#include "query/scorers/disjunction.h"
#include "query/scorers/rare_clauses.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/script/derived_field.h"

namespace diagon {
namespace {

using Scorers = std::vector<std::unique_ptr<Scorer>>;

// The clauses of a bool query that run scripts. They only get the documents that match all other clauses.
struct ScriptClauses {
  std::vector<RequiredClause> required;
  std::unique_ptr<Scorer> optional;
  Scorers prohibited;

  bool empty() const noexcept { return required.empty() && optional == nullptr && prohibited.empty(); }

  // Moves the clauses that run scripts out of the arguments.
  ScriptClauses(std::vector<RequiredClause>& all_required, std::unique_ptr<Scorer>& all_optional,
                Scorers& all_prohibited) {
    for (RequiredClause& clause : all_required) {
      if (clause.scorer->runs_scripts()) required.push_back(std::move(clause));
    }
    std::erase_if(all_required, [](const RequiredClause& clause) { return clause.scorer == nullptr; });
    for (RequiredClause& clause : required) {
      auto* phases = dynamic_cast<TwoPhaseScorer*>(&without_constant_score(*clause.scorer));
      if (auto filter = phases == nullptr ? nullptr : phases->share_approximation(clause.scoring))
        all_required.push_back({std::move(filter), false});
    }
    for (auto& clause : all_prohibited) {
      if (clause->runs_scripts()) prohibited.push_back(std::move(clause));
    }
    std::erase(all_prohibited, nullptr);
    if (all_optional != nullptr && all_optional->runs_scripts()) optional = std::move(all_optional);
  }

  uint32_t apply(uint32_t max_doc, uint32_t* docs, double* scores, uint32_t count) {
    // Filters come first, so that scoring scripts do not run on documents that a filter rejects.
    for (auto& clause : required) {
      if (!clause.scoring) count = apply_filter(*clause.scorer, Occur::kMust, docs, scores, count, max_doc);
    }
    for (auto& clause : required) {
      if (clause.scoring) count = clause.scorer->apply(Occur::kMust, docs, scores, count);
    }
    for (auto& clause : prohibited) count = clause->apply(Occur::kMustNot, docs, scores, count);
    if (scores == nullptr) return count;
    if (optional != nullptr) optional->apply(Occur::kShould, docs, scores, count);
    round_to_float(scores, count);
    return count;
  }
};

class BoolWeight final : public Weight {
 public:
  BoolWeight(const Snapshot& snapshot, BoolClauses clauses, bool scores)
      : snapshot_(snapshot), clauses_(std::move(clauses)), scores_(scores) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    uint32_t max_doc = snapshot_.segment(segment).max_doc();
    std::vector<RequiredClause> required;
    for (const auto& weight : clauses_.must) {
      required.push_back({weight->scorer(segment), scores_});
      if (required.back().scorer == nullptr) return nullptr;
    }
    for (const auto& weight : clauses_.filter) {
      auto filter = weight->scorer(segment);
      if (filter == nullptr) return nullptr;
      // Adjacent ranges on one column merge into one scorer. A scoring clause stays, because merging drops its score.
      auto both =
          required.empty() || required.back().scoring
              ? std::nullopt
              : intersect_ranges(without_constant_score(*required.back().scorer), without_constant_score(*filter));
      if (both) required.pop_back();
      required.push_back({both ? std::move(*both) : std::move(filter), false});
      if (required.back().scorer == nullptr) return nullptr;
    }
    uint32_t minimum_should_match = clauses_.minimum_should_match;
    Scorers should = scorers(clauses_.should, segment);
    if (should.size() < minimum_should_match) return nullptr;
    std::unique_ptr<Scorer> optional;
    if (!should.empty() && (minimum_should_match > 0 || scores_)) {
      if (minimum_should_match == should.size() && minimum_should_match > 1) {
        // All should clauses of this segment must match. A conjunction lets the rarest lead; a disjunction does not.
        for (auto& clause : should) required.push_back({std::move(clause), scores_});
      } else {
        optional = disjunction(std::move(should), {scores_, std::max(minimum_should_match, 1u)}, max_doc);
        if (optional == nullptr && minimum_should_match > 0) return nullptr;
        if (auto lead = minimum_should_match > 1 ? rarest_should(segment, optional->work(), max_doc) : nullptr)
          required.push_back({std::move(lead), false});
        if (minimum_should_match > 0) required.push_back({std::move(optional), scores_});
      }
    }
    Scorers excluded = scorers(clauses_.must_not, segment);
    ScriptClauses scripts(required, optional, excluded);
    auto others = conjunction(std::move(required), std::move(optional), std::move(excluded), max_doc);
    if (scripts.empty()) return others;
    return std::make_unique<TwoPhaseScorer>(
        snapshot_.segment(segment), std::move(others),
        scores_ ? TwoPhaseScorer::Scores::kOnRequest : TwoPhaseScorer::Scores::kNone,
        std::bind_front(&ScriptClauses::apply, std::make_shared<ScriptClauses>(std::move(scripts)), max_doc));
  }

  uint64_t min_count(size_t segment) const override {
    if (clauses_.minimum_should_match > 1) return 0;
    // Each clause excludes at most so many documents.
    const uint64_t max_doc = snapshot_.segment(segment).max_doc();
    uint64_t excluded = 0, best_should = clauses_.minimum_should_match == 0 ? max_doc : 0;
    for (const auto& weight : clauses_.must) excluded += max_doc - weight->min_count(segment);
    for (const auto& weight : clauses_.filter) excluded += max_doc - weight->min_count(segment);
    for (const auto& weight : clauses_.must_not) excluded += std::min(weight->max_count(segment), max_doc);
    for (const auto& weight : clauses_.should) best_should = std::max(best_should, weight->min_count(segment));
    return best_should - std::min(excluded, best_should);
  }
  uint64_t max_count(size_t segment) const override {
    uint64_t bound = UINT64_MAX;
    for (const auto& weight : clauses_.must) bound = std::min(bound, weight->max_count(segment));
    for (const auto& weight : clauses_.filter) bound = std::min(bound, weight->max_count(segment));
    return clauses_.minimum_should_match == 0 ? bound : std::min(bound, sum_of_matches(clauses_.should, segment));
  }
  bool can_prune() const override {
    auto all = [](const std::vector<WeightPtr>& weights) {
      return std::all_of(weights.begin(), weights.end(), [](const auto& w) { return w->can_prune(); });
    };
    return all(clauses_.must) && all(clauses_.should);
  }
  bool has_constant_score() const override {
    return clauses_.should.empty() && std::ranges::all_of(clauses_.must, &Weight::has_constant_score);
  }
  float max_score() const override {
    double sum = 0;
    for (const auto& weight : clauses_.must) sum += weight->max_score();
    for (const auto& weight : clauses_.should) sum += std::max(weight->max_score(), 0.0f);
    return static_cast<float>(sum);
  }
  void add_likely_top_docs(size_t segment, uint32_t count, std::vector<uint32_t>& docs) const override {
    for (const auto* scoring : {&clauses_.must, &clauses_.should}) {
      for (size_t i = 0; i < scoring->size() && docs.empty(); ++i)
        (*scoring)[i]->add_likely_top_docs(segment, count, docs);
    }
  }
  bool cheap_to_count() const override {
    auto all = [](const std::vector<WeightPtr>& weights) {
      return std::all_of(weights.begin(), weights.end(), [](const auto& w) { return w->cheap_to_count(); });
    };
    return all(clauses_.must) && all(clauses_.should) && all(clauses_.filter) && all(clauses_.must_not);
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return explain_mismatch(segment, doc, out);
    out.set_description("sum of:");
    if (!scores_) out.set_value(0);  // else it would depend on how many clauses match in the segment
    add_matches(clauses_.must, segment, doc, out);
    add_matches(clauses_.should, segment, doc, out);
    for (const auto& weight : clauses_.filter)
      diagon::explain(*weight, segment, doc,
                      *add_detail(out, 0, "match on required clause without a score:").add_details());
  }

 private:
  std::unique_ptr<Scorer> disjunction(Scorers should, const MergeRule& rule, uint32_t max_doc) const {
    if (should.size() == 1) return std::move(should[0]);
    if (are_rare(should, max_doc) && can_prune()) return merge_clauses(should, rule, max_doc);
    return std::make_unique<DisjunctionScorer>(std::move(should), rule.minimum_should_match, max_doc);
  }

  // A match lacks few should clauses, so it has one of the rarest. Returns their disjunction, if testing its matches is
  // cheaper than listing all clauses; else null.
  std::unique_ptr<Scorer> rarest_should(size_t segment, const Work& of_all, uint32_t max_doc) const {
    std::vector<std::pair<uint64_t, size_t>> counts;
    for (const auto& weight : clauses_.should)
      counts.emplace_back(weight->count(segment).value_or(max_doc), counts.size());
    std::ranges::sort(counts);
    counts.resize(counts.size() + 1 - clauses_.minimum_should_match);
    uint64_t candidates = 0;
    for (const auto& each : counts) candidates += each.first;
    if (candidates >= max_doc || is_cheaper_to_list(of_all, candidates)) return nullptr;
    Scorers rarest;
    for (const auto& each : counts) {
      if (auto scorer = clauses_.should[each.second]->scorer(segment)) rarest.push_back(std::move(scorer));
    }
    return rarest.empty() ? nullptr : disjunction(std::move(rarest), {.scores = false}, max_doc);
  }

  std::unique_ptr<Scorer> conjunction(std::vector<RequiredClause> required, std::unique_ptr<Scorer> optional,
                                      Scorers excluded, uint32_t max_doc) const {
    if (required.empty()) required.push_back({std::make_unique<MatchAllScorer>(max_doc), false});
    // A single filter still needs the conjunction in a scoring query, because its own score must not count.
    if (required.size() == 1 && optional == nullptr && excluded.empty() && (required[0].scoring || !scores_))
      return std::move(required[0].scorer);
    std::unique_ptr<Scorer> prohibited;
    if (excluded.size() == 1)
      prohibited = std::move(excluded[0]);
    else if (!excluded.empty())
      prohibited = std::make_unique<DisjunctionScorer>(std::move(excluded), 1, max_doc);
    return std::make_unique<ConjunctionScorer>(std::move(required), std::move(optional), std::move(prohibited),
                                               max_doc);
  }

  void explain_mismatch(size_t segment, uint32_t doc, v1::Explanation& out) const {
    out.set_description("Failure to meet condition(s) of required/prohibited clause(s)");
    auto add = [&](const std::vector<WeightPtr>& weights, bool wanted, const char* problem) {
      for (const auto& weight : weights) {
        v1::Explanation clause;
        diagon::explain(*weight, segment, doc, clause);
        if (clause.match() == wanted) continue;
        v1::Explanation& failure = *out.add_details();
        failure.set_description(problem);
        *failure.add_details() = std::move(clause);
      }
    };
    add(clauses_.must, true, "no match on required clause");
    add(clauses_.filter, true, "no match on required clause");
    add(clauses_.must_not, false, "match on prohibited clause");
    if (add_matches(clauses_.should, segment, doc, out) < clauses_.minimum_should_match) {
      out.add_details()->set_description("Failure to match minimum number of optional clauses: " +
                                         std::to_string(clauses_.minimum_should_match));
    }
  }

  static uint64_t sum_of_matches(const std::vector<WeightPtr>& weights, size_t segment) {
    uint64_t sum = 0;
    for (const auto& weight : weights) {
      uint64_t count = weight->max_count(segment);
      // An unknown count is UINT64_MAX and would overflow the sum.
      if (count > UINT32_MAX) return UINT64_MAX;
      sum += count;
    }
    return sum;
  }
  static Scorers scorers(const std::vector<WeightPtr>& weights, size_t segment) {
    Scorers result;
    for (const auto& weight : weights) {
      if (auto scorer = weight->scorer(segment)) result.push_back(std::move(scorer));
    }
    return result;
  }

  const Snapshot& snapshot_;
  BoolClauses clauses_;
  bool scores_;
};

}  // namespace

WeightPtr bool_weight(Compiler& compiler, BoolClauses clauses) {
  auto nothing = [](const WeightPtr& weight) { return weight->matches_nothing(); };
  if (std::any_of(clauses.must.begin(), clauses.must.end(), nothing) ||
      std::any_of(clauses.filter.begin(), clauses.filter.end(), nothing)) {
    return match_none_weight();
  }
  std::erase_if(clauses.should, nothing);
  // Optional clauses only add to the score, so a filter does not need them.
  if (!compiler.scores() && clauses.minimum_should_match == 0 && !(clauses.must.empty() && clauses.filter.empty()))
    clauses.should.clear();
  std::erase_if(clauses.must_not, nothing);
  if (clauses.should.size() < clauses.minimum_should_match) return match_none_weight();
  if (clauses.filter.empty() && clauses.must_not.empty()) {
    if (clauses.must.size() == 1 && clauses.should.empty()) return std::move(clauses.must[0]);
    if (clauses.must.empty() && clauses.should.size() == 1 && clauses.minimum_should_match == 1)
      return std::move(clauses.should[0]);
  }
  return std::make_unique<BoolWeight>(compiler.snapshot(), std::move(clauses), compiler.scores());
}

WeightPtr disjunction_weight(Compiler& compiler, std::vector<WeightPtr> clauses) {
  BoolClauses any;
  any.should = std::move(clauses);
  any.minimum_should_match = 1;
  return bool_weight(compiler, std::move(any));
}

namespace {

// The field that OpenSearch looks up before it compiles the query; null: none.
const std::string* looked_up_field(const v1::Query& query) {
  const bool is_looked_up = query.has_term() || query.has_terms() || query.has_range() || query.has_prefix() ||
                            query.has_wildcard() || query.has_exists();
  return is_looked_up ? field_of(query) : nullptr;
}

bool requires_match_none(Compiler& compiler, const v1::BoolQuery& query) {
  auto is_none = [&compiler](const v1::Query& clause) { return diagon::requires_match_none(compiler, clause); };
  if (query.must().empty() && query.filter().empty())
    return !query.should().empty() && std::ranges::all_of(query.should(), is_none);
  return std::ranges::any_of(query.must(), is_none) || std::ranges::any_of(query.filter(), is_none);
}

}  // namespace

bool requires_match_none(Compiler& compiler, const v1::Query& query) {
  if (query.has_match_none()) return true;
  if (query.has_bool_()) return requires_match_none(compiler, query.bool_());
  if (query.has_function_score()) return requires_match_none(compiler, query.function_score().query());
  if (query.has_constant_score()) return requires_match_none(compiler, query.constant_score().filter());
  const std::string* field = looked_up_field(query);
  if (field == nullptr) return false;
  if (*field == "_index") return compiler.compile_filter(query)->matches_nothing();
  if (query.has_exists() &&
      (field->find('*') != std::string::npos || !compiler.context().schema().expand(*field + ".*").empty()))
    return false;
  return !is_metadata(*field) && compiler.context().unmapped == UnmappedFields::kMatchNothing &&
         compiler.field(*field) == nullptr && DerivedField::definition(compiler.context(), *field) == nullptr;
}

WeightPtr compile_bool(Compiler& compiler, const v1::BoolQuery& query, float boost) {
  auto size =
      static_cast<uint32_t>(query.must_size() + query.should_size() + query.filter_size() + query.must_not_size());
  check_clause_count(size, compiler.max_clauses());
  if (size == 0) return match_all_weight(compiler.snapshot(), boost);
  if (compiler.checked_bool != &query && requires_match_none(compiler, query))
    return match_none_weight();  // the other clauses may be invalid, as in OpenSearch
  BoolClauses clauses;
  for (const auto& clause : query.must()) {
    compiler.checked_bool = &clause.bool_();
    clauses.must.push_back(compiler.compile(clause, boost, compiler.scores()));
  }
  for (const auto& clause : query.should())
    clauses.should.push_back(compiler.compile(clause, boost, compiler.scores()));
  for (const auto& clause : query.filter()) {
    compiler.checked_bool = &clause.bool_();
    clauses.filter.push_back(compiler.compile_filter(clause));
  }
  for (const auto& clause : query.must_not()) clauses.must_not.push_back(compiler.compile_filter(clause));
  bool alone = clauses.must.empty() && clauses.filter.empty();
  int count = static_cast<int>(clauses.should.size());
  // A bool query with only must_not clauses matches every other document; minimum_should_match does not apply to it.
  if (count > 0 || !alone) {
    int minimum = count > 0 && alone ? 1 : 0;
    if (!query.minimum_should_match().empty())
      minimum = std::max(resolve_minimum_should_match(query.minimum_should_match(), count), minimum);
    clauses.minimum_should_match = static_cast<uint32_t>(minimum);
    if (minimum > count) return match_none_weight();
  }
  return bool_weight(compiler, std::move(clauses));
}

}  // namespace diagon
