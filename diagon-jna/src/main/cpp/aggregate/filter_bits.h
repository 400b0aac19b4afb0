#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "aggregate/aggregator.h"
#include "query/compiler.h"

namespace diagon {

// The documents of the current segment that match each of several filters.
class FilterBits {
 public:
  FilterBits(const google::protobuf::RepeatedPtrField<v1::Query>& filters, const AggregationContext& context)
      : context_(context) {
    for (const auto& filter : filters)
      weights_.push_back(Compiler(context, false).compile_filter(filter, Compiler::Boosts::kKeep));
    uint64_t max_doc = 0;
    for (size_t i = 0; i < context.snapshot.segment_count(); ++i)
      max_doc = std::max<uint64_t>(max_doc, context.snapshot.segment(i).max_doc());
    reserve_memory(context, weights_.size() * (max_doc / 8));
  }

  void begin_segment(size_t segment) {
    bits_.clear();
    const SegmentReader& reader = context_.snapshot.segment(segment);
    // After a timeout the segment is skipped.
    for (const auto& weight : weights_)
      bits_.push_back(context_.deadline->expired() ? BitSet(reader.max_doc())
                                                   : matching_docs(*weight, reader, segment));
  }

  uint32_t size() const noexcept { return static_cast<uint32_t>(weights_.size()); }
  const BitSet& operator[](uint32_t filter) const noexcept { return bits_[filter]; }

 private:
  const AggregationContext& context_;
  std::vector<std::unique_ptr<Weight>> weights_;
  std::vector<BitSet> bits_;
};

}  // namespace diagon
