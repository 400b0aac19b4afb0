#pragma once

#include <memory>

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

}  // namespace diagon
