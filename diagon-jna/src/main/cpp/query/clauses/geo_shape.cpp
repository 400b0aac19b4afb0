#include <algorithm>
#include <memory>
#include <vector>

#include "geo/shape.h"
#include "geo/shape_index.h"
#include "query/clauses/clauses.h"
#include "query/geo_relation.h"
#include "query/scorers/column_scorer.h"

namespace diagon {
namespace {

using ShapeQuery = v1::GeoShapeQuery;

// The documents of one segment whose shape has a relation to the regions. A disjoint shape is one that does not
// intersect them.
class ShapeMatcher {
 public:
  ShapeMatcher(const Column& column, const std::vector<Region>& regions, ShapeQuery::Relation relation,
               const Deadline* deadline)
      : column_(column), index_(ShapeIndex::of(column)), regions_(regions), relation_(relation), deadline_(deadline) {
    for (const Region& region : regions) {
      extents_.push_back(StoredExtent::around(region.extent()));
      edges_ += region.size() + 1;
      has_boxes_ |= region.kind() == Region::Kind::kBox;
    }
  }

  BitSet match() {
    BitSet docs(column_.max_doc, false);
    uint32_t count = column_.terms.size();
    for (uint32_t block = 0; block < index_.blocks().size(); ++block) {
      if (!may_match(index_.blocks()[block], true)) continue;
      uint32_t end = std::min((block + 1) * ShapeIndex::kBlock, count);
      bool all = is_covered(index_.blocks()[block]);
      for (uint32_t ordinal = block * ShapeIndex::kBlock; ordinal < end; ++ordinal) {
        if (is_expired()) return docs;
        if (!all && !matches(column_.term(ordinal))) continue;
        for (uint32_t doc : index_.docs(ordinal)) docs.set(doc);
      }
    }
    return docs;
  }

 private:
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

  // Whether a region contains the box, so that all shapes in it match.
  bool is_covered(const StoredExtent& extent) const {
    if (relation_ == ShapeQuery::CONTAINS) return false;
    for (size_t i = 0; i < regions_.size(); ++i) {
      if (extents_[i].contains(extent) && regions_[i].contains(extent.decoded())) return true;
    }
    return false;
  }

  bool matches(std::string_view value) {
    StoredExtent extent = StoredExtent::of(value);
    if (!may_match(extent, false)) return false;
    // Testing an extent against a box is cheap. A polygon needs edge tests, as the exact check below does.
    if (has_boxes_ && is_covered(extent)) return true;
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
    work_ = 0;
    return deadline_->expired();
  }

  const Column& column_;
  const ShapeIndex& index_;
  const std::vector<Region>& regions_;
  ShapeQuery::Relation relation_;
  const Deadline* deadline_;
  std::vector<StoredExtent> extents_;  // of the regions
  uint64_t edges_ = 0;                 // of the regions
  bool has_boxes_ = false;             // among the regions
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
  return filter_weight(
      [&context = compiler.context(), name = field.name, regions, relation](size_t segment) -> std::unique_ptr<Scorer> {
        const Column* column = context.snapshot.segment(segment).column(name);
        if (column == nullptr || column->kind != Column::Kind::kOrdinal) return nullptr;
        BitSet docs = ShapeMatcher(*column, *regions, relation, context.deadline).match();
        if (relation == ShapeQuery::DISJOINT) {
          for (uint32_t doc = 0; doc < column->max_doc; doc += 64) {
            uint64_t present = 0;
            for (uint32_t i = 0; i < 64 && doc + i < column->max_doc; ++i)
              present |= uint64_t{column->has_value(doc + i)} << i;
            docs.words()[doc / 64] = present & ~docs.words()[doc / 64];
          }
        }
        uint32_t count = docs.count();
        return count == 0 ? nullptr : std::make_unique<BitSetScorer>(std::move(docs), count);
      });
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
