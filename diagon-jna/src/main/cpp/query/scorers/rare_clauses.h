#pragma once

#include <memory>
#include <span>

#include "query/scorer.h"

// A disjunction visits each clause in each window of the segment. If the clauses have fewer matches than that, their
// lists are merged instead.
namespace diagon {

// Whether merge_clauses is cheaper than windows. Its work then has a bound that does not depend on the segment.
bool are_rare(std::span<const std::unique_ptr<Scorer>> clauses, uint32_t max_doc);

struct MergeRule {
  bool scores = true;
  uint32_t minimum_should_match = 1;
  float tie_breaker = 1;  // as in dis_max; 1 gives the sum
};

// Reads all matches of the clauses at once, so their scores must not fail for any document. Null if nothing matches.
std::unique_ptr<Scorer> merge_clauses(std::span<const std::unique_ptr<Scorer>> clauses, const MergeRule& rule,
                                      uint32_t max_doc);

}  // namespace diagon
