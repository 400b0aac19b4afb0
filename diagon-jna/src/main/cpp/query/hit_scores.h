#pragma once

#include <array>
#include <memory>
#include <optional>
#include <span>
#include "query/context.h"
#include "query/scorer.h"

namespace diagon {

// Scores hits again, for the few aggregations and sorts that need scores outside of the search. A nested document has
// the score of the hit around it.
class HitScores {
 public:
  // context: has the documents. hits: has the query; null: every document scores 1.
  HitScores(const QueryContext& context, const QueryContext* hits);

  void begin_segment(size_t segment);
  // Takes at most kBatch documents. The scores are valid until the next call.
  const double* of(std::span<const uint32_t> docs);

 private:
  // Scores some first documents that ascend, and returns their number.
  size_t score_ascending(std::span<const uint32_t> docs, double* out);

  const QueryContext& context_;
  std::unique_ptr<Weight> weight_;  // null: every document scores 1
  std::unique_ptr<Scorer> scorer_;
  std::optional<NestedParents> parents_;
  size_t segment_ = 0;
  uint32_t last_ = kNoMoreDocs;
  double last_score_ = 0;
  std::array<double, kBatch> scores_{};
};

}  // namespace diagon
