#include "query/accepted_vectors.h"

#include "query/scorers/window_scorer.h"

namespace diagon {

AcceptedVectors::AcceptedVectors(const QueryContext& context, size_t segment, const VectorField& vectors,
                                 KnnFilter filter)
    : vectors_(vectors), count_(vectors.count()) {
  docs_ = select(context.snapshot.segment(segment), segment, filter.matches_roots ? nullptr : filter.weight);
  if (context.nested == nullptr) return;
  roots_ =
      select(context.snapshot.nested("")->segment(segment), segment, filter.matches_roots ? filter.weight : nullptr);
  parents_.emplace(context.snapshot, segment, *context.nested, nullptr);
}

const BitSet* AcceptedVectors::select(const SegmentReader& reader, size_t segment, const Weight* filter) {
  const BitSet* live = reader.live_docs();
  if (filter == nullptr) {
    count_ *= static_cast<double>(reader.live_doc_count()) / reader.max_doc();
    return live;
  }
  matches_ = matching_docs(*filter, reader, segment);
  for (size_t w = 0; live != nullptr && w < matches_.word_count(); ++w) matches_.words()[w] &= live->words()[w];
  count_ *= static_cast<double>(matches_.count()) / reader.max_doc();
  return &matches_;
}

uint32_t AcceptedVectors::next_batch(uint32_t& from, uint32_t* ordinals) const {
  const uint32_t begin = from, end = from = begin + std::min(kBatch, vectors_.count() - begin);
  if (vectors_.is_dense() && docs_ != nullptr && roots_ == nullptr)
    return list_bits(docs_->words() + begin / 64, (end - begin + 63) / 64, begin, ordinals);
  uint32_t count = 0;
  for (uint32_t ordinal = begin; ordinal < end; ++ordinal) {
    ordinals[count] = ordinal;
    count += accepts(ordinal);
  }
  return count;
}

}  // namespace diagon
