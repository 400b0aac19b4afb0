#pragma once

#include <array>
#include <cstddef>
#include <memory>

namespace diagon {

// An array of zeros with one element for each input of an operator. Each document needs some, so short ones allocate
// nothing.
template <typename T>
class SmallArray {
 public:
  explicit SmallArray(size_t size)
      : many_(size > kFew ? std::make_unique<T[]>(size) : nullptr), items_(size > kFew ? many_.get() : few_.data()) {}
  SmallArray(const SmallArray&) = delete;

  T& operator[](size_t i) noexcept { return items_[i]; }

 private:
  static constexpr size_t kFew = 4;

  std::array<T, kFew> few_{};
  std::unique_ptr<T[]> many_;
  T* items_;
};

}  // namespace diagon
