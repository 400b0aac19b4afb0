#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/percolate/documents.h"

namespace diagon {
namespace {

// The candidates whose queries match. A query runs only when its document is asked for, so after the other clauses.
class PercolateScorer final : public Scorer {
 public:
  PercolateScorer(PercolatedDocuments& documents, PercolatedDocuments::Queries& queries)
      : documents_(documents), queries_(queries) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    for (move_to(target); at_ < queries_.candidates.size(); ++at_) {
      score_ = documents_.score(queries_, queries_.candidates[at_]);
      if (score_ >= 0) return doc_ = queries_.candidates[at_];
    }
    return doc_ = kNoMoreDocs;
  }
  float score() override { return score_; }
  uint64_t cost() const override { return queries_.candidates.size(); }
  Work work() const override {
    constexpr double kStoredQueryWork = 2000;
    return {.list = static_cast<double>(cost()) * kStoredQueryWork, .test = kStoredQueryWork};
  }

  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    DIAGON_ASSERT(is_batch(docs, count));
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; ++i) {
      move_to(docs[i]);
      bool is_candidate = at_ < queries_.candidates.size() && queries_.candidates[at_] == docs[i];
      float score = is_candidate ? documents_.score(queries_, docs[i]) : -1;
      if (occur != Occur::kShould && (score >= 0) == (occur == Occur::kMustNot)) continue;
      docs[kept] = docs[i];
      if (scores != nullptr) scores[kept] = scores[i] + (occur == Occur::kMustNot ? 0 : std::max(score, 0.0f));
      ++kept;
    }
    return kept;
  }

 private:
  void move_to(uint32_t target) {
    auto begin = queries_.candidates.begin() + static_cast<ptrdiff_t>(at_);
    at_ += static_cast<size_t>(std::lower_bound(begin, queries_.candidates.end(), target) - begin);
  }

  PercolatedDocuments& documents_;
  PercolatedDocuments::Queries& queries_;
  size_t at_ = 0;  // in candidates
  float score_ = 0;
};

class PercolateWeight final : public Weight {
 public:
  PercolateWeight(const Snapshot& snapshot, const FieldDef& field, PercolatedDocuments& documents)
      : snapshot_(snapshot), field_(field), documents_(documents) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto& queries = documents_.queries(snapshot_.segment(segment), field_);
    if (queries.candidates.empty()) return nullptr;
    return std::make_unique<PercolateScorer>(documents_, queries);
  }
  uint64_t max_count(size_t segment) const override {
    return documents_.queries(snapshot_.segment(segment), field_).candidates.size();
  }
  bool cheap_to_count() const override { return false; }

 private:
  const Snapshot& snapshot_;
  const FieldDef& field_;
  PercolatedDocuments& documents_;
};

}  // namespace

WeightPtr compile_percolate(Compiler& compiler, const v1::PercolateQuery& query) {
  if (compiler.context().unmapped != UnmappedFields::kMatchNothing)
    throw Error(ErrorCode::kIllegalArgument, "the [percolate] query is unsupported inside a percolator query");
  const FieldDef& field = percolator_field(compiler.context(), query);
  return std::make_unique<PercolateWeight>(compiler.snapshot(), field,
                                           PercolatedDocuments::of(compiler.context(), query));
}

}  // namespace diagon
