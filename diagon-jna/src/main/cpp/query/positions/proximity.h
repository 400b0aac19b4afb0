#pragma once

#include <memory>
#include <span>

#include "query/positions/sources.h"
#include "query/positions/term_positions.h"

namespace diagon {

// If the source needs single terms near each other, returns the documents in which the two rarest are near enough.
// Comparing positions in batches is three times as fast as evaluating the source. Null for all other sources.
// terms[i]: the terms with index i, or null.
std::unique_ptr<Scorer> near_terms_scorer(const PositionSources& sources, uint32_t source,
                                          std::span<const std::unique_ptr<TermPositions>> terms, uint32_t max_doc);

}  // namespace diagon
