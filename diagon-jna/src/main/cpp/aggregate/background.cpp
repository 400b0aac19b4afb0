#include "aggregate/background.h"

#include <memory>
#include <unordered_map>

#include "aggregate/alias_docs.h"
#include "query/compiler.h"

namespace diagon {

// The keys whose texts are terms of the column, by their ordinals there.
static std::unordered_map<int64_t, int64_t> keys_by_ordinal(const Column* column, const BucketKeys& keys) {
  std::unordered_map<int64_t, int64_t> found;
  if (column == nullptr || column->kind != Column::Kind::kOrdinal) return found;
  for (int64_t key = 0; key < static_cast<int64_t>(keys.size()); ++key) {
    const std::string term = keys.term(key);
    const uint32_t ordinal = column->terms.lower_bound(term);
    if (ordinal < column->terms.size() && column->term(ordinal) == term) found.emplace(ordinal, key);
  }
  return found;
}

Background::Background(const v1::Significance& spec, const ValuesSource& source, const std::string& scripted,
                       BucketKeys& keys, const AggregationContext& context)
    : counts_(context) {
  if (keys.size() != 0) counts_.use_range(keys.first(), keys.size());
  const FieldDef* original = scripted.empty() || !source.is_string() ? nullptr : context.schema().find(scripted);
  if (original != nullptr && original->filtered != nullptr) original = original->filtered;
  std::unique_ptr<Weight> filter;
  if (spec.has_background()) filter = compile_aggregation_filter(spec.background(), context);
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const SegmentReader& reader = context.snapshot.segment(segment);
    const Column* column = original == nullptr ? source.column(segment) : reader.column(original->name);
    const auto results = keys_by_ordinal(original == nullptr ? nullptr : column, keys);
    auto add = [&](int64_t value, uint64_t documents) {
      if (original == nullptr)
        counts_.counts[counts_.find_or_add(0, keys.key_of(value))] += documents;
      else if (auto result = results.find(value); result != results.end())
        counts_.counts[counts_.find_or_add(0, result->second)] += documents;
    };
    keys.begin_segment(segment);
    if (filter == nullptr && reader.live_docs() == nullptr && source.is_string()) {
      size_ += reader.max_doc();
      if (column == nullptr || column->kind != Column::Kind::kOrdinal) continue;
      PackedLongs::Cursor doc_freqs(column->terms.doc_freqs());
      for (uint32_t ordinal = 0; ordinal < column->terms.size(); ++ordinal) add(ordinal, doc_freqs[ordinal]);
      continue;
    }
    BitSet documents = filter == nullptr ? BitSet(reader.max_doc(), true) : matching_docs(*filter, reader, segment);
    if (reader.live_docs() != nullptr) {
      for (size_t w = 0; w < documents.word_count(); ++w) documents.words()[w] &= reader.live_docs()->words()[w];
    }
    auto count = [&](size_t, int64_t value) { add(value, 1); };
    each_live_batch(&documents, reader.max_doc(), *context.deadline, [&](std::span<const uint32_t> docs) {
      size_ += docs.size();  // after a timeout, the size and the counts describe the same documents
      each_value(column, docs, count, [](size_t) {});
    });
    if (context.deadline->was_noticed()) return;
  }
}

}  // namespace diagon
