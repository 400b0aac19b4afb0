#include <algorithm>
#include <optional>
#include <tuple>

#include "aggregate/aggregator.h"
#include "aggregate/bucket_order.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/geo_cell.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "base/text_library.h"
#include "query/geo_relation.h"
#include "values/geo_point.h"
#include "values/geohash.h"

namespace diagon {
namespace {

class GeoGridAggregator final : public Aggregator {
 public:
  GeoGridAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.terms()),
        source_(spec_.source(), context, type_name(spec_.grid()),
                spec_.grid().hexagons() ? Accepts::kPoints : Accepts::kShapes),
        grid_(spec_.grid()),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    const v1::GeoGrid& grid = spec_.grid();
    if (grid.precision() > (grid.tiles() ? kMaxZoom : grid.hexagons() ? kMaxResolution : kMaxGeohash))
      throw Error(ErrorCode::kIllegalArgument, "the cells are too small [" + std::to_string(grid.precision()) + "]");
    if (grid.has_bounds())
      box_.emplace(grid.bounds().bottom(), grid.bounds().left(), grid.bounds().top(), grid.bounds().right());
  }

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    sub_aggregators_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    matched_.clear();
    matched_buckets_.clear();
    const bool has_hexagons = spec_.grid().hexagons();
    if (has_hexagons) find_hexagons(docs);
    size_t last = 0, hexagon = 0;
    auto add = [&](size_t i, int64_t point) {
      if (i != last) add_document(docs[last], owner_at(owners, last));
      last = i;
      if (source_.is_string())
        add_shape(column_->term(point));
      else if (is_in_box(point))
        cells_.push_back(has_hexagons ? hexagons_.at(hexagon++) : grid_.cell_of(point));
    };
    each_value_or(column_, docs, source_.missing(), add);
    if (!docs.empty()) add_document(docs[last], owner_at(owners, last));
    sub_aggregators_.collect(matched_, matched_buckets_.data());
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    std::vector<Candidate> all;
    for (uint32_t bucket : buckets_.ords_of_owner(owner))
      all.push_back({buckets_.key(bucket), sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]), bucket});
    size_t wanted = std::min<size_t>(spec_.shard_size(), all.size());
    std::partial_sort(
        all.begin(), all.begin() + static_cast<std::ptrdiff_t>(wanted), all.end(),
        [](const Candidate& a, const Candidate& b) { return std::tie(a.count, a.key) > std::tie(b.count, b.key); });
    consume_buckets(context_, wanted);
    reserve_memory(context_, wanted * sizeof(v1::TermsPartial::Bucket));
    v1::TermsPartial& partial = *out.mutable_terms();
    for (size_t i = 0; i < wanted; ++i) {
      auto* bucket = partial.add_buckets();
      bucket->set_long_key(all[i].key);
      bucket->set_doc_count(all[i].count);
      sub_aggregators_.result(all[i].bucket, *bucket->mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a grid aggregation"); }

 private:
  static constexpr uint32_t kMaxResolution = 15;

  static const char* type_name(const v1::GeoGrid& grid) {
    return grid.tiles() ? "geotile_grid" : grid.hexagons() ? "geohex_grid" : "geohash_grid";
  }

  bool is_in_box(int64_t point) const { return !box_ || (!box_->empty() && box_->contains(point)); }

  // H3 is a library of the host. One call takes many points, because it costs more than the cell of one.
  void find_hexagons(std::span<const uint32_t> docs) {
    constexpr int kMaxDegrees = 8192;
    hexagons_.clear();
    v1::TextRequest request;
    auto& points = *request.mutable_hexagons();
    points.set_resolution(spec_.grid().precision());
    auto call = [&] {
      const v1::TextResponse response = text_library::call(request);
      hexagons_.insert(hexagons_.end(), response.hexagons().begin(), response.hexagons().end());
      points.clear_degrees();
      context_.deadline->expired();
    };
    each_value_or(column_, docs, source_.missing(), [&](size_t, int64_t value) {
      if (!is_in_box(value)) return;
      const GeoPoint point = decode_point(value);
      points.add_degrees(point.latitude);
      points.add_degrees(point.longitude);
      if (points.degrees_size() == kMaxDegrees) call();
    });
    if (points.degrees_size() > 0) call();
  }

  void add_shape(std::string_view value) {
    shape_.decode(value);
    const v1::GeoGrid& grid = spec_.grid();
    auto is_in_bounds = [&](const Extent& cell) {
      const auto& box = grid.bounds();
      const bool from_left = cell.east >= box.left(), to_right = cell.west <= box.right();
      return !grid.has_bounds() || (cell.north >= box.bottom() && cell.south <= box.top() &&
                                    (box.left() <= box.right() ? from_left && to_right : from_left || to_right));
    };
    grid_.for_each_cell(
        [&](const Extent& area) {
          return is_in_bounds(area) &&
                 intersects(shape_,
                            Region({ShapePart::Kind::kBox, {{{area.west, area.south}, {area.east, area.north}}}}));
        },
        [&](int64_t cell) {
          if (cells_.size() == cells_.capacity()) {
            reserve_memory(context_, (cells_.size() + 1) * sizeof(cell));
            context_.deadline->expired();
          }
          cells_.push_back(cell);
        });
  }

  // Counts a document once in each of its cells.
  void add_document(uint32_t doc, uint32_t owner) {
    if (cells_.size() > 1) {
      std::sort(cells_.begin(), cells_.end());
      cells_.erase(std::unique(cells_.begin(), cells_.end()), cells_.end());
    }
    for (int64_t cell : cells_) {
      uint32_t bucket = buckets_.find_or_add(owner, cell);
      ++buckets_.counts[bucket];
      if (sub_aggregators_.empty()) continue;
      matched_.push_back(doc);
      matched_buckets_.push_back(bucket);
    }
    cells_.clear();
  }

  const AggregationContext& context_;
  v1::TermsAggregation spec_;
  ValuesSource source_;
  GeoCells grid_;
  std::optional<GeoBox> box_;
  BucketOrds buckets_;
  SubAggregators sub_aggregators_;
  const Column* column_ = nullptr;
  StoredShape shape_;
  std::vector<int64_t> cells_;     // of the current document
  std::vector<int64_t> hexagons_;  // of the points of the current batch that are in the box
  std::vector<uint32_t> matched_, matched_buckets_;
};

}  // namespace

std::unique_ptr<Aggregator> make_geo_grid(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<GeoGridAggregator>(aggregation, context);
}

}  // namespace diagon
