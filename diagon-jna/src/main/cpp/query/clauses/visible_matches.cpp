// Keeps hidden documents away from the plan of a restricted user's query.

#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/doc_set.h"
#include "query/scorers/two_phase_scorer.h"

namespace diagon {
namespace {

// The visible matches of a clause with their scores. Its estimates and its batches come from these matches.
class VisibleScoresScorer final : public Scorer {
 public:
  VisibleScoresScorer(std::unique_ptr<Scorer> visible, std::unique_ptr<Scorer> all)
      : visible_(std::move(visible)), all_(std::move(all)) {}

  uint32_t advance(uint32_t target) override { return doc_ = visible_->seek(target); }
  float score() override { return all_->seek(doc_) == doc_ ? all_->score() : 0; }
  uint64_t cost() const override { return visible_->cost(); }
  Work work() const override { return visible_->work(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    const uint32_t count = visible_->next_batch(from, limit, docs, nullptr);
    if (scores != nullptr) std::fill_n(scores, count, 0.0);
    return add_to_scores(docs, scores, count);
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    if (occur != Occur::kShould) count = visible_->apply(occur, docs, scores, count);
    return occur == Occur::kMustNot ? count : add_to_scores(docs, scores, count);
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override { visible_->into_bit_set(from, to, words); }

 private:
  uint32_t add_to_scores(uint32_t* docs, double* scores, uint32_t count) {
    return scores == nullptr || count == 0 ? count : all_->apply(Occur::kShould, docs, scores, count);
  }

  const std::unique_ptr<Scorer> visible_, all_;
};

// A list would run the scripts of the clause on documents that other clauses exclude. So it only tests visible
// candidates, and offers none of its own.
std::unique_ptr<Scorer> testing_scorer(const SegmentReader& reader, std::shared_ptr<Scorer> all, bool has_scores) {
  auto verify = [all = std::move(all)](uint32_t* docs, double* scores, uint32_t count) {
    if (scores != nullptr) std::fill_n(scores, count, 0.0);
    return all->apply(Occur::kMust, docs, scores, count);
  };
  using enum TwoPhaseScorer::Scores;
  return std::make_unique<TwoPhaseScorer>(reader, nullptr, has_scores ? kOnRequest : kNone, verify);
}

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
      if (all == nullptr || !reader.hides_documents()) return all;
      if (all->runs_scripts()) return testing_scorer(reader, std::move(all), scores_);
      listed_[segment] = list(*all, reader);
    }
    if (!scores_ || listed_[segment]->size() == 0) return doc_set_scorer(listed_[segment]);
    auto scoring = all_->scorer(segment);
    if (scoring == nullptr) return nullptr;
    return std::make_unique<VisibleScoresScorer>(doc_set_scorer(listed_[segment]), std::move(scoring));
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
