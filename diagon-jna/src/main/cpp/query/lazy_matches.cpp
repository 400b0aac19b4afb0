#include "query/lazy_matches.h"

#include <algorithm>
#include <array>

namespace diagon {

LazyMatches::LazyMatches(const Weight& weight, const Snapshot& snapshot, size_t segment, const Deadline& deadline)
    : filter_(weight, segment),
      deadline_(&deadline),
      max_doc_(snapshot.segment(segment).max_doc()),
      words_(std::make_unique_for_overwrite<uint64_t[]>(max_doc_ / 64 + 1)) {
  const Scorer* scorer = deadline.expired() ? nullptr : filter_.scorer(0, 0);
  if (scorer == nullptr) return;
  has_matches_ = true;
  runs_scripts_ = scorer->runs_scripts();
  work_ = scorer->work();
}

void LazyMatches::load(std::span<const uint32_t> docs) {
  DIAGON_ASSERT(docs.size() <= kBatch);
  if (has_all_ || docs.empty()) return;
  auto count = static_cast<uint32_t>(docs.size());
  if (!runs_scripts()) {
    constexpr double kNewScorerWork = 1000;
    const Work work{.setup = work_.setup + work_.list + max_doc_ / 64.0 + kNewScorerWork,
                    .test = work_.test + (filter_.has_passed(docs[0]) ? kNewScorerWork : kLookupWork) / count};
    if (!chooser_.should_test(work, docs.data(), count, kBatch, max_doc_)) return void(load_all());
  }
  for (uint32_t doc : docs) words_[doc / 64] = 0;
  if (!has_matches_) return;
  std::array<uint32_t, kBatch> matches;
  count = static_cast<uint32_t>(std::unique_copy(docs.begin(), docs.end(), matches.begin()) - matches.begin());
  for (uint32_t doc : std::span(matches).first(filter_.keep_matches(matches.data(), nullptr, count)))
    words_[doc / 64] |= uint64_t{1} << (doc % 64);
}

const uint64_t* LazyMatches::load_all() {
  if (std::exchange(has_all_, true)) return words_.get();
  std::fill_n(words_.get(), max_doc_ / 64 + 1, 0);
  Scorer* scorer = deadline_->expired() ? nullptr : filter_.scorer(0, max_doc_);
  for (uint32_t from = 0; scorer != nullptr && from < max_doc_; from += kBatch)
    scorer->into_bit_set(from, std::min(from + kBatch, max_doc_), &words_[from / 64]);
  return words_.get();
}

}  // namespace diagon
