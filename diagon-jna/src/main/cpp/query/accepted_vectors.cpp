#include "query/accepted_vectors.h"

#include <array>

#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// OpenSearch searches exactly if the vectors that match a filter have at most this many values together.
constexpr double kExactValues = 2'048'000;

}  // namespace

AcceptedVectors::AcceptedVectors(const QueryContext& context, size_t segment, const VectorField& vectors,
                                 KnnFilter filter)
    : vectors_(vectors), count_(vectors.count()) {
  const SegmentReader& reader = context.snapshot.segment(segment);
  if (filter.weight != nullptr && context.nested == nullptr && filter.weight->max_count(segment) <= kBatch)
    list(reader, filter.weight->scorer(segment).get());
  else
    docs_ = select(reader, segment, filter.matches_roots ? nullptr : filter.weight);
  if (context.nested != nullptr) {
    roots_ =
        select(context.snapshot.nested("")->segment(segment), segment, filter.matches_roots ? filter.weight : nullptr);
    parents_.emplace(context.snapshot, segment, *context.nested, nullptr);
  }
  are_few_ = filter.weight != nullptr && count_ * vectors.type().dimension <= kExactValues;
}

void AcceptedVectors::list(const SegmentReader& reader, Scorer* filter) {
  std::vector<uint32_t>& ordinals = listed_.emplace();
  std::array<uint32_t, kBatch> docs;
  const BitSet* live = reader.live_docs();
  for (uint32_t from = 0, end = reader.max_doc(); filter != nullptr && from < end;) {
    const uint32_t count = filter->next_batch(from, end, docs.data(), nullptr);
    if (live == nullptr && vectors_.is_dense()) {
      ordinals.insert(ordinals.end(), docs.begin(), docs.begin() + count);
      continue;
    }
    for (uint32_t doc : std::span(docs).first(count)) {
      const auto ordinal = live == nullptr || live->get(doc) ? vectors_.ordinal(doc) : std::nullopt;
      if (ordinal) ordinals.push_back(*ordinal);
    }
  }
  count_ = static_cast<double>(ordinals.size());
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
  if (listed_) {
    const auto count = static_cast<uint32_t>(std::min<size_t>(kBatch, listed_->size() - from));
    std::copy_n(listed_->begin() + from, count, ordinals);
    from = from + count == listed_->size() ? vectors_.count() : from + count;
    return count;
  }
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
