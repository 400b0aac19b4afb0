#include <cmath>
#include <limits>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/matching_parents.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

using v1::NestedQuery;

// Documents of one side of a relation, if enough documents of the other side with the same parent match a query. To
// list them, it runs that query on the whole shard. To test candidates, it runs it on their relatives.
class JoinWeight final : public Weight {
 public:
  // from: the kind of documents that the query is for; to: the kinds of the documents that are found.
  JoinWeight(Compiler& outer, const JoinDef::Relation& relation, const std::string& from,
             const std::vector<std::string>& to, const v1::Query& query, NestedQuery::ScoreMode mode,
             MatchingParents::Limits limits, float boost)
      : context_(outer.context().without_statistics()),
        from_(context_, relation, {from}),
        to_(context_, relation, to),
        mode_(mode),
        limits_(limits),
        boost_(boost) {
    Compiler inner(context_, has_scores());
    BoolClauses clauses;
    clauses.must.push_back(inner.compile(query, 1));
    clauses.filter.push_back(filter_weight(inner, [this](size_t segment) { return from_.scorer(segment); }));
    clauses.filter.back()->set_description(context_.schema().join()->field->name + ":" + from);
    query_ = bool_weight(inner, std::move(clauses));
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    if (!estimate_) estimate();
    const uint32_t max_doc = context_.snapshot.segment(segment).max_doc();
    const uint64_t cost =
        docs_.empty() ? static_cast<uint64_t>(std::ceil(estimate_->share * max_doc)) : docs_[segment].size();
    return !docs_.empty() && cost == 0 ? nullptr : std::make_unique<JoinScorer>(*this, segment, max_doc, cost);
  }
  bool matches_nothing() const override { return query_->matches_nothing(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    uint32_t key;
    to_.read_keys(segment, {&doc, 1}, &key);
    BestMatch best;
    from_.for_each_match(to_.key_set({&key, 1}), query_.get(), false, [&](const JoinSide::Batch& batch) {
      for (uint32_t each : batch.docs) best.add(*query_, batch.segment, each);
    });
    best.explain("joined", mode_, out);
  }

 private:
  static constexpr double kMatchWork = 2 * kLookupWork, kTestWorkPerSegment = 200;

  struct Estimate {
    double share = 0;  // of the documents of the shard that match the query
    double setup = 0;
  };

  class JoinScorer final : public WindowScorer {
   public:
    JoinScorer(const JoinWeight& join, size_t segment, uint32_t max_doc, uint64_t cost)
        : WindowScorer(max_doc, cost), join_(join), segment_(segment) {}

    Work work() const override { return join_.work(cost()); }
    float score() override {
      double found;
      join_.read_scores(segment_, {&doc_, 1}, &found);
      return static_cast<float>(found);
    }
    float max_score(uint32_t) override { return std::numeric_limits<float>::infinity(); }
    uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
      const uint32_t count = WindowScorer::next_batch(from, limit, docs, nullptr);
      if (scores != nullptr) join_.read_scores(segment_, {docs, count}, scores);
      return count;
    }
    uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
      DIAGON_ASSERT(is_batch(docs, count));
      if (count == 0) return 0;
      return join_.apply(segment_, way_.should_test(work(), docs, count, 1, max_doc()), occur, docs, scores, count);
    }

   protected:
    void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
      join_.docs(segment_).into_bit_set(from, to, words);
    }
    uint32_t next_candidate(uint32_t from) override { return join_.docs(segment_).next(from); }

   private:
    const JoinWeight& join_;
    const size_t segment_;
    WayChooser way_;
  };

  bool has_scores() const noexcept { return mode_ != NestedQuery::SCORE_NONE; }
  void estimate() const {
    double all = 1, matches = 1, setup = 0;
    for (size_t i = 0; i < context_.snapshot.segment_count(); ++i) {
      const uint64_t max_doc = context_.snapshot.segment(i).max_doc();
      all += static_cast<double>(max_doc);
      const auto inner = query_->scorer(i);
      if (inner == nullptr) continue;
      matches += static_cast<double>(std::min(inner->cost(), max_doc));
      setup += inner->work().setup + inner->work().list;
    }
    estimate_ = {matches / all, setup + matches * kMatchWork};
  }
  // The setup serves all segments, so the tests in all of them count against it. So do the relatives that they have
  // read, because a parent may have any number of children.
  Work work(uint64_t matches) const {
    const double list = static_cast<double>(matches) * kLookupWork;
    if (all_) return {.list = list, .test = kLookupWork};
    const double test = static_cast<double>(context_.snapshot.segment_count() + 2) * kTestWorkPerSegment;
    const double spent = tested_ * test + static_cast<double>(from_.related_count()) * kMatchWork;
    return {std::max(estimate_->setup - spent, 0.0), list, test};
  }
  const MatchingParents& all() const { return all_ ? *all_ : all_.emplace(context_, from_, *query_, mode_, limits_); }
  const DocSet& docs(size_t segment) const {
    if (!docs_.empty()) return docs_[segment];
    std::vector<DocSet> found;
    for (size_t i = 0; i < context_.snapshot.segment_count(); ++i) {
      context_.memory->reserve(context_.snapshot.segment(i).max_doc() / 8, "join");
      found.push_back(to_.docs_with(i, all().keys()));
    }
    return (docs_ = std::move(found))[segment];
  }
  // Of documents that were listed.
  void read_scores(size_t segment, std::span<const uint32_t> docs, double* scores) const {
    std::array<uint32_t, kBatch> keys;
    if (has_scores()) to_.read_any_keys(segment, docs, keys.data());
    for (size_t i = 0; i < docs.size(); ++i) scores[i] = has_scores() ? all_->score(keys[i]) * boost_ : 0;
  }
  uint32_t apply(size_t segment, bool tests, Occur occur, uint32_t* docs, double* scores, uint32_t count) const {
    std::array<uint32_t, kBatch> keys;
    to_.read_keys(segment, {docs, count}, keys.data());
    std::optional<MatchingParents> some;
    if (tests && !all_) {
      const DocSet among = to_.key_set({keys.data(), count});
      some.emplace(context_, from_, *query_, mode_, limits_, &among);
      tested_ += count;
    }
    const MatchingParents& parents = some ? *some : all();
    return keep_if(docs, scores, count, [&](uint32_t i) {
      const bool hit = parents.contains(keys[i]);
      if (hit && scores != nullptr && has_scores()) scores[i] += parents.score(keys[i]) * boost_;
      return occur != (hit ? Occur::kMustNot : Occur::kMust);
    });
  }

  // As in OpenSearch, the inner query is always scored by the statistics of the shard.
  const QueryContext context_;
  const JoinSide from_, to_;
  NestedQuery::ScoreMode mode_;
  MatchingParents::Limits limits_;
  float boost_;
  WeightPtr query_;
  // Found at their first use: queries are also compiled for highlighting and statistics.
  mutable std::optional<Estimate> estimate_;
  mutable std::optional<MatchingParents> all_;
  mutable std::vector<DocSet> docs_;  // by segment: the live documents that are found
  mutable double tested_ = 0;
};

WeightPtr join_weight(Compiler& compiler, const JoinDef::Relation& relation, const std::string& from,
                      const std::vector<std::string>& to, const v1::Query& query, NestedQuery::ScoreMode mode,
                      MatchingParents::Limits limits, float boost) {
  if (compiler.context().nested != nullptr) return match_none_weight();
  if (!compiler.scores()) mode = NestedQuery::SCORE_NONE;
  auto weight = std::make_unique<JoinWeight>(compiler, relation, from, to, query, mode, limits, boost);
  if (mode != NestedQuery::SCORE_NONE) return weight;
  return constant_score_weight(std::move(weight), boost);
}

// Returns null if the relation is missing and may be.
const JoinDef::Relation* find_relation(const Compiler& compiler, const std::string& query, const std::string& kind,
                                       bool is_parent, bool ignore_unmapped) {
  const JoinDef* join = compiler.context().schema().join();
  const JoinDef::Relation* found = join == nullptr ? nullptr : is_parent ? join->of_parent(kind) : join->of_child(kind);
  if (found != nullptr || ignore_unmapped) return found;
  std::string reason = "no join field has been configured";
  if (join != nullptr && query == "parent_id")
    reason = "no relation found for child [" + kind + "]";
  else if (join != nullptr)
    reason =
        "join field [" + join->field->name + "] doesn't hold [" + kind + "] as a " + (is_parent ? "parent" : "child");
  throw Error(ErrorCode::kQueryShard, "[" + query + "] " + reason);
}

}  // namespace

WeightPtr compile_has_child(Compiler& compiler, const v1::HasChildQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "has_child", query.type(), false, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  MatchingParents::Limits limits{query.min_children(), query.has_max_children() ? query.max_children() : UINT32_MAX};
  return join_weight(compiler, *relation, query.type(), {relation->parent}, query.query(), query.score_mode(), limits,
                     boost);
}

WeightPtr compile_has_parent(Compiler& compiler, const v1::HasParentQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "has_parent", query.parent_type(), true, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  return join_weight(compiler, *relation, relation->parent, relation->children, query.query(),
                     query.score() ? NestedQuery::SCORE_MAX : NestedQuery::SCORE_NONE, {}, boost);
}

WeightPtr compile_parent_id(Compiler& compiler, const v1::ParentIdQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "parent_id", query.type(), false, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  BoolClauses clauses;
  clauses.must.push_back(term_weight(compiler, *relation->parent_id, query.id(), boost));
  clauses.filter.push_back(term_in_set_weight(compiler, *compiler.context().schema().join()->field, {query.type()}, 0));
  return bool_weight(compiler, std::move(clauses));
}

}  // namespace diagon
