#include <algorithm>
#include <cmath>

#include "geo/origin.h"
#include "mapping/value_range.h"
#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/scorers/batch.h"
#include "query/scorers/point_scorer.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {
namespace {

// The distance of column values from an origin, and the score that it gives.
struct Proximity {
  double boost, pivot;
  std::optional<GeoOrigin> point;
  int64_t time = 0;  // if there is no point

  double distance(int64_t value) const noexcept {
    if (point) return distance_meters(point->point(), decode_point(value));
    uint64_t a = static_cast<uint64_t>(value), b = static_cast<uint64_t>(time);
    // As in Lucene, the distance is at most the largest signed number.
    return static_cast<double>(std::min<uint64_t>(value > time ? a - b : b - a, INT64_MAX));
  }
  float score(double from_origin) const noexcept { return static_cast<float>(boost * (pivot / (pivot + from_origin))); }
};

// As the top hits improve, a filter of ever closer values lists the candidates.
class ProximityScorer final : public Scorer {
 public:
  ProximityScorer(const Column& column, const Proximity& proximity) : column_(column), proximity_(proximity) {}

  uint32_t advance(uint32_t target) override { return doc_ = all_->seek(target); }
  float score() override { return score_of(doc_); }
  uint64_t cost() const override { return column_.docs_with_value; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (scores == nullptr) return all_->next_batch(from, limit, docs, nullptr);
    // A new filter costs a lookup, so it must be much closer than the last one.
    if (max_distance_ < near_distance_ / 2) near_ = scorer_within(near_distance_ = max_distance_);
    Scorer* candidates = max_distance_ > near_distance_ ? all_.get() : near_.get();
    if (candidates == nullptr) {
      from = limit;
      return 0;
    }
    const uint32_t count = candidates->next_batch(from, limit, docs, nullptr);
    from = std::min(from, limit);  // the filter does not know the matches of a lower minimum score
    for (uint32_t i = 0; i < count; ++i) scores[i] = score_of(docs[i]);
    return drop_non_competitive(min_score_, docs, scores, count);
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    count = all_->apply(occur, docs, scores, count);
    if (scores == nullptr || occur == Occur::kMustNot) return count;
    for (uint32_t i = 0; i < count; ++i) scores[i] += score_of(docs[i]);
    return count;
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override { all_->into_bit_set(from, to, words); }
  void set_min_competitive_score(float score) override {
    min_score_ = score;
    // The longest distance with a higher score, and a little more because of rounding.
    max_distance_ =
        score <= 0
            ? HUGE_VAL
            : std::max(proximity_.boost / static_cast<double>(score) - 1, 0.0) * proximity_.pivot * (1 + 1e-5) + 1;
  }
  float max_score(uint32_t) override { return static_cast<float>(proximity_.boost); }

 private:
  // Matches at least the documents within the distance; null if there is none.
  std::unique_ptr<Scorer> scorer_within(double distance) const {
    if (proximity_.point && proximity_.point->is_valid())
      return point_scorer(column_, {proximity_.point->box_around(distance)});
    if (proximity_.point || distance >= 0x1p62) return exists_scorer(column_);
    const auto span = static_cast<int64_t>(distance);
    return range_scorer(column_, std::max(proximity_.time, INT64_MIN + span) - span,
                        std::min(proximity_.time, INT64_MAX - span) + span);
  }
  // Documents with several values have the score of the closest one, and those without a value have 0.
  float score_of(uint32_t doc) {
    double nearest = HUGE_VAL;
    return values_.each_value(doc, [&](int64_t value) { nearest = std::min(nearest, proximity_.distance(value)); })
               ? proximity_.score(nearest)
               : 0;
  }

  const Column& column_;
  ColumnCursor values_{column_};
  const Proximity& proximity_;
  std::unique_ptr<Scorer> all_ = exists_scorer(column_), near_ = exists_scorer(column_);
  float min_score_ = -1;
  double max_distance_ = HUGE_VAL, near_distance_ = HUGE_VAL;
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
  // The neighbours of the origin in the index. Times without an index mostly ascend with their documents.
  void add_likely_top_docs(size_t segment, uint32_t count, std::vector<uint32_t>& docs) const override {
    const Column* column = snapshot_.segment(segment).column(field_.name);
    if (column == nullptr || (proximity_.point && !proximity_.point->is_valid())) return;
    const auto& index = proximity_.point ? column->point_index : column->number_index;
    if (!index && (proximity_.point || column->multi_valued())) return;
    const uint64_t origin = proximity_.point ? to_z_order(encode_point(proximity_.point->point()))
                                             : static_cast<uint64_t>(std::max(proximity_.time, column->base)) -
                                                   static_cast<uint64_t>(column->base);
    const PackedLongs& keys = index ? index->keys.codes : column->codes;
    const uint64_t middle = index
                                ? keys.lower_bound(0, keys.size(), origin)
                                : keys.partition_point(0, keys.size(), [origin](uint64_t key) { return key < origin; });
    for (uint64_t at = middle - std::min<uint64_t>(middle, count / 2); at < std::min(middle + count / 2, keys.size());
         ++at)
      docs.push_back(static_cast<uint32_t>(index ? index->docs[at] : at));
  }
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
    proximity.point.emplace(GeoPoint{query.point().latitude(), query.point().longitude()});
  }
  if (!(proximity.pivot > 0)) {
    reject_query("pivotDistance must be > 0, got " +
                 (field->is_date() ? "0" : float_text(static_cast<float>(proximity.pivot))));
  }
  return std::make_unique<DistanceFeatureWeight>(compiler.snapshot(), *field, proximity);
}

}  // namespace diagon
