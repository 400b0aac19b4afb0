#pragma once

#include <cstdint>

#include "aggregate/bucket_ords.h"
#include "aggregate/key_counts.h"
#include "aggregate/values_source.h"

namespace diagon {

// Counts the documents of a background by key, for significant_terms.
class Background {
 public:
  // scripted: the field whose values a script has turned into the source; empty: none. As in OpenSearch, the background
  // of a result is the documents that have it in this field.
  Background(const v1::Significance& spec, const ValuesSource& source, const std::string& scripted, BucketKeys& keys,
             const AggregationContext& context);

  uint64_t size() const noexcept { return size_; }
  uint64_t of(int64_t key) { return counts_.counts[counts_.find_or_add(0, key)]; }

 private:
  BucketOrds counts_;
  uint64_t size_ = 0;
};

}  // namespace diagon
