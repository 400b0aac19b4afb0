#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "columns/sorted_values.h"

namespace diagon {

// How the values within some bounds relate to a query. kPartly is always a valid answer.
enum class Overlap : uint8_t { kNone, kPartly, kAll };

// The place of an encoded point on the Z-order curve.
uint64_t to_z_order(int64_t point) noexcept;

// Leads from the numbers or points of a column to their documents. It has all values in ascending order, each with its
// document. Points ascend along the Z-order curve, where the points with the same first bits fill a box.
//
// So the order is a k-d tree whose nodes take no space. Thread-safe. With a forged file, results are wrong but bounded.
class ValueIndex {
 public:
  enum class Order : uint8_t { kNumbers, kPoints };
  // The places [begin, end), and bounds for their values. Those of points are the south-west and north-east corners.
  struct Cell {
    uint64_t begin, end;
    int64_t low, high;

    uint64_t size() const noexcept { return end - begin; }
    bool is_leaf() const noexcept { return size() <= kLeafSize || low == high; }
  };
  // Cells that have all values of a query.
  struct Cover {
    std::vector<Cell> inside, crossing;
  };
  // Splitting a smaller cell costs more than testing its values.
  static constexpr uint64_t kLeafSize = 32;

  // The keys of numbers are their codes, which count from `base`. There is at least one.
  ValueIndex(Order its_order, const PackedLongs& its_keys, const PackedLongs& its_docs, int64_t base)
      : order(its_order), keys(its_keys), docs(its_docs), base_(base) {}

  Cell root() const { return cell_of(0, docs.size()); }
  // The cell is no leaf.
  std::array<Cell, 2> split(const Cell& cell) const;
  // A cell with all points between two corners; nothing if there is none.
  std::optional<Cell> cell_around(int64_t south_west, int64_t north_east) const;
  // Splits the crossing cells of a query until they are leaves, or more than `max_crossing`.
  void refine(Cover& found, const std::function<Overlap(const Cell&)>& overlap, size_t max_crossing = SIZE_MAX) const;
  int64_t value_of(uint64_t key) const noexcept;

  const Order order;
  const SortedValues keys;
  const PackedLongs docs;

 private:
  Cell cell_of(uint64_t begin, uint64_t end) const;

  const int64_t base_;
};

}  // namespace diagon
