#pragma once

#include <algorithm>
#include <memory>
#include <numeric>

#include "aggregate/aggregator.h"
#include "query/compiler.h"

namespace diagon {

// The documents that an aggregation may read besides the matches of the query: see ShardSearchRequest.alias_filter.
class AliasDocs {
 public:
  explicit AliasDocs(const AggregationContext& context);

  // Returns the live documents of the aliases in a segment of the context; null: all. Valid until the next call.
  const BitSet* live_docs(size_t segment);

 private:
  const AggregationContext& context_;
  const QueryContext root_;
  std::unique_ptr<Weight> filter_;
  BitSet docs_;
};

// Calls visit(docs) for each batch of the documents in `live` (null: all), until the deadline.
template <typename F>
void each_live_batch(const BitSet* live, uint32_t max_doc, const Deadline& deadline, F&& visit) {
  std::array<uint32_t, kBatch> docs;
  for (uint32_t from = 0; from < max_doc && !deadline.expired(); from += kBatch) {
    uint32_t count = std::min(kBatch, max_doc - from);
    if (live == nullptr) std::iota(docs.begin(), docs.begin() + count, from);
    if (live != nullptr) count = list_bits(live->words() + from / 64, (count + 63) / 64, from, docs.data());
    visit(std::span<const uint32_t>(docs.data(), count));
  }
}

}  // namespace diagon
