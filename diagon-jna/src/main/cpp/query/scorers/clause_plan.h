#pragma once

#include <memory>
#include <span>
#include <vector>

#include "query/scorer.h"

// Chooses the order of the clauses of a conjunction, and how each one filters the candidates.
namespace diagon {

struct RequiredClause {
  std::unique_ptr<Scorer> scorer;
  bool scoring = true;
  Work work{};            // set by order_clauses
  bool is_listed = true;  // whether listing it costs less than testing all candidates
};

// Whether listing all matches of a clause costs less than testing so many candidates.
bool is_cheaper_to_list(const Work& work, uint64_t candidates) noexcept;

// Moves the lead to the front: the clause with which the conjunction is cheapest. Of the others, those come first that
// reject the most candidates for their work. Returns the work of the conjunction.
Work order_clauses(std::vector<RequiredClause>& clauses, const Scorer* prohibited, uint32_t max_doc);

// The work of a disjunction.
Work sum_of_work(std::span<const std::unique_ptr<Scorer>> clauses);

// Like Scorer::apply with kMust or kMustNot, but does not add the scores of the clause. Dense candidates are compared
// with windows of its matches.
uint32_t apply_filter(Scorer& clause, Occur occur, uint32_t* docs, double* scores, uint32_t count, uint32_t max_doc);

}  // namespace diagon
