#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>

#include "aggregate/aggregator.h"
#include "aggregate/values_source.h"
#include "base/cancellation.h"

namespace diagon {
namespace {

// Moments of one field: sums of the differences from the mean, to the powers 2 to 4 (Pébay, "Formulas for Robust,
// One-Pass Parallel Computation of Covariances and Arbitrary-Order Statistical Moments", 2008).
struct Moments {
  double sum = 0, mean = 0, second = 0, third = 0, fourth = 0;

  // n: the number of values with this one.
  void add(double value, double n) noexcept {
    sum += value;
    if (n == 1) {
      mean = value;
      return;
    }
    double delta = value - mean;
    double step = delta / n;
    double squared = delta * step * (n - 1);
    mean += step;
    // The order matters: each moment needs the previous values of the lower ones.
    fourth += squared * (step * step) * (n * n - 3 * n + 3) + 6 * step * step * second - 4 * step * third;
    third += squared * step * (n - 2) - 3 * step * second;
    second += squared;
  }
};

class MatrixStatsAggregator final : public Aggregator {
 public:
  MatrixStatsAggregator(const v1::MatrixStatsAggregation& aggregation, const AggregationContext& context)
      : context_(context), mode_(aggregation.mode()) {
    for (const auto& source : aggregation.sources())
      sources_.emplace_back(source, context, "matrix_stats", Accepts::kNumbers);
    values_.resize(sources_.size());
    differences_.resize(sources_.size());
  }

  void begin_segment(size_t segment) override { segment_ = segment; }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    for (size_t field = 0; field < sources_.size(); ++field) read(field, docs);
    for (size_t i = 0; i < docs.size(); ++i) {
      bool complete = std::none_of(values_.begin(), values_.end(),
                                   [i](const std::vector<double>& values) { return std::isnan(values[i]); });
      if (complete) add(stats_of(owner_at(owners, i)), i);
    }
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::MatrixStatsPartial& partial = *out.mutable_matrix_stats();
    if (owner >= stats_.size() || !stats_[owner]) return;
    const Stats& stats = *stats_[owner];
    reserve_memory(context_, stats.fields.size() * sizeof(Moments) + stats.covariances.size() * sizeof(double));
    partial.set_count(stats.count);
    for (const Moments& field : stats.fields) {
      partial.add_sums(field.sum);
      partial.add_means(field.mean);
      partial.add_second(field.second);
      partial.add_third(field.third);
      partial.add_fourth(field.fourth);
    }
    partial.mutable_covariances()->Add(stats.covariances.begin(), stats.covariances.end());
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a matrix_stats aggregation"); }

 private:
  struct Stats {
    uint64_t count = 0;
    std::vector<Moments> fields;
    std::vector<double> covariances;  // upper triangle by rows, without the diagonal
  };

  // Reads one value of the field for each document, or NaN.
  void read(size_t field, std::span<const uint32_t> docs) {
    const ValuesSource& source = sources_[field];
    std::vector<double>& values = values_[field];
    values.assign(docs.size(), kNoValue);
    size_t current = SIZE_MAX;
    auto finish = [&] {
      if (current != SIZE_MAX) values[current] = combined();
    };
    each_value(
        source.column(segment_), docs,
        [&](size_t i, int64_t value) {
          if (i != current) {
            finish();
            current = i;
            of_document_.clear();
          }
          of_document_.push_back(source.to_double(value));
        },
        [&](size_t i) {
          if (source.missing()) values[i] = source.to_double(*source.missing());
        });
    finish();
  }

  // of_document_ is ascending.
  double combined() const {
    size_t size = of_document_.size();
    if (mode_ == "min") return of_document_.front();
    if (mode_ == "max") return of_document_.back();
    if (mode_ == "median") return (of_document_[(size - 1) / 2] + of_document_[size / 2]) / 2;
    double sum = 0;
    for (double value : of_document_) sum += value;
    return mode_ == "sum" ? sum : sum / static_cast<double>(size);
  }

  Stats& stats_of(uint32_t owner) {
    make_room(stats_, owner, context_);
    if (!stats_[owner]) {
      size_t fields = sources_.size(), pairs = fields * (fields - 1) / 2;
      reserve_memory(context_, sizeof(Stats) + fields * sizeof(Moments) + pairs * sizeof(double));
      stats_[owner] = std::make_unique<Stats>();
      stats_[owner]->fields.resize(fields);
      stats_[owner]->covariances.resize(pairs);
    }
    return *stats_[owner];
  }

  void add(Stats& stats, size_t i) {
    auto n = static_cast<double>(++stats.count);
    for (size_t field = 0; field < sources_.size(); ++field) {
      stats.fields[field].add(values_[field][i], n);
      // This is n times the difference from the new mean. The sum of products minus the product of sums would be
      // simpler, but it loses precision if the means are large.
      differences_[field] = values_[field][i] * n - stats.fields[field].sum;
    }
    if (stats.count == 1) return;
    CancellationScope::spend(stats.covariances.size());
    double* covariance = stats.covariances.data();
    for (size_t row = 0; row < sources_.size(); ++row) {
      for (size_t column = row + 1; column < sources_.size(); ++column)
        *covariance++ += 1 / (n * (n - 1)) * differences_[row] * differences_[column];
    }
  }

  const AggregationContext& context_;
  std::string mode_;
  std::vector<ValuesSource> sources_;
  size_t segment_ = 0;
  std::vector<std::vector<double>> values_;  // by field and position in the batch
  std::vector<double> of_document_, differences_;
  std::vector<std::unique_ptr<Stats>> stats_;  // by owner
};

}  // namespace

std::unique_ptr<Aggregator> make_matrix_stats(const v1::MatrixStatsAggregation& aggregation,
                                              const AggregationContext& context) {
  return std::make_unique<MatrixStatsAggregator>(aggregation, context);
}

}  // namespace diagon
