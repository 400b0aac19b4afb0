#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/dis_max.h"
#include "query/scorers/rare_clauses.h"
#include "values/number.h"

namespace diagon {
namespace {

class DisMaxWeight final : public Weight {
 public:
  DisMaxWeight(const Snapshot& snapshot, std::vector<WeightPtr> clauses, float tie_breaker)
      : snapshot_(snapshot), clauses_(std::move(clauses)), tie_breaker_(tie_breaker) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto make = [this, segment] {
      DisMaxScorer::Clauses scorers;
      for (const auto& clause : clauses_) {
        if (auto scorer = clause->scorer(segment)) scorers.push_back(std::move(scorer));
      }
      return scorers;
    };
    DisMaxScorer::Clauses scorers = make();
    if (scorers.empty()) return nullptr;
    if (scorers.size() == 1) return std::move(scorers[0]);
    const uint32_t max_doc = snapshot_.segment(segment).max_doc();
    if (are_rare(scorers, max_doc) && can_prune())
      return merge_clauses(scorers, {.tie_breaker = tie_breaker_}, max_doc);
    return std::make_unique<DisMaxScorer>(std::move(scorers), make, tie_breaker_, max_doc);
  }
  uint64_t min_count(size_t segment) const override {
    uint64_t most = 0;
    for (const auto& clause : clauses_) most = std::max(most, clause->min_count(segment));
    return most;
  }
  uint64_t max_count(size_t segment) const override {
    uint64_t sum = 0;
    for (const auto& clause : clauses_) sum += std::min<uint64_t>(clause->max_count(segment), UINT32_MAX);
    return sum >= UINT32_MAX ? UINT64_MAX : sum;
  }
  bool can_prune() const override {
    return std::all_of(clauses_.begin(), clauses_.end(), [](const auto& clause) { return clause->can_prune(); });
  }
  bool cheap_to_count() const override {
    return std::all_of(clauses_.begin(), clauses_.end(), [](const auto& clause) { return clause->cheap_to_count(); });
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    out.set_description(!out.match()        ? "No matching clause"
                        : tie_breaker_ == 0 ? "max of:"
                                            : "max plus " + float_text(tie_breaker_) + " times others of:");
    add_matches(clauses_, segment, doc, out);
  }

 private:
  const Snapshot& snapshot_;
  std::vector<WeightPtr> clauses_;
  float tie_breaker_;
};

}  // namespace

WeightPtr dis_max_weight(Compiler& compiler, std::vector<WeightPtr> clauses, float tie_breaker) {
  bool has_no_tokens =
      std::all_of(clauses.begin(), clauses.end(), [](const auto& clause) { return clause->has_no_tokens(); });
  std::erase_if(clauses, [](const WeightPtr& clause) { return clause->matches_nothing(); });
  if (clauses.empty()) return has_no_tokens ? no_tokens_weight() : match_none_weight();
  if (clauses.size() == 1) return std::move(clauses[0]);
  // With a tie breaker of 1 the score is the sum of all clauses.
  if (compiler.scores() && tie_breaker != 1)
    return std::make_unique<DisMaxWeight>(compiler.snapshot(), std::move(clauses), tie_breaker);
  return disjunction_weight(compiler, std::move(clauses));
}

WeightPtr compile_dis_max(Compiler& compiler, const v1::DisMaxQuery& query, float boost) {
  check_clause_count(static_cast<size_t>(query.queries_size()), kMaxScoredClauses);
  std::vector<WeightPtr> clauses;
  for (const auto& clause : query.queries()) clauses.push_back(compiler.compile(clause, boost, compiler.scores()));
  return dis_max_weight(compiler, std::move(clauses), query.tie_breaker());
}

}  // namespace diagon
