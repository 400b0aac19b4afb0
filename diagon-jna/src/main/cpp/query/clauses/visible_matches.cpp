// Keeps hidden documents away from the plan of a restricted user's query.

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/conjunction.h"
#include "query/scorers/doc_set.h"

namespace diagon {
namespace {

// The visible matches of a clause with their scores. Its estimates come from these matches, and not from the clause.
class VisibleScoresScorer final : public Scorer {
 public:
  // visible: not empty.
  VisibleScoresScorer(const std::shared_ptr<const DocSet>& visible, std::unique_ptr<Scorer> all)
      : cost_(visible->size()), work_(visible->work()) {
    std::vector<RequiredClause> clauses;
    clauses.push_back({doc_set_scorer(visible), false});
    clauses.push_back({std::move(all), true});
    both_ = std::make_unique<ConjunctionScorer>(std::move(clauses), nullptr, nullptr, visible->max_doc());
  }

  uint32_t advance(uint32_t target) override { return doc_ = both_->seek(target); }
  float score() override { return both_->score(); }
  uint64_t cost() const override { return cost_; }
  Work work() const override { return work_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    return both_->next_batch(from, limit, docs, scores);
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    return both_->apply(occur, docs, scores, count);
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override { both_->into_bit_set(from, to, words); }

 private:
  const uint64_t cost_;
  const Work work_;
  std::unique_ptr<Scorer> both_;
};

// Whether a clause has a scorer, its cost and its candidates decide which other clauses run, and a user sees that by
// their errors. So they follow only from the visible matches. The price is that a clause is listed in the whole
// segment, also beside a rare term, and that it skips no low scores.
class VisibleMatchesWeight final : public Weight {
 public:
  VisibleMatchesWeight(const QueryContext& context, WeightPtr all, bool scores)
      : snapshot_(context.snapshot),
        deadline_(*context.deadline),
        memory_(*context.memory),
        all_(std::move(all)),
        scores_(scores),
        listed_(context.snapshot.segment_count()) {
    set_description(all_->description());
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    if (listed_[segment] == nullptr) {
      const SegmentReader& reader = snapshot_.segment(segment);
      auto all = all_->scorer(segment);
      // A second phase gets only live documents.
      if (all == nullptr || !reader.hides_documents() || all->runs_scripts()) return all;
      listed_[segment] = list(*all, reader);
    }
    if (!scores_ || listed_[segment]->size() == 0) return doc_set_scorer(listed_[segment]);
    auto scoring = all_->scorer(segment);
    if (scoring == nullptr) return nullptr;
    return std::make_unique<VisibleScoresScorer>(listed_[segment], std::move(scoring));
  }
  bool cheap_to_count() const override { return all_->cheap_to_count(); }
  bool has_constant_score() const override { return all_->has_constant_score(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    all_->set_description(description());
    all_->explain(segment, doc, out);
  }

 private:
  // It goes on after a timeout, because a must_not clause that stops early would let too many documents match.
  // Its buffer must not be in each frame of the recursion.
  [[gnu::noinline]] std::shared_ptr<const DocSet> list(Scorer& all, const SegmentReader& reader) const {
    auto matches = std::make_shared<DocSet>(reader.max_doc());
    std::array<uint32_t, kBatch> docs;
    for (uint32_t from = 0; from < reader.max_doc();) {
      deadline_.expired();  // for a cancellation
      const uint32_t count = all.next_batch(from, reader.max_doc(), docs.data(), nullptr);
      auto is_live = [&, live = reader.live_docs()](uint32_t i) { return live == nullptr || live->get(docs[i]); };
      matches->add({docs.data(), keep_if(docs.data(), nullptr, count, is_live)});
    }
    matches->finish();
    // The capacity of the set depends on its batches, and so on hidden documents.
    memory_.reserve(std::min<uint64_t>(matches->size() * 2 * sizeof(uint32_t), reader.max_doc() / 8),
                    "visible matches");
    return matches;
  }

  const Snapshot& snapshot_;
  const Deadline& deadline_;
  MemoryBudget& memory_;
  const WeightPtr all_;
  const bool scores_;
  mutable std::vector<std::shared_ptr<const DocSet>> listed_;  // by segment, because a fetch changes between them
};

}  // namespace

// The matches keep their scores if the compiler needs scores.
WeightPtr visible_matches_weight(const Compiler& compiler, WeightPtr filter) {
  if (filter->matches_nothing() || !compiler.snapshot().hides_documents()) return filter;
  const bool scores = compiler.scores() || compiler.context().explains;  // explanations show those of filters too
  return std::make_unique<VisibleMatchesWeight>(compiler.context(), std::move(filter), scores);
}

}  // namespace diagon
