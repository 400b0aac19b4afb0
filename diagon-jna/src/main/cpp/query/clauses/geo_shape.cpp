#include <algorithm>
#include <memory>
#include <vector>

#include "geo/shape.h"
#include "query/clauses/clauses.h"
#include "query/geo_relation.h"
#include "query/scorers/term_tree_scorer.h"

namespace diagon {
namespace {

using ShapeQuery = v1::GeoShapeQuery;

// Tells whether shapes have a relation to the regions. For DISJOINT it tells whether they intersect.
class ShapeMatcher {
 public:
  ShapeMatcher(const std::vector<Region>& regions, ShapeQuery::Relation relation, const Deadline* deadline)
      : regions_(regions), relation_(relation), deadline_(deadline) {
    for (const Region& region : regions) {
      extents_.push_back(StoredExtent::around(region.extent()));
      edges_ += region.size() + 1;
    }
  }

  Overlap overlap(const StoredExtent& extent) { return classify(extent, true); }

  bool matches(std::string_view value) {
    const Overlap part = classify(StoredExtent::of(value), false);
    return part == Overlap::kAll || (part == Overlap::kPartly && relates(value));
  }

 private:
  // The test of a box may read every edge, so it counts as work too. Nothing matches after the deadline.
  Overlap classify(const StoredExtent& extent, bool is_block) {
    work_ += edges_ / 16 + 1;
    return !is_expired() && may_match(extent, is_block) ? cover(extent) : Overlap::kNone;
  }

  bool may_match(const StoredExtent& extent, bool is_block) const {
    if (relation_ == ShapeQuery::CONTAINS)
      return std::all_of(extents_.begin(), extents_.end(), [&](const StoredExtent& region) {
        return is_block ? extent.overlaps(region) : contains(extent, region);
      });
    return std::any_of(extents_.begin(), extents_.end(),
                       [&extent](const StoredExtent& region) { return extent.overlaps(region); });
  }

  // The box of the region is one unit too large at each side, see StoredExtent::around.
  static bool contains(const StoredExtent& extent, const StoredExtent& region) noexcept {
    return extent.overlaps(region) && extent.west <= int64_t{region.west} + 2 &&
           extent.south <= int64_t{region.south} + 2 && extent.east >= int64_t{region.east} - 2 &&
           extent.north >= int64_t{region.north} - 2;
  }

  // A box without a part of a region's border is all inside or all outside of it, and so are its shapes.
  Overlap cover(const StoredExtent& extent) const {
    if (relation_ == ShapeQuery::CONTAINS) return Overlap::kPartly;
    const Extent box = extent.decoded();
    Overlap result = Overlap::kNone;
    for (size_t i = 0; i < regions_.size(); ++i) {
      if (!extents_[i].overlaps(extent)) continue;
      const Region& region = regions_[i];
      if (region.kind() == Region::Kind::kBox && region.extent().contains(box)) return Overlap::kAll;
      if (region.kind() != Region::Kind::kPolygon || region.has_border_in(box))
        result = Overlap::kPartly;
      else if (region.contains(Vertex{box.west, box.south}))
        return Overlap::kAll;
    }
    return result;
  }

  bool relates(std::string_view value) {
    shape_.decode(value);
    // Shapes differ widely in size, so the deadline is checked by estimated work and not by the number of shapes.
    work_ += shape_.vertices().size() * edges_ / 16 + 1;
    switch (relation_) {
      case ShapeQuery::WITHIN: return is_within(shape_, regions_);
      case ShapeQuery::CONTAINS:
        return std::all_of(regions_.begin(), regions_.end(),
                           [this](const Region& region) { return covers(shape_, region); });
      default:
        return std::any_of(regions_.begin(), regions_.end(),
                           [this](const Region& region) { return intersects(shape_, region); });
    }
  }

  bool is_expired() {
    constexpr uint64_t kStep = 1 << 16;
    if (work_ < kStep || deadline_ == nullptr) return false;
    if (deadline_->expired()) return true;
    work_ = 0;
    return false;
  }

  const std::vector<Region>& regions_;
  ShapeQuery::Relation relation_;
  const Deadline* deadline_;
  std::vector<StoredExtent> extents_;  // of the regions
  uint64_t edges_ = 0;                 // of the regions
  uint64_t work_ = 0;                  // since the deadline was checked
  StoredShape shape_;
};

std::vector<Region> regions_of(const std::vector<ShapePart>& parts, ShapeQuery::Relation relation) {
  std::vector<Region> regions;
  for (const ShapePart& part : parts) {
    if (part.kind == ShapePart::Kind::kLine && relation == ShapeQuery::WITHIN)
      throw Error(ErrorCode::kIllegalArgument,
                  std::string("LatLonShapeQuery does not support WITHIN queries with line geometries"));
    regions.emplace_back(part);
  }
  return regions;
}

}  // namespace

WeightPtr shape_weight(Compiler& compiler, const FieldDef& field, const std::vector<ShapePart>& parts,
                       ShapeQuery::Relation relation) {
  if (parts.empty()) return match_none_weight();
  auto regions = std::make_shared<const std::vector<Region>>(regions_of(parts, relation));
  auto related = column_filter_weight(
      compiler, field, [regions, relation, deadline = compiler.context().deadline](const Column& column) {
        return TermTreeScorer<StoredExtent, ShapeMatcher>::of(column, ColumnIndex::kShapes,
                                                              {*regions, relation, deadline});
      });
  if (relation != ShapeQuery::DISJOINT) return related;
  BoolClauses others;
  others.filter.push_back(filter_weight(compiler, [&snapshot = compiler.snapshot(), name = field.name](size_t segment) {
    const Column* column = snapshot.segment(segment).column(name);
    return column == nullptr ? nullptr : exists_scorer(*column);
  }));
  others.must_not.push_back(std::move(related));
  return bool_weight(compiler, std::move(others));
}

WeightPtr compile_geo_shape(Compiler& compiler, const ShapeQuery& query, float boost) {
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) {
    if (query.ignore_unmapped()) return match_none_weight();
    throw Error(ErrorCode::kQueryShard, "failed to find type for field [" + query.field() + "]");
  }
  if (field->type != v1::GEO_SHAPE && field->type != v1::GEO_POINT)
    throw Error(ErrorCode::kQueryShard, "Field [" + query.field() + "] is of unsupported type [" + field->type_name() +
                                            "] for [geo_shape] query");
  if (field->type == v1::GEO_POINT && query.relation() != ShapeQuery::INTERSECTS)
    throw Error(ErrorCode::kQueryShard, std::string(query.relation() == ShapeQuery::DISJOINT ? "DISJOINT"
                                                    : query.relation() == ShapeQuery::WITHIN ? "WITHIN"
                                                                                             : "CONTAINS") +
                                            " query relation not supported for Field [" + query.field() + "].");
  return as_part_of_query([&] {
    return constant_score_weight(field->type == v1::GEO_POINT
                                     ? points_in_shape_weight(compiler, *field, query.shape())
                                     : shape_weight(compiler, *field, parts_of_query(query.shape()), query.relation()),
                                 boost);
  });
}

}  // namespace diagon
