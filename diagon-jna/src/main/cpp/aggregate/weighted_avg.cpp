#include <cmath>
#include <limits>

#include "aggregate/aggregator.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "columns/compensated_sum.h"

namespace diagon {
namespace {

class WeightedAverageAggregator final : public Aggregator {
 public:
  WeightedAverageAggregator(const v1::WeightedAverageAggregation& aggregation, const AggregationContext& context)
      : context_(context),
        values_(aggregation.value(), context, "weighted_avg", Accepts::kNumbers),
        weights_(aggregation.weight(), context, "weighted_avg", Accepts::kNumbers) {}

  void begin_segment(size_t segment) override {
    value_column_ = values_.column(segment);
    weight_column_ = weights_.column(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    weight_of_.assign(docs.size(), kNoValue);
    auto set_weight = [&](size_t i, int64_t weight) {
      if (!std::isnan(weight_of_[i])) {
        throw Error(ErrorCode::kIllegalArgument,
                    "Encountered more than one weight for a single document. Use a script to combine multiple "
                    "weights-per-doc into a single value.");
      }
      weight_of_[i] = weights_.to_double(weight);
    };
    each_value_or(weight_column_, docs, weights_.missing(), set_weight);
    auto add = [&](size_t i, int64_t value) {
      if (std::isnan(weight_of_[i])) return;
      make_room(sums_, owner_at(owners, i), context_);
      Sums& sums = sums_[owner_at(owners, i)];
      ++sums.count;
      sums.values.add(values_.to_double(value) * weight_of_[i]);
      sums.weights.add(weight_of_[i]);
    };
    each_value_or(value_column_, docs, values_.missing(), add);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (values_.format()) *out.mutable_format() = *values_.format();
    Sums sums = owner < sums_.size() ? sums_[owner] : Sums{};
    out.mutable_stats()->set_count(sums.count);
    out.mutable_stats()->set_sum(sums.values.value);
    out.mutable_stats()->set_weight(sums.weights.value);
  }

  double metric(uint32_t owner, std::string_view) override {
    Sums sums = owner < sums_.size() ? sums_[owner] : Sums{};
    return sums.values.value / sums.weights.value;
  }

 private:
  struct Sums {
    uint64_t count = 0;
    CompensatedSum values, weights;
  };

  const AggregationContext& context_;
  ValuesSource values_, weights_;
  const Column* value_column_ = nullptr;
  const Column* weight_column_ = nullptr;
  std::vector<double> weight_of_;  // by position in the batch; NaN: the document has none
  std::vector<Sums> sums_;         // by owner
};

}  // namespace

std::unique_ptr<Aggregator> make_weighted_avg(const v1::WeightedAverageAggregation& aggregation,
                                              const AggregationContext& context) {
  return std::make_unique<WeightedAverageAggregator>(aggregation, context);
}

}  // namespace diagon
