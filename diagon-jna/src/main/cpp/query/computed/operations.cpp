#include "query/computed/operations.h"

#include <cmath>
#include <functional>

#include "base/also_avx2.h"
#include "columns/column.h"
#include "values/number.h"

namespace diagon {
namespace {

// One operation on a batch. Its loops are inlined, so that they are also compiled for AVX2.
struct StepLoops {
  const StepValues &a, &b;
  const size_t rows;
  StepValues& out;

  template <typename F>
  [[gnu::always_inline]] bool integers(F f) const {
    for (size_t i = 0, end = rows; i < end; ++i) out.values[i] = static_cast<int64_t>(f(a.values[i], b.values[i]));
    return true;
  }
  // f(x, y, result) returns true after an overflow.
  template <typename F>
  bool checked(F f) const {
    bool overflows = false;
    for (size_t i = 0; i < rows; ++i) overflows |= f(a.values[i], b.values[i], &out.values[i]) && out.nulls[i] == 0;
    return !overflows;
  }
  template <typename F>
  [[gnu::always_inline]] bool doubles(F f) const {
    constexpr int64_t kInfinity = 0x7FF0000000000000;
    integers([f](int64_t x, int64_t y) { return step_value(f(from_sortable(x), from_sortable(y))); });
    StepValues& result = out;
    for (size_t i = 0, end = rows; i < end; ++i)
      result.nulls[i] |= (result.values[i] >= kInfinity) | (result.values[i] <= ~kInfinity);
    return true;
  }

  // Keeps infinities, NaN and -0.0.
  template <typename F>
  [[gnu::always_inline]] bool exact(F f) const {
    return integers([f](int64_t x, int64_t y) { return exact_step_value(f(from_sortable(x), from_sortable(y))); });
  }

  // Times mostly ascend, so the quotient of the row before spares most divisions.
  bool divide(bool floors, bool wants_rest) const {
    int64_t quotient = 0, divisor = 0, start = 0;  // while the divisor is positive, start is their product, and >= 0
    for (size_t i = 0; i < rows; ++i) {
      const int64_t x = a.values[i], y = b.values[i];
      if (y == divisor && x >= start && x - start < y) {
        out.values[i] = wants_rest ? x - start : quotient;
      } else if (y == 0 || out.nulls[i] != 0) {
        out.nulls[i] = 1;
      } else if (x == INT64_MIN && y == -1) {
        return false;
      } else {
        const bool rounds_down = floors && x % y != 0 && (x < 0) != (y < 0);
        out.values[i] = wants_rest ? x % y + (rounds_down ? y : 0) : x / y - rounds_down;
        if (x >= 0 && y > 0) quotient = x / y, divisor = y, start = quotient * y;
      }
    }
    return true;
  }
};

DIAGON_ALSO_AVX2 bool apply_to_doubles(v1::Step::Op op, StepLoops each) noexcept {
  switch (op) {
    case v1::Step::ADD: return each.doubles(std::plus());
    case v1::Step::SUBTRACT: return each.doubles(std::minus());
    case v1::Step::MULTIPLY: return each.doubles(std::multiplies());
    case v1::Step::DIVIDE: return each.doubles(std::divides());
    case v1::Step::MODULO: return each.doubles([](double x, double y) { return std::fmod(x, y); });
    case v1::Step::FLOOR: return each.doubles([](double x, double) { return std::floor(x); });
    case v1::Step::ROUND: return each.doubles([](double x, double) { return std::round(x); });
    case v1::Step::SQRT: return each.doubles([](double x, double) { return std::sqrt(x); });
    case v1::Step::TO_DOUBLE:
      return each.integers([](int64_t x, int64_t) { return step_value(static_cast<double>(x)); });
    case v1::Step::FROM_FLOAT: return each.doubles([](double x, double) { return shortest_float(x); });
    case v1::Step::TO_FLOAT:
      return each.checked([](int64_t x, int64_t, int64_t* result) {
        const auto rounded = static_cast<float>(from_sortable(x));
        *result = step_value(rounded);
        return !std::isfinite(rounded);
      });
    default: return false;
  }
}

// As in Java, halves round up, and the minimum with a NaN is NaN.
DIAGON_ALSO_AVX2 bool apply_function(v1::Expression::Op function, StepLoops each) noexcept {
  using Op = v1::Expression;
  switch (function) {
    case Op::ADD: return each.exact([](double x, double y) { return x + y; });
    case Op::SUB: return each.exact([](double x, double y) { return x - y; });
    case Op::MUL: return each.exact([](double x, double y) { return x * y; });
    case Op::DIV: return each.exact([](double x, double y) { return x / y; });
    case Op::MOD: return each.exact([](double x, double y) { return std::fmod(x, y); });
    case Op::POW: return each.exact([](double x, double y) { return std::pow(x, y); });
    case Op::LT: return each.exact([](double x, double y) { return x < y ? 1.0 : 0.0; });
    case Op::LE: return each.exact([](double x, double y) { return x <= y ? 1.0 : 0.0; });
    case Op::GT: return each.exact([](double x, double y) { return x > y ? 1.0 : 0.0; });
    case Op::GE: return each.exact([](double x, double y) { return x >= y ? 1.0 : 0.0; });
    case Op::EQ: return each.exact([](double x, double y) { return x == y ? 1.0 : 0.0; });
    case Op::NE: return each.exact([](double x, double y) { return x != y ? 1.0 : 0.0; });
    case Op::MIN_OF: return each.exact([](double x, double y) { return std::isnan(x) || x < y ? x : y; });
    case Op::MAX_OF: return each.exact([](double x, double y) { return std::isnan(x) || x > y ? x : y; });
    case Op::NOT: return each.exact([](double x, double) { return std::abs(x) > 0 ? 0.0 : 1.0; });
    case Op::NEG: return each.exact([](double x, double) { return -x; });
    case Op::ROUND: return each.exact([](double x, double) { return std::floor(x + 0.5); });
    case Op::EXP_OF: return each.exact([](double x, double) { return std::exp(x); });
    case Op::ABS: return each.exact([](double x, double) { return std::abs(x); });
    case Op::SQRT: return each.exact([](double x, double) { return std::sqrt(x); });
    case Op::FLOOR: return each.exact([](double x, double) { return std::floor(x); });
    case Op::CEIL: return each.exact([](double x, double) { return std::ceil(x); });
    case Op::LOG: return each.exact([](double x, double) { return std::log(x); });
    case Op::LOG10: return each.exact([](double x, double) { return std::log10(x); });
    case Op::SIN: return each.exact([](double x, double) { return std::sin(x); });
    case Op::COS: return each.exact([](double x, double) { return std::cos(x); });
    case Op::TAN: return each.exact([](double x, double) { return std::tan(x); });
    default: return false;
  }
}

DIAGON_ALSO_AVX2 bool apply_to_longs(v1::Step::Op op, bool may_overflow, StepLoops each) noexcept {
  switch (op) {
    case v1::Step::ADD:
      if (!may_overflow) return each.integers(std::plus<uint64_t>());
      return each.checked([](int64_t x, int64_t y, int64_t* result) { return __builtin_add_overflow(x, y, result); });
    case v1::Step::SUBTRACT:
      if (!may_overflow) return each.integers(std::minus<uint64_t>());
      return each.checked([](int64_t x, int64_t y, int64_t* result) { return __builtin_sub_overflow(x, y, result); });
    case v1::Step::MULTIPLY:
      return each.checked([](int64_t x, int64_t y, int64_t* result) { return __builtin_mul_overflow(x, y, result); });
    case v1::Step::DIVIDE: return each.divide(false, false);
    case v1::Step::MODULO: return each.divide(false, true);
    case v1::Step::FLOOR_DIVIDE: return each.divide(true, false);
    case v1::Step::FLOOR_MODULO: return each.divide(true, true);
    case v1::Step::LESS: return each.integers(std::less());
    case v1::Step::EQUAL: return each.integers(std::equal_to());
    case v1::Step::AND: return each.integers([](int64_t x, int64_t y) { return (x > 0) & (y > 0); });
    case v1::Step::NOT: return each.integers([](int64_t x, int64_t) { return x <= 0; });
    case v1::Step::TO_LONG:
      return each.checked([](int64_t x, int64_t, int64_t* result) {
        const bool fits = std::abs(from_sortable(x)) < 0x1p63;
        *result = fits ? static_cast<int64_t>(from_sortable(x)) : 0;
        return !fits;
      });
    default: return false;
  }
}

DIAGON_ALSO_AVX2 void choose_values(const StepValues& condition, const StepValues& then, const StepValues& otherwise,
                                    size_t rows, StepValues& __restrict out) noexcept {
  for (size_t i = 0; i < rows; ++i) {
    const int64_t holds = -static_cast<int64_t>(condition.is_true(i));
    out.values[i] = (then.values[i] & holds) | (otherwise.values[i] & ~holds);
    out.nulls[i] = static_cast<uint8_t>((then.nulls[i] & holds) | (otherwise.nulls[i] & ~holds));
  }
}

}  // namespace

int operand_count(v1::Step::Op op) noexcept { return v1::Step::Op_IsValid(op) ? op / 20 : -1; }

bool apply_operation(const v1::Step& step, const StepBounds& bounds, const StepValues& a, const StepValues& b,
                     const StepValues& c, size_t rows, StepValues& out) noexcept {
  if (step.op() == v1::Step::IF) {
    choose_values(a, b, c, rows, out);
    return true;
  }
  if (step.op() == v1::Step::IS_NULL) {
    std::copy_n(a.nulls.begin(), rows, out.values.begin());
    return true;
  }
  if (bounds.may_be_null && step.op() == v1::Step::AND) {  // one false operand decides
    for (size_t i = 0; i < rows; ++i)
      out.nulls[i] = (a.nulls[i] | b.nulls[i]) & (a.nulls[i] | (a.values[i] > 0)) & (b.nulls[i] | (b.values[i] > 0));
  } else if (bounds.may_be_null) {
    for (size_t i = 0; i < rows; ++i) out.nulls[i] = a.nulls[i] | b.nulls[i];
  }
  const StepLoops each{a, b, rows, out};
  if (step.op() == v1::Step::FUNCTION) return apply_function(step.function(), each);
  return step.type() == v1::Step::DOUBLE ? apply_to_doubles(step.op(), each)
                                         : apply_to_longs(step.op(), bounds.span() == UINT64_MAX, each);
}

}  // namespace diagon
