#include "query/scorers/disjunction.h"

#include <algorithm>
#include <array>
#include <bit>

#include "postings/kernels.h"
#include "query/scorers/batch.h"
#include "query/scorers/clause_plan.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

constexpr uint32_t kWords = kBatch / 64;
// Applying a clause to one document costs about as much as adding the scores of this many postings.
constexpr uint64_t kApplyCost = 6;
// A window with at most this many expected matches is scored as a list.
constexpr uint64_t kSparse = 256;
// If fewer than one document in this many matches a clause, looking them up in the others beats a bit set.
constexpr uint64_t kRareShare = 512;

}  // namespace

DisjunctionScorer::DisjunctionScorer(std::vector<std::unique_ptr<Scorer>> clauses, uint32_t minimum_should_match,
                                     uint32_t max_doc)
    : clauses_(std::move(clauses)), minimum_should_match_(minimum_should_match), max_doc_(max_doc) {
  check_clause_count(clauses_.size(), kMaxScoredClauses);
  for (auto& clause : clauses_) {
    cost_ += clause->cost();
    by_max_score_.push_back({0, clause.get()});
    can_reread_window_ = can_reread_window_ && clause->can_reread_window();
  }
  max_score_sums_.resize(clauses_.size());
  if (can_reread_window_) counting_gain_ = kBatch;
}

Work DisjunctionScorer::work() const {
  if (!work_ || work_->setup != 0) work_ = sum_of_work(clauses_);  // a setup changes the work of its clause
  return *work_;
}

uint32_t DisjunctionScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  for (;;) {
    uint32_t doc = kNoMoreDocs;
    uint32_t matching = 0;
    for (auto& clause : clauses_) {
      uint32_t at = clause->seek(target);
      if (at < doc) {
        doc = at;
        matching = 1;
      } else if (at == doc) {
        ++matching;
      }
    }
    if (doc == kNoMoreDocs || matching >= minimum_should_match_) return doc_ = doc;
    target = doc + 1;
  }
}

float DisjunctionScorer::score() {
  double sum = 0;
  for (auto& clause : clauses_) {
    if (clause->doc() == doc_) sum += clause->score();
  }
  return static_cast<float>(sum);
}

uint32_t DisjunctionScorer::advance_shallow(uint32_t target) {
  uint32_t last = kNoMoreDocs;
  for (auto& clause : clauses_) last = std::min(last, clause->advance_shallow(target));
  return last;
}

float DisjunctionScorer::max_score(uint32_t to) {
  double sum = 0;
  for (auto& clause : clauses_) sum += clause->max_score(to);
  return static_cast<float>(sum * kRoundingMargin);
}

uint32_t DisjunctionScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  limit = std::min(limit, max_doc_);
  if (from >= limit) {
    from = kNoMoreDocs;
    return 0;
  }
  uint32_t count;
  if (minimum_should_match_ > 1)
    count = next_minimum_should_match_batch(from, limit, docs, scores);
  else if (min_competitive_score_ >= 0 && scores != nullptr)
    count = next_competitive_batch(from, limit, docs, scores);
  else
    count = next_exhaustive_batch(from, limit, docs, scores);
  if (from >= max_doc_) from = kNoMoreDocs;
  if (scores != nullptr) round_to_float(scores, count);
  return count;
}

uint32_t DisjunctionScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  bool scoring = scores != nullptr && occur != Occur::kMustNot;
  if (occur == Occur::kShould && !scoring) return count;
  if (count == 0) return 0;
  std::vector<double> sums(count, 0);
  if (occur == Occur::kShould && minimum_should_match_ == 1) {
    for (auto& clause : clauses_) clause->apply(Occur::kShould, docs, sums.data(), count);
    for (uint32_t i = 0; i < count; ++i) scores[i] += static_cast<float>(sums[i]);
    return count;
  }
  std::vector<uint32_t> matching(count, 0), matched(count);
  std::vector<double> added(count);
  for (auto& clause : clauses_) {
    std::copy_n(docs, count, matched.begin());
    if (scoring) added.assign(count, 0);
    uint32_t kept = scoring ? clause->apply(Occur::kMust, matched.data(), added.data(), count)
                            : apply_filter(*clause, Occur::kMust, matched.data(), nullptr, count, max_doc_);
    for_each_kept(docs, matched.data(), kept, [&](uint32_t k, uint32_t i) {
      ++matching[i];
      sums[i] += added[k];
    });
  }
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    bool hit = matching[i] >= minimum_should_match_;
    if (occur != Occur::kShould && hit == (occur == Occur::kMustNot)) continue;
    docs[kept] = docs[i];
    if (scores != nullptr) scores[kept] = scores[i];
    if (scoring && hit) scores[kept] += static_cast<double>(static_cast<float>(sums[i]));
    ++kept;
  }
  return kept;
}

void DisjunctionScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  if (minimum_should_match_ == 1) {
    for (auto& clause : clauses_) clause->into_bit_set(from, to, words);
    return;
  }
  for (; from < to; from += std::min(kBatch, to - from), words += kWords) {
    std::array<uint64_t, kWords> matching;
    uint32_t end = from + std::min(kBatch, to - from);
    minimum_should_match_into_bit_set(from, end, matching.data());
    for (uint32_t w = 0; w < (end - from + 63) / 64; ++w) words[w] |= matching[w];
  }
}

void DisjunctionScorer::minimum_should_match_into_bit_set(uint32_t base, uint32_t to, uint64_t* words) {
  MatchCounts& counts = match_counts_ ? *match_counts_ : match_counts_.emplace(clauses_.size());
  counts.clear();
  alignas(32) MatchCounts::Window one{};
  for (auto& clause : clauses_) {
    clause->into_bit_set(base, to, one.data());
    counts.add(one);
  }
  counts.at_least(minimum_should_match_, words);
}

uint32_t DisjunctionScorer::score_window(uint32_t from, uint32_t to, size_t& first, uint32_t* docs, double* scores) {
  if (dense_window_ == nullptr)
    dense_window_ = std::make_unique<DenseScoreWindow>(minimum_should_match_ > 1 ? clauses_.size() : 0);
  dense_window_->begin(from, to);
  // A document that matches only the clauses before `first` is not competitive.
  for (size_t i = first; i < by_max_score_.size(); ++i) dense_window_->add(*by_max_score_[i].scorer, true);
  for (;;) {
    // Each of the `first` clauses still to come can add one match.
    size_t matches = minimum_should_match_ > first ? minimum_should_match_ - first : 1;
    uint64_t count = dense_window_->keep_competitive(
        min_competitive_score_ < 0 ? -1 : min_competitive_score_ - max_score_of_first(first), matches);
    // Compares the cost of applying the next clause with its expected postings, cost * (to - from) / max_doc_.
    if (first == 0 || count * kApplyCost * max_doc_ <= by_max_score_[first - 1].scorer->cost() * (to - from)) break;
    dense_window_->add(*by_max_score_[--first].scorer, false);
  }
  return dense_window_->take_batch(docs, scores);
}

bool DisjunctionScorer::is_sparse(size_t first, uint32_t width) const {
  uint64_t expected = 0;
  for (size_t i = first; i < by_max_score_.size(); ++i) expected += by_max_score_[i].scorer->cost();
  return expected * width / max_doc_ <= kSparse;
}

uint32_t DisjunctionScorer::score_sparse_window(uint32_t from, uint32_t to, size_t first, uint32_t* docs,
                                                double* scores) {
  if (sparse_window_ == nullptr) sparse_window_ = std::make_unique<SparseScoreWindow>();
  sparse_window_->begin(from, to);
  for (size_t i = first; i < by_max_score_.size(); ++i) sparse_window_->add(*by_max_score_[i].scorer);
  sparse_window_->keep_competitive(min_competitive_score_ - max_score_of_first(first),
                                   minimum_should_match_ > first ? minimum_should_match_ - first : 1);
  return sparse_window_->take_batch(docs, scores);
}

uint32_t DisjunctionScorer::next_exhaustive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  uint32_t base = from & ~63u;
  uint32_t to = std::min(limit, base + kBatch);
  size_t first = 0;
  uint32_t count;
  if (scores != nullptr) {
    count = is_sparse(first, to - from) ? score_sparse_window(from, to, first, docs, scores)
                                        : score_window(from, to, first, docs, scores);
  } else {
    std::array<uint64_t, kWords> words{};
    for (auto& clause : clauses_) clause->into_bit_set(base, to, words.data());
    words[0] &= ~uint64_t{0} << (from - base);
    count = list_bits(words.data(), kWords, base, docs);
  }
  from = to;
  return count;
}

uint32_t DisjunctionScorer::apply_non_essential(size_t clauses, uint32_t* docs, double* scores, uint32_t* matching,
                                                uint32_t count) {
  std::array<uint32_t, kBatch> hits;
  std::array<double, kBatch> added;
  for (size_t c = clauses; c-- > 0 && count != 0;) {
    const double needed = min_competitive_score_ - max_score_of_first(c + 1);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; ++i) {
      docs[kept] = docs[i];
      scores[kept] = scores[i];
      matching[kept] = matching[i];
      kept += (scores[i] > needed) & (matching[i] + c + 1 >= minimum_should_match_);
    }
    count = kept;
    std::copy_n(docs, count, hits.begin());
    std::fill_n(added.begin(), count, 0.0);
    uint32_t hit_count = by_max_score_[c].scorer->apply(Occur::kMust, hits.data(), added.data(), count);
    for_each_kept(docs, hits.data(), hit_count, [&](uint32_t k, uint32_t i) {
      scores[i] += added[k];
      ++matching[i];
    });
  }
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    docs[kept] = docs[i];
    scores[kept] = scores[i];
    kept += matching[i] >= minimum_should_match_ ? 1 : 0;
  }
  return kept;
}

uint32_t DisjunctionScorer::next_batch_by_counting(uint32_t& from, uint32_t to, uint32_t* docs, double* scores) {
  const uint32_t base = from & ~63u;
  MatchCounts::Window words;
  minimum_should_match_into_bit_set(base, to, words.data());
  words[0] &= ~uint64_t{0} << (from - base);
  from = to;
  const uint32_t count = list_bits(words.data(), kWords, base, docs);
  if (scores == nullptr) return count;
  std::fill_n(scores, count, 0.0);
  counting_gain_ += static_cast<int64_t>(cost_ * (to - base) / max_doc_ - count * clauses_.size() * kApplyCost);
  for (size_t i = 0; i < clauses_.size() && count != 0; ++i) clauses_[i]->apply(Occur::kShould, docs, scores, count);
  return count;
}

uint32_t DisjunctionScorer::next_minimum_should_match_batch(uint32_t& from, uint32_t limit, uint32_t* docs,
                                                            double* scores) {
  uint32_t base = from & ~63u;
  uint32_t to = std::min(limit, base + kBatch);
  // Many documents match two clauses, so pruning then beats counting.
  const bool prefers_pruning = minimum_should_match_ == 2 && min_competitive_score_ >= 0;
  if (scores == nullptr || (counting_gain_ >= 0 && !prefers_pruning))
    return next_batch_by_counting(from, to, docs, scores);
  size_t first_essential = 0;
  if (min_competitive_score_ >= 0) {
    if (from >= window_end_) update_window_max_scores(from);
    to = std::min(to, window_end_);
    first_essential = find_first_essential();
    if (first_essential == by_max_score_.size()) {
      from = std::min(window_end_, limit);
      return 0;
    }
  }
  std::array<uint32_t, kBatch> matching;
  uint32_t count;
  if (is_sparse(first_essential, to - from)) {
    count = score_sparse_window(from, to, first_essential, docs, scores);
    for (uint32_t i = 0; i < count; ++i) matching[i] = sparse_window_->match_count_of(docs[i]);
  } else {
    count = score_window(from, to, first_essential, docs, scores);
    for (uint32_t i = 0; i < count; ++i) matching[i] = dense_window_->match_count_of(docs[i]);
  }
  from = to;
  return apply_non_essential(first_essential, docs, scores, matching.data(), count);
}

void DisjunctionScorer::update_window_max_scores(uint32_t from) {
  // The bounds hold up to the end of the current block of the highest-scoring clause, but at least for one window.
  for (auto& clause : by_max_score_) clause.scorer->advance_shallow(from);
  uint32_t last = by_max_score_.back().scorer->advance_shallow(from);
  window_end_ = from + std::min(kBatch - (from & 63), max_doc_ - from);
  if (last > window_end_ && last < max_doc_) window_end_ = last + 1;
  for (auto& clause : by_max_score_) clause.max_score = clause.scorer->max_score(window_end_ - 1);
  // Of clauses with equal bounds, those with fewer documents become essential.
  std::sort(by_max_score_.begin(), by_max_score_.end(), [](const auto& a, const auto& b) {
    return a.max_score != b.max_score ? a.max_score < b.max_score : a.scorer->cost() > b.scorer->cost();
  });
  // These sums need no margin, because rounding keeps their order. With constant scores they often equal the minimum.
  double sum = 0;
  for (size_t i = 0; i < by_max_score_.size(); ++i) max_score_sums_[i] = sum += by_max_score_[i].max_score;
}

size_t DisjunctionScorer::find_first_essential() const {
  size_t first = 0;
  while (first < by_max_score_.size() && max_score_sums_[first] <= min_competitive_score_) ++first;
  return first;
}

uint32_t DisjunctionScorer::next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  if (from >= window_end_) update_window_max_scores(from);
  size_t first_essential = find_first_essential();
  uint32_t end = std::min(limit, window_end_);
  if (first_essential == by_max_score_.size()) {
    from = end;
    return 0;
  }
  uint32_t count;
  if (first_essential + 1 == by_max_score_.size()) {
    // A single essential clause needs no window of sums. It gets its own minimum score, so it can skip blocks.
    Scorer& scorer = *by_max_score_[first_essential].scorer;
    scorer.set_min_competitive_score(next_float_below(min_competitive_score_ - max_score_of_first(first_essential)));
    // If the essential clause alone cannot reach the minimum score either, a competitive document must match another
    // clause too.
    std::array<uint64_t, kWords> others{};
    bool both = by_max_score_[first_essential].max_score <= min_competitive_score_ && can_reread_window_ &&
                scorer.cost() * kRareShare >= max_doc_;
    if (both) {
      uint32_t base = from & ~63u;
      end = std::min(end, base + kBatch);
      for (size_t i = 0; i < first_essential; ++i) by_max_score_[i].scorer->into_bit_set(base, end, others.data());
      scorer.set_accept_docs(base, others.data());
    }
    count = scorer.next_batch(from, end, docs, scores);
    if (both) scorer.set_accept_docs(0, nullptr);
    // The clause may report kNoMoreDocs, but other clauses can be essential in the next window.
    from = std::min(from, end);
  } else {
    uint32_t to = std::min(end, (from & ~63u) + kBatch);
    count = is_sparse(first_essential, to - from) ? score_sparse_window(from, to, first_essential, docs, scores)
                                                  : score_window(from, to, first_essential, docs, scores);
    from = to;
  }
  for (size_t i = first_essential; i-- > 0 && count != 0;) {
    count = drop_non_competitive(min_competitive_score_ - max_score_sums_[i], docs, scores, count);
    by_max_score_[i].scorer->apply(Occur::kShould, docs, scores, count);
  }
  return count;
}

}  // namespace diagon
