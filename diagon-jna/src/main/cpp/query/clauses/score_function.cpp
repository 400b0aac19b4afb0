#include "query/clauses/score_function.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "columns/column.h"
#include "diagon/v1/query.pb.h"
#include "query/compiler.h"
#include "query/scorers/column_scorer.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {
namespace {

double number_at(const Column& column, uint64_t index) { return as_double(column.kind, column.value_at(index)); }

using Modifier = v1::FieldValueFactor;

double modify(Modifier::Modifier modifier, double value) {
  switch (modifier) {
    case Modifier::LOG: return std::log10(value);
    case Modifier::LOG1P: return std::log10(value + 1);
    case Modifier::LOG2P: return std::log10(value + 2);
    case Modifier::LN: return std::log(value);
    case Modifier::LN1P: return std::log1p(value);
    case Modifier::LN2P: return std::log1p(value + 1);
    case Modifier::SQUARE: return value * value;
    case Modifier::SQRT: return std::sqrt(value);
    case Modifier::RECIPROCAL: return 1.0 / value;
    default: return value;
  }
}

class FieldValueFactor final : public ScoreFunction {
 public:
  FieldValueFactor(std::vector<const Column*> columns, const v1::FieldValueFactor& spec)
      : columns_(std::move(columns)), spec_(spec) {}

  double value(size_t segment, uint32_t doc) const override {
    const Column* column = columns_[segment];
    double value;
    if (column != nullptr && column->has_value(doc))
      value = as_double(column->kind, column->first_value(doc));
    else if (spec_.has_missing())
      value = spec_.missing();
    else
      throw Error(ErrorCode::kIllegalArgument, "Missing value for field [" + spec_.field() + "]");
    double result = modify(spec_.modifier(), value * static_cast<double>(spec_.factor()));
    if (result < 0 || std::isnan(result)) {
      throw Error(ErrorCode::kIllegalArgument,
                  "field value function must not produce negative scores or NaN, but got: [" + std::to_string(result) +
                      "] for field value: [" + std::to_string(value) + "]");
    }
    return result;
  }

 private:
  std::vector<const Column*> columns_;
  v1::FieldValueFactor spec_;
};

std::unique_ptr<ScoreFunction> make_field_value_factor(const Compiler& compiler, const v1::FieldValueFactor& spec) {
  const FieldDef* field = compiler.field(spec.field());
  if (field == nullptr && !spec.has_missing())
    throw Error(ErrorCode::kQueryShard,
                "Unable to find a field mapper for field [" + spec.field() + "]. No 'missing' value defined.");
  if (field != nullptr && !field->is_numeric() && field->type != v1::DATE && field->type != v1::BOOLEAN) {
    throw Error(ErrorCode::kQueryShard,
                "field [" + spec.field() + "] of type [" + field->type_name() + "] has no numeric values");
  }
  return std::make_unique<FieldValueFactor>(
      columns_of(compiler.snapshot(), field == nullptr ? spec.field() : field->name), spec);
}

using Unit = std::pair<const char*, double>;

// Parses an amount with a unit, such as "10d".
std::optional<double> quantity(const std::string& text, std::span<const Unit> units) {
  double amount = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), amount);
  std::string unit(end, text.data() + text.size());
  if (error != std::errc{}) return std::nullopt;
  for (auto [name, factor] : units) {
    if (unit == name) return amount * factor;
  }
  return std::nullopt;
}

double meters(const std::string& text) {
  static constexpr Unit kUnits[] = {{"", 1},
                                    {"m", 1},
                                    {"meters", 1},
                                    {"km", 1e3},
                                    {"kilometers", 1e3},
                                    {"cm", 1e-2},
                                    {"centimeters", 1e-2},
                                    {"mm", 1e-3},
                                    {"millimeters", 1e-3},
                                    {"mi", 1609.344},
                                    {"miles", 1609.344},
                                    {"yd", 0.9144},
                                    {"yards", 0.9144},
                                    {"ft", 0.3048},
                                    {"feet", 0.3048},
                                    {"in", 0.0254},
                                    {"inch", 0.0254},
                                    {"NM", 1852},
                                    {"nmi", 1852},
                                    {"nauticalmiles", 1852}};
  if (auto length = quantity(text, kUnits)) return *length;
  throw Error(ErrorCode::kParsing, "failed to parse distance [" + text + "]");
}

double milliseconds(const std::string& text) {
  static constexpr Unit kUnits[] = {{"nanos", 1e-6}, {"micros", 1e-3}, {"ms", 1},    {"s", 1e3},
                                    {"m", 6e4},      {"h", 3.6e6},     {"d", 8.64e7}};
  if (auto duration = quantity(text, kUnits)) return *duration;
  throw Error(ErrorCode::kIllegalArgument, "failed to parse setting [scale] with value [" + text +
                                               "] as a time value: unit is missing or unrecognized");
}

class DecayFunction final : public ScoreFunction {
 public:
  // center: the origin for points
  DecayFunction(std::vector<const Column*> columns, const v1::Decay& spec, double origin, double scale, double offset,
                std::optional<GeoPoint> center)
      : columns_(std::move(columns)),
        shape_(spec.shape()),
        mode_(spec.multi_value_mode()),
        origin_(origin),
        offset_(offset),
        center_(center) {
    switch (shape_) {
      case v1::Decay::EXP: factor_ = std::log(spec.decay()) / scale; break;
      case v1::Decay::LINEAR: factor_ = scale / (1.0 - spec.decay()); break;
      default: factor_ = std::log(spec.decay()) / (scale * scale);
    }
  }

  double value(size_t segment, uint32_t doc) const override {
    const Column* column = columns_[segment];
    // A document without a value is not decayed.
    if (column == nullptr || !column->has_value(doc)) return shape(0);
    const auto [begin, end] = column->indexes_of(doc);
    double min = std::numeric_limits<double>::infinity(), max = 0, sum = 0;
    for (uint64_t i = begin; i < end; ++i) {
      double distance = std::max(0.0, distance_of(*column, i) - offset_);
      min = std::min(min, distance);
      max = std::max(max, distance);
      sum += distance;
    }
    switch (mode_) {
      case v1::Decay::MAX: return shape(max);
      case v1::Decay::AVG: return shape(sum / static_cast<double>(end - begin));
      case v1::Decay::SUM: return shape(sum);
      default: return shape(min);
    }
  }

 private:
  double distance_of(const Column& column, uint64_t index) const {
    return center_ ? distance_meters(*center_, decode_point(column.value_at(index)))
                   : std::abs(number_at(column, index) - origin_);
  }

  double shape(double distance) const {
    switch (shape_) {
      case v1::Decay::EXP: return std::exp(factor_ * distance);
      case v1::Decay::LINEAR: return std::max(0.0, (factor_ - distance) / factor_);
      default: return std::exp(factor_ * distance * distance);
    }
  }

  std::vector<const Column*> columns_;
  v1::Decay::Shape shape_;
  v1::Decay::Mode mode_;
  double origin_;
  double offset_;
  std::optional<GeoPoint> center_;
  double factor_;
};

std::unique_ptr<ScoreFunction> make_decay(const Compiler& compiler, const v1::Decay& spec) {
  const FieldDef* field = compiler.field(spec.field());
  if (field == nullptr) throw Error(ErrorCode::kParsing, "unknown field [" + spec.field() + "]");
  if (!field->is_numeric() && field->type != v1::DATE && field->type != v1::GEO_POINT) {
    throw Error(ErrorCode::kParsing, "field [" + spec.field() + "] is of type [" + field->type_name() +
                                         "], but only numeric types are supported.");
  }
  if (!(spec.decay() > 0 && spec.decay() < 1))
    throw Error(ErrorCode::kIllegalArgument, "decay must be in range (0..1).");
  double origin = 0, scale, offset = 0;
  std::optional<GeoPoint> center;
  if (field->type == v1::DATE) {
    int64_t now = compiler.context().now_millis;
    origin = spec.has_origin()
                 ? static_cast<double>(parse_date_math(text_of(spec.origin()), *field->format, ZoneRules(), now, false))
                 : static_cast<double>(now);
    scale = milliseconds(text_of(spec.scale()));
    if (spec.has_offset()) offset = milliseconds(text_of(spec.offset()));
  } else if (field->type == v1::GEO_POINT) {
    center = parse_point(text_of(spec.origin()), true);
    scale = meters(text_of(spec.scale()));
    if (spec.has_offset()) offset = meters(text_of(spec.offset()));
  } else {
    if (!spec.has_origin())
      throw Error(ErrorCode::kParsing, "both [scale] and [origin] must be set for numeric fields.");
    origin = number_of(spec.origin()).as_double();
    scale = number_of(spec.scale()).as_double();
    if (spec.has_offset()) offset = number_of(spec.offset()).as_double();
  }
  if (!(scale > 0)) throw Error(ErrorCode::kIllegalArgument, "scale must be > 0.0.");
  if (!(offset >= 0)) throw Error(ErrorCode::kIllegalArgument, "offset must be > 0.0");
  return std::make_unique<DecayFunction>(columns_of(compiler.snapshot(), field->name), spec, origin, scale, offset,
                                         center);
}

}  // namespace

std::unique_ptr<ScoreFunction> make_score_function(const Compiler& compiler, const v1::ScoreFunction& function) {
  switch (function.kind_case()) {
    case v1::ScoreFunction::kFieldValueFactor: return make_field_value_factor(compiler, function.field_value_factor());
    case v1::ScoreFunction::kDecay: return make_decay(compiler, function.decay());
    case v1::ScoreFunction::kRandomScore: return make_random_score(compiler, function.random_score());
    case v1::ScoreFunction::kKnnScore: return make_knn_score(compiler, function.knn_score());
    case v1::ScoreFunction::kScript:
    case v1::ScoreFunction::KIND_NOT_SET: break;
  }
  return nullptr;
}

}  // namespace diagon
