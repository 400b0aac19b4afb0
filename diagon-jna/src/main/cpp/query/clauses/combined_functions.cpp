#include "query/clauses/combined_functions.h"

#include <algorithm>
#include <cmath>

#include "base/cancellation.h"
#include "query/scorers/batch.h"
#include "values/number.h"

namespace diagon {
namespace {

[[noreturn]] void reject_function_score(uint32_t doc, float score) {
  reject_argument("function score query returned an invalid score: " + std::to_string(score) +
                  " for doc: " + std::to_string(doc));
}

float valid_function_score(uint32_t doc, float score) {
  if (!(score >= 0)) reject_function_score(doc, score);
  return score;
}

// Writes upper bounds of factors, whichever filters match. bound(function) writes those of one function to `values`.
template <typename Bound>
void bound_factors(const CombinedFunctions& all, const double* values, std::span<double> out, Bound&& bound) {
  using Spec = CombinedFunctions::Spec;
  // Logarithms and averages may err in their last bits. A float hides this margin, so equal scores are still skipped.
  constexpr double kMargin = 1 + 1e-12;
  std::ranges::fill(out, all.score_mode == Spec::SCORE_MULTIPLY ? 1 : 0);
  double least = 1;  // the factor of a document without a function
  for (const auto& function : all.functions) {
    bound(*function.score);
    const double weight = (all.score_mode == Spec::SCORE_AVG ? 1 : function.weight) * kMargin;
    const double unmatched = function.filter == nullptr ? 0 : 1;
    least = std::min(least, unmatched);
    if (all.score_mode == Spec::SCORE_MULTIPLY) {
      for (size_t i = 0; i < out.size(); ++i) out[i] *= std::max(values[i] * weight, unmatched);
    } else if (all.score_mode == Spec::SCORE_SUM) {
      for (size_t i = 0; i < out.size(); ++i) out[i] += values[i] * weight;
    } else {
      for (size_t i = 0; i < out.size(); ++i) out[i] = std::max(out[i], values[i] * weight);
    }
  }
  const auto most = static_cast<double>(all.max_boost);
  for (double& factor : out) factor = std::min(std::max(factor, least), most);
}

}  // namespace

void CombinedFunctions::Function::values(size_t segment, std::span<const uint32_t> docs, const double* query_scores,
                                         double* out) const {
  script != nullptr ? script->numbers(segment, docs, query_scores, out) : score->values(segment, docs, out);
  for (size_t i = 0; i < docs.size(); ++i) {
    if (out[i] < 0 && script != nullptr)
      reject_argument("script score function must not produce negative scores, but got: [" + double_text(out[i]) + "]");
    out[i] *= weight;
  }
}

void CombinedFunctions::find_max_factor() {
  auto is_bounded = [](const Function& each) {
    return each.score != nullptr && each.weight >= 0 && std::isfinite(each.score->max_value() * each.weight);
  };
  if (min_score || !std::ranges::all_of(functions, is_bounded)) return;
  double value = 0, factor = 0;
  bound_factors(*this, &value, {&factor, 1}, [&](const ScoreFunction& function) { value = function.max_value(); });
  if (factor > 0 && factor < std::numeric_limits<float>::max()) max_factor = factor;
}

void CombinedFunctions::add(const Function& function, double value, Factor& factor) const noexcept {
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

double CombinedFunctions::result(const Factor& factor) const noexcept {
  bool averages = score_mode == Spec::SCORE_AVG && factor.weights != 0;
  return std::min(averages ? factor.value / factor.weights : factor.value, static_cast<double>(max_boost));
}

float CombinedFunctions::min_query_score(float competitive) const noexcept {
  if (boost_mode == Spec::BOOST_MULTIPLY) return next_float_below(competitive / *max_factor);
  return boost_mode == Spec::BOOST_SUM ? next_float_below(competitive - *max_factor) : -1;
}

SegmentFunctions::SegmentFunctions(const CombinedFunctions& all, size_t segment) : all_(all), segment_(segment) {
  for (const auto& function : all.functions) {
    auto filter = function.filter == nullptr ? nullptr : function.filter->scorer(segment);
    if (function.filter == nullptr || filter != nullptr) functions_.emplace_back(&function, std::move(filter));
  }
}

bool SegmentFunctions::runs_scripts() const {
  return std::ranges::any_of(functions_, [](const auto& each) {
    return each.first->script != nullptr || (each.second != nullptr && each.second->runs_scripts());
  });
}

float SegmentFunctions::score(uint32_t doc, double query_score) {
  CombinedFunctions::Factor factor;
  for (auto& [function, filter] : functions_) {
    if (all_.is_complete(factor) || (filter != nullptr && filter->seek(doc) != doc)) continue;
    double value;
    function->values(segment_, {&doc, 1}, &query_score, &value);
    all_.add(*function, value, factor);
  }
  return valid_function_score(doc, all_.score(query_score, all_.result(factor)));
}

void SegmentFunctions::find_factors(std::span<const uint32_t> docs, const double* scores) {
  const auto count = static_cast<uint32_t>(docs.size());
  values_.resize(count);
  if (functions_.size() == 1 && functions_[0].second == nullptr) {
    functions_[0].first->values(segment_, docs, scores, values_.data());
    const double weight = functions_[0].first->weight;
    for (double& value : values_) value = all_.result({value, weight, true});
    return;
  }
  factors_.assign(count, {});
  buffer_.resize(count);
  for (auto& each : functions_) {
    CancellationScope::spend(count);
    selected_.assign(docs.begin(), docs.end());
    uint32_t* selected = selected_.data();
    uint32_t size = keep_if(selected, nullptr, count, [&](uint32_t i) { return !all_.is_complete(factors_[i]); });
    if (each.second != nullptr && size != 0) size = each.second->apply(Occur::kMust, selected, nullptr, size);
    if (each.first->script != nullptr)
      for_each_kept(docs.data(), selected, size, [&](uint32_t k, uint32_t i) { buffer_[k] = scores[i]; });
    each.first->values(segment_, {selected, size}, buffer_.data(), values_.data());
    for_each_kept(docs.data(), selected, size,
                  [&](uint32_t k, uint32_t i) { all_.add(*each.first, values_[k], factors_[i]); });
  }
  for (uint32_t i = 0; i < count; ++i) values_[i] = all_.result(factors_[i]);
}

uint32_t SegmentFunctions::score_batch(uint32_t* docs, double* scores, uint32_t count) {
  if (scores == nullptr || count == 0) return count;
  round_to_float(scores, count);
  find_factors({docs, count}, scores);
  return keep_if(docs, scores, count, [&, least = all_.min_score.value_or(0)](uint32_t i) {
    if (all_.has_udf && std::isnan(values_[i])) return false;
    scores[i] = valid_function_score(docs[i], all_.score(scores[i], values_[i]));
    return scores[i] >= least;
  });
}

uint32_t SegmentFunctions::keep_competitive(float competitive, uint32_t* docs, double* scores, uint32_t count) {
  values_.resize(count);
  buffer_.resize(count);
  bound_factors(all_, buffer_.data(), values_, [&](const ScoreFunction& function) {
    function.max_values(segment_, {docs, count}, buffer_.data());
  });
  return keep_if(docs, scores, count,
                 [&](uint32_t i) { return all_.score(static_cast<float>(scores[i]), values_[i]) > competitive; });
}

}  // namespace diagon
