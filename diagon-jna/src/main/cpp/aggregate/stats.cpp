#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "aggregate/streaming_aggregator.h"
#include "aggregate/values_source.h"
#include "base/also_avx2.h"
#include "base/error.h"
#include "columns/code_kernels.h"
#include "columns/compensated_sum.h"

namespace diagon {
namespace {

struct Stats {
  uint64_t count = 0;
  double min = std::numeric_limits<double>::infinity();
  double max = -std::numeric_limits<double>::infinity();
  CompensatedSum sum;

  // A script may return NaN, which sorts last. As in OpenSearch, both extremes are NaN from then on.
  void add_extremes(double least, double greatest) noexcept {
    if (least < min) min = least;
    if (greatest > max) max = greatest;
    if (std::isnan(greatest)) min = max = greatest;
  }
};

// The exact sum of `count` values, rounded once.
double sum_of(const CodeTotals& codes, const Column& column, uint64_t count) noexcept {
  __int128 above = (static_cast<__int128>(codes.high) << 32) + codes.low;
  __int128 base =
      column.kind == Column::Kind::kUnsigned ? static_cast<__int128>(static_cast<uint64_t>(column.base)) : column.base;
  return static_cast<double>(base * static_cast<__int128>(count) + above);
}

// Of the signed 32-bit values base + code.
DIAGON_ALSO_AVX2 uint64_t sum_of_squares(std::span<const uint32_t> codes, uint32_t base) noexcept {
  uint64_t sum = 0;
  for (uint32_t code : codes) {
    const int64_t value = static_cast<int32_t>(base + code);
    sum += static_cast<uint64_t>(value * value);
  }
  return sum;
}

class StatsAggregator final : public StreamingAggregator {
 public:
  StatsAggregator(const v1::ValueSource& source, const char* name, bool extended, double sigma,
                  const AggregationContext& context)
      : context_(context),
        source_(source, context, name, Accepts::kNumbers),
        name_(name),
        extended_(extended),
        sigma_(sigma) {}

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners == nullptr && (column_ == nullptr || !column_->multi_valued())) {
      add_all(docs);
      if (extended_) add_squares(docs);
      return;
    }
    if (owners != nullptr && !extended_ && column_ != nullptr && is_finite() && !column_->multi_valued() &&
        (column_->is_dense() || !source_.missing()))
      return column_->is_narrow() ? add_owned({docs, owners}, narrow_) : add_owned({docs, owners}, wide_);
    collect_each(column_, docs, owners);
  }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners == nullptr && results.is_dense() && is_double() && !extended_) {
      const auto values = results.values();
      return add_values(0, values.size(), std::ranges::min(values), std::ranges::max(values),
                        sum_of_doubles(values, 0));
    }
    collect_each(&results, docs, owners);
  }

  bool try_collect_window(const DocWindow& window) override {
    return extended_ ? try_add_small_integers(window) : try_collect_bucket(window, 0);
  }
  // Codes of doubles cannot be summed up.
  bool prefers_windows() const override { return !extended_ && !is_double(); }
  bool try_collect_bucket(const DocWindow& window, uint32_t owner) override {
    if (!prefers_windows() || (column_ != nullptr && column_->multi_valued())) return false;
    const uint32_t values = column_ == nullptr ? 0 : add_window(ValueWindow(*column_, window).docs(), owner);
    add_missing(window.count - values, owner);
    return true;
  }

  bool can_precompute_segment() const override { return !extended_; }
  void precompute_segment() override {
    if (column_ != nullptr) add_values(0, column_->value_count, column_->min, column_->max, column_->sum);
    add_missing(max_doc_ - (column_ == nullptr ? 0 : column_->docs_with_value));
  }

  bool can_merge() const override { return true; }
  void merge(Aggregator& aggregator, std::span<const uint32_t> owners) override {
    auto& other = static_cast<StatsAggregator&>(aggregator);
    merge_by_owner(stats_, other.stats_, owners, context_, [](Stats& a, const Stats& b) {
      a.count += b.count;
      a.add_extremes(b.min, b.max);
      a.sum.add(b.sum.value);
    });
    merge_by_owner(squares_, other.squares_, owners, context_,
                   [](CompensatedSum& a, const CompensatedSum& b) { a.add(b.value); });
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    Stats stats = owner < stats_.size() ? stats_[owner] : Stats{};
    v1::StatsPartial& partial = *out.mutable_stats();
    partial.set_count(stats.count);
    partial.set_min(stats.min);
    partial.set_max(stats.max);
    partial.set_sum(stats.sum.value);
    if (extended_ && owner < squares_.size()) partial.set_sum_of_squares(squares_[owner].value);
  }

  double metric(uint32_t owner, std::string_view property) override {
    Stats stats = owner < stats_.size() ? stats_[owner] : Stats{};
    auto count = static_cast<double>(stats.count);
    if (property.empty() || property == "value") property = name_;
    if (property == "count") return count;
    if (property == "min") return stats.min;
    if (property == "max") return stats.max;
    if (property == "sum") return stats.sum.value;
    if (property == "avg") return stats.count == 0 ? std::numeric_limits<double>::quiet_NaN() : stats.sum.value / count;
    if (extended_) {
      double squares = owner < squares_.size() ? squares_[owner].value : 0;
      double differences = std::max(0.0, squares - stats.sum.value * stats.sum.value / count);
      // The coordinator has checked the name. Its suffix chooses between the sample and the population.
      double variance = differences / (property.ends_with("_sampling") ? count - 1 : count);
      if (property == "sum_of_squares") return squares;
      if (property.starts_with("variance")) return variance;
      if (property.starts_with("std_deviation")) return std::sqrt(variance);
      if (property.starts_with("std_upper")) return stats.sum.value / count + sigma_ * std::sqrt(variance);
      if (property.starts_with("std_lower")) return stats.sum.value / count - sigma_ * std::sqrt(variance);
    }
    throw Error(ErrorCode::kIllegalArgument,
                "Unknown value key [" + std::string(property) + "] for single-value metric aggregation");
  }

 private:
  struct Totals {
    static constexpr uint64_t kOne = uint64_t{1} << 48;  // more than the sum of a batch
    uint64_t count_and_sum = 0;                          // count * kOne + sum, so that a value takes one store
    uint32_t min = UINT32_MAX, max = 0;
  };

  void collect_each(const auto* values, std::span<const uint32_t> docs, const uint32_t* owners) {
    auto add = [&](size_t i, int64_t encoded) {
      double value = source_.to_double(encoded);
      uint32_t owner = owner_at(owners, i);
      if (owner >= stats_.size()) grow(owner);
      Stats& stats = stats_[owner];
      ++stats.count;
      stats.sum.add(value);
      stats.add_extremes(value, value);
      if (extended_) squares_[owner].add(value * value);
    };
    each_value_or(values, docs, source_.missing(), add);
  }

  void add_values(uint32_t owner, uint64_t count, int64_t min, int64_t max, double sum) {
    if (count == 0) return;
    if (owner >= stats_.size()) grow(owner);
    Stats& stats = stats_[owner];
    stats.count += count;
    stats.add_extremes(source_.to_double(min), source_.to_double(max));
    stats.sum.add(sum);
  }
  void add_missing(uint64_t documents, uint32_t owner = 0) {
    if (!source_.missing() || documents == 0) return;
    int64_t value = *source_.missing();
    add_values(owner, documents, value, value, source_.to_double(value) * static_cast<double>(documents));
  }
  // Adds `count` values with the given codes and sum.
  void add_codes(const CodeTotals& codes, uint64_t count, double sum, uint32_t owner = 0) {
    add_values(owner, count, column_->value_of(codes.least), column_->value_of(codes.most), sum);
  }
  // All documents of the window have a value. Returns their number.
  uint32_t add_window(const DocWindow& window, uint32_t owner) {
    const CodeTotals codes =
        column_->is_narrow()
            ? code_kernels().total_32(narrow_.read_range(*column_, window.from, window.size), window.words, window.size)
            : code_kernels().total_64(wide_.read_range(*column_, window.from, window.size), window.words, window.size);
    add_codes(codes, window.count, sum_of(codes, *column_, window.count), owner);
    return window.count;
  }
  bool is_double() const noexcept { return source_.kind() == Column::Kind::kDouble; }
  bool is_finite() const { return std::isfinite(source_.to_double(column_->max) - source_.to_double(column_->min)); }
  void add_all(std::span<const uint32_t> docs) {
    if (column_ == nullptr) return add_missing(docs.size());
    const uint64_t count = wide_.read(*column_, {docs, nullptr}).docs.size();
    CodeTotals sum;
    for (uint64_t code : wide_.codes) sum.add(code);
    add_codes(
        sum, count,
        is_double() ? sum_of_doubles(wide_.codes, static_cast<uint64_t>(column_->base)) : sum_of(sum, *column_, count));
    add_missing(docs.size() - count);
  }
  // The squares of integers below 2^25 are exact doubles, and those of a window have an exact sum of 64 bits.
  bool try_add_small_integers(const DocWindow& window) {
    constexpr int64_t kSmall = 1 << 25;
    if (column_ == nullptr || column_->kind != Column::Kind::kLong || !column_->is_dense() || !column_->is_narrow() ||
        column_->min < -kSmall || column_->max > kSmall)
      return false;
    alignas(64) std::array<uint32_t, kBatch + kCodePadding> codes;
    std::array<uint64_t, kBatch / 64> all{};
    select_codes(*column_, window, codes.data());
    set_first_bits(all.data(), window.count);
    const CodeTotals totals = code_kernels().total_32(codes.data(), all.data(), window.count);
    add_codes(totals, window.count, sum_of(totals, *column_, window.count));
    const uint64_t squares = sum_of_squares({codes.data(), window.count}, static_cast<uint32_t>(column_->base));
    squares_[0].add(static_cast<double>(squares >> 32 << 32));
    squares_[0].add(static_cast<double>(static_cast<uint32_t>(squares)));
    return true;
  }
  // For owner 0, if documents have at most one value.
  void add_squares(std::span<const uint32_t> docs) {
    if (squares_.empty()) grow(0);
    auto add = [&](size_t, int64_t encoded) {
      double value = source_.to_double(encoded);
      squares_[0].add(value * value);
    };
    each_value_or(column_, docs, source_.missing(), add);
  }
  static double sum_of_doubles(const auto& codes, uint64_t base) {
    // Four sums in parallel, because each addition has to wait for the one before.
    std::array<CompensatedSum, 4> sums;
    for (size_t i = 0; i < codes.size(); ++i)
      sums[i % 4].add(from_sortable(static_cast<int64_t>(base + static_cast<uint64_t>(codes[i]))));
    for (size_t i = 1; i < sums.size(); ++i) sums[0].add(sums[i].value);
    return sums[0].value;
  }

  // Adds finite numbers, one per document, by owner.
  template <typename T>
  void add_owned(OwnedDocs all, BatchCodes<T>& batch) {
    all = batch.read(*column_, all);
    if (all.docs.empty()) return;
    uint32_t last = 0;
    for (size_t i = 0; i < all.docs.size(); ++i) last = std::max(last, all.owners[i]);
    if (last >= stats_.size()) grow(last);
    if (column_->kind == Column::Kind::kLong && column_->is_narrow() && last < all.docs.size() / 8)
      return add_totals(batch.codes.data(), all, last + 1);
    const Column::Kind kind = column_->kind;
    const auto base = static_cast<uint64_t>(column_->base);
    for (size_t i = 0; i < all.docs.size(); ++i) {
      const double value = as_double(kind, static_cast<int64_t>(base + batch.codes[i]));
      Stats& stats = stats_[all.owners[i]];
      ++stats.count;
      stats.sum.add(value);
      stats.min = std::min(stats.min, value);
      stats.max = std::max(stats.max, value);
    }
  }

  // With few owners, codes are summed up per owner first and converted to values once.
  template <typename T>
  void add_totals(const T* codes, OwnedDocs all, uint32_t owners) {
    totals_.assign(owners, Totals{});
    Totals* const by_owner = totals_.data();
    for (size_t i = 0; i < all.docs.size(); ++i) {
      auto code = static_cast<uint32_t>(codes[i]);
      Totals& totals = by_owner[all.owners[i]];
      totals.count_and_sum += Totals::kOne + code;
      if (code < totals.min) [[unlikely]]
        totals.min = code;
      if (code > totals.max) [[unlikely]]
        totals.max = code;
    }
    for (uint32_t owner = 0; owner < owners; ++owner) {
      const Totals& totals = totals_[owner];
      const uint64_t count = totals.count_and_sum / Totals::kOne, sum = totals.count_and_sum % Totals::kOne;
      if (count == 0) continue;
      add_values(owner, count, column_->base + totals.min, column_->base + totals.max,
                 sum_of({totals.min, totals.max, sum, 0}, *column_, count));
    }
  }

  void grow(uint32_t owner) {
    make_room(stats_, owner, context_);
    if (extended_) make_room(squares_, owner, context_);
  }

  const AggregationContext& context_;
  ValuesSource source_;
  std::string_view name_;
  bool extended_;
  double sigma_;
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<Stats> stats_;
  std::vector<CompensatedSum> squares_;
  BatchCodes<uint32_t> narrow_;
  BatchCodes<uint64_t> wide_;
  std::vector<Totals> totals_;  // of the current batch, by owner
};

// Reports the statistics that a sibling collects.
class SharedStats final : public Aggregator {
 public:
  SharedStats(Aggregator& collector, std::string_view name) : collector_(collector), name_(name) {}

  void begin_segment(size_t) override {}
  void collect(std::span<const uint32_t>, const uint32_t*) override {}
  bool try_collect_window(const DocWindow&) override { return true; }
  bool try_collect_bucket(const DocWindow&, uint32_t) override { return true; }
  bool prefers_windows() const override { return true; }
  bool can_precompute_segment() const override { return true; }
  bool can_merge() const override { return true; }
  void result(uint32_t owner, v1::PartialAggregation& out) override { collector_.result(owner, out); }
  double metric(uint32_t owner, std::string_view property) override {
    return collector_.metric(owner, property.empty() || property == "value" ? name_ : property);
  }

 private:
  Aggregator& collector_;
  std::string_view name_;
};

// The type and the values of an aggregation that a StatsAggregator runs. The values are null for all others.
std::pair<const char*, const v1::ValueSource*> stats_source(const v1::Aggregation& aggregation) {
  switch (aggregation.kind_case()) {
    case v1::Aggregation::kAvg: return {"avg", &aggregation.avg()};
    case v1::Aggregation::kMin: return {"min", &aggregation.min()};
    case v1::Aggregation::kMax: return {"max", &aggregation.max()};
    case v1::Aggregation::kSum: return {"sum", &aggregation.sum()};
    case v1::Aggregation::kStats: return {"stats", &aggregation.stats()};
    case v1::Aggregation::kExtendedStats: return {"extended_stats", &aggregation.extended_stats().source()};
    default: return {};
  }
}

}  // namespace

std::unique_ptr<Aggregator> make_stats(const v1::Aggregation& aggregation, const AggregationContext& context) {
  const auto [name, source] = stats_source(aggregation);
  return std::make_unique<StatsAggregator>(*source, name, aggregation.has_extended_stats(),
                                           aggregation.extended_stats().sigma(), context);
}

std::unique_ptr<Aggregator> share_stats(const v1::Aggregation& aggregation, const v1::Aggregation& earlier,
                                        Aggregator& collector) {
  auto is_plain = [](const v1::Aggregation& each) {
    return stats_source(each).second != nullptr && !each.has_extended_stats() && each.script_fields().empty();
  };
  if (!is_plain(aggregation) || !is_plain(earlier)) return nullptr;
  const auto [name, source] = stats_source(aggregation);
  if (source->SerializeAsString() != stats_source(earlier).second->SerializeAsString()) return nullptr;
  return std::make_unique<SharedStats>(collector, name);
}

}  // namespace diagon
