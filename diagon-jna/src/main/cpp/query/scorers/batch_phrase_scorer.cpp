#include "query/scorers/batch_phrase_scorer.h"

#include <algorithm>
#include <bit>

#include "base/cancellation.h"
#include "postings/kernels.h"
#include "postings/postings.h"
#include "query/scorers/batch.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// The two rarest terms supply the candidates.
constexpr size_t kLeadTerms = 2;

// Whether two ascending lists have positions that are at most `slop` apart.
bool are_near(const uint32_t* a, uint32_t a_size, const uint32_t* b, uint32_t b_size, uint32_t slop) {
  for (uint32_t i = 0, k = 0; i < a_size && k < b_size; ++(a[i] < b[k] ? i : k)) {
    if (std::max(a[i], b[k]) - std::min(a[i], b[k]) <= slop) return true;
  }
  return false;
}

}  // namespace

BatchPhraseScorer::BatchPhraseScorer(const std::vector<PhraseTerm>& terms, uint32_t slop, uint32_t max_doc,
                                     const uint8_t* norms, const Bm25& similarity, float weight)
    : slop_(std::min<uint32_t>(slop, INT32_MAX)),
      max_doc_(max_doc),
      norms_(norms),
      norm_inverse_(similarity.norm_inverse.data()),
      weight_(weight) {
  if (slop > 0) sloppy_.emplace(std::vector<PhraseSlot>(terms.begin(), terms.end()), slop);
  uint32_t last_offset = 0;
  for (const PhraseTerm& term : terms) last_offset = std::max(last_offset, term.offset);
  last_offset += std::min(slop, kBatch);  // so that the first positions are not near kNoPosition
  for (const PhraseTerm& term : terms) terms_.push_back(std::make_unique<Term>(term, last_offset));
  // Bit sets read the postings of all terms, while a lead looks up only its own documents. So bit sets need a frequent
  // lead and no far more frequent term. kBatch also excludes short lists, which have no blocks for into_bit_set.
  use_bit_sets_ = cost() >= kBatch && terms_.back()->finder.list().doc_freq / 32 <= cost();
}

std::unique_ptr<Scorer> BatchPhraseScorer::of_near_terms(const std::vector<PhraseTerm>& terms, uint32_t slop,
                                                         uint32_t max_doc) {
  auto scorer = std::make_unique<BatchPhraseScorer>(terms, slop, max_doc, nullptr, *Bm25::constant(), 0.0f);
  scorer->sloppy_.reset();
  return scorer;
}

void BatchPhraseScorer::Term::make_room(uint32_t count) {
  if (count <= room) return;
  room = count;
  for (auto* values : {&places, &freqs, &starts})
    *values = std::make_unique_for_overwrite<uint32_t[]>(size_t{count} + kKernelPadding);
}

inline uint32_t BatchPhraseScorer::Term::read(uint32_t i, std::vector<uint32_t>& positions) {
  if (positions.size() < freqs[i] + kKernelPadding) positions.resize(freqs[i] + kKernelPadding);
  finder.read(starts[i], freqs[i], shift, positions.data());
  return freqs[i];
}

uint32_t BatchPhraseScorer::advance_shallow(uint32_t target) {
  if (sloppy_) return kNoMoreDocs;
  uint32_t last = kNoMoreDocs;
  for (auto& term : terms_) {
    const PostingsList& list = term->finder.list();
    if (list.is_short()) {
      term->shallow_block = target > term->finder.docs()[list.doc_freq - 1] ? 1 : 0;
      if (term->shallow_block == 0) last = std::min(last, term->finder.docs()[list.doc_freq - 1]);
      continue;
    }
    term->shallow_block = list.find_block_near(term->shallow_block, target);
    if (term->shallow_block < list.block_count) last = std::min(last, list.last_docs[term->shallow_block]);
  }
  return last;
}

float BatchPhraseScorer::max_score(uint32_t to) {
  if (sloppy_) return weight_;
  // The frequency of each term bounds that of the phrase, so the lowest bound of the terms holds.
  float bound = weight_;
  for (auto& term : terms_) bound = std::min(bound, max_score_of(*term, term->shallow_block, to));
  return bound;
}

float BatchPhraseScorer::max_score_of(Term& term, uint32_t first, uint32_t to) {
  const PostingsList& list = term.finder.list();
  if (list.is_short()) {
    if (first != 0) return 0;
    for (uint32_t i = 0; i < list.doc_freq && (i == 0 || term.short_max_score < weight_); ++i)
      term.short_max_score = std::max(term.short_max_score, score_of(term.finder.docs()[i], term.finder.freqs()[i]));
    return term.short_max_score;
  }
  if (first >= list.block_count) return 0;
  return max_score_cache(term).of_range(first, std::min(list.find_block(first, to), list.block_count - 1));
}

MaxScoreCache& BatchPhraseScorer::max_score_cache(Term& term) {
  if (!term.max_score_cache)
    term.max_score_cache.emplace(term.finder.list(), norms_ != nullptr, norm_inverse_, weight_);
  return *term.max_score_cache;
}

uint32_t BatchPhraseScorer::candidates(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs) {
  limit = std::min(limit, max_doc_);
  if (from >= limit) {
    from = kNoMoreDocs;
    return 0;
  }
  if (!use_bit_sets_) return candidates_by_lead(from, limit, min_score, docs);
  uint32_t to = std::min(limit, (from & ~63u) + kBatch);
  if (min_score >= 0) {
    for (auto& term : terms_) {
      term->window_block = term->finder.list().find_block_near(term->window_block, from);
      if (max_score_of(*term, term->window_block, to - 1) > min_score) continue;
      from = to;
      return 0;
    }
  }
  return candidates_by_bit_sets(from, to, docs);
}

uint32_t BatchPhraseScorer::candidates_by_bit_sets(uint32_t& from, uint32_t to, uint32_t* docs) {
  uint32_t base = from & ~63u, width = (to - base + 63) / 64;
  std::array<uint64_t, kBatch / 64> words;
  words.fill(~uint64_t{0});
  words[0] <<= from - base;
  for (auto& term : terms_) {
    std::fill_n(term->words.data(), width, 0);
    term->finder.list().into_bit_set(term->window_block, base, to, term->words.data());
    for (uint32_t w = 0; w < width; ++w) words[w] &= term->words[w];
  }
  from = to;
  uint32_t count = list_bits(words.data(), width, base, docs);
  for (size_t t = 0; t < kLeadTerms && count != 0; ++t) {
    Term& term = *terms_[t];
    term.make_room(count);
    term.finder.find_marked(words.data(), term.words.data(), width, base, term.freqs.get(), term.starts.get());
  }
  return count;
}

uint32_t BatchPhraseScorer::candidates_by_lead(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs) {
  Term& lead = *terms_[0];
  const PostingsList& list = lead.finder.list();
  lead.make_room(std::min(kChunk, list.doc_freq));
  uint32_t count = 0;
  // Adds the documents of [from, limit). all[0] has the index `first` in the postings list.
  auto take = [&](const uint32_t* all, uint32_t size, uint32_t first) {
    auto begin = static_cast<uint32_t>(all[0] >= from ? 0 : std::lower_bound(all, all + size, from) - all);
    auto end = static_cast<uint32_t>(all[size - 1] < limit ? size : std::lower_bound(all, all + size, limit) - all);
    for (; begin < end; ++begin, ++count) {
      docs[count] = all[begin];
      lead.places[count] = first + begin;
    }
  };
  if (list.is_short()) {
    take(lead.finder.docs(), list.doc_freq, 0);
    from = limit;
    return keep_docs_with_terms(docs, count, 1, kLeadTerms);
  }
  lead.window_block = list.find_block_near(lead.window_block, from);
  while (count + kPostingsBlock <= kChunk) {
    if (min_score >= 0) lead.window_block = max_score_cache(lead).next_competitive_block(lead.window_block, min_score);
    if (lead.window_block == list.block_count || list.base_of(lead.window_block) + 1 >= limit) {
      from = limit;
      break;
    }
    uint32_t all[kPostingsBlock];
    list.unpack_docs(lead.window_block, all);
    take(all, list.block_size(lead.window_block), lead.window_block * kPostingsBlock);
    if (list.last_docs[lead.window_block] >= limit) {
      // window_block stays, because the next call needs the rest of this block.
      from = limit;
      break;
    }
    from = list.last_docs[lead.window_block++] + 1;
  }
  return keep_docs_with_terms(docs, count, 1, kLeadTerms);
}

uint32_t BatchPhraseScorer::keep_docs_with_terms(uint32_t* docs, uint32_t count, size_t first, size_t end) {
  std::array<uint32_t, kBatch> held;
  for (size_t t = first; t < end && count != 0; ++t) {
    Term& term = *terms_[t];
    CancellationScope::spend(count);
    term.make_room(count);
    term.finder.locate(docs, count, term.places.get());
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; ++i) {
      held[kept] = i;
      kept += term.places[i] != PositionFinder::kNoPlace ? 1 : 0;
    }
    if (kept == count) continue;
    auto keep = [&](uint32_t* values) {
      for (uint32_t i = 0; i < kept; ++i) values[i] = values[held[i]];
    };
    keep(docs);
    for (size_t k = 0; k <= t; ++k) keep(terms_[k]->places.get());
    count = kept;
  }
  for (size_t t = 0; t < end; ++t) {
    Term& term = *terms_[t];
    term.finder.find(term.places.get(), count, term.freqs.get(), term.starts.get());
  }
  return count;
}

uint32_t BatchPhraseScorer::keep_matches(uint32_t* docs, uint32_t count, float min_score) {
  count = keep_matches_of_first(kLeadTerms, docs, count, min_score);
  if (terms_.size() == kLeadTerms || count == 0) return count;
  // Few candidates are left, so looking up each in the lists of all terms is cheap.
  return keep_matches_of_first(terms_.size(), docs, keep_docs_with_terms(docs, count, 0, terms_.size()), min_score);
}

uint32_t BatchPhraseScorer::keep_matches_of_first(size_t terms, uint32_t* docs, uint32_t count, float min_score) {
  std::array<uint32_t, kChunk> few, many, min_freqs, max_freqs;
  if (frequencies_.size() < count) frequencies_.resize(count);
  const bool prunes = min_score >= 0 && !sloppy_;
  for (uint32_t from = 0; from < count; from += kChunk) {
    uint32_t n = std::min(count - from, kChunk), few_count = 0, many_count = 0;
    std::copy_n(terms_[0]->freqs.get() + from, n, min_freqs.data());
    std::copy_n(terms_[0]->freqs.get() + from, n, max_freqs.data());
    for (size_t t = 1; t < terms; ++t) {
      const uint32_t* freqs = terms_[t]->freqs.get() + from;
      for (uint32_t i = 0; i < n; ++i) {
        uint32_t freq = freqs[i], low = min_freqs[i], high = max_freqs[i];
        min_freqs[i] = freq < low ? freq : low;
        max_freqs[i] = freq > high ? freq : high;
      }
    }
    for (uint32_t i = 0; i < n; ++i) {
      // Avoids a branch: both lists get the document, and at most one count moves past it.
      few[few_count] = many[many_count] = from + i;
      uint32_t wanted = !prunes || score_of(docs[from + i], min_freqs[i]) > min_score ? 1 : 0;
      uint32_t is_few = max_freqs[i] <= kFewPositions ? 1 : 0;
      few_count += wanted & is_few;
      many_count += wanted & ~is_few;
    }
    std::fill_n(frequencies_.data() + from, n, 0);
    if (few_count != 0) count_few_positions(terms, few.data(), few_count);
    for (uint32_t i = 0; i < many_count; ++i) frequencies_[many[i]] = count_many_positions(terms, many[i]);
    if (!sloppy_ || terms < terms_.size()) continue;
    for (uint32_t i = from; i < from + n; ++i) {
      if (frequencies_[i] > 0) frequencies_[i] = sloppy_frequency(i, docs[i], min_score);
    }
  }
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    docs[kept] = docs[i];
    frequencies_[kept] = frequencies_[i];
    kept += frequencies_[i] > 0 ? 1 : 0;
  }
  return kept;
}

float BatchPhraseScorer::sloppy_frequency(uint32_t i, uint32_t doc, float min_score) {
  // Each match but the first moves one term to its next position.
  uint32_t most = 1;
  for (const auto& term : terms_) most += term->freqs[i] - 1;
  if (min_score >= 0 && score_of(doc, most) <= min_score) return 0;
  for (size_t t = 0; t < terms_.size(); ++t) {
    const uint32_t size = terms_[t]->read(i, many_);
    sloppy_->positions(t).clear();
    for (uint32_t k = 0; k < size; ++k) sloppy_->positions(t).push_back(many_[k] - terms_[t]->shift);
  }
  return sloppy_->frequency();
}

void BatchPhraseScorer::count_few_positions(size_t terms, const uint32_t* which, uint32_t count) {
  std::array<uint64_t, kChunk * kFewPositions / 64> kept;
  for (size_t t = 0; t < terms; ++t) {
    Term& term = *terms_[t];
    uint32_t* positions = t == 0 ? few_.data() : other_few_.data();
    term.finder.read_few(which, count, term.freqs.get(), term.starts.get(), term.shift, positions);
    if (t != 0) kernels().intersect_few_positions(few_.data(), positions, count, slop_, kept.data());
  }
  constexpr uint32_t kPerWord = 64 / kFewPositions;
  for (uint32_t w = 0; w * kPerWord < count; ++w) {
    uint32_t left = std::min(count - w * kPerWord, kPerWord);
    uint64_t bits = left == kPerWord ? kept[w] : kept[w] & ((uint64_t{1} << (left * kFewPositions)) - 1);
    for (; bits != 0; bits &= bits - 1)
      ++frequencies_[which[w * kPerWord + static_cast<uint32_t>(std::countr_zero(bits)) / kFewPositions]];
  }
}

uint32_t BatchPhraseScorer::count_many_positions(size_t terms, uint32_t i) {
  uint32_t found = terms_[0]->read(i, many_);
  for (size_t t = 1; t < terms && found != 0; ++t) {
    uint32_t count = terms_[t]->read(i, other_many_);
    CancellationScope::spend(count);
    std::fill_n(other_many_.data() + count, kKernelPadding, kNoPosition);
    if (slop_ == 0)
      found = kernels().intersect_positions(many_.data(), found, other_many_.data());
    else if (!are_near(many_.data(), found, other_many_.data(), count, slop_))
      return 0;
  }
  return found;
}

uint32_t BatchPhraseScorer::next_matches(uint32_t& from, uint32_t limit, float min_score, uint32_t* docs) {
  return keep_matches(docs, candidates(from, limit, sloppy_ ? -1 : min_score, docs), min_score);
}

uint32_t BatchPhraseScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  float min_score = scores == nullptr ? -1 : min_competitive_score_;
  uint32_t count = 0;
  while (count == 0 && from < limit) count = next_matches(from, limit, min_score, docs);
  for (uint32_t i = 0; scores != nullptr && i < count; ++i) scores[i] = score_of(docs[i], frequencies_[i]);
  return count;
}

uint32_t BatchPhraseScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  if (occur == Occur::kShould && scores == nullptr) return count;
  std::array<uint32_t, kBatch> found;
  std::copy_n(docs, count, found.data());
  uint32_t matching = keep_matches(found.data(), keep_docs_with_terms(found.data(), count, 0, kLeadTerms), -1),
           kept = 0;
  for (uint32_t i = 0, at = 0; i < count; ++i) {
    bool match = at < matching && found[at] == docs[i];
    float frequency = match ? frequencies_[at++] : 0;
    if (occur != Occur::kShould && match == (occur == Occur::kMustNot)) continue;
    docs[kept] = docs[i];
    if (scores != nullptr) scores[kept] = scores[i];
    if (scores != nullptr && occur != Occur::kMustNot && match) scores[kept] += score_of(docs[kept], frequency);
    ++kept;
  }
  return kept;
}

void BatchPhraseScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  batches_into_bit_set(*this, from, to, words);
}

uint32_t BatchPhraseScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  std::array<uint32_t, kBatch> docs;
  for (;; ++buffer_at_) {
    while (buffer_at_ == buffered_docs_.size()) {
      buffer_from_ = std::max(buffer_from_, target);
      if (buffer_from_ >= max_doc_) return doc_ = kNoMoreDocs;
      buffered_docs_.clear();
      buffered_scores_.clear();
      buffer_at_ = 0;
      uint32_t count = next_matches(buffer_from_, max_doc_, -1, docs.data());
      for (uint32_t i = 0; i < count; ++i) {
        buffered_docs_.push_back(docs[i]);
        buffered_scores_.push_back(score_of(docs[i], frequencies_[i]));
      }
    }
    if (buffered_docs_[buffer_at_] < target) continue;
    score_ = buffered_scores_[buffer_at_];
    return doc_ = buffered_docs_[buffer_at_];
  }
}

}  // namespace diagon
