#include "query/scorers/point_scorer.h"
#include "base/cancellation.h"

namespace diagon {
namespace {

// To compare a point with a box, to test it exactly, and to read it from a leaf of the index.
constexpr double kBoxWork = 2, kRegionWork = 40, kLeafPointWork = 15;

Overlap overlap_of(const PointRegion& region, const ValueIndex::Cell& cell) {
  if (!region.box.overlaps(cell.low, cell.high)) return Overlap::kNone;
  if (region.contains) {
    const GeoPoint low = decode_point(cell.low), high = decode_point(cell.high);
    if (cell.low != cell.high && !(region.is_uniform && region.is_uniform(low, high))) return Overlap::kPartly;
    if (!region.contains(low)) return Overlap::kNone;
  }
  return region.box.contains(cell.low, cell.high) ? Overlap::kAll : Overlap::kPartly;
}

class PointScorer final : public ColumnScorer {
 public:
  PointScorer(const Column& column, PointRegion region, ValueIndex::Cover cover, const Deadline* deadline,
              const Estimate& estimate)
      : ColumnScorer(column, estimate), region_(std::move(region)), cover_(std::move(cover)), deadline_(deadline) {}

 private:
  bool has(int64_t point) const {
    return region_.box.contains(point) && (!region_.contains || region_.contains(decode_point(point)));
  }
  void accept(std::span<const uint64_t> codes, uint8_t* flags) override {
    CancellationScope::check();
    for (uint64_t code : codes) *flags++ = has(column().value_of(code));
  }
  bool look_up(DocSet& docs) override {
    const ValueIndex& index = *column().point_index;
    // A polygon may have any number of edges. After a timeout, the search ends with the scan of its current slice.
    constexpr uint32_t kCellsPerCheck = 256;
    uint32_t cells = 0;
    bool has_expired = false;
    auto is_late = [&] {
      return has_expired |= ++cells % kCellsPerCheck == 0 && deadline_ != nullptr && deadline_->expired();
    };
    index.refine(cover_,
                 [&](const ValueIndex::Cell& cell) { return is_late() ? Overlap::kNone : overlap_of(region_, cell); });
    for (const ValueIndex::Cell& cell : cover_.inside) add_docs(index, cell.begin, cell.end, docs);
    PackedLongs::Cursor keys(index.keys.codes), owners(index.docs);
    for (const ValueIndex::Cell& cell : cover_.crossing) {
      if (is_late()) break;
      for (uint64_t at = cell.begin; at < cell.end; ++at) {
        if (has(index.value_of(keys[at]))) docs.add(static_cast<uint32_t>(owners[at]));
      }
    }
    return !has_expired;
  }

  const PointRegion region_;
  ValueIndex::Cover cover_;  // look_up continues that of the estimate
  const Deadline* deadline_;
};

}  // namespace

std::unique_ptr<ColumnScorer> point_scorer(const Column& column, PointRegion region, const Deadline* deadline) {
  constexpr size_t kProbedCells = 4;
  if (region.box.empty()) return nullptr;
  ColumnScorer::Estimate estimate{0};
  ValueIndex::Cover cover;
  if (column.point_index) {
    const auto [south_west, north_east] = region.box.corners();
    if (const auto cell = column.point_index->cell_around(south_west, north_east)) cover.crossing = {*cell};
    column.point_index->refine(cover, std::bind_front(overlap_of, std::cref(region)), kProbedCells);
    double tested = 0;
    for (const ValueIndex::Cell& cell : cover.inside) estimate.matches += cell.size();
    for (const ValueIndex::Cell& cell : cover.crossing) {
      estimate.matches += (cell.size() + 1) / 2;
      // A border crosses about the square root of the leaves.
      const auto size = static_cast<double>(cell.size());
      tested += region.contains && !region.is_uniform ? size : std::sqrt(size * ValueIndex::kLeafSize);
    }
    estimate.look_up = static_cast<double>(estimate.matches) * kIndexedDocWork + tested * kLeafPointWork;
  } else {
    estimate.matches =
        count_in_range(column, region.box.lowest(), region.box.highest()).value_or(column.docs_with_value);
  }
  if (estimate.matches == 0) return nullptr;
  const double share = static_cast<double>(estimate.matches) / static_cast<double>(column.value_count);
  estimate.accept = kBoxWork + (region.contains ? share * kRegionWork : 0);
  return std::make_unique<PointScorer>(column, std::move(region), std::move(cover), deadline, estimate);
}

}  // namespace diagon
