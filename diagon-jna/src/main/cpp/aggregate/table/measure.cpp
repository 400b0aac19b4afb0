#include "aggregate/table/measure.h"

#include <functional>

#include "base/also_avx2.h"
#include "columns/compensated_sum.h"

namespace diagon {
namespace {

// A measure with a state of fixed size, which has the operator +=.
template <typename State>
class FixedMeasure : public Measure {
 public:
  explicit FixedMeasure(const AggregationContext& context) : context_(context) {}

  void resize(uint32_t groups) final {
    if (groups > 0) make_room(states_, groups - 1, context_);
  }
  void merge(Measure& other, std::span<const uint32_t> groups) final {
    for (size_t i = 0; i < groups.size(); ++i) states_[groups[i]] += static_cast<FixedMeasure&>(other).states_[i];
  }
  uint64_t bytes() const noexcept final { return states_.size() * sizeof(State); }

 protected:
  template <typename F>
  TableColumn column(std::span<const uint32_t> groups, F&& of) const {
    TableColumn out;
    out.values.resize(groups.size());
    for (size_t i = 0; i < groups.size(); ++i) out.values[i] = static_cast<int64_t>(of(states_[groups[i]]));
    return out;
  }

  const AggregationContext& context_;
  std::vector<State> states_;
};

class CountMeasure final : public FixedMeasure<int64_t> {
 public:
  using FixedMeasure::FixedMeasure;

  void add(const uint32_t* groups, const int64_t*, size_t count) override {
    if (groups == nullptr) states_[0] += static_cast<int64_t>(count);
    if (groups != nullptr)
      each_interleaved(count, [groups, counts = states_.data()](size_t i) { ++counts[groups[i]]; });
  }
  std::span<int64_t> counts() override { return states_; }
  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    writer.write(column(groups, std::identity()), nullptr, table);
  }
};

// The sum is carry * 2^64 + low.
struct LongSum {
  int64_t count = 0, low = 0, carry = 0;

  void operator+=(const LongSum& other) noexcept {
    count += other.count;
    carry += other.carry;
    if (__builtin_add_overflow(low, other.low, &low)) [[unlikely]]
      carry += other.low < 0 ? -1 : 1;
  }
};

DIAGON_ALSO_AVX2 int64_t sum_of_longs(const int64_t* values, size_t count) noexcept {
  uint64_t sum = 0;
  for (size_t i = 0; i < count; ++i) sum += static_cast<uint64_t>(values[i]);
  return static_cast<int64_t>(sum);
}

class LongSumMeasure final : public FixedMeasure<LongSum> {
 public:
  LongSumMeasure(const StepBounds& bounds, const AggregationContext& context)
      : FixedMeasure(context),
        batch_fits_(bounds.min > INT64_MIN / kProgramRows && bounds.max < INT64_MAX / kProgramRows) {}

  void add(const uint32_t* groups, const int64_t* values, size_t count) override {
    if (groups != nullptr) {
      for (size_t i = 0; i < count; ++i) states_[groups[i]] += {1, values[i], 0};
      return;
    }
    __int128 sum = batch_fits_ ? sum_of_longs(values, count) : 0;
    for (size_t i = 0; !batch_fits_ && i < count; ++i) sum += values[i];
    const auto low = static_cast<int64_t>(sum);
    states_[0] += {static_cast<int64_t>(count), low, static_cast<int64_t>((sum - low) >> 64)};
  }
  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    for (auto part : {&LongSum::count, &LongSum::low, &LongSum::carry})
      writer.write(column(groups, std::mem_fn(part)), nullptr, table);
  }

 private:
  const bool batch_fits_;  // its sum into 64 bits
};

struct DoubleSum {
  int64_t count = 0;
  CompensatedSum sum;

  void operator+=(const DoubleSum& other) noexcept {
    count += other.count;
    sum.add(other.sum.value);
  }
};

class DoubleSumMeasure final : public FixedMeasure<DoubleSum> {
 public:
  using FixedMeasure::FixedMeasure;

  void add(const uint32_t* groups, const int64_t* values, size_t count) override {
    std::array<DoubleSum, 8> lanes;  // one sum would wait for each addition
    for (size_t i = 0; i < count; ++i)
      (groups == nullptr ? lanes[i % lanes.size()] : states_[groups[i]]) += {1, {from_sortable(values[i])}};
    for (size_t i = 0; groups == nullptr && i < lanes.size(); ++i) states_[0] += lanes[i];
  }
  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    writer.write(column(groups, std::mem_fn(&DoubleSum::count)), nullptr, table);
    writer.write(column(groups, [](const DoubleSum& each) { return step_value(each.sum.value); }), nullptr, table);
  }
};

// It has no value while min is above max.
struct Extremes {
  int64_t min = INT64_MAX, max = INT64_MIN;

  // The branches are rarely taken, so successive rows of a group do not wait for a store.
  void operator+=(const Extremes& other) noexcept {
    if (other.min < min) min = other.min;
    if (other.max > max) max = other.max;
  }
};

class ExtremeMeasure final : public FixedMeasure<Extremes> {
 public:
  ExtremeMeasure(const ShardValues& operand, bool is_max, const AggregationContext& context)
      : FixedMeasure(context), operand_(operand), is_max_(is_max) {}

  void add(const uint32_t* groups, const int64_t* values, size_t count) override {
    for (size_t i = 0; i < count; ++i) states_[owner_at(groups, i)] += {values[i], values[i]};
  }
  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    TableColumn out;
    for (uint32_t group : groups) {
      const auto [min, max] = states_[group];
      min > max ? out.add_null() : out.add(is_max_ ? max : min);
    }
    writer.write(std::move(out), operand_.terms(), table);
  }

 private:
  const ShardValues& operand_;
  const bool is_max_;
};

}  // namespace

std::unique_ptr<Measure> make_count(const AggregationContext& context) {
  return std::make_unique<CountMeasure>(context);
}

std::unique_ptr<Measure> make_sum(const ShardValues& operand, bool of_doubles, const AggregationContext& context) {
  if (of_doubles) return std::make_unique<DoubleSumMeasure>(context);
  return std::make_unique<LongSumMeasure>(operand.bounds, context);
}

std::unique_ptr<Measure> make_extreme(const ShardValues& operand, bool is_max, const AggregationContext& context) {
  return std::make_unique<ExtremeMeasure>(operand, is_max, context);
}

}  // namespace diagon
