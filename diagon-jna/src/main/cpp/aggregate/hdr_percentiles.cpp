#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "aggregate/aggregator.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/values_source.h"
#include "base/error.h"

namespace diagon {
namespace {

// Counts values by the cells of an HDR histogram. All values of a cell have the same leading bits.
class HdrPercentilesAggregator final : public Aggregator {
 public:
  HdrPercentilesAggregator(const v1::PercentilesAggregation& aggregation, std::string_view name,
                           const AggregationContext& context)
      : context_(context),
        source_(aggregation.source(), context, name.data(), Accepts::kNumbers),
        ranks_(name == "percentile_ranks"),
        cells_(context) {
    // A power of two has at least 2 * 10^digits cells up to the next one but one.
    auto values = static_cast<uint64_t>(2 * std::pow(10, std::min(5U, aggregation.hdr_digits())));
    // A cell keeps the exponent and the leading bits of the 53-bit significand. So the relative error has the same
    // bound at every magnitude, and the range of the values need not be known.
    cell_bits_ = ~uint64_t{0} << (53 - std::bit_width(values - 1));
  }

  void begin_segment(size_t segment) override { column_ = source_.column(segment); }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    auto add = [&](size_t i, int64_t encoded) {
      double value = source_.to_double(encoded);
      if (value < 0) {
        throw Error(ErrorCode::kIllegalArgument,
                    "an hdr histogram cannot record the negative value [" + std::to_string(value) + "]");
      }
      uint64_t cell = std::bit_cast<uint64_t>(value + 0.0) & cell_bits_;  // adding 0 turns -0 into 0
      ++cells_.counts[cells_.find_or_add(owner_at(owners, i), static_cast<int64_t>(cell))];
    };
    each_value_or(column_, docs, source_.missing(), add);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::HdrHistogramPartial& partial = *out.mutable_hdr();
    auto cells = cells_.ords_of_owner(owner);
    reserve_memory(context_, cells.size() * 16);
    for (uint32_t cell : cells) {
      partial.add_values(std::bit_cast<double>(cells_.key(cell)));
      partial.add_counts(cells_.counts[cell]);
    }
  }

  double metric(uint32_t owner, std::string_view property) override {
    double number = 0;
    std::from_chars(property.data(), property.data() + property.size(), number);
    std::vector<std::pair<double, double>> counts;  // by value
    double total = 0;
    for (uint32_t cell : cells_.ords_of_owner(owner)) {
      counts.emplace_back(std::bit_cast<double>(cells_.key(cell)), static_cast<double>(cells_.counts[cell]));
      total += counts.back().second;
    }
    std::sort(counts.begin(), counts.end());
    double wanted = ranks_ ? 0 : std::max(1.0, std::ceil(number / 100 * total));
    double before = 0;
    for (auto [value, count] : counts) {
      if (ranks_ && value > number) break;
      before += count;
      if (!ranks_ && before >= wanted) return value;
    }
    return ranks_ && total > 0 ? before / total * 100 : std::numeric_limits<double>::quiet_NaN();
  }

 private:
  const AggregationContext& context_;
  ValuesSource source_;
  bool ranks_;
  uint64_t cell_bits_;  // the bits of a double that all values of a cell share
  const Column* column_ = nullptr;
  BucketOrds cells_;
};

}  // namespace

std::unique_ptr<Aggregator> make_hdr_percentiles(const v1::PercentilesAggregation& aggregation, const char* name,
                                                 const AggregationContext& context) {
  return std::make_unique<HdrPercentilesAggregator>(aggregation, name, context);
}

}  // namespace diagon
