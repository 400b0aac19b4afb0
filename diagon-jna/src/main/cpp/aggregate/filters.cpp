#include <algorithm>
#include <bit>

#include "aggregate/aggregator.h"
#include "aggregate/filter_bits.h"
#include "aggregate/fixed_buckets.h"

namespace diagon {
namespace {

// The other_bucket has the last slot.
class FiltersAggregator final : public Aggregator {
 public:
  FiltersAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : buckets_(aggregation.sub_aggregations(), context),
        other_(aggregation.filters().other_bucket()),
        bits_(aggregation.filters().filters(), context) {
    buckets_.set_width(bits_.size() + (other_ ? 1 : 0));
  }

  void begin_segment(size_t segment) override {
    buckets_.begin_segment(segment);
    bits_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    bits_.load(docs);
    for (size_t i = 0; i < docs.size(); ++i) {
      bool any = false;
      for (uint32_t f = 0; f < bits_.size(); ++f) {
        if (!bits_[f].get(docs[i])) continue;
        any = true;
        buckets_.add(docs[i], owner_at(owners, i), f);
      }
      if (!any && other_) buckets_.add(docs[i], owner_at(owners, i), bits_.size());
    }
    buckets_.flush();
  }

  bool try_collect_window(const DocWindow& window) override {
    if (!buckets_.counts_only() || bits_.has_scripts()) return false;
    uint64_t* counts = buckets_.root_counts();
    std::array<uint64_t, kBatch / 64> left;
    std::copy_n(window.words, window.word_count(), left.begin());
    for (uint32_t f = 0; f < bits_.size(); ++f) {
      const uint64_t* bits = bits_[f].load_all() + window.from / 64;
      for (uint32_t w = 0; w < window.word_count(); ++w) {
        counts[f] += static_cast<uint64_t>(std::popcount(window.words[w] & bits[w]));
        left[w] &= ~bits[w];
      }
    }
    if (other_) counts[bits_.size()] += count_bits(left.data(), window.word_count());
    return true;
  }

  bool can_merge() const override { return buckets_.can_merge(); }
  void merge(Aggregator& other, std::span<const uint32_t> owners) override {
    buckets_.merge(static_cast<FiltersAggregator&>(other).buckets_, owners);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override { buckets_.result(owner, *out.mutable_filters()); }

  double metric(uint32_t owner, std::string_view path) override { return buckets_.metric(owner, path); }

 private:
  FixedBuckets buckets_;
  bool other_;
  FilterBits bits_;
};

}  // namespace

std::unique_ptr<Aggregator> make_filters(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<FiltersAggregator>(aggregation, context);
}

}  // namespace diagon
