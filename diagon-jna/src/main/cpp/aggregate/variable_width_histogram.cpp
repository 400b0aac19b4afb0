#include <algorithm>
#include <tuple>

#include "aggregate/aggregator.h"
#include "aggregate/values_source.h"
#include "base/error.h"

namespace diagon {
namespace {

// Remembers all values with their documents. When the result is asked for, cuts them in ascending order into clusters
// with equally many values. The coordinator merges the closest ones.
class VariableWidthHistogramAggregator final : public Aggregator {
 public:
  VariableWidthHistogramAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.auto_histogram()),
        source_(spec_.source(), context, "variable_width_histogram", Accepts::kNumbers),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    if (source_.field() != nullptr && !source_.field()->is_numeric())
      reject_field_type(source_.field()->name, source_.field()->type_name(), "variable_width_histogram");
  }

  void begin_segment(size_t segment) override {
    segment_ = static_cast<uint32_t>(segment);
    column_ = source_.column(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners != nullptr && std::any_of(owners, owners + docs.size(), [](uint32_t owner) { return owner != 0; })) {
      throw Error(ErrorCode::kIllegalArgument,
                  "[variable_width_histogram] cannot be nested inside an aggregation that collects more than a single "
                  "bucket.");
    }
    size_t before = matches_.capacity();
    auto add = [&](size_t i, int64_t value) { matches_.push_back({source_.to_finite(value), segment_, docs[i]}); };
    each_value_or(column_, docs, source_.missing(), add);
    reserve_memory(context_, (matches_.capacity() - before) * sizeof(Match));
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::HistogramPartial& partial = *out.mutable_histogram();
    if (owner != 0 || matches_.empty()) return;
    std::sort(matches_.begin(), matches_.end(), [](const Match& a, const Match& b) { return a.value < b.value; });
    size_t most = std::max<size_t>(spec_.shard_size(), 1);
    size_t size = (matches_.size() + most - 1) / most;
    for (size_t i = 0; i < matches_.size(); ++i) matches_[i].bucket = static_cast<uint32_t>(i / size);
    collect_buckets();
    consume_buckets(context_, matches_.back().bucket + uint64_t{1});
    for (size_t from = 0; from < matches_.size(); from += size) {
      size_t to = std::min(from + size, matches_.size());
      double sum = 0;
      for (size_t i = from; i < to; ++i) sum += matches_[i].value;
      partial.add_keys(sum / static_cast<double>(to - from));
      partial.add_minimums(matches_[from].value);
      partial.add_maximums(matches_[to - 1].value);
      uint32_t bucket = matches_[from].bucket;
      partial.add_doc_counts(sub_aggregators_.doc_count(bucket, to - from));
      sub_aggregators_.result(bucket, *partial.mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a histogram"); }

 private:
  struct Match {
    double value;
    uint32_t segment, doc;
    uint32_t bucket = 0;
  };

  // Passes the documents to the sub-aggregations in their order, once for each bucket.
  void collect_buckets() {
    if (sub_aggregators_.empty()) return;
    std::vector<Match> ordered = matches_;
    reserve_memory(context_, ordered.size() * sizeof(Match));
    auto key = [](const Match& match) { return std::tie(match.segment, match.doc, match.bucket); };
    std::ranges::sort(ordered, {}, key);
    ordered.erase(std::ranges::unique(ordered, {}, key).begin(), ordered.end());
    std::vector<uint32_t> docs, buckets;
    for (size_t i = 0; i < ordered.size(); ++i) {
      if (i == 0 || ordered[i].segment != ordered[i - 1].segment) sub_aggregators_.begin_segment(ordered[i].segment);
      docs.push_back(ordered[i].doc);
      buckets.push_back(ordered[i].bucket);
      bool last = i + 1 == ordered.size() || ordered[i + 1].segment != ordered[i].segment;
      if (!last && docs.size() < kBatch) continue;
      sub_aggregators_.collect(docs, buckets.data());
      docs.clear();
      buckets.clear();
    }
  }

  const AggregationContext& context_;
  v1::AutoHistogramAggregation spec_;
  ValuesSource source_;
  SubAggregators sub_aggregators_;
  uint32_t segment_ = 0;
  const Column* column_ = nullptr;
  std::vector<Match> matches_;
};

}  // namespace

std::unique_ptr<Aggregator> make_variable_width_histogram(const v1::Aggregation& aggregation,
                                                          const AggregationContext& context) {
  return std::make_unique<VariableWidthHistogramAggregator>(aggregation, context);
}

}  // namespace diagon
