#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include "query/clauses/clauses.h"
#include "query/clauses/score_function.h"
#include "query/explain.h"
#include "query/scorers/batch.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/script/script.h"
#include "values/number.h"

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

using Spec = v1::FunctionScoreQuery;

struct Function {
  WeightPtr filter;  // null: applies to all documents
  std::unique_ptr<ScoreFunction> score;
  std::unique_ptr<Script> script;  // replaces score
  double weight = 1;
  std::string name;

  void values(size_t segment, std::span<const uint32_t> docs, const double* query_scores, double* out) const {
    if (script != nullptr) script->numbers(segment, docs, query_scores, out);
    for (size_t i = 0; i < docs.size(); ++i) {
      if (script == nullptr)
        out[i] = score == nullptr ? 1.0 : score->value(segment, docs[i]);
      else if (out[i] < 0)
        throw Error(ErrorCode::kIllegalArgument,
                    "script score function must not produce negative scores, but got: [" + double_text(out[i]) + "]");
      out[i] *= weight;
    }
  }
};

// The combined values of the functions that apply to a document.
struct Factor {
  double value = 1, weights = 0;
  bool any = false;
};

struct Functions {
  std::vector<Function> functions;
  Spec::ScoreMode score_mode;
  Spec::BoostMode boost_mode;
  float max_boost = std::numeric_limits<float>::max();
  std::optional<float> min_score;
  bool is_script_score = false;
  bool has_udf = false;  // a document without a result does not match

  bool is_complete(const Factor& factor) const noexcept { return factor.any && score_mode == Spec::SCORE_FIRST; }

  void add(const Function& function, double value, Factor& factor) const noexcept {
    switch (factor.any ? score_mode : Spec::SCORE_FIRST) {
      case Spec::SCORE_FIRST: factor.value = value; break;
      case Spec::SCORE_MAX: factor.value = std::max(factor.value, value); break;
      case Spec::SCORE_MIN: factor.value = std::min(factor.value, value); break;
      case Spec::SCORE_MULTIPLY: factor.value *= value; break;
      default: factor.value += value;
    }
    factor.weights += function.weight;
    factor.any = true;
  }

  double result(const Factor& factor) const noexcept {
    bool averages = score_mode == Spec::SCORE_AVG && factor.weights != 0;
    return std::min(averages ? factor.value / factor.weights : factor.value, static_cast<double>(max_boost));
  }

  float score(uint32_t doc, double query_score, const Factor& factor) const {
    double value = result(factor);
    switch (boost_mode) {
      case Spec::BOOST_REPLACE: break;
      case Spec::BOOST_SUM: value += query_score; break;
      case Spec::BOOST_AVG: value = (query_score + value) / 2; break;
      case Spec::BOOST_MAX: value = std::max(query_score, value); break;
      case Spec::BOOST_MIN: value = std::min(query_score, value); break;
      default: value *= query_score;
    }
    auto score = static_cast<float>(value);
    if (score < 0 || std::isnan(score)) {
      throw Error(ErrorCode::kIllegalArgument, "function score query returned an invalid score: " +
                                                   std::to_string(score) + " for doc: " + std::to_string(doc));
    }
    return score;
  }
};

// The functions that may apply to documents of a segment. Documents ascend over all calls.
class SegmentFunctions {
 public:
  SegmentFunctions(const Functions& all, size_t segment) : all_(all), segment_(segment) {
    for (const Function& function : all.functions) {
      auto filter = function.filter == nullptr ? nullptr : function.filter->scorer(segment);
      if (function.filter == nullptr || filter != nullptr) functions_.emplace_back(&function, std::move(filter));
    }
  }

  bool runs_scripts() const {
    return std::any_of(functions_.begin(), functions_.end(), [](const auto& each) {
      return each.first->script != nullptr || (each.second != nullptr && each.second->runs_scripts());
    });
  }

  float score(uint32_t doc, double query_score) {
    Factor factor;
    for (auto& [function, filter] : functions_) {
      if (all_.is_complete(factor) || (filter != nullptr && filter->seek(doc) != doc)) continue;
      double value;
      function->values(segment_, {&doc, 1}, &query_score, &value);
      all_.add(*function, value, factor);
    }
    return all_.score(doc, query_score, factor);
  }

  // Replaces the scores of the query, and keeps the documents that reach min_score.
  uint32_t score_batch(uint32_t* docs, double* scores, uint32_t count) {
    if (scores == nullptr) return count;
    round_to_float(scores, count);
    std::vector<Factor> factors(count);
    std::vector<uint32_t> selected(count);
    std::vector<double> query_scores(count), values(count);
    for (auto& each : functions_) {
      std::copy_n(docs, count, selected.begin());
      uint32_t size =
          keep_if(selected.data(), nullptr, count, [&](uint32_t i) { return !all_.is_complete(factors[i]); });
      if (each.second != nullptr) size = each.second->apply(Occur::kMust, selected.data(), nullptr, size);
      for_each_kept(docs, selected.data(), size, [&](uint32_t k, uint32_t i) { query_scores[k] = scores[i]; });
      each.first->values(segment_, {selected.data(), size}, query_scores.data(), values.data());
      for_each_kept(docs, selected.data(), size,
                    [&](uint32_t k, uint32_t i) { all_.add(*each.first, values[k], factors[i]); });
    }
    return keep_if(docs, scores, count, [&](uint32_t i) {
      if (all_.has_udf && std::isnan(factors[i].value)) return false;
      scores[i] = all_.score(docs[i], scores[i], factors[i]);
      return !all_.min_score || scores[i] >= *all_.min_score;
    });
  }

 private:
  const Functions& all_;
  size_t segment_;
  std::vector<std::pair<const Function*, std::unique_ptr<Scorer>>> functions_;  // with their filters
};

// Scores one document at a time, and only those whose score is asked for.
class FunctionScorer final : public Scorer {
 public:
  FunctionScorer(const BitSet* live, std::unique_ptr<Scorer> query, SegmentFunctions functions,
                 std::optional<float> min_score)
      : live_(live), query_(std::move(query)), functions_(std::move(functions)), min_score_(min_score) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    for (doc_ = query_->seek(target); doc_ != kNoMoreDocs; doc_ = query_->advance(doc_ + 1)) {
      if (live_ != nullptr && !live_->get(doc_)) continue;
      if (!min_score_) break;
      current_ = functions_.score(doc_, query_->score());
      if (current_ >= *min_score_) break;
    }
    return doc_;
  }
  float score() override { return min_score_ ? current_ : functions_.score(doc_, query_->score()); }
  uint64_t cost() const override { return query_->cost(); }

 private:
  const BitSet* live_;  // the error of a function would show the value of a deleted or hidden document
  std::unique_ptr<Scorer> query_;
  SegmentFunctions functions_;
  std::optional<float> min_score_;
  float current_ = 0;
};

class FunctionScoreWeight final : public Weight {
 public:
  FunctionScoreWeight(const Snapshot& snapshot, WeightPtr query, Functions functions)
      : snapshot_(snapshot), query_(std::move(query)), functions_(std::move(functions)) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto query = query_->scorer(segment);
    if (query == nullptr) return nullptr;
    SegmentFunctions functions(functions_, segment);
    // Scripts run on batches, and only on documents that the other clauses accept. Other functions need neither.
    if (!query->runs_scripts() && !functions.runs_scripts())
      return std::make_unique<FunctionScorer>(snapshot_.segment(segment).live_docs(), std::move(query),
                                              std::move(functions), functions_.min_score);
    return std::make_unique<TwoPhaseScorer>(
        snapshot_.segment(segment), std::move(query),
        functions_.min_score ? TwoPhaseScorer::Scores::kAlways : TwoPhaseScorer::Scores::kOnRequest,
        std::bind_front(&SegmentFunctions::score_batch, std::make_shared<SegmentFunctions>(std::move(functions))));
  }
  std::optional<uint64_t> count(size_t segment) const override {
    return functions_.min_score ? std::nullopt : query_->count(segment);
  }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    constexpr const char* kBoostModes[] = {"product", "second", "sum", "avg", "max", "min"};
    constexpr const char* kScoreModes[] = {"multiply", "sum", "avg", "first", "max", "min"};
    out.set_description(std::string("function score, ") + kBoostModes[functions_.boost_mode] + " of:");
    diagon::explain(*query_, segment, doc, *out.add_details());
    if (!out.match()) {
      out.set_description("no match on the query, or the score is less than min_score");
      return;
    }
    const double query_score = out.details(0).value();
    if (explain_by_script(segment, doc, query_score, out)) return;
    Factor factor;
    v1::Explanation& combined =
        add_detail(out, 0, std::string("functions, score mode ") + kScoreModes[functions_.score_mode]);
    for (const Function& function : functions_.functions) {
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
    const Function& function = functions_.functions.front();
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
  Functions functions_;
};

}  // namespace

WeightPtr compile_function_score(Compiler& compiler, const v1::FunctionScoreQuery& query, float boost) {
  // min_score decides which documents match, so even a filter needs the scores.
  bool scores = compiler.scores() || query.has_min_score();

  v1::Query all;
  all.mutable_match_all();
  // The boost applies to the inner query only. With boost_mode replace it has no effect.
  WeightPtr inner = compiler.compile(query.has_query() ? query.query() : all, query.script_score() ? 1 : boost, scores);
  Functions functions;
  functions.is_script_score = query.script_score();
  functions.score_mode = query.score_mode();
  functions.boost_mode = query.boost_mode();
  if (query.has_max_boost() && query.functions_size() > 0) functions.max_boost = query.max_boost();
  if (query.has_min_score()) functions.min_score = query.min_score();
  if (query.functions_size() == 0) functions.boost_mode = Spec::BOOST_MULTIPLY;
  for (const auto& spec : query.functions()) {
    Function function;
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
  return std::make_unique<FunctionScoreWeight>(compiler.snapshot(), std::move(inner), std::move(functions));
}

}  // namespace diagon
