#pragma once

#include <bit>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "columns/code_kernels.h"

namespace diagon {

// Intervals of integers, all `step` (> 0) long. Interval n starts at n * step + offset.
class FixedIntervals {
 public:
  FixedIntervals(int64_t step, int64_t offset) : step_(step), offset_(offset) {}

  int64_t number_of(int64_t value) const noexcept {
    int64_t shifted = value - offset_, number = shifted / step_;
    return shifted % step_ < 0 ? number - 1 : number;
  }
  int64_t begin_of(int64_t number) const noexcept { return number * step_ + offset_; }
  int64_t step() const noexcept { return step_; }

 private:
  int64_t step_;
  int64_t offset_;
};

// The same for doubles.
struct RealIntervals {
  double step, offset;

  // Whether the number of the interval fits into 64 bits.
  bool has_number(double value) const noexcept { return std::abs((value - offset) / step) < 9e18; }
  int64_t number_of(double value) const noexcept {
    const double steps = (value - offset) / step;
    const auto whole = static_cast<int64_t>(steps);
    return whole - (steps < static_cast<double>(whole) ? 1 : 0);
  }
};

// Divides by a constant that is known at run time, by multiplication with its reciprocal (Granlund and Montgomery,
// 1994).
class Divisor {
 public:
  // max_dividend: the greatest number that is divided.
  Divisor(uint64_t divisor, uint64_t max_dividend)
      : shift_(static_cast<uint32_t>(std::countr_zero(divisor))), divisor_(divisor >> shift_) {
    // 0 for the divisor 1, so that its reciprocal has 32 bits too.
    auto bits = static_cast<uint32_t>(std::bit_width(divisor_ - 1));
    narrow_ = max_dividend >> shift_ < uint64_t{1} << 31 && divisor_ < uint64_t{1} << 31;
    // Rounded up, with 31 bits for the dividend and those of the divisor: the quotient is exact.
    if (narrow_) reciprocal_ = ((uint64_t{1} << (31 + bits)) + divisor_ - 1) / divisor_;
    after_ = 31 + bits;
    if (!narrow_)
      reciprocal_ =
          divisor_ == 1 ? UINT64_MAX : static_cast<uint64_t>((static_cast<unsigned __int128>(1) << 64) / divisor_);
  }

  bool narrow() const noexcept { return narrow_; }
  // Only if narrow(): the product fits into 64 bits.
  uint64_t divide_narrow(uint64_t x) const noexcept { return (x >> shift_) * reciprocal_ >> after_; }
  // The same division for the SIMD kernels: (x + add) / divisor.
  Division narrow_division(uint64_t add) const noexcept {
    return {add, shift_, static_cast<uint32_t>(reciprocal_), after_};
  }
  uint64_t divide_wide(uint64_t x) const noexcept {
    x >>= shift_;
    // The reciprocal is rounded down, so the quotient may be too low by 1.
    auto quotient = static_cast<uint64_t>(static_cast<unsigned __int128>(x) * reciprocal_ >> 64);
    return quotient + (x - quotient * divisor_ >= divisor_ ? 1 : 0);
  }

 private:
  uint32_t shift_;
  uint64_t divisor_;
  uint32_t after_ = 0;
  bool narrow_ = false;
  uint64_t reciprocal_ = 0;
};

// Intervals of different lengths, such as months, numbered from 0 on. Each ends where the next one starts. A table of
// equally long slots finds the interval of a value. A slot is no longer than the shortest interval, so that at most one
// interval starts in it.
class CalendarIntervals {
 public:
  // starts: ascending. max: the greatest value, not below the last start. Empty if the table would not fit into the
  // processor's cache.
  static std::optional<CalendarIntervals> of(std::vector<int64_t> starts, int64_t max) {
    uint64_t spread = static_cast<uint64_t>(max) - static_cast<uint64_t>(starts.front());
    uint64_t shortest = spread + 1;
    for (size_t i = 1; i < starts.size(); ++i)
      shortest = std::min(shortest, static_cast<uint64_t>(starts[i]) - static_cast<uint64_t>(starts[i - 1]));
    auto shift = static_cast<uint32_t>(std::bit_width(shortest) - 1);
    if (spread >> shift >= kMaxSlots) return std::nullopt;
    return CalendarIntervals(std::move(starts), spread, shift);
  }

  size_t size() const noexcept { return starts_.size(); }
  int64_t start(size_t number) const noexcept { return starts_[number]; }
  // distance: from the first start to the value.
  uint32_t number_of(uint64_t distance) const noexcept {
    const Slot& slot = slots_[distance >> shift_];
    return slot.first + (distance >= slot.next_start ? 1 : 0);
  }

 private:
  static constexpr uint64_t kMaxSlots = 1 << 13;

  struct Slot {
    uint64_t next_start;  // as a distance from the first start
    uint32_t first;       // the interval that contains the start of the slot
  };

  CalendarIntervals(std::vector<int64_t> starts, uint64_t spread, uint32_t shift)
      : starts_(std::move(starts)), shift_(shift) {
    auto distance = [this](size_t i) {
      return i < starts_.size() ? static_cast<uint64_t>(starts_[i]) - static_cast<uint64_t>(starts_[0]) : UINT64_MAX;
    };
    uint32_t number = 0;
    for (uint64_t slot = 0; slot <= spread >> shift; ++slot) {
      while (distance(number + size_t{1}) <= slot << shift) ++number;
      slots_.push_back({distance(number + size_t{1}), number});
    }
  }

  std::vector<int64_t> starts_;
  uint32_t shift_;
  std::vector<Slot> slots_;
};

}  // namespace diagon
