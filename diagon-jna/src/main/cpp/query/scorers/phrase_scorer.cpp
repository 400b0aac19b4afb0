#include "query/scorers/phrase_scorer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

namespace diagon {
namespace {

// Moves the cursor to the first document >= doc. The cursor may be anywhere; `block` is where the search starts.
uint32_t advance_cursor(PostingsCursor& cursor, uint32_t& block, uint32_t doc) {
  if (!cursor.list().is_short()) block = cursor.list().find_block(block, doc);
  if (cursor.block() != block || cursor.doc() > doc) cursor.to_block(block);
  return cursor.doc() < doc ? cursor.advance(doc) : cursor.doc();
}

}  // namespace

uint32_t PhrasePosition::seek(uint32_t wanted) {
  const bool moves_all = wanted < std::exchange(target, wanted);
  if (!moves_all && doc >= wanted) return doc;
  uint32_t least = kNoMoreDocs;
  for (size_t i = 0, size = docs.size(); i < size; ++i) {
    if (moves_all)
      docs[i] = advance_cursor(*cursors[i], blocks[i], wanted);
    else if (docs[i] < wanted)
      docs[i] = cursors[i]->advance(wanted);
    least = std::min(least, docs[i]);
  }
  return doc = least;
}

PhraseScorer::PhraseScorer(std::vector<PhrasePosition> positions, uint32_t slop, const uint8_t* norms,
                           const Bm25& similarity, float weight)
    : positions_(std::move(positions)),
      matcher_({positions_.begin(), positions_.end()}, slop),
      norms_(norms),
      norm_inverse_(similarity.norm_inverse.data()),
      weight_(weight) {
  cost_ = UINT64_MAX;
  uint64_t max_cost = 0;
  for (PhrasePosition& position : positions_) {
    cost_ = std::min(cost_, position.cost);
    max_cost = std::max(max_cost, position.cost);
    position.blocks.assign(position.cursors.size(), 0);
    position.docs.resize(position.cursors.size());
    work_.test += static_cast<double>(position.cursors.size()) * kLookupWork + kPositionsWork;
  }
  work_.list = static_cast<double>(cost_) * work_.test;
  // Bit sets read the postings of all positions, while next_candidate skips ahead. So bit sets are used only if all
  // positions are frequent and have similar costs.
  use_bit_sets_ = cost_ >= kBatch && max_cost / 32 <= cost_;
}

uint32_t PhraseScorer::next_candidate(uint32_t target) {
  for (;;) {
    bool agreed = true;
    for (PhrasePosition& position : positions_) {
      uint32_t doc = position.seek(target);
      if (doc == kNoMoreDocs) return kNoMoreDocs;
      if (doc != target) {
        target = doc;
        agreed = false;
        break;
      }
    }
    if (agreed) return target;
  }
}

void PhraseScorer::load_positions(PhrasePosition& position, std::vector<uint32_t>& found) {
  found.clear();
  for (auto& cursor : position.cursors) {
    if (cursor->doc() != doc_) continue;
    if (found.empty()) {
      cursor->positions(found);
      continue;
    }
    cursor->positions(scratch_);
    size_t middle = found.size();
    found.insert(found.end(), scratch_.begin(), scratch_.end());
    std::inplace_merge(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(middle), found.end());
  }
}

uint32_t PhraseScorer::advance(uint32_t target) {
  DIAGON_ASSERT(before(target));
  for (;;) {
    doc_ = next_candidate(target);
    if (doc_ == kNoMoreDocs || matches(-1)) return doc_;
    target = doc_ + 1;
  }
}

bool PhraseScorer::matches(float min_score) {
  if (min_score >= 0) {
    // An exact phrase occurs at most as often as its first terms.
    frequency_ = 0;
    for (auto& cursor : positions_[matcher_.first()].cursors)
      frequency_ += cursor->doc() == doc_ ? static_cast<float>(cursor->freq()) : 0;
    // Not for sloppy phrases: their frequency can exceed that of a term.
    if (matcher_.slop() == 0 && score() <= min_score) return false;
  }
  for (size_t i = 0; i < positions_.size(); ++i) load_positions(positions_[i], matcher_.positions(i));
  frequency_ = matcher_.frequency();
  return frequency_ > 0;
}

void PhraseScorer::candidates_into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  std::array<uint64_t, kBatch / 64> one;
  for (size_t i = 0; i < positions_.size(); ++i) {
    one.fill(0);
    PhrasePosition& position = positions_[i];
    position.target = kNoMoreDocs;  // the cursors move
    for (size_t c = 0; c < position.cursors.size(); ++c) {
      uint32_t block = position.blocks[c];
      position.cursors[c]->into_bit_set(block, from, to, one.data());
    }
    for (size_t w = 0; w < one.size(); ++w) words[w] = i == 0 ? one[w] : words[w] & one[w];
  }
}

template <typename F>
void PhraseScorer::for_each_match(uint32_t& from, uint32_t limit, float min_score, F&& f) {
  if (!use_bit_sets_) {
    for (uint32_t doc = before(from) ? next_candidate(from) : doc_; doc < limit; doc = next_candidate(doc + 1)) {
      doc_ = doc;
      from = doc + 1;
      if (matches(min_score) && !f()) return;
    }
    from = limit;
    return;
  }
  uint32_t base = from & ~63u;
  uint32_t to = base + std::min(kBatch, limit - base);
  std::array<uint64_t, kBatch / 64> words;
  candidates_into_bit_set(base, to, words.data());
  words[0] &= ~uint64_t{0} << (from & 63);
  for (uint32_t w = 0; w < words.size(); ++w) {
    for (uint64_t word = words[w]; word != 0; word &= word - 1) {
      doc_ = base + w * 64 + static_cast<uint32_t>(std::countr_zero(word));
      for (PhrasePosition& position : positions_) position.seek(doc_);
      if (matches(min_score) && !f()) {
        from = doc_ + 1;
        return;
      }
    }
  }
  from = to;
}

uint32_t PhraseScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  if (from >= limit) return 0;
  uint32_t count = 0;
  for_each_match(from, limit, scores == nullptr ? -1 : min_competitive_score_, [&] {
    docs[count] = doc_;
    if (scores != nullptr) scores[count] = score();
    return ++count < kBatch;
  });
  return count;
}

bool PhraseScorer::matches_at(uint32_t doc) {
  doc_ = doc;
  for (PhrasePosition& position : positions_) {
    if (position.seek(doc) != doc) return false;
  }
  return matches(-1);
}

uint32_t PhraseScorer::apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) {
  DIAGON_ASSERT(is_batch(docs, count));
  if (occur == Occur::kShould && scores == nullptr) return count;
  uint32_t kept = 0;
  for (uint32_t i = 0; i < count; ++i) {
    bool hit = before(docs[i]) ? matches_at(docs[i]) : doc_ == docs[i];
    if (occur != Occur::kShould && hit == (occur == Occur::kMustNot)) continue;
    docs[kept] = docs[i];
    if (scores != nullptr) scores[kept] = hit && occur != Occur::kMustNot ? scores[i] + score() : scores[i];
    ++kept;
  }
  return kept;
}

void PhraseScorer::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  DIAGON_ASSERT(from % 64 == 0);
  for (uint32_t at = from; at < to;) {
    for_each_match(at, to, -1, [&] {
      words[(doc_ - from) >> 6] |= uint64_t{1} << ((doc_ - from) & 63);
      return true;
    });
  }
}

float PhraseScorer::score() {
  return Bm25::score(weight_, frequency_, norm_inverse_[norms_ == nullptr ? kNoNorm : norms_[doc_]]);
}

}  // namespace diagon
