#include "query/positions/proximity.h"

#include <algorithm>

#include "query/scorers/batch_phrase_scorer.h"

namespace diagon {

std::unique_ptr<Scorer> near_terms_scorer(const PositionSources& sources, uint32_t source,
                                          std::span<const std::unique_ptr<TermPositions>> terms, uint32_t max_doc) {
  using enum PositionOperator;
  constexpr uint32_t kMaxUsefulGaps = 32;  // with more, most documents pass
  const PositionSource& root = sources[source];
  const PositionSource& near = root.op == kMaxGaps ? sources[root.inputs[0]] : root;
  const bool is_limited = root.op == kMaxGaps
                              ? near.op == kOrdered || near.op == kUnordered
                              : near.op == kPhrase || near.op == kSpanNear || near.op == kSpanNearInOrder;
  const uint32_t gaps = near.op == kPhrase ? 0 : static_cast<uint32_t>(root.a);
  if (!is_limited || gaps > kMaxUsefulGaps || near.inputs.size() < 2 || forced_way() == Way::kTest) return nullptr;
  std::vector<PhraseTerm> rarest;
  for (const uint32_t input : near.inputs) {
    if (sources[input].op != kTerms && sources[input].op != kSpanTerms) return nullptr;
    const auto& term = terms[static_cast<size_t>(sources[input].a)];
    if (term == nullptr || term->only_list() == nullptr) return nullptr;
    rarest.push_back({{.offset = static_cast<uint32_t>(rarest.size())}, *term->only_list()});
  }
  std::ranges::sort(rarest, {}, [](const PhraseTerm& term) { return term.list.doc_freq; });
  rarest.resize(2);
  if (near.op == kUnordered || near.op == kSpanNear) {
    rarest[0].offset = rarest[1].offset;
    return BatchPhraseScorer::of_near_terms(rarest, gaps + static_cast<uint32_t>(near.inputs.size()) - 1, max_doc);
  }
  // The later term is 0 to `gaps` positions late, so it is at most half as far from the middle of that range.
  rarest[rarest[0].offset < rarest[1].offset ? 1 : 0].offset += gaps / 2;
  return BatchPhraseScorer::of_near_terms(rarest, gaps - gaps / 2, max_doc);
}

}  // namespace diagon
