#include "query/scorers/two_phase_scorer.h"
#include <algorithm>
#include "query/scorers/batch.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// Reads another scorer only by into_bit_set, so that its owner can read the same windows again.
class SharedWindowsScorer final : public WindowScorer {
 public:
  SharedWindowsScorer(Scorer& shared, uint32_t max_doc) : WindowScorer(max_doc, shared.cost()), shared_(shared) {}
  Work work() const override { return shared_.work(); }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override { shared_.into_bit_set(from, to, words); }

 private:
  Scorer& shared_;
};

}  // namespace

TwoPhaseScorer::TwoPhaseScorer(const SegmentReader& reader, std::unique_ptr<Scorer> approximation, Scores scores,
                               Verify verify)
    : reader_(reader),
      approximation_(approximation != nullptr ? std::move(approximation)
                                              : std::make_unique<MatchAllScorer>(reader.max_doc())),
      mode_(scores),
      verify_(std::move(verify)),
      docs_(kBatch),
      scores_(kBatch) {}

std::unique_ptr<Scorer> TwoPhaseScorer::share_approximation(bool scoring) {
  if (approximation_->cost() >= reader_.max_doc()) return nullptr;
  if (score_buffer(scoring) == nullptr)
    return std::exchange(approximation_, std::make_unique<MatchAllScorer>(reader_.max_doc()));
  if (!approximation_->can_reread_window() || approximation_->work().setup != 0) return nullptr;
  return std::make_unique<SharedWindowsScorer>(*approximation_, reader_.max_doc());
}

double* TwoPhaseScorer::score_buffer(bool requested) {
  return mode_ == Scores::kAlways || (mode_ == Scores::kOnRequest && requested) ? scores_.data() : nullptr;
}

uint32_t TwoPhaseScorer::verify(double* scores, uint32_t count) {
  if (const BitSet* live = reader_.live_docs())
    count = keep_if(docs_.data(), scores, count, [&](uint32_t i) { return live->get(docs_[i]); });
  return count == 0 ? 0 : verify_(docs_.data(), scores, count);
}

uint32_t TwoPhaseScorer::read(uint32_t& from, uint32_t limit, bool scores) {
  CancellationScope::spend(kBatch);
  double* buffer = score_buffer(scores);
  return verify(buffer, approximation_->next_batch(from, limit, docs_.data(), buffer));
}

uint32_t TwoPhaseScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  for (;;) {
    while (position_ < size_ && docs_[position_] < target) ++position_;
    if (position_ < size_) return doc_ = docs_[position_];
    next_ = std::max(next_, target);
    if (next_ >= reader_.max_doc()) return doc_ = kNoMoreDocs;
    position_ = 0;
    size_ = read(next_, reader_.max_doc(), true);
  }
}

uint32_t TwoPhaseScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  if (has_read_ahead()) return Scorer::next_batch(from, limit, docs, scores);
  uint32_t count = read(from, limit, scores != nullptr);
  std::copy_n(docs_.begin(), count, docs);
  if (scores != nullptr) std::copy_n(scores_.begin(), count, scores);
  return count;
}

uint32_t TwoPhaseScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  if (has_read_ahead()) return Scorer::apply(occur, docs, scores, count);
  const bool scoring = scores != nullptr && occur != Occur::kMustNot;
  double* buffer = score_buffer(scoring);
  std::copy_n(docs, count, docs_.begin());
  std::fill_n(scores_.begin(), count, 0.0);
  uint32_t matches = verify(buffer, approximation_->apply(Occur::kMust, docs_.data(), buffer, count));
  return apply_matches(occur, docs, scores, count, docs_.data(), scores_.data(), matches);
}

void TwoPhaseScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  if (has_read_ahead()) return Scorer::into_bit_set(from, to, words);
  for (uint32_t at = from; at < to;) {
    uint32_t count = read(at, to, false);
    for (uint32_t i = 0; i < count;) {
      uint32_t word = (docs_[i] - from) >> 6;
      uint64_t bits = 0;
      for (; i < count && (docs_[i] - from) >> 6 == word; ++i) bits |= uint64_t{1} << (docs_[i] & 63);
      words[word] |= bits;
    }
  }
}

}  // namespace diagon
