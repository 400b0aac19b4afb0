#include "columns/value_index.h"

#include <bit>

namespace diagon {
namespace {

// Flipping them makes both coordinates ascend as unsigned numbers.
constexpr uint64_t kCoordinateSigns = 0x80000000'80000000;

// Swapping these bits with those 16, 8, 4, 2 and 1 places above them interleaves the halves of a word.
constexpr std::array<uint64_t, 5> kInterleaveMasks{0x00000000FFFF0000, 0x0000FF000000FF00, 0x00F000F000F000F0,
                                                   0x0C0C0C0C0C0C0C0C, 0x2222222222222222};

uint64_t interleave_step(uint64_t bits, size_t step) noexcept {
  const uint64_t distance = 16u >> step, different = (bits ^ bits >> distance) & kInterleaveMasks[step];
  return bits ^ different ^ different << distance;
}

}  // namespace

uint64_t to_z_order(int64_t point) noexcept {
  uint64_t bits = static_cast<uint64_t>(point) ^ kCoordinateSigns;
  for (size_t step = 0; step < kInterleaveMasks.size(); ++step) bits = interleave_step(bits, step);
  return bits;
}

int64_t ValueIndex::value_of(uint64_t key) const noexcept {
  if (order == Order::kNumbers) return static_cast<int64_t>(static_cast<uint64_t>(base_) + key);
  for (size_t step = kInterleaveMasks.size(); step-- > 0;) key = interleave_step(key, step);
  return static_cast<int64_t>(key ^ kCoordinateSigns);
}

ValueIndex::Cell ValueIndex::cell_of(uint64_t begin, uint64_t end) const {
  const uint64_t first = keys.codes[begin], last = keys.codes[end - 1];
  const uint64_t varying = order == Order::kNumbers || first == last ? 0 : UINT64_MAX >> std::countl_zero(first ^ last);
  return {begin, end, value_of(first & ~varying), value_of(last | varying)};
}

std::array<ValueIndex::Cell, 2> ValueIndex::split(const Cell& cell) const {
  uint64_t middle = cell.begin + cell.size() / 2;
  if (order == Order::kPoints) {
    const uint64_t low = to_z_order(cell.low);
    middle = keys.codes.lower_bound(cell.begin + 1, cell.end - 1, low | std::bit_floor(low ^ to_z_order(cell.high)));
  }
  return {cell_of(cell.begin, middle), cell_of(middle, cell.end)};
}

std::optional<ValueIndex::Cell> ValueIndex::cell_around(int64_t south_west, int64_t north_east) const {
  // The curve ascends with each coordinate.
  const auto [begin, end] = keys.places_of(to_z_order(south_west), to_z_order(north_east));
  return begin < end ? std::optional(cell_of(begin, end)) : std::nullopt;
}

void ValueIndex::refine(Cover& found, const std::function<Overlap(const Cell&)>& overlap, size_t max_crossing) const {
  std::vector<Cell> open, level;
  auto add = [&](const Cell& cell) {
    const Overlap part = overlap(cell);
    if (part != Overlap::kNone)
      (part == Overlap::kAll ? found.inside : cell.is_leaf() ? found.crossing : open).push_back(cell);
  };
  std::ranges::for_each(std::exchange(found.crossing, {}), add);
  for (; !open.empty() && open.size() <= max_crossing; level.clear()) {
    level.swap(open);
    for (const Cell& cell : level) std::ranges::for_each(split(cell), add);
  }
  found.crossing.insert(found.crossing.end(), open.begin(), open.end());
}

}  // namespace diagon
