#pragma once

#include <algorithm>
#include <memory>

#include "query/scorer.h"

namespace diagon {

// Tests given documents of a segment against a query, and looks at no others. The weight must outlive it.
class CandidateFilter {
 public:
  CandidateFilter(const Weight& weight, size_t segment) : weight_(weight), segment_(segment) {}

  // Whether the scorer has passed the document.
  bool has_passed(uint32_t doc) const noexcept { return doc < next_; }
  // A scorer for the documents [first, end); null if nothing in the segment matches.
  Scorer* scorer(uint32_t first, uint32_t end) {
    if (has_passed(first)) scorer_ = weight_.scorer(segment_);
    next_ = scorer_ == nullptr ? 0 : end;
    return scorer_.get();
  }

  // Moves the matches among the ascending documents docs[0, count) to the front, and returns their number. Writes their
  // scores unless `scores` is null. A call that goes back to earlier documents costs a new scorer.
  uint32_t keep_matches(uint32_t* docs, double* scores, uint32_t count) {
    if (count == 0) return 0;
    scorer(docs[0], docs[count - 1] + 1);
    uint32_t kept = 0;
    for (uint32_t from = 0; from < count && scorer_ != nullptr; from += kBatch) {
      const uint32_t size = std::min(kBatch, count - from);
      if (kept < from) std::copy_n(docs + from, size, docs + kept);
      if (scores != nullptr) std::fill_n(scores + kept, size, 0.0);
      kept += scorer_->apply(Occur::kMust, docs + kept, scores == nullptr ? nullptr : scores + kept, size);
    }
    return kept;
  }

 private:
  const Weight& weight_;
  size_t segment_;
  std::unique_ptr<Scorer> scorer_;
  uint32_t next_ = kNoMoreDocs;
};

}  // namespace diagon
