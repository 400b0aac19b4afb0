#include "query/scorers/dis_max.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>

#include "base/cancellation.h"
#include "query/scorers/batch.h"
#include "query/scorers/clause_plan.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

DisMaxScorer::DisMaxScorer(Clauses clauses, std::function<Clauses()> make, float tie_breaker, uint32_t max_doc)
    : first_clauses_(std::move(clauses)),
      make_clauses_(std::move(make)),
      tie_breaker_(tie_breaker),
      max_doc_(max_doc),
      work_(sum_of_work(first_clauses_)),
      has_many_clauses_(first_clauses_.size() > 12) {
  for (const auto& clause : first_clauses_) {
    cost_ += clause->cost();
    can_reread_window_ = can_reread_window_ && clause->can_reread_window();
  }
}

DisMaxScorer::Clauses DisMaxScorer::take_clauses() {
  return first_clauses_.empty() ? make_clauses_() : std::move(first_clauses_);
}

DisMaxScorer::Clauses& DisMaxScorer::clauses() {
  if (clauses_.empty()) clauses_ = take_clauses();
  return clauses_;
}

uint32_t DisMaxScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  uint32_t doc = kNoMoreDocs;
  for (auto& clause : clauses()) doc = std::min(doc, clause->seek(target));
  return doc_ = doc;
}

float DisMaxScorer::score() {
  double best = 0, sum = 0;
  for (auto& clause : clauses_) {
    if (clause->doc() != doc_) continue;
    double score = clause->score();
    best = std::max(best, score);
    sum += score;
  }
  return static_cast<float>(combine(best, sum));
}

void DisMaxScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  for (auto& clause : clauses()) clause->into_bit_set(from, to, words);
}

uint32_t DisMaxScorer::advance_shallow(uint32_t target) {
  uint32_t last = kNoMoreDocs;
  for (auto& clause : clauses()) last = std::min(last, clause->advance_shallow(target));
  return last;
}

float DisMaxScorer::max_score(uint32_t to) {
  double best = 0, sum = 0;
  for (auto& clause : clauses()) {
    double bound = clause->max_score(to);
    best = std::max(best, bound);
    sum += bound;
  }
  // The difference of two infinite bounds is not a number.
  return static_cast<float>((std::isinf(sum) ? best : combine(best, sum)) * kRoundingMargin);
}

void DisMaxScorer::score_clauses(const uint32_t* docs, uint32_t count, bool scores) {
  clause_scores_.docs.resize(count);
  clause_scores_.hit.assign(count, 0);
  if (scores) {
    clause_scores_.best.assign(count, 0);
    clause_scores_.sum.assign(count, 0);
  }
  for (auto& clause : clauses()) {
    std::copy_n(docs, count, clause_scores_.docs.begin());
    if (scores) clause_scores_.scores.assign(count, 0);
    uint32_t kept =
        clause->apply(Occur::kMust, clause_scores_.docs.data(), scores ? clause_scores_.scores.data() : nullptr, count);
    for_each_kept(docs, clause_scores_.docs.data(), kept, [&](uint32_t k, uint32_t i) {
      clause_scores_.hit[i] = 1;
      if (!scores) return;
      double score = static_cast<double>(static_cast<float>(clause_scores_.scores[k]));
      clause_scores_.best[i] = std::max(clause_scores_.best[i], score);
      clause_scores_.sum[i] += score;
    });
  }
}

uint32_t DisMaxScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  bool scoring = scores != nullptr && occur != Occur::kMustNot;
  if (occur == Occur::kShould && !scoring) return count;
  score_clauses(docs, count, scoring);
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    bool hit = clause_scores_.hit[i] != 0;
    if (occur != Occur::kShould && hit == (occur == Occur::kMustNot)) continue;
    docs[kept] = docs[i];
    if (scores != nullptr) {
      scores[kept] = scores[i];
      if (scoring && hit)
        scores[kept] += static_cast<double>(static_cast<float>(combine(clause_scores_.best[i], clause_scores_.sum[i])));
    }
    ++kept;
  }
  return kept;
}

void DisMaxScorer::add_scores(uint32_t from, uint32_t to, uint64_t* words, double* sums) {
  DIAGON_ASSERT(from % 64 == 0);
  uint32_t width = (to - from + 63) / 64;
  clause_scores_.best.assign(size_t{width} * 64, 0);
  clause_scores_.sum.assign(size_t{width} * 64, 0);
  clause_scores_.scores.assign(size_t{width} * 64, 0);
  std::array<uint64_t, kBatch / 64> one, all{};
  auto each_bit = [&](const auto& bits, auto&& f) {
    for (uint32_t w = 0; w < width; ++w) {
      for (uint64_t word = bits[w]; word != 0; word &= word - 1)
        f(w * 64 + static_cast<uint32_t>(std::countr_zero(word)));
    }
  };
  for (auto& clause : clauses()) {
    one.fill(0);
    clause->add_scores(from, to, one.data(), clause_scores_.scores.data());
    each_bit(one, [&](uint32_t i) {
      double score = static_cast<double>(static_cast<float>(clause_scores_.scores[i]));
      clause_scores_.best[i] = std::max(clause_scores_.best[i], score);
      clause_scores_.sum[i] += score;
      clause_scores_.scores[i] = 0;
    });
    for (uint32_t w = 0; w < width; ++w) all[w] |= one[w];
  }
  each_bit(all, [&](uint32_t i) {
    sums[i] += static_cast<double>(static_cast<float>(combine(clause_scores_.best[i], clause_scores_.sum[i])));
  });
  for (uint32_t w = 0; w < width; ++w) words[w] |= all[w];
}

uint32_t DisMaxScorer::next_batch_by_bit_sets(uint32_t& from, uint32_t limit, uint32_t* docs) {
  uint32_t base = from & ~63u, to = std::min(limit, base + kBatch);
  std::array<uint64_t, kBatch / 64> words{};
  into_bit_set(base, to, words.data());
  words[0] &= ~uint64_t{0} << (from - base);
  from = to;
  return list_bits(words.data(), (to - base + 63) / 64, base, docs);
}

uint32_t DisMaxScorer::next_batch_by_window(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  const uint32_t begin = std::exchange(from, std::min(limit, from + kBatch)), end = from;
  std::vector<double>&best = clause_scores_.best, &sum = clause_scores_.sum;
  best.resize(kBatch);
  sum.resize(kBatch);
  std::array<uint64_t, kBatch / 64> words{};
  for (auto& clause : clauses()) {
    clause->set_min_competitive_score(tie_breaker_ == 0 ? min_competitive_score_ : -1);
    for (uint32_t at = begin; at < end;) {
      CancellationScope::spend(end - at);
      for (uint32_t i = 0, count = clause->next_batch(at, end, docs, scores); i < count; ++i) {
        const uint32_t place = docs[i] - begin;
        if ((words[place / 64] >> (place % 64) & 1) == 0) best[place] = sum[place] = 0;
        words[place / 64] |= uint64_t{1} << (place % 64);
        best[place] = std::max(best[place], scores[i]);
        sum[place] += scores[i];
      }
    }
  }
  const uint32_t count = list_few_bits(words.data(), kBatch / 64, begin, docs);
  for (uint32_t i = 0; i < count; ++i) scores[i] = combine(best[docs[i] - begin], sum[docs[i] - begin]);
  round_to_float(scores, count);
  return count;
}

void DisMaxScorer::start_buffered() {
  if (!buffered_.empty()) return;
  for (auto& scorer : take_clauses()) {
    BufferedClause& clause = buffered_.emplace_back();
    clause.scorer = std::move(scorer);
    clause.docs = std::make_unique_for_overwrite<uint32_t[]>(kBatch);
    clause.scores = std::make_unique_for_overwrite<double[]>(kBatch);
    if (tie_breaker_ != 0) {
      clause.scorer->advance_shallow(0);
      clause.max_score = clause.scorer->max_score(max_doc_);
      max_score_sum_ += static_cast<double>(clause.max_score);
    }
  }
}

void DisMaxScorer::refill(BufferedClause& clause, uint32_t limit) {
  if (min_competitive_score_ >= 0) {
    may_have_skipped_ = true;
    // score = best + tie_breaker * others. If this clause is the best one of a competitive document, it has at least
    // this score.
    double others = tie_breaker_ == 0 ? 0 : (max_score_sum_ - static_cast<double>(clause.max_score)) * kRoundingMargin;
    clause.scorer->set_min_competitive_score(
        next_float_below(min_competitive_score_ - others * static_cast<double>(tie_breaker_)));
  }
  CancellationScope::spend(kBatch);
  clause.at = 0;
  clause.count = clause.scorer->next_batch(clause.from, limit, clause.docs.get(), clause.scores.get());
}

uint32_t DisMaxScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  limit = std::min(limit, max_doc_);
  if (from >= limit) {
    from = kNoMoreDocs;
    return 0;
  }
  if (scores == nullptr) return next_batch_by_bit_sets(from, limit, docs);
  if (has_many_clauses_) return next_batch_by_window(from, limit, docs, scores);
  start_buffered();
  for (BufferedClause& clause : buffered_) {
    while (clause.at < clause.count && clause.docs[clause.at] < from) ++clause.at;
    clause.from = std::max(clause.from, from);
  }
  auto needs_refill = [limit](const BufferedClause& clause) {
    return clause.at == clause.count && clause.from < limit;
  };
  uint32_t count = 0;
  // Returns with what it has as soon as a clause needs a refill, because the hits found may raise the minimum
  // competitive score.
  while (count == 0 || (count < kBatch && std::none_of(buffered_.begin(), buffered_.end(), needs_refill))) {
    uint32_t doc = limit;
    for (BufferedClause& clause : buffered_) {
      while (needs_refill(clause)) refill(clause, limit);
      if (clause.at < clause.count) doc = std::min(doc, clause.docs[clause.at]);
    }
    from = doc;
    if (doc == limit) break;
    double best = 0, sum = 0;
    for (BufferedClause& clause : buffered_) {
      if (clause.at == clause.count || clause.docs[clause.at] != doc) continue;
      double score = clause.scores[clause.at++];
      best = std::max(best, score);
      sum += score;
    }
    docs[count] = doc;
    scores[count++] = combine(best, sum);
    from = doc + 1;
  }
  if (may_have_skipped_ && tie_breaker_ != 0) {
    score_clauses(docs, count, true);
    for (uint32_t i = 0; i < count; ++i) scores[i] = combine(clause_scores_.best[i], clause_scores_.sum[i]);
  }
  round_to_float(scores, count);
  return count;
}

}  // namespace diagon
