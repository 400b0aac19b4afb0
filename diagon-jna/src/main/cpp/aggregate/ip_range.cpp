#include <algorithm>

#include "aggregate/aggregator.h"
#include "aggregate/fixed_buckets.h"
#include "aggregate/values_source.h"
#include "base/cancellation.h"
#include "values/ip.h"

namespace diagon {
namespace {

class IpRangeAggregator final : public Aggregator {
 public:
  IpRangeAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : source_(aggregation.range().source(), context, "ip_range", Accepts::kKeys),
        buckets_(aggregation.sub_aggregations(), context) {
    const v1::RangeAggregation& spec = aggregation.range();
    if (source_.field() != nullptr && source_.field()->type != v1::IP)
      reject_field_type(source_.field()->name, source_.field()->type_name(), "ip_range");
    for (const auto& range : spec.ranges()) bounds_.push_back({parse(range.from_date()), parse(range.to_date())});
    buckets_.set_width(static_cast<uint32_t>(bounds_.size()));
  }

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    buckets_.begin_segment(segment);
    ordinals_.clear();
    for (const Bounds& bounds : bounds_) {
      if (column_ == nullptr) break;
      ordinals_.emplace_back(column_->terms.lower_bound(bounds.from),
                             bounds.to.empty() ? column_->terms.size() : column_->terms.lower_bound(bounds.to));
    }
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    last_doc_.assign(bounds_.size(), SIZE_MAX);
    auto add = [&](size_t i, uint32_t range) {
      if (last_doc_[range] == i) return;  // a document counts once per range
      last_doc_[range] = i;
      buckets_.add(docs[i], owner_at(owners, i), range);
    };
    each_value(
        column_, docs,
        [&](size_t i, int64_t value) {
          CancellationScope::spend(ordinals_.size());
          for (uint32_t range = 0; range < ordinals_.size(); ++range) {
            if (value >= ordinals_[range].first && value < ordinals_[range].second) add(i, range);
          }
        },
        [&](size_t i) {
          if (!source_.missing_term()) return;
          for (uint32_t range = 0; range < bounds_.size(); ++range) {
            const Bounds& bounds = bounds_[range];
            if (*source_.missing_term() >= bounds.from && (bounds.to.empty() || *source_.missing_term() < bounds.to))
              add(i, range);
          }
        });
    buckets_.flush();
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    buckets_.result(owner, *out.mutable_range());
    // The coordinator knows the addresses.
    for (size_t i = 0; i < bounds_.size(); ++i) {
      out.mutable_range()->add_from(0);
      out.mutable_range()->add_to(0);
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a range aggregation"); }

 private:
  // Addresses of 16 bytes; empty: no bound.
  struct Bounds {
    std::string from, to;
  };

  static std::string parse(const std::string& text) { return text.empty() ? text : ip_of(text); }

  ValuesSource source_;
  FixedBuckets buckets_;
  std::vector<Bounds> bounds_;
  const Column* column_ = nullptr;
  std::vector<std::pair<int64_t, int64_t>> ordinals_;  // of the current segment: those in each range
  std::vector<size_t> last_doc_;
};

}  // namespace

std::unique_ptr<Aggregator> make_ip_range(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<IpRangeAggregator>(aggregation, context);
}

}  // namespace diagon
