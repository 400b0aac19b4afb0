#include <cmath>

#include "query/clauses/clauses.h"
#include "values/number.h"

namespace diagon {
namespace {

void require_positive(const char* name, float value) {
  if (!(value > 0) || !std::isfinite(value))
    reject_query(name + std::string(" must be > 0, got: ") + float_text(value));
}

void check(const v1::RankFeatureQuery& query, const FieldDef& field) {
  switch (query.function()) {
    case v1::RankFeatureQuery::LOG:
      if (!field.positive_score_impact)
        reject_query(
            "Cannot use the [log] function with a field that has a negative score impact as it would trigger negative "
            "scores");
      if (!(query.scaling_factor() >= 1) || !std::isfinite(query.scaling_factor()))
        reject_query("scalingFactor must be >= 1, got: " + float_text(query.scaling_factor()));
      break;
    case v1::RankFeatureQuery::SIGMOID:
      require_positive("pivot", query.pivot());
      require_positive("exp", query.exponent());
      break;
    default:
      if (query.has_pivot()) require_positive("pivot", query.pivot());
  }
}

// The value of the average frequency, which is about the geometric mean of the values.
float default_pivot(const Snapshot& snapshot, const FieldDef& field, const std::string& feature) {
  const auto [documents, frequencies] = term_statistics(snapshot, field.name, feature);
  return documents == 0 ? 1 : FeatureFunction::value_of(static_cast<uint32_t>(frequencies / documents));
}

}  // namespace

WeightPtr compile_rank_feature(Compiler& compiler, const v1::RankFeatureQuery& query, float boost) {
  const std::string& name = query.field();
  const Schema& schema = compiler.context().schema();
  const FieldDef* field = schema.find(name);
  std::string feature;
  if (field != nullptr) {
    if (field->type != v1::RANK_FEATURE)
      reject_query(
          "[rank_feature] query only works on [rank_feature] fields and features of [rank_features] fields, not [" +
          field->type_name() + "]");
    feature = field->name;
  } else {
    size_t dot = name.rfind('.');
    if (dot != std::string::npos) field = schema.find(std::string_view(name).substr(0, dot));
    if (field == nullptr || field->type != v1::RANK_FEATURES) return match_none_weight();
    feature = name.substr(dot + 1);
  }
  check(query, *field);
  const Snapshot& snapshot = compiler.snapshot();
  auto similarity = std::make_shared<Bm25>(*Bm25::constant());
  similarity->feature.emplace(query, query.has_pivot() ? 0 : default_pivot(snapshot, *field, feature));
  return term_weight(snapshot, *field, feature, std::move(similarity), boost);
}

}  // namespace diagon
