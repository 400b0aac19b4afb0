#include <cmath>
#include <functional>
#include "query/clauses/combined_functions.h"
#include "query/explain.h"
#include "query/scorers/batch.h"
#include "query/scorers/two_phase_scorer.h"

namespace diagon {
namespace {

std::string function_name(const v1::ScoreFunction& function) {
  switch (function.kind_case()) {
    case v1::ScoreFunction::kFieldValueFactor:
      return "field_value_factor of [" + function.field_value_factor().field() + "]";
    case v1::ScoreFunction::kDecay: return "decay of [" + function.decay().field() + "]";
    case v1::ScoreFunction::kRandomScore: return "random_score";
    case v1::ScoreFunction::kKnnScore: return "knn_score of [" + function.knn_score().field() + "]";
    case v1::ScoreFunction::kScript: return "script score function";
    default: return "constant";
  }
}

// Runs functions without scripts, and only for the documents whose score is asked for.
class FunctionScorer final : public Scorer {
 public:
  FunctionScorer(const BitSet* live, std::unique_ptr<Scorer> query, const CombinedFunctions& all,
                 SegmentFunctions functions)
      : live_(live), query_(std::move(query)), all_(all), functions_(std::move(functions)) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    for (doc_ = query_->seek(target); doc_ != kNoMoreDocs; doc_ = query_->advance(doc_ + 1)) {
      if (live_ != nullptr && !live_->get(doc_)) continue;
      if (!all_.min_score) break;
      current_ = functions_.score(doc_, query_->score());
      if (current_ >= *all_.min_score) break;
    }
    return doc_;
  }
  float score() override {
    if (all_.min_score) return current_;
    query_->seek(doc_);  // it may have read a batch of earlier documents since
    return functions_.score(doc_, query_->score());
  }
  uint64_t cost() const override { return query_->cost(); }
  Work work() const override {
    const Work query = query_->work();
    const double each = 2 * kLookupWork * static_cast<double>(all_.functions.size());
    return {query.setup, query.list + static_cast<double>(cost()) * each, query.test + each};
  }

  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (has_read_ahead()) return Scorer::next_batch(from, limit, docs, scores);
    if (scores == nullptr && all_.min_score) scores = zeros(kBatch);
    uint32_t count = query_->next_batch(from, limit, docs, scores);
    if (scores != nullptr && competitive_ >= 0) count = functions_.keep_competitive(competitive_, docs, scores, count);
    return score_live(docs, scores, count);
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    if (has_read_ahead()) return Scorer::apply(occur, docs, scores, count);
    if (!all_.min_score && (scores == nullptr || occur == Occur::kMustNot))
      return query_->apply(occur, docs, scores, count);
    matches_.assign(docs, docs + count);
    double* own = zeros(count);
    const uint32_t kept = score_live(matches_.data(), own, query_->apply(Occur::kMust, matches_.data(), own, count));
    return apply_matches(occur, docs, scores, count, matches_.data(), own, kept);
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    all_.min_score ? Scorer::into_bit_set(from, to, words) : query_->into_bit_set(from, to, words);
  }

  void set_min_competitive_score(float score) override {
    if (!all_.max_factor) return;
    competitive_ = score;
    query_->set_min_competitive_score(all_.min_query_score(score));
  }
  uint32_t advance_shallow(uint32_t target) override {
    return all_.max_factor ? query_->advance_shallow(target) : kNoMoreDocs;
  }
  float max_score(uint32_t to) override {
    return all_.max_factor ? all_.score(query_->max_score(to) * kRoundingMargin, *all_.max_factor) : INFINITY;
  }

 private:
  // With min_score, `advance` moves the filters beyond its target, and they can not go back.
  bool has_read_ahead() const noexcept { return all_.min_score && doc_ != kBeforeFirst; }
  double* zeros(uint32_t count) {
    scores_.assign(count, 0);
    return scores_.data();
  }
  uint32_t score_live(uint32_t* docs, double* scores, uint32_t count) {
    if (live_ != nullptr) count = keep_if(docs, scores, count, [&](uint32_t i) { return live_->get(docs[i]); });
    return functions_.score_batch(docs, scores, count);
  }

  const BitSet* live_;  // the error of a function would show the value of a deleted or hidden document
  std::unique_ptr<Scorer> query_;
  const CombinedFunctions& all_;
  SegmentFunctions functions_;
  float current_ = 0, competitive_ = -1;
  std::vector<uint32_t> matches_;
  std::vector<double> scores_;
};

class FunctionScoreWeight final : public Weight {
 public:
  FunctionScoreWeight(const Snapshot& snapshot, WeightPtr query, CombinedFunctions functions)
      : snapshot_(snapshot), query_(std::move(query)), functions_(std::move(functions)) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto query = query_->scorer(segment);
    if (query == nullptr) return nullptr;
    SegmentFunctions functions(functions_, segment);
    // Scripts run only on documents that all other clauses accept.
    if (!query->runs_scripts() && !functions.runs_scripts())
      return std::make_unique<FunctionScorer>(snapshot_.segment(segment).live_docs(), std::move(query), functions_,
                                              std::move(functions));
    return std::make_unique<TwoPhaseScorer>(
        snapshot_.segment(segment), std::move(query),
        functions_.min_score ? TwoPhaseScorer::Scores::kAlways : TwoPhaseScorer::Scores::kOnRequest,
        std::bind_front(&SegmentFunctions::score_batch, std::make_shared<SegmentFunctions>(std::move(functions))));
  }
  std::optional<uint64_t> count(size_t segment) const override {
    return functions_.min_score ? std::nullopt : query_->count(segment);
  }
  uint64_t min_count(size_t segment) const override {
    return functions_.min_score || functions_.has_udf ? 0 : query_->min_count(segment);
  }
  uint64_t max_count(size_t segment) const override { return query_->max_count(segment); }
  bool can_prune() const override { return functions_.max_factor.has_value(); }
  bool cheap_to_count() const override { return !functions_.min_score && query_->cheap_to_count(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    constexpr const char* kBoostModes[] = {"product", "second", "sum", "avg", "max", "min"};
    constexpr const char* kScoreModes[] = {"multiply", "sum", "avg", "first", "max", "min"};
    out.set_description(std::string("function score, ") + mode_name(kBoostModes, functions_.boost_mode) + " of:");
    diagon::explain(*query_, segment, doc, *out.add_details());
    if (!out.match()) {
      out.set_description("no match on the query, or the score is less than min_score");
      return;
    }
    const double query_score = out.details(0).value();
    if (explain_by_script(segment, doc, query_score, out)) return;
    CombinedFunctions::Factor factor;
    v1::Explanation& combined =
        add_detail(out, 0, std::string("functions, score mode ") + mode_name(kScoreModes, functions_.score_mode));
    for (const auto& function : functions_.functions) {
      auto filter = function.filter == nullptr ? nullptr : function.filter->scorer(segment);
      if (function.filter != nullptr && (filter == nullptr || !score_of(*filter, doc, false))) continue;
      double value;
      function.values(segment, {&doc, 1}, &query_score, &value);
      functions_.add(function, value, factor);
      v1::Explanation& one = add_detail(combined, static_cast<float>(value), function.name);
      if (function.filter != nullptr) add_detail(one, 1, "match filter: " + function.filter->description());
      if (function.weight != 1) add_detail(one, static_cast<float>(function.weight), "weight");
      if (functions_.is_complete(factor)) break;
    }
    combined.set_value(static_cast<float>(functions_.result(factor)));
  }

 private:
  // Returns false unless the script of a script_score query calls explanation.set. `out` explains the inner query.
  bool explain_by_script(size_t segment, uint32_t doc, double query_score, v1::Explanation& out) const {
    if (!functions_.is_script_score || functions_.has_udf || functions_.functions.empty()) return false;
    const auto& function = functions_.functions.front();
    if (function.script == nullptr) return false;
    const v1::ScriptValues described = function.script->values(segment, {&doc, 1}, &query_score);
    if (described.texts().empty()) return false;
    out.set_description(described.texts(0));
    if (!function.script->needs_scores()) out.clear_details();
    if (function.weight == 1) return true;
    v1::Explanation plain = out;
    double score;
    function.script->numbers(segment, {&doc, 1}, &query_score, &score);
    plain.set_value(static_cast<float>(score));
    out.set_description("Boosted score, product of:");
    out.clear_details();
    add_detail(out, static_cast<float>(function.weight), "boost");
    *out.add_details() = std::move(plain);
    return true;
  }

  const Snapshot& snapshot_;
  WeightPtr query_;
  CombinedFunctions functions_;
};

}  // namespace

WeightPtr compile_function_score(Compiler& compiler, const v1::FunctionScoreQuery& query, float boost) {
  // min_score decides which documents match, so even a filter needs the scores.
  bool scores = compiler.scores() || query.has_min_score();

  v1::Query all;
  all.mutable_match_all();
  // The boost applies to the inner query only. With boost_mode replace it has no effect.
  WeightPtr inner = compiler.compile(query.has_query() ? query.query() : all, query.script_score() ? 1 : boost, scores);
  CombinedFunctions functions;
  functions.is_script_score = query.script_score();
  functions.score_mode = query.score_mode();
  functions.boost_mode = query.boost_mode();
  if (query.has_max_boost() && query.functions_size() > 0) functions.max_boost = query.max_boost();
  if (query.has_min_score()) functions.min_score = query.min_score();
  if (query.functions_size() == 0) functions.boost_mode = v1::FunctionScoreQuery::BOOST_MULTIPLY;
  for (const auto& spec : query.functions()) {
    CombinedFunctions::Function function;
    if (spec.has_filter()) function.filter = compiler.compile_filter(spec.filter(), Compiler::Boosts::kKeep);
    function.score = make_score_function(compiler, spec);
    if (spec.has_script()) function.script = std::make_unique<Script>(spec.script(), compiler.context());
    functions.has_udf |= spec.script().has_udf();
    if (query.script_score()) function.weight = boost;
    if (spec.has_weight()) function.weight = static_cast<double>(spec.weight());
    if (compiler.context().explains) function.name = function_name(spec);
    functions.functions.push_back(std::move(function));
  }
  // Only now, so that invalid functions fail in every context.
  if (!scores || inner->matches_nothing()) return inner;
  // The bound comes from all values of a column. Errors show which documents it skips, so none may be hidden.
  if (inner->can_prune() && !compiler.snapshot().hides_documents()) functions.find_max_factor();
  return std::make_unique<FunctionScoreWeight>(compiler.snapshot(), std::move(inner), std::move(functions));
}

}  // namespace diagon
