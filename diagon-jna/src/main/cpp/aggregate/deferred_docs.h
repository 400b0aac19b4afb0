#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "aggregate/aggregator.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

// Remembers documents, a bit each, for a second pass. An aggregation needs one if it knows only at the end which
// buckets it returns, and runs its sub-aggregations only for those.
class DeferredDocs {
 public:
  explicit DeferredDocs(const AggregationContext& context) : context_(context) {}

  void add(size_t segment, uint32_t doc) { bits_of(segment).set(doc); }
  void add(size_t segment, const DocWindow& window) {
    uint64_t* words = bits_of(segment).words() + window.from / 64;
    for (uint32_t w = 0; w < window.word_count(); ++w) words[w] |= window.words[w];
  }

  void merge(const DeferredDocs& other) {
    for (size_t segment = 0; segment < other.by_segment_.size(); ++segment) {
      const BitSet& bits = other.by_segment_[segment];
      if (bits.word_count() == 0) continue;
      uint64_t* words = bits_of(segment).words();
      for (size_t w = 0; w < bits.word_count(); ++w) words[w] |= bits.words()[w];
    }
  }

  // Calls begin(segment), and then collect(window) for its windows that have documents. Stops at a timeout.
  template <typename Begin, typename Collect>
  void replay(Begin&& begin, Collect&& collect) const {
    for (size_t segment = 0; segment < by_segment_.size(); ++segment) {
      const BitSet& bits = by_segment_[segment];
      if (bits.word_count() != 0) begin(segment);
      for (uint32_t from = 0; from < bits.size(); from += kBatch) {
        DocWindow window{from, std::min(kBatch, bits.size() - from), bits.words() + from / 64, 0};
        window.count = count_bits(window.words, window.word_count());
        if (window.count == 0) continue;
        if (context_.deadline->expired()) return;
        collect(window);
      }
    }
  }

 private:
  BitSet& bits_of(size_t segment) {
    if (by_segment_.empty()) by_segment_.resize(context_.snapshot.segment_count());
    BitSet& bits = by_segment_[segment];
    if (bits.word_count() != 0) return bits;
    const uint32_t max_doc = context_.snapshot.segment(segment).max_doc();
    reserve_memory(context_, max_doc / 8);
    return bits = BitSet(max_doc);
  }

  const AggregationContext& context_;
  std::vector<BitSet> by_segment_;
};

}  // namespace diagon
