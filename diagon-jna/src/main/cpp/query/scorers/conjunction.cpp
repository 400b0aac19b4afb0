#include "query/scorers/conjunction.h"

#include <algorithm>
#include <array>
#include <functional>

#include "query/scorers/batch.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

constexpr uint32_t kMaxWindow = 4 * kBatch;
// Few documents have a score above this share of the maximum score.
constexpr double kHighScore = 0.95;

}  // namespace

ConjunctionScorer::ConjunctionScorer(std::vector<RequiredClause> required, std::unique_ptr<Scorer> optional,
                                     std::unique_ptr<Scorer> prohibited, uint32_t max_doc)
    : required_(std::move(required)),
      optional_(std::move(optional)),
      prohibited_{std::move(prohibited), false},
      max_doc_(max_doc),
      work_(order_clauses(required_, prohibited_.scorer.get(), max_doc)) {
  const uint64_t candidates = required_[0].scorer->cost();
  prohibited_.is_listed = prohibited_.scorer == nullptr || is_cheaper_to_list(prohibited_.scorer->work(), candidates);
  // Bit sets read all matches of all clauses, while apply looks up only the lead's documents. So a very rare lead uses
  // apply. Scoring reads a window again after the intersection, so every clause must allow that.
  use_bit_sets_ = candidates * 1024 >= max_doc;
  for (RequiredClause& clause : required_) {
    cost_ = std::min(cost_, clause.scorer->cost());
    clause.is_listed = &clause == &required_[0] || is_cheaper_to_list(clause.work, candidates);
    use_bit_sets_ = use_bit_sets_ && clause.is_listed && clause.scorer->can_reread_window();
    if (clause.scoring) scoring_.push_back(clause.scorer.get());
  }
  if (optional_ != nullptr) scoring_.push_back(optional_.get());
  max_score_from_.resize(required_.size() + 1);
  // The lead of a top-hits search should be a scoring clause, because it can skip non-competitive blocks. A filter
  // leads only if it is more than 16 times rarer, or much cheaper.
  lead_ = 0;
  while (lead_ < required_.size() && !required_[lead_].scoring) ++lead_;
  if (lead_ == required_.size() || required_[lead_].scorer->cost() / 16 > candidates ||
      required_[lead_].work.setup + required_[lead_].work.list > 4 * (work_.setup + work_.list))
    lead_ = 0;
  // The matches of a window should fit into one batch. A sparse lead has few, so its window can be larger.
  window_size_ = candidates * 32 >= max_doc ? kBatch : kMaxWindow;
  // If the lead is the only scoring clause, it skips more without bit sets.
  use_bit_sets_for_top_ = use_bit_sets_ && required_.size() > 1 && !(scoring_.size() == 1 && required_[lead_].scoring);
}

uint32_t ConjunctionScorer::probe(RequiredClause& clause, uint32_t doc) {
  if (clause.is_listed || clause.scoring) return clause.scorer->seek(doc);
  return score_of(*clause.scorer, doc, false) ? doc : doc + 1;
}

uint32_t ConjunctionScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  Scorer& lead = *required_[0].scorer;
  uint32_t doc = lead.seek(target);
  while (doc != kNoMoreDocs) {
    size_t i = 1;
    for (; i < required_.size(); ++i) {
      uint32_t other = probe(required_[i], doc);
      if (other != doc) {
        doc = other == kNoMoreDocs ? kNoMoreDocs : lead.seek(other);
        break;
      }
    }
    if (i < required_.size()) continue;
    if (prohibited_.scorer == nullptr || probe(prohibited_, doc) != doc) break;
    doc = lead.seek(doc + 1);
  }
  return doc_ = doc;
}

float ConjunctionScorer::score() {
  double sum = 0;
  for (RequiredClause& clause : required_) {
    if (clause.scoring) sum += clause.scorer->score();
  }
  if (optional_ != nullptr && optional_->seek(doc_) == doc_) sum += optional_->score();
  return static_cast<float>(sum);
}

void ConjunctionScorer::set_min_competitive_score(float score) {
  min_competitive_score_ = score;
  // Only a reset is passed on. The lead's minimum depends on the other clauses, so it is set for each range.
  if (score < 0) required_[lead_].scorer->set_min_competitive_score(score);
}

uint32_t ConjunctionScorer::advance_shallow(uint32_t target) {
  uint32_t last = kNoMoreDocs;
  for (Scorer* scorer : scoring_) last = std::min(last, scorer->advance_shallow(target));
  return last;
}

float ConjunctionScorer::max_score(uint32_t to) {
  double sum = 0;
  for (Scorer* scorer : scoring_) sum += scorer->max_score(to);
  return static_cast<float>(sum * kRoundingMargin);
}

uint32_t ConjunctionScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  if (from >= limit) return 0;
  if (min_competitive_score_ >= 0 && scores != nullptr && !scoring_.empty())
    return next_competitive_batch(from, limit, docs, scores);
  RequiredClause& lead = required_[0];
  // If the second clause rejects most candidates, bit sets save their scores and lookups.
  if (scores != nullptr && use_bit_sets_ && required_[lead_].scoring && doc_ == kBeforeFirst && from < max_doc_ &&
      required_.size() > 1 && required_[1].scorer->cost() < max_doc_ / 2) {
    const uint32_t base = from & ~63u;
    return next_batch_by_bit_sets(from, base + std::min(window_size_, limit - base), docs, scores);
  }
  uint32_t count = lead.scorer->next_batch(from, limit, docs, lead.scoring ? scores : nullptr);
  if (scores != nullptr && !lead.scoring) std::fill_n(scores, count, 0.0);
  return apply_all(1, docs, scores, count);
}

uint32_t ConjunctionScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  if (doc_ != kBeforeFirst) return Scorer::apply(occur, docs, scores, count);  // advance has moved the clauses ahead
  if (occur == Occur::kMust && scores == nullptr) return apply_all(0, docs, nullptr, count);
  std::vector<uint32_t> matches(docs, docs + count);
  std::vector<double> sums(scores == nullptr || occur == Occur::kMustNot ? 0 : count);
  double* own = sums.empty() ? nullptr : sums.data();
  return apply_matches(occur, docs, scores, count, matches.data(), own, apply_all(0, matches.data(), own, count));
}

uint32_t ConjunctionScorer::apply_all(size_t first, uint32_t* docs, double* scores, uint32_t count) {
  count = apply_required(first, docs, scores, count);
  if (optional_ != nullptr && scores != nullptr && count != 0) optional_->apply(Occur::kShould, docs, scores, count);
  if (scores != nullptr) round_to_float(scores, count);
  return count;
}

uint32_t ConjunctionScorer::apply_required(size_t first, uint32_t* docs, double* scores, uint32_t count) {
  for (size_t i = first; i < required_.size() && count != 0; ++i) {
    count = required_[i].scoring && scores != nullptr
                ? required_[i].scorer->apply(Occur::kMust, docs, scores, count)
                : apply_filter(*required_[i].scorer, Occur::kMust, docs, scores, count, max_doc_);
  }
  return prohibited_.scorer == nullptr
             ? count
             : apply_filter(*prohibited_.scorer, Occur::kMustNot, docs, scores, count, max_doc_);
}

double ConjunctionScorer::max_score_of_others(uint32_t from, uint32_t end) {
  double sum = 0;
  if (optional_ != nullptr) {
    optional_->advance_shallow(from);
    sum = optional_->max_score(end - 1) * kRoundingMargin;
  }
  max_score_from_[required_.size()] = sum;
  for (size_t i = required_.size(); i-- > 0; max_score_from_[i] = sum) {
    if (i == lead_ || !required_[i].scoring) continue;
    required_[i].scorer->advance_shallow(from);
    sum += required_[i].scorer->max_score(end - 1) * kRoundingMargin;
  }
  return sum;
}

uint32_t ConjunctionScorer::apply_others(bool filters_applied, uint32_t* docs, double* scores, uint32_t count) {
  for (size_t i = 0; i < required_.size() && count != 0; ++i) {
    if (i == lead_) continue;
    if (!required_[i].scoring) {
      if (!filters_applied) count = apply_filter(*required_[i].scorer, Occur::kMust, docs, scores, count, max_doc_);
      continue;
    }
    count = required_[i].scorer->apply(Occur::kMust, docs, scores, count);
    count = drop_non_competitive(min_competitive_score_ - max_score_from_[i + 1], docs, scores, count);
  }
  count = apply_required(required_.size(), docs, scores, count);
  if (optional_ != nullptr && count != 0) optional_->apply(Occur::kShould, docs, scores, count);
  round_to_float(scores, count);
  return count;
}

uint32_t ConjunctionScorer::next_competitive_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  RequiredClause& lead = required_[lead_];
  // [from, end) is the range that one set of maximum scores covers: a window, or up to the end of the lead's current
  // block.
  uint32_t last = lead.scorer->advance_shallow(from);
  uint32_t end = limit, base = from & ~63u;
  if (use_bit_sets_for_top_)
    end = base + std::min(window_size_, limit - base);
  else if (limit - from > kBatch)
    end = last >= limit ? limit : std::max(last + 1, from + kBatch);
  double others = max_score_of_others(from, end), needed = min_competitive_score_ - others;
  double lead_max_score = lead.scoring ? lead.scorer->max_score(end - 1) : 0;
  if (lead.scoring ? lead_max_score <= next_float_below(needed) : needed >= 0) {
    from = end;
    return 0;
  }
  if (lead.scoring) lead.scorer->set_min_competitive_score(next_float_below(needed));
  // If no document of the range reaches the minimum score without the optional clause, this one is required here. It
  // leads if it is rarer, or if only its highest scores compete, as those of a rank feature often do.
  double rest = lead_max_score * kRoundingMargin + others - max_score_from_.back();
  if (optional_ != nullptr && rest <= next_float_below(min_competitive_score_)) {
    float least = next_float_below(min_competitive_score_ - rest);
    const bool is_rarer = optional_->cost() < lead.scorer->cost() / 4;
    if (is_rarer ? is_cheaper_to_list(optional_->work(), lead.scorer->cost())
                 : least > kHighScore * max_score_from_.back() && optional_->work().setup == 0) {
      optional_->set_min_competitive_score(least);
      return next_batch_by_optional(from, end, docs, scores);
    }
  }
  if (use_bit_sets_for_top_) return next_batch_by_bit_sets(from, end, docs, scores);
  uint32_t count = lead.scorer->next_batch(from, end, docs, lead.scoring ? scores : nullptr);
  from = std::min(from, end);
  if (!lead.scoring) std::fill_n(scores, count, 0.0);
  if (needed > 0) count = drop_non_competitive(needed, docs, scores, count);
  return apply_others(false, docs, scores, count);
}

uint32_t ConjunctionScorer::next_batch_by_optional(uint32_t& from, uint32_t end, uint32_t* docs, double* scores) {
  uint32_t count = optional_->next_batch(from, end, docs, scores);
  from = std::min(from, end);
  count = apply_required(0, docs, scores, count);
  round_to_float(scores, count);
  return count;
}

uint32_t ConjunctionScorer::next_batch_by_bit_sets(uint32_t& from, uint32_t end, uint32_t* docs, double* scores) {
  uint32_t base = from & ~63u;
  std::array<uint64_t, kMaxWindow / 64> words;
  std::fill_n(words.begin(), window_size_ / 64, 0);
  required_into_bit_set(base, end, words.data());
  words[0] &= ~uint64_t{0} << (from - base);
  uint32_t count = count_bits(words.data(), (end - base + 63) / 64);
  if (count > kBatch) {
    // The candidates do not fit into a batch. The next call intersects the rest of the window again.
    end = base + kBatch;
    count = count_bits(words.data(), kBatch / 64);
  }
  RequiredClause& lead = required_[lead_];
  // With many candidates, the lead first selects those with a competitive frequency. With few, all are scored.
  bool many = lead.scoring && end - base <= kBatch && count > (end - base) / 64;
  if (many && lead.scorer->set_accept_docs(base, words.data())) {
    // next_batch may return before the end of the window. The next call then builds the bit sets of the rest again.
    count = lead.scorer->next_batch(from, end, docs, scores);
    lead.scorer->set_accept_docs(base, nullptr);
    from = std::min(from, end);
    return apply_others(true, docs, scores, count);
  }
  lead.scorer->set_accept_docs(base, nullptr);
  list_few_bits(words.data(), (end - base + 63) / 64, base, docs);
  std::fill_n(scores, count, 0.0);
  from = end;
  if (lead.scoring) {
    lead.scorer->apply(Occur::kShould, docs, scores, count);  // all of them match
    count = drop_non_competitive(min_competitive_score_ - max_score_from_[0], docs, scores, count);
  }
  return apply_others(true, docs, scores, count);
}

void ConjunctionScorer::required_into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  uint32_t count = (to - from + 63) / 64;
  std::array<uint64_t, kMaxWindow / 64> one;
  required_[0].scorer->into_bit_set(from, to, words);
  for (size_t i = 1; i < required_.size(); ++i) {
    if (std::all_of(words, words + count, std::logical_not())) return;
    std::fill_n(one.begin(), count, 0);
    required_[i].scorer->into_bit_set(from, to, one.data());
    for (uint32_t w = 0; w < count; ++w) words[w] &= one[w];
  }
}

void ConjunctionScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  if (use_bit_sets_ && prohibited_.is_listed) {
    while (from < to) {
      uint32_t end = from + std::min(window_size_, to - from), count = (end - from + 63) / 64;
      std::array<uint64_t, kMaxWindow / 64> all, excluded;
      std::fill_n(all.begin(), count, 0);
      std::fill_n(excluded.begin(), count, 0);
      required_into_bit_set(from, end, all.data());
      if (prohibited_.scorer != nullptr) prohibited_.scorer->into_bit_set(from, end, excluded.data());
      for (uint32_t w = 0; w < count; ++w) words[w] |= all[w] & ~excluded[w];
      words += count;
      from = end;
    }
    return;
  }
  batches_into_bit_set(*this, from, to, words);
}

}  // namespace diagon
