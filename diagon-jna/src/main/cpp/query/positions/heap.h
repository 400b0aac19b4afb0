#pragma once

#include <cstddef>
#include <utility>

#include "query/positions/small_array.h"

namespace diagon {

// A binary heap with the least element on top. Equal elements leave it in the same order as in Lucene's priority queue,
// on which some frequencies of spans depend.
template <typename T, typename Less>
class PositionHeap {
 public:
  PositionHeap(size_t capacity, Less less) : items_(capacity), less_(std::move(less)) {}

  T& top() noexcept { return items_[0]; }
  void push(T item) {
    size_t at = size_++;
    items_[at] = std::move(item);
    for (; at > 0 && less_(items_[at], items_[(at - 1) / 2]); at = (at - 1) / 2)
      std::swap(items_[at], items_[(at - 1) / 2]);
  }
  // Called after the top has changed.
  void update_top() {
    for (size_t at = 0;;) {
      size_t child = 2 * at + 1;
      if (child + 1 < size_ && less_(items_[child + 1], items_[child])) ++child;
      if (child >= size_ || !less_(items_[child], items_[at])) return;
      std::swap(items_[at], items_[child]);
      at = child;
    }
  }

 private:
  SmallArray<T> items_;
  size_t size_ = 0;
  Less less_;
};

}  // namespace diagon
