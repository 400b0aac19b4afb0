#include "query/lazy_matches.h"

#include <algorithm>
#include <array>

namespace diagon {

LazyMatches::LazyMatches(const Weight& weight, const Snapshot& snapshot, size_t segment, const Deadline& deadline)
    : weight_(&weight),
      deadline_(&deadline),
      segment_(segment),
      max_doc_(snapshot.segment(segment).max_doc()),
      scorer_(deadline_->expired() ? nullptr : weight.scorer(segment)),
      words_(std::make_unique_for_overwrite<uint64_t[]>(max_doc_ / 64 + 1)) {}

void LazyMatches::load(std::span<const uint32_t> docs) {
  DIAGON_ASSERT(docs.size() <= kBatch);
  if (has_all_ || docs.empty()) return;
  const bool goes_back = docs[0] < next_;
  auto count = static_cast<uint32_t>(docs.size());
  if (!runs_scripts()) {
    constexpr double kNewScorerWork = 1000;
    const Work own = scorer_ == nullptr ? Work{.test = 1} : scorer_->work();
    const Work work{.setup = own.setup + own.list + max_doc_ / 64.0 + kNewScorerWork,
                    .test = own.test + (goes_back ? kNewScorerWork : kLookupWork) / count};
    if (!chooser_.should_test(work, docs.data(), count, kBatch, max_doc_)) return void(load_all());
  }
  if (goes_back) scorer_ = weight_->scorer(segment_);
  for (uint32_t doc : docs) words_[doc / 64] = 0;
  if (scorer_ == nullptr) return;
  next_ = docs.back() + 1;
  std::array<uint32_t, kBatch> matches;
  count = static_cast<uint32_t>(std::unique_copy(docs.begin(), docs.end(), matches.begin()) - matches.begin());
  for (uint32_t doc : std::span(matches).first(scorer_->apply(Occur::kMust, matches.data(), nullptr, count)))
    words_[doc / 64] |= uint64_t{1} << (doc % 64);
}

const uint64_t* LazyMatches::load_all() {
  if (std::exchange(has_all_, true)) return words_.get();
  std::fill_n(words_.get(), max_doc_ / 64 + 1, 0);
  const auto scorer = deadline_->expired() ? nullptr : next_ == 0 ? std::move(scorer_) : weight_->scorer(segment_);
  for (uint32_t from = 0; scorer != nullptr && from < max_doc_; from += kBatch)
    scorer->into_bit_set(from, std::min(from + kBatch, max_doc_), &words_[from / 64]);
  return words_.get();
}

}  // namespace diagon
