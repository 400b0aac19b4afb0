#include "query/nested_batches.h"

#include <array>

namespace diagon {

void for_each_nested(const NestedParents& parents, std::span<const uint32_t> docs, const uint32_t* labels,
                     CandidateFilter* filter, bool scores, const std::function<void(const NestedBatch&)>& use) {
  // Each step writes so many documents, and keeps some. So the loop over a parent's documents mostly runs once.
  constexpr uint32_t kStep = 8, kAhead = 64;
  struct Buffers {
    std::array<uint32_t, kBatch> docs, labels, matches;
    std::array<double, kBatch> scores;
  };
  const auto batch = std::make_unique_for_overwrite<Buffers>();  // not on the stack, because levels may be many
  auto pass = [&](uint32_t size) {
    if (filter == nullptr) return use({{batch->docs.data(), size}, batch->labels.data(), nullptr});
    double* const found = scores ? batch->scores.data() : nullptr;
    std::copy_n(batch->docs.begin(), size, batch->matches.begin());
    const uint32_t count = filter->keep_matches(batch->matches.data(), found, size);
    for (uint32_t k = 0, i = 0; k < count; ++k) {
      // Counting has no branches to mispredict.
      for (uint32_t before = kStep; before == kStep && i + kStep <= size; i += before) {
        before = 0;
        for (size_t j = 0; j < kStep; ++j) before += batch->docs[i + j] < batch->matches[k] ? 1 : 0;
      }
      while (batch->docs[i] != batch->matches[k]) ++i;
      batch->labels[k] = batch->labels[i];
    }
    if (count != 0) use({{batch->matches.data(), count}, batch->labels.data(), found});
  };
  std::array<NestedParents::Range, kAhead> ranges;  // read together, so that their cache misses overlap
  uint32_t size = 0, last_end = 0;
  for (uint32_t i = 0; i < docs.size(); ++i) {
    for (uint32_t k = 0; i % kAhead == 0 && k < kAhead && i + k < docs.size(); ++k)
      ranges[k] = parents.nested_of(docs[i + k]);
    const auto [begin, end] = ranges[i % kAhead];
    const uint32_t label = labels == nullptr ? i : labels[i];
    if (begin < std::exchange(last_end, end) && size != 0) pass(std::exchange(size, 0));
    for (uint32_t at = begin; at < end; at += kStep) {
      for (uint32_t k = 0; k < kStep; ++k) batch->docs[size_t{size} + k] = at + k;
      std::fill_n(&batch->labels[size], kStep, label);
      if ((size += std::min(kStep, end - at)) > kBatch - kStep) pass(std::exchange(size, 0));
    }
  }
  if (size != 0) pass(size);
}

}  // namespace diagon
