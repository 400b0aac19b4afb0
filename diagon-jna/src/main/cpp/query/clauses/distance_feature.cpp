#include <algorithm>
#include <cmath>
#include <limits>

#include "columns/zone_map.h"
#include "mapping/value_range.h"
#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/column_scorer.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {
namespace {

// The distance of column values from an origin, and the score that it gives.
struct Proximity {
  double boost, pivot;
  std::optional<GeoPoint> point;
  int64_t time = 0;  // if there is no point

  double distance(int64_t value) const noexcept {
    if (point) return distance_meters(*point, decode_point(value));
    uint64_t a = static_cast<uint64_t>(value), b = static_cast<uint64_t>(time);
    // As in Lucene, the distance is at most the largest signed number.
    return static_cast<double>(std::min<uint64_t>(value > time ? a - b : b - a, INT64_MAX));
  }
  float score(double from_origin) const noexcept { return static_cast<float>(boost * (pivot / (pivot + from_origin))); }
};

class ProximityScorer final : public Scorer {
 public:
  ProximityScorer(const Column& column, const Proximity& proximity) : column_(column), proximity_(proximity) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    while (target < column_.max_doc && !column_.has_value(target)) ++target;
    return doc_ = target < column_.max_doc ? target : kNoMoreDocs;
  }
  float score() override { return score_of(doc_); }
  uint64_t cost() const override { return column_.docs_with_value; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (scores == nullptr) return Scorer::next_batch(from, limit, docs, scores);
    uint32_t count = 0, to = std::min(limit, column_.max_doc);
    while (from < to && count < kBatch) {
      if (from % ZoneMap::kDocs == 0 && !is_competitive(from / ZoneMap::kDocs)) {
        from += ZoneMap::kDocs;
        continue;
      }
      if (values_.has_value(from)) {
        docs[count] = from;
        scores[count] = static_cast<double>(score_of(from));
        count += scores[count] > static_cast<double>(min_score_) ? 1 : 0;
      }
      ++from;
    }
    if (from >= to) from = limit;
    return count;
  }
  void set_min_competitive_score(float score) override {
    min_score_ = score;
    // The longest distance with a higher score, and a little more because of rounding.
    max_distance_ = score <= 0
                        ? std::numeric_limits<double>::infinity()
                        : (proximity_.boost / static_cast<double>(score) - 1) * proximity_.pivot * (1 + 1e-5) + 1;
  }
  float max_score(uint32_t) override { return static_cast<float>(proximity_.boost); }

 private:
  // Whether a time in the zone can be close enough.
  bool is_competitive(uint32_t zone) const {
    if (!column_.zones || proximity_.point || std::isinf(max_distance_)) return true;
    const auto [least, greatest] = column_.zones->zone(zone);
    if (least > greatest) return false;
    const int64_t nearest = std::clamp(proximity_.time, column_.value_of(least), column_.value_of(greatest));
    return proximity_.distance(nearest) <= max_distance_;
  }
  // Documents with several values have the score of the closest one.
  float score_of(uint32_t doc) {
    double nearest = std::numeric_limits<double>::infinity();
    values_.each_value(doc, [&](int64_t value) { nearest = std::min(nearest, proximity_.distance(value)); });
    return proximity_.score(nearest);
  }

  const Column& column_;
  ColumnCursor values_{column_};
  const Proximity& proximity_;
  float min_score_ = -1;
  double max_distance_ = std::numeric_limits<double>::infinity();
};

class DistanceFeatureWeight final : public Weight {
 public:
  DistanceFeatureWeight(const Snapshot& snapshot, const FieldDef& field, const Proximity& proximity)
      : snapshot_(snapshot), field_(field), proximity_(proximity) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const Column* column = snapshot_.segment(segment).column(field_.name);
    if (column == nullptr || column->docs_with_value == 0) return nullptr;
    return std::make_unique<ProximityScorer>(*column, proximity_);
  }
  std::optional<uint64_t> count(size_t segment) const override {
    const Column* column = snapshot_.segment(segment).column(field_.name);
    return column == nullptr ? 0 : column->docs_with_value;
  }
  bool can_prune() const override { return true; }
  float max_score() const override { return static_cast<float>(proximity_.boost); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    out.set_description("Distance score, computed as boost * pivot / (pivot + abs(value - origin)) from:");
    add_detail(out, static_cast<float>(proximity_.boost), "boost");
    add_detail(out, static_cast<float>(proximity_.pivot), "pivot");
    auto distance = (proximity_.boost / static_cast<double>(out.value()) - 1) * proximity_.pivot;
    add_detail(out, static_cast<float>(distance), "abs(value - origin)");
  }

 private:
  const Snapshot& snapshot_;
  const FieldDef& field_;
  Proximity proximity_;
};

}  // namespace

WeightPtr compile_distance_feature(Compiler& compiler, const v1::DistanceFeatureQuery& query, float boost) {
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  if (!field->is_date() && field->type != v1::GEO_POINT) {
    reject_query("Illegal data type of [" + field->type_name() +
                 "]![distance_feature] query can only be run on a date, date_nanos or geo_point field type!");
  }
  if (!field->has_column()) fail_not_indexed(*field);
  Proximity proximity{static_cast<double>(boost), query.pivot_meters(), std::nullopt};
  if (field->is_date()) {
    proximity.time =
        date_value(*field, text_of(query.date()), *field->format, ZoneRules(), compiler.context().now_millis, true);
    int64_t unit = field->type == v1::DATE ? 1'000'000 : 1;
    proximity.pivot = static_cast<double>(query.pivot_nanos() / unit);
  } else {
    proximity.point = GeoPoint{query.point().latitude(), query.point().longitude()};
  }
  if (!(proximity.pivot > 0)) {
    reject_query("pivotDistance must be > 0, got " +
                 (field->is_date() ? "0" : float_text(static_cast<float>(proximity.pivot))));
  }
  return std::make_unique<DistanceFeatureWeight>(compiler.snapshot(), *field, proximity);
}

}  // namespace diagon
