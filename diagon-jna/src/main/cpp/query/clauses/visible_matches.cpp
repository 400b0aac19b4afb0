// Keeps the columns of hidden documents away from the plan of a restricted user's query.

#include <array>

#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/doc_set.h"
#include "store/pages.h"

namespace diagon {
namespace {

bool hides_documents(const SegmentReader& reader) { return reader.counted_docs() != reader.max_doc(); }

// Whether a clause has a scorer, its cost and its candidates decide which other clauses run, and a user sees that by
// their errors. So they follow only from the visible matches. The price is that a range is listed in the whole segment,
// also beside a rare term.
class VisibleMatchesWeight final : public Weight {
 public:
  VisibleMatchesWeight(const QueryContext& context, WeightPtr all)
      : snapshot_(context.snapshot), deadline_(*context.deadline), all_(std::move(all)) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    if (segment == listed_segment_) return doc_set_scorer(listed_);
    const SegmentReader& reader = snapshot_.segment(segment);
    auto all = all_->scorer(segment);
    // A second phase gets only live documents.
    if (all == nullptr || !hides_documents(reader) || all->runs_scripts()) return all;
    listed_ = list(*all, reader);
    listed_segment_ = segment;
    return doc_set_scorer(listed_);
  }
  bool cheap_to_count() const override { return all_->cheap_to_count(); }

 private:
  // Its buffer must not be in each frame of the recursion.
  [[gnu::noinline]] std::shared_ptr<const DocSet> list(Scorer& all, const SegmentReader& reader) const {
    if (NoDiskWait::is_active()) throw WorkerThreadRequired();
    auto matches = std::make_shared<DocSet>(reader.max_doc());
    std::array<uint32_t, kBatch> docs;
    for (uint32_t from = 0; from < reader.max_doc() && !deadline_.expired();) {
      const uint32_t count = all.next_batch(from, reader.max_doc(), docs.data(), nullptr);
      auto is_live = [&, live = reader.live_docs()](uint32_t i) { return live == nullptr || live->get(docs[i]); };
      matches->add({docs.data(), keep_if(docs.data(), nullptr, count, is_live)});
    }
    matches->finish();
    return matches;
  }

  const Snapshot& snapshot_;
  const Deadline& deadline_;
  const WeightPtr all_;
  mutable size_t listed_segment_ = SIZE_MAX;
  mutable std::shared_ptr<const DocSet> listed_;
};

}  // namespace

WeightPtr visible_matches_weight(const Compiler& compiler, WeightPtr filter) {
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i) {
    if (hides_documents(compiler.snapshot().segment(i)))
      return std::make_unique<VisibleMatchesWeight>(compiler.context(), std::move(filter));
  }
  return filter;
}

}  // namespace diagon
