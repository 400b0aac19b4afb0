// The metrics of a rollup index. Each document is a group: it has the dimensions as usual fields, `_doc_count`, and
// summaries of the metrics. The results have the types of those of raw documents, so a search may have both.
#include <google/protobuf/stubs/strutil.h>

#include <limits>
#include <optional>

#include "aggregate/aggregator.h"
#include "aggregate/hyperloglog.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "base/event_loop.h"
#include "columns/compensated_sum.h"

namespace diagon {
namespace {

// Rollup.java writes these fields.
std::string summary_name(const std::string& field, const char* summary) {
  return "rollup.metrics." + field + "." + summary;
}

// One summary of a field.
class SummaryColumn {
 public:
  SummaryColumn(const v1::ValueSource& requested, const char* summary, const AggregationContext& context)
      : source_(renamed(requested, summary, context), context, summary, Accepts::kAll) {}

  const ValuesSource& source() const noexcept { return source_; }
  void begin_segment(size_t segment) { column_ = source_.column(segment); }

  // Calls f(i, number) for each docs[i] that has the summary.
  void each_number(std::span<const uint32_t> docs, auto&& f) const {
    each_value(
        column_, docs, [&](size_t i, int64_t value) { f(i, source_.to_double(value)); }, [](size_t) {});
  }
  void each_text(std::span<const uint32_t> docs, auto&& f) const {
    if (!source_.is_string()) reject_argument("the sketches of a rollup must be binary");
    each_value(
        column_, docs, [&](size_t i, int64_t ordinal) { f(i, column_->term(ordinal)); }, [](size_t) {});
  }

 private:
  static v1::ValueSource renamed(v1::ValueSource source, const char* summary, const AggregationContext& context) {
    const std::string name = summary_name(source.field(), summary);
    if (source.has_missing() || context.schema().find(name) == nullptr)
      reject_argument("the rollup has no [" + std::string(summary) + "] of field [" + source.field() + "]" +
                      (source.has_missing() ? " with [missing]" : ""));
    source.set_field(name);
    return source;
  }

  ValuesSource source_;
  const Column* column_ = nullptr;
};

// avg, min, max, sum, stats and value_count.
class RollupStats final : public Aggregator {
 public:
  RollupStats(const v1::ValueSource& source, std::string_view name, const AggregationContext& context)
      : context_(context), name_(name), counts_(source, "value_count", context) {
    if (name == "count") return;
    sums_.emplace(source, "sum", context);
    minimums_.emplace(source, "min", context);
    maximums_.emplace(source, "max", context);
  }

  void begin_segment(size_t segment) override {
    counts_.begin_segment(segment);
    for (auto* each : {&sums_, &minimums_, &maximums_}) {
      if (*each) (*each)->begin_segment(segment);
    }
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    auto of = [&](size_t i) -> Summary& {
      make_room(summaries_, owner_at(owners, i), context_);
      return summaries_[owner_at(owners, i)];
    };
    counts_.each_number(docs, [&](size_t i, double count) { of(i).count += count; });
    if (!sums_) return;
    sums_->each_number(docs, [&](size_t i, double sum) { of(i).sum.add(sum); });
    minimums_->each_number(docs, [&](size_t i, double min) { of(i).min = std::min(of(i).min, min); });
    maximums_->each_number(docs, [&](size_t i, double max) { of(i).max = std::max(of(i).max, max); });
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (minimums_ && minimums_->source().format()) *out.mutable_format() = *minimums_->source().format();
    const Summary summary = summary_of(owner);
    v1::StatsPartial& partial = *out.mutable_stats();
    partial.set_count(static_cast<uint64_t>(std::clamp(summary.count, 0.0, 0x1p62)));  // users may write any number
    partial.set_min(summary.min);
    partial.set_max(summary.max);
    partial.set_sum(summary.sum.value);
  }

  double metric(uint32_t owner, std::string_view property) override {
    const Summary summary = summary_of(owner);
    if (property.empty() || property == "value") property = name_;
    if (property == "min") return summary.min;
    if (property == "max") return summary.max;
    if (property == "sum") return summary.sum.value;
    if (property == "count") return summary.count;
    if (property != "avg") reject_order_by("[" + std::string(property) + "]");
    return summary.count == 0 ? kNoValue : summary.sum.value / summary.count;
  }

 private:
  struct Summary {
    double count = 0;
    double min = std::numeric_limits<double>::infinity();
    double max = -std::numeric_limits<double>::infinity();
    CompensatedSum sum;
  };

  Summary summary_of(uint32_t owner) const { return owner < summaries_.size() ? summaries_[owner] : Summary{}; }

  const AggregationContext& context_;
  std::string_view name_;
  SummaryColumn counts_;
  std::optional<SummaryColumn> sums_, minimums_, maximums_;
  std::vector<Summary> summaries_;
};

// Merges the stored sketches. They keep their precision, whichever the request names.
class RollupCardinality final : public Aggregator {
 public:
  RollupCardinality(const v1::ValueSource& source, const AggregationContext& context)
      : context_(context), stored_(source, "cardinality", context) {
    EventLoop::leave();
  }

  void begin_segment(size_t segment) override { stored_.begin_segment(segment); }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    stored_.each_text(docs, [&](size_t i, const std::string& base64) {
      CancellationScope::spend(base64.size());
      std::string bytes;
      v1::CardinalityPartial partial;
      if (!google::protobuf::Base64Unescape(base64, &bytes) || !partial.ParseFromString(bytes)) partial.Clear();
      const HyperLogLog sketch = HyperLogLog::read(partial);
      make_room(sketches_, owner_at(owners, i), context_);
      std::optional<HyperLogLog>& merged = sketches_[owner_at(owners, i)];
      if (!merged) merged.emplace(sketch.precision());
      if (merged->precision() != sketch.precision()) reject_argument("the sketches of a rollup differ in precision");
      reserve_memory(context_, merged->merge(sketch));
    });
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::CardinalityPartial& partial = *out.mutable_cardinality();
    if (has_sketch(owner)) sketches_[owner]->write(partial);
    reserve_memory(context_, partial.ByteSizeLong());
  }

  double metric(uint32_t owner, std::string_view) override {
    return has_sketch(owner) ? sketches_[owner]->estimate() : 0;
  }

 private:
  bool has_sketch(uint32_t owner) const { return owner < sketches_.size() && sketches_[owner]; }

  const AggregationContext& context_;
  SummaryColumn stored_;
  std::vector<std::optional<HyperLogLog>> sketches_;
};

}  // namespace

std::unique_ptr<Aggregator> make_of_rollup(const v1::Aggregation& a, const AggregationContext& context) {
  auto stats = [&](const v1::ValueSource& source, std::string_view name) {
    return std::make_unique<RollupStats>(source, name, context);
  };
  // The extremes and the distinct values of a dimension need no summary.
  auto is_dimension = [&](const v1::ValueSource& source, const char* summary) {
    return context.schema().find(source.field()) != nullptr &&
           context.schema().find(summary_name(source.field(), summary)) == nullptr;
  };
  switch (a.script_fields().empty() ? a.kind_case() : v1::Aggregation::KIND_NOT_SET) {
    case v1::Aggregation::kAvg: return stats(a.avg(), "avg");
    case v1::Aggregation::kSum: return stats(a.sum(), "sum");
    case v1::Aggregation::kStats: return stats(a.stats(), "stats");
    case v1::Aggregation::kValueCount: return stats(a.value_count(), "count");
    case v1::Aggregation::kMin: return is_dimension(a.min(), "min") ? nullptr : stats(a.min(), "min");
    case v1::Aggregation::kMax: return is_dimension(a.max(), "max") ? nullptr : stats(a.max(), "max");
    case v1::Aggregation::kCardinality:
      if (is_dimension(a.cardinality().source(), "cardinality")) return nullptr;
      return std::make_unique<RollupCardinality>(a.cardinality().source(), context);
    case v1::Aggregation::kTerms:
      if (a.terms().has_significance()) break;
      return nullptr;
    case v1::Aggregation::kComposite:
    case v1::Aggregation::kHistogram:
    case v1::Aggregation::kDateHistogram:
    case v1::Aggregation::kRange:
    case v1::Aggregation::kFilters:
    case v1::Aggregation::kTable: return nullptr;  // SQL reads the groups as rows
    default: break;
  }
  reject_argument("a rollup index cannot answer aggregation [" + a.name() + "]");
}

}  // namespace diagon
