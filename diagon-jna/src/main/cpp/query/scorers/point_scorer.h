#pragma once

#include <functional>

#include "query/context.h"
#include "query/scorers/column_scorer.h"
#include "values/geo_point.h"

namespace diagon {

// A part of the earth.
struct PointRegion {
  GeoBox box;  // around it
  // For the points of the box. Empty if the region has all of them.
  std::function<bool(GeoPoint)> contains = {};
  // Whether `contains` surely has one answer for all points between a south-west and a north-east corner. May be empty.
  std::function<bool(GeoPoint, GeoPoint)> is_uniform = {};
};

// Documents with a point in the region; null if there is none.
std::unique_ptr<ColumnScorer> point_scorer(const Column& column, PointRegion region,
                                           const Deadline* deadline = nullptr);

}  // namespace diagon
