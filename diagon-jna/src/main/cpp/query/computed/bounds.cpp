#include <algorithm>
#include <functional>

#include "query/computed/operations.h"

namespace diagon {
namespace {

// For an operation whose extremes are at the extremes of its operands. Possible overflows give the widest bounds.
template <typename F>
StepBounds of_corners(const StepBounds& a, const StepBounds& b, F&& f) {
  const auto [min, max] = std::minmax<__int128>({f(a.min, b.min), f(a.min, b.max), f(a.max, b.min), f(a.max, b.max)});
  const bool may_be_null = a.may_be_null || b.may_be_null;
  if (min < INT64_MIN || max > INT64_MAX) return {INT64_MIN, INT64_MAX, may_be_null};
  return {static_cast<int64_t>(min), static_cast<int64_t>(max), may_be_null};
}

StepBounds of_arithmetic(v1::Step::Op op, const StepBounds& a, const StepBounds& b) {
  using Wide = __int128;
  if (op == v1::Step::ADD) return of_corners(a, b, std::plus<Wide>());
  if (op == v1::Step::SUBTRACT) return of_corners(a, b, std::minus<Wide>());
  if (op == v1::Step::MULTIPLY) return of_corners(a, b, std::multiplies<Wide>());
  if (b.min <= 0) return {};
  auto floor_divide = [](int64_t x, int64_t y) { return x / y - (x % y < 0); };
  if (op == v1::Step::DIVIDE) return of_corners(a, b, std::divides<int64_t>());
  if (op == v1::Step::FLOOR_DIVIDE) return of_corners(a, b, floor_divide);
  const bool may_be_null = a.may_be_null || b.may_be_null;
  if (b.min == b.max && a.min >= 0 && a.min / b.min == a.max / b.min)
    return {a.min % b.min, a.max % b.min, may_be_null};
  return {op == v1::Step::MODULO && a.min < 0 ? 1 - b.max : 0, b.max - 1, may_be_null};
}

}  // namespace

StepBounds bounds_of_operation(const v1::Step& step, const StepBounds& a, const StepBounds& b, const StepBounds& c) {
  const bool may_be_null = a.may_be_null || b.may_be_null;
  switch (step.op()) {
    case v1::Step::LESS: return {a.max < b.min, a.min < b.max, may_be_null};
    case v1::Step::EQUAL: return {a.max <= b.min && b.max <= a.min, a.min <= b.max && b.min <= a.max, may_be_null};
    case v1::Step::AND: return {a.min > 0 && b.min > 0, a.max > 0 && b.max > 0, may_be_null};
    case v1::Step::NOT: return {a.max <= 0, a.min <= 0, may_be_null};
    case v1::Step::IS_NULL: return {0, may_be_null, false};
    case v1::Step::IF:
      if (a.max <= 0) return c;
      if (a.min > 0 && !a.may_be_null) return b;
      return {std::min(b.min, c.min), std::max(b.max, c.max), b.may_be_null || c.may_be_null};
    case v1::Step::FUNCTION: return {INT64_MIN, INT64_MAX, may_be_null};
    case v1::Step::TO_DOUBLE:
      return {step_value(static_cast<double>(a.min)), step_value(static_cast<double>(a.max)), may_be_null};
    case v1::Step::ADD:
    case v1::Step::SUBTRACT:
    case v1::Step::MULTIPLY:
    case v1::Step::DIVIDE:
    case v1::Step::MODULO:
    case v1::Step::FLOOR_DIVIDE:
    case v1::Step::FLOOR_MODULO: return step.type() == v1::Step::LONG ? of_arithmetic(step.op(), a, b) : StepBounds{};
    default: return {};
  }
}

}  // namespace diagon
