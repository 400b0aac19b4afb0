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
    for (const auto& filter : filters) weights_.push_back(compile_aggregation_filter(filter, context));
    uint64_t max_doc = 0;
    for (size_t i = 0; i < context.snapshot.segment_count(); ++i)
      max_doc = std::max<uint64_t>(max_doc, context.snapshot.segment(i).max_doc());
    reserve_memory(context, weights_.size() * (max_doc / 8));
  }

  void begin_segment(size_t segment) {
    bits_.clear();
    const SegmentReader& reader = context_.snapshot.segment(segment);
    segment_ = segment;
    with_scripts_.clear();
    for (const auto& weight : weights_) {
      auto scorer = context_.deadline->expired() ? nullptr : weight->scorer(segment);  // a timeout skips the segment
      BitSet& bits = bits_.emplace_back(reader.max_doc());
      if (scorer != nullptr && scorer->runs_scripts())
        with_scripts_.push_back(bits_.size() - 1);
      else if (scorer != nullptr)
        add_matches(*scorer, bits);
    }
  }

  // Whether the bits of a document are only known after run_scripts.
  bool has_scripts() const noexcept { return !with_scripts_.empty(); }

  // Scripts run only for collected documents, because they are slow and may fail for others.
  void run_scripts(std::span<const uint32_t> docs) {
    for (size_t filter : with_scripts_) {
      std::vector<uint32_t> matches(docs.begin(), docs.end());
      matches.erase(std::unique(matches.begin(), matches.end()), matches.end());
      // A scorer can not go back, and the next batch may begin with an earlier document.
      matches.resize(weights_[filter]->scorer(segment_)->apply(Occur::kMust, matches.data(), nullptr,
                                                               static_cast<uint32_t>(matches.size())));
      for (uint32_t doc : matches) bits_[filter].set(doc);
    }
  }

  uint32_t size() const noexcept { return static_cast<uint32_t>(weights_.size()); }
  const BitSet& operator[](uint32_t filter) const noexcept { return bits_[filter]; }

 private:
  const AggregationContext& context_;
  std::vector<std::unique_ptr<Weight>> weights_;
  size_t segment_ = 0;
  std::vector<BitSet> bits_;
  std::vector<size_t> with_scripts_;
};

}  // namespace diagon
