#include <algorithm>

#include "aggregate/aggregator.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/filter_bits.h"
#include "base/error.h"

namespace diagon {
namespace {

constexpr int kMostFilters = 100;

// The buckets of each filter and of each pair of filters that match a document. The key of a pair is first * filters +
// second, and that of a single filter is a pair with itself.
class AdjacencyMatrixAggregator final : public Aggregator {
 public:
  AdjacencyMatrixAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.terms().adjacency_matrix()),
        bits_(spec_.filters(), context),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    if (spec_.keys_size() != spec_.filters_size() || spec_.filters_size() > kMostFilters)
      throw Error(ErrorCode::kIllegalArgument, "an adjacency matrix has up to 100 filters, each with a name");
  }

  void begin_segment(size_t segment) override {
    bits_.begin_segment(segment);
    sub_aggregators_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    bits_.load(docs);
    matched_.clear();
    matched_buckets_.clear();
    for (size_t i = 0; i < docs.size(); ++i) {
      filters_.clear();
      for (uint32_t filter = 0; filter < bits_.size(); ++filter) {
        if (bits_[filter].get(docs[i])) filters_.push_back(filter);
      }
      for (size_t first = 0; first < filters_.size(); ++first) {
        for (size_t second = first + (spec_.only_intersections() ? 1 : 0); second < filters_.size(); ++second) {
          uint32_t bucket =
              buckets_.find_or_add(owner_at(owners, i), filters_[first] * bits_.size() + filters_[second]);
          ++buckets_.counts[bucket];
          if (sub_aggregators_.empty()) continue;
          matched_.push_back(docs[i]);
          matched_buckets_.push_back(bucket);
        }
      }
    }
    sub_aggregators_.collect(matched_, matched_buckets_.data());
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::TermsPartial& partial = *out.mutable_terms();
    auto buckets = buckets_.ords_of_owner(owner);
    consume_buckets(context_, buckets.size());
    for (uint32_t ord : buckets) {
      auto first = static_cast<int>(buckets_.key(ord) / bits_.size());
      auto second = static_cast<int>(buckets_.key(ord) % bits_.size());
      auto* bucket = partial.add_buckets();
      bucket->set_string_key(first == second ? spec_.keys(first)
                                             : spec_.keys(first) + spec_.separator() + spec_.keys(second));
      bucket->set_doc_count(sub_aggregators_.doc_count(ord, buckets_.counts[ord]));
      sub_aggregators_.result(ord, *bucket->mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("an adjacency_matrix aggregation"); }

 private:
  const AggregationContext& context_;
  v1::AdjacencyMatrix spec_;
  FilterBits bits_;
  BucketOrds buckets_;
  SubAggregators sub_aggregators_;
  std::vector<uint32_t> filters_;  // that match the current document
  std::vector<uint32_t> matched_, matched_buckets_;
};

}  // namespace

std::unique_ptr<Aggregator> make_adjacency_matrix(const v1::Aggregation& aggregation,
                                                  const AggregationContext& context) {
  return std::make_unique<AdjacencyMatrixAggregator>(aggregation, context);
}

}  // namespace diagon
