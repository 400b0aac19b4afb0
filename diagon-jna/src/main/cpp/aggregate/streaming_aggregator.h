#pragma once

#include "aggregate/aggregator.h"
#include "query/script/script_results.h"

namespace diagon {

// An aggregator of one field that can take the results of a script block by block, because it needs neither their
// bounds nor their order in advance. See ValuesSource::is_streamed.
class StreamingAggregator : public Aggregator {
 public:
  // Replaces all other ways to collect.
  virtual void collect_results(const ScriptResults& results, std::span<const uint32_t> docs,
                               const uint32_t* owners) = 0;
};

}  // namespace diagon
