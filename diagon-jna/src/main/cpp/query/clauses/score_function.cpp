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
#include "query/scorers/batch.h"
#include "query/scorers/column_scorer.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {
namespace {

// A function that has only a weight.
class ConstantFunction final : public ScoreFunction {
 public:
  void values(size_t, std::span<const uint32_t> docs, double* out) const override {
    std::fill_n(out, docs.size(), 1.0);
  }
  double max_value() const override { return 1; }
};

// A function of one field. It divides the values of the shard into equal ranges, and computes one bound for each range.
// So the bound of a document needs no logarithm, power or distance.
class ColumnFunction : public ScoreFunction {
 public:
  explicit ColumnFunction(std::vector<const Column*> columns) : columns_(std::move(columns)) {
    for (const Column* column : columns_) {
      has_gaps_ |= column == nullptr || column->docs_with_value < column->max_doc;
      if (column == nullptr) continue;
      kind_ = column->kind;
      least_ = std::min(least_, in_unsigned_order(kind_, column->min));
      greatest_ = std::max(greatest_, in_unsigned_order(kind_, column->max));
    }
  }

  double max_value() const final {
    const bool has_one_kind =
        std::ranges::all_of(columns_, [&](const Column* each) { return each == nullptr || each->kind == kind_; });
    if (!has_one_kind) return INFINITY;
    return std::max(has_gaps_ ? max_without_value() : 0, least_ <= greatest_ ? bound(0, greatest_ - least_) : 0);
  }
  void max_values(size_t segment, std::span<const uint32_t> docs, double* out) const final {
    bounds_.resize(1 << kRangeBits, -1);
    const uint64_t spread = greatest_ - least_, first = in_unsigned_order(kind_, static_cast<int64_t>(least_));
    const auto shift = std::bit_width(spread >> kRangeBits);
    std::fill_n(out, docs.size(), 0.0);
    auto add = [=, this, bounds = bounds_.data()](size_t i, int64_t value) {
      const uint64_t range = (static_cast<uint64_t>(value) - first) >> shift;
      if (bounds[range] < 0) [[unlikely]]
        bounds[range] = bound(range << shift, std::min(((range + 1) << shift) - 1, spread));
      out[i] = std::max(out[i], bounds[range]);
    };
    each_value(columns_[segment], docs, add, [out, missing = max_without_value()](size_t i) { out[i] = missing; });
  }

 protected:
  // Both are infinite if the function may fail. The bound of one of a document's values must hold for the document.
  virtual double max_between(Column::Kind kind, int64_t low, int64_t high) const = 0;
  virtual double max_without_value() const = 0;

  const std::vector<const Column*> columns_;

 private:
  static constexpr int kRangeBits = 9;

  // The arguments count from the least value.
  double bound(uint64_t from, uint64_t to) const {
    const uint64_t first = in_unsigned_order(kind_, static_cast<int64_t>(least_));
    return max_between(kind_, static_cast<int64_t>(first + from), static_cast<int64_t>(first + to));
  }

  Column::Kind kind_ = Column::Kind::kLong;
  uint64_t least_ = UINT64_MAX, greatest_ = 0;  // in unsigned order
  bool has_gaps_ = false;
  mutable std::vector<double> bounds_;  // by range; negative until it is needed
};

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

class FieldValueFactor final : public ColumnFunction {
 public:
  FieldValueFactor(std::vector<const Column*> columns, const v1::FieldValueFactor& spec)
      : ColumnFunction(std::move(columns)), spec_(spec) {}

  void values(size_t segment, std::span<const uint32_t> docs, double* out) const override {
    const Column* column = columns_[segment];
    size_t last = SIZE_MAX;
    auto add = [&](size_t i, int64_t value) {
      if (std::exchange(last, i) != i) out[i] = checked(as_double(column->kind, value));
    };
    each_value(column, docs, add, [&](size_t i) {
      if (!spec_.has_missing()) reject_argument("Missing value for field [" + spec_.field() + "]");
      out[i] = checked(spec_.missing());
    });
  }

 private:
  // Each modifier has its maximum at an end of a range, and is valid within it if it is valid at both ends.
  double max_between(Column::Kind kind, int64_t low, int64_t high) const override {
    return std::max(or_infinite(as_double(kind, low)), or_infinite(as_double(kind, high)));
  }
  double max_without_value() const override { return spec_.has_missing() ? or_infinite(spec_.missing()) : INFINITY; }

  double modified(double value) const { return modify(spec_.modifier(), value * static_cast<double>(spec_.factor())); }
  double or_infinite(double value) const {
    const double result = modified(value);
    return result >= 0 ? result : INFINITY;
  }
  double checked(double value) const {
    const double result = modified(value);
    if (result < 0 || std::isnan(result)) {
      throw Error(ErrorCode::kIllegalArgument,
                  "field value function must not produce negative scores or NaN, but got: [" + std::to_string(result) +
                      "] for field value: [" + std::to_string(value) + "]");
    }
    return result;
  }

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

class DecayFunction final : public ColumnFunction {
 public:
  // center: the origin for points
  DecayFunction(std::vector<const Column*> columns, const v1::Decay& spec, double origin, double scale, double offset,
                std::optional<GeoPoint> center)
      : ColumnFunction(std::move(columns)),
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

  void values(size_t segment, std::span<const uint32_t> docs, double* out) const override {
    const Column* column = columns_[segment];
    size_t last = SIZE_MAX;
    double sum = 0, count = 0;
    auto add = [&](size_t i, int64_t value) {
      const double distance = std::max(0.0, distance_of(column->kind, value) - offset_);
      if (std::exchange(last, i) != i) {
        out[i] = sum = distance;
        count = 1;
        return;
      }
      switch (mode_) {
        case v1::Decay::MAX: out[i] = std::max(out[i], distance); break;
        case v1::Decay::AVG: out[i] = (sum += distance) / ++count; break;
        case v1::Decay::SUM: out[i] += distance; break;
        default: out[i] = std::min(out[i], distance);
      }
    };
    // A document without a value is not decayed.
    each_value(column, docs, add, [&](size_t i) { out[i] = 0; });
    for (size_t i = 0; i < docs.size(); ++i) out[i] = shape(out[i]);
  }

 private:
  // Points are ordered by latitude, and none is nearer than the point at its latitude on the meridian of the center.
  double max_between(Column::Kind kind, int64_t low, int64_t high) const override {
    const double distance =
        center_ ? kEarthRadiusMeters * to_radians(std::max(decode_point(low).latitude - center_->latitude,
                                                           center_->latitude - decode_point(high).latitude))
                : std::max(as_double(kind, low) - origin_, origin_ - as_double(kind, high));
    const bool is_known = std::isnormal(factor_) && (!center_ || std::abs(center_->latitude) <= 90);
    return is_known ? shape(std::max(0.0, distance / kRoundingMargin - offset_)) : INFINITY;
  }
  double max_without_value() const override { return std::isnormal(factor_) ? 1 : INFINITY; }

  double distance_of(Column::Kind kind, int64_t value) const {
    return center_ ? distance_meters(*center_, decode_point(value)) : std::abs(as_double(kind, value) - origin_);
  }

  double shape(double distance) const {
    switch (shape_) {
      case v1::Decay::EXP: return std::exp(factor_ * distance);
      case v1::Decay::LINEAR: return std::max(0.0, (factor_ - distance) / factor_);
      default: return std::exp(factor_ * distance * distance);
    }
  }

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
    case v1::ScoreFunction::KIND_NOT_SET: return std::make_unique<ConstantFunction>();
    case v1::ScoreFunction::kScript: break;
  }
  return nullptr;
}

}  // namespace diagon
