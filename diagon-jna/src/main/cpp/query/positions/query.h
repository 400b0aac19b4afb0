#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "query/compiler.h"
#include "query/positions/sources.h"
#include "query/scorers/positions_scorer.h"

namespace diagon {

// The terms whose positions a source reads.
struct PositionTerms {
  std::string key;  // equal for equal terms
  std::string field;
  std::vector<std::string> terms;
  // Instead of `terms`: passes on the matching terms of a segment. Fails if there are too many.
  using Found = std::function<void(std::string_view term, const TermPostings& postings)>;
  std::function<void(const InvertedField& field, const Found& found)> expand;
};

// A source, and the documents in which it can have positions.
struct PositionClause {
  uint32_t source;
  uint32_t documents;
};

// A query for documents with intervals or spans.
class PositionsQuery {
 public:
  explicit PositionsQuery(uint32_t max_clauses) : max_clauses_(max_clauses) {}

  PositionSources& sources() noexcept { return sources_; }
  const PositionSources& sources() const noexcept { return sources_; }
  const std::vector<PositionTerms>& terms() const noexcept { return terms_; }

  // Adds a source with the operator kTerms or kSpanTerms. Fails with kTooManyClauses.
  PositionClause add(PositionOperator op, PositionTerms terms);
  // The documents that all, or any, of the clauses can be in.
  uint32_t all_of(const std::vector<PositionClause>& clauses) { return join(PositionOperator::kUnordered, clauses); }
  uint32_t any_of(const std::vector<PositionClause>& clauses) { return join(PositionOperator::kAnyOf, clauses); }

  // Creates the scorer of a segment; null if nothing matches. The query must outlive it. Fails with kQueryShard if a
  // field was indexed without positions.
  std::unique_ptr<Scorer> scorer(const QueryContext& context, size_t segment, PositionClause root,
                                 const PositionsScore& score) const;

 private:
  uint32_t join(PositionOperator op, const std::vector<PositionClause>& clauses);

  uint32_t max_clauses_;
  PositionSources sources_;
  PositionSources documents_;  // kTerms, kUnordered and kAnyOf
  std::vector<PositionTerms> terms_;
  std::map<std::pair<std::string, std::string>, size_t> numbers_;  // by field and key
};

// The weight of a query for positions. With a similarity, documents are scored by the norms of the field.
WeightPtr positions_weight(const QueryContext& context, std::shared_ptr<const PositionsQuery> query,
                           PositionClause root, PositionsScore score, std::shared_ptr<const Bm25> similarity = nullptr,
                           std::string field = {});

}  // namespace diagon
