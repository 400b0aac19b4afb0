#include "aggregate/background.h"

#include <memory>

#include "aggregate/alias_docs.h"
#include "query/compiler.h"

namespace diagon {

Background::Background(const v1::Significance& spec, const ValuesSource& source, BucketKeys& keys,
                       const AggregationContext& context)
    : counts_(context) {
  if (keys.size() != 0) counts_.use_range(keys.first(), keys.size());
  std::unique_ptr<Weight> filter;
  if (spec.has_background()) filter = compile_aggregation_filter(spec.background(), context);
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const SegmentReader& reader = context.snapshot.segment(segment);
    const Column* column = source.column(segment);
    keys.begin_segment(segment);
    if (filter == nullptr && reader.live_docs() == nullptr && source.is_string()) {
      size_ += reader.max_doc();
      if (column == nullptr) continue;
      PackedLongs::Cursor doc_freqs(column->terms.doc_freqs());
      for (uint32_t ordinal = 0; ordinal < column->terms.size(); ++ordinal)
        counts_.counts[counts_.find_or_add(0, keys.key_of(ordinal))] += doc_freqs[ordinal];
      continue;
    }
    BitSet documents = filter == nullptr ? BitSet(reader.max_doc(), true) : matching_docs(*filter, reader, segment);
    if (reader.live_docs() != nullptr) {
      for (size_t w = 0; w < documents.word_count(); ++w) documents.words()[w] &= reader.live_docs()->words()[w];
    }
    auto count = [&](size_t, int64_t value) { ++counts_.counts[counts_.find_or_add(0, keys.key_of(value))]; };
    each_live_batch(&documents, reader.max_doc(), *context.deadline, [&](std::span<const uint32_t> docs) {
      size_ += docs.size();  // after a timeout, the size and the counts describe the same documents
      each_value(column, docs, count, [](size_t) {});
    });
    if (context.deadline->was_noticed()) return;
  }
}

}  // namespace diagon
