#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "aggregate/aggregator.h"
#include "query/compiler.h"
#include "query/lazy_matches.h"

namespace diagon {

// The documents of the current segment that match each of several filters.
class FilterBits {
 public:
  FilterBits(const google::protobuf::RepeatedPtrField<v1::Query>& filters, const AggregationContext& context)
      : context_(context) {
    for (const auto& filter : filters) weights_.push_back(compile_aggregation_filter(filter, context));
    uint64_t max_doc = 0;
    for (size_t i = 0; i < context.snapshot.segment_count(); ++i)
      max_doc = std::max<uint64_t>(max_doc, context.snapshot.segment(i).max_doc());
    reserve_memory(context, weights_.size() * (max_doc / 8));
  }

  void begin_segment(size_t segment) {
    bits_.clear();
    for (const auto& weight : weights_) bits_.emplace_back(*weight, context_.snapshot, segment, *context_.deadline);
  }

  bool has_scripts() const { return std::ranges::any_of(bits_, &LazyMatches::runs_scripts); }
  // See LazyMatches::load.
  void load(std::span<const uint32_t> docs) {
    for (LazyMatches& bits : bits_) bits.load(docs);
  }

  uint32_t size() const noexcept { return static_cast<uint32_t>(weights_.size()); }
  LazyMatches& operator[](uint32_t filter) noexcept { return bits_[filter]; }

 private:
  const AggregationContext& context_;
  std::vector<std::unique_ptr<Weight>> weights_;
  std::vector<LazyMatches> bits_;
};

}  // namespace diagon
