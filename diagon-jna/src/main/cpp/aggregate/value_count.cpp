#include <limits>

#include "aggregate/streaming_aggregator.h"
#include "aggregate/values_source.h"

namespace diagon {
namespace {

class ValueCountAggregator final : public StreamingAggregator {
 public:
  ValueCountAggregator(const v1::ValueSource& source, const AggregationContext& context)
      : context_(context),
        source_(source, context, "value_count", Accepts::kAll),
        counts_docs_(source_.field() != nullptr && source_.field()->is_range()) {}

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
  }
  bool can_precompute_segment() const override { return true; }
  void precompute_segment() override {
    uint64_t values = column_ == nullptr ? 0 : counts_docs_ ? column_->docs_with_value : column_->value_count;
    if (source_.missing() || source_.missing_term())
      values += max_doc_ - (column_ == nullptr ? 0 : column_->docs_with_value);
    if (counts_.empty()) counts_.resize(1);
    counts_[0] += values;
  }
  bool can_merge() const override { return true; }
  void merge(Aggregator& other, std::span<const uint32_t> owners) override {
    merge_by_owner(counts_, static_cast<ValueCountAggregator&>(other).counts_, owners, context_,
                   [](uint64_t& a, uint64_t b) { a += b; });
  }
  bool prefers_windows() const override { return true; }
  bool try_collect_window(const DocWindow& window) override { return try_collect_bucket(window, 0); }
  bool try_collect_bucket(const DocWindow& window, uint32_t owner) override {
    if (column_ != nullptr && column_->multi_valued()) return false;
    uint32_t values = column_ == nullptr ? 0 : ValueWindow(*column_, window).docs().count;
    if (source_.missing() || source_.missing_term()) values = window.count;
    make_room(counts_, owner, context_);
    counts_[owner] += values;
    return true;
  }
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override { collect_each(column_, docs, owners); }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    collect_each(&results, docs, owners);
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override {
    out.mutable_stats()->set_count(owner < counts_.size() ? counts_[owner] : 0);
    out.mutable_stats()->set_min(std::numeric_limits<double>::infinity());
    out.mutable_stats()->set_max(-std::numeric_limits<double>::infinity());
  }
  double metric(uint32_t owner, std::string_view) override {
    return owner < counts_.size() ? static_cast<double>(counts_[owner]) : 0;
  }

 private:
  void collect_each(const auto* values, std::span<const uint32_t> docs, const uint32_t* owners) {
    size_t last = SIZE_MAX;
    auto add = [&](size_t i, int64_t) {
      if (counts_docs_ && std::exchange(last, i) == i) return;
      make_room(counts_, owner_at(owners, i), context_);
      ++counts_[owner_at(owners, i)];
    };
    bool missing = source_.missing() || source_.missing_term();
    each_value(values, docs, add, [&](size_t i) {
      if (missing) add(i, 0);
    });
  }

  const AggregationContext& context_;
  ValuesSource source_;
  const bool counts_docs_;  // all ranges of a document are one value
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<uint64_t> counts_;
};

}  // namespace

std::unique_ptr<Aggregator> make_value_count(const v1::ValueSource& source, const AggregationContext& context) {
  return std::make_unique<ValueCountAggregator>(source, context);
}

}  // namespace diagon
