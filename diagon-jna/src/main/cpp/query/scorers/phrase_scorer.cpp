#include "query/scorers/phrase_scorer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <numeric>

namespace diagon {
namespace {

// Moves the cursor to the first document >= doc. The cursor may be anywhere; `block` is where the search starts.
uint32_t advance_cursor(PostingsCursor& cursor, uint32_t& block, uint32_t doc) {
  if (!cursor.list().is_short()) block = cursor.list().find_block(block, doc);
  if (cursor.block() != block || cursor.doc() > doc) cursor.to_block(block);
  return cursor.doc() < doc ? cursor.advance(doc) : cursor.doc();
}

}  // namespace

PhraseScorer::PhraseScorer(std::vector<PhrasePosition> positions, uint32_t slop, const uint8_t* norms,
                           const Bm25& similarity, float weight)
    : positions_(std::move(positions)),
      iterators_(positions_.size()),
      slop_(slop),
      norms_(norms),
      norm_inverse_(similarity.norm_inverse.data()),
      weight_(weight) {
  cost_ = UINT64_MAX;
  uint64_t max_cost = 0;
  for (size_t i = 0; i < positions_.size(); ++i) {
    iterators_[i].position = &positions_[i];
    iterators_[i].index = i;
    cost_ = std::min(cost_, positions_[i].cost);
    if (positions_[i].offset < positions_[first_].offset) first_ = i;
    repeats_ |= positions_[i].repeat_group >= 0;
    repeats_have_alternatives_ |= positions_[i].repeat_group >= 0 && positions_[i].has_alternatives;
    positions_[i].blocks.assign(positions_[i].cursors.size(), 0);
    max_cost = std::max(max_cost, positions_[i].cost);
  }
  // Bit sets read the postings of all positions, while next_candidate skips ahead. So bit sets are used only if all
  // positions are frequent and have similar costs.
  use_bit_sets_ = cost_ >= kBatch && max_cost / 32 <= cost_;
}

uint32_t PhraseScorer::next_candidate(uint32_t target) {
  auto seek = [](PhrasePosition& position, uint32_t wanted) {
    uint32_t min_doc = kNoMoreDocs;
    for (size_t i = 0; i < position.cursors.size(); ++i)
      min_doc = std::min(min_doc, advance_cursor(*position.cursors[i], position.blocks[i], wanted));
    return min_doc;
  };
  for (;;) {
    bool agreed = true;
    for (PhrasePosition& position : positions_) {
      uint32_t doc = seek(position, target);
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

void PhraseScorer::load_positions(PositionIterator& iterator) {
  iterator.found.clear();
  iterator.next = 0;
  for (auto& cursor : iterator.position->cursors) {
    if (cursor->doc() != doc_) continue;
    if (iterator.found.empty()) {
      cursor->positions(iterator.found);
      continue;
    }
    cursor->positions(scratch_);
    size_t middle = iterator.found.size();
    iterator.found.insert(iterator.found.end(), scratch_.begin(), scratch_.end());
    std::inplace_merge(iterator.found.begin(), iterator.found.begin() + static_cast<std::ptrdiff_t>(middle),
                       iterator.found.end());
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
    for (auto& cursor : positions_[first_].cursors)
      frequency_ += cursor->doc() == doc_ ? static_cast<float>(cursor->freq()) : 0;
    // Not for sloppy phrases: their frequency can exceed that of a term.
    if (slop_ == 0 && score() <= min_score) return false;
  }
  for (PositionIterator& iterator : iterators_) load_positions(iterator);
  frequency_ = slop_ == 0 ? exact_frequency() : sloppy_frequency();
  return frequency_ > 0;
}

void PhraseScorer::candidates_into_bit_set(uint32_t from, uint32_t to, uint64_t* words) {
  std::array<uint64_t, kBatch / 64> one;
  for (size_t i = 0; i < positions_.size(); ++i) {
    one.fill(0);
    PhrasePosition& position = positions_[i];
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
      for (PhrasePosition& position : positions_) {
        for (size_t i = 0; i < position.cursors.size(); ++i)
          advance_cursor(*position.cursors[i], position.blocks[i], doc_);
      }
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
    bool any = false;
    for (size_t i = 0; i < position.cursors.size(); ++i)
      any |= advance_cursor(*position.cursors[i], position.blocks[i], doc) == doc;
    if (!any) return false;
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

// As in Lucene, a match counts once for each token at its first position.
float PhraseScorer::exact_frequency() {
  uint32_t count = 0;
  const PositionIterator& lead = iterators_[first_];
  for (uint32_t position : lead.found) {
    int64_t start = static_cast<int64_t>(position) - lead.position->offset;
    bool all = true;
    for (size_t i = 0; i < iterators_.size() && all; ++i) {
      PositionIterator& iterator = iterators_[i];
      int64_t wanted = start + iterator.position->offset;
      while (iterator.next < iterator.found.size() && iterator.found[iterator.next] < wanted) ++iterator.next;
      if (iterator.next == iterator.found.size()) return static_cast<float>(count);
      all = iterator.found[iterator.next] == wanted;
    }
    count += all ? 1 : 0;
  }
  return static_cast<float>(count);
}

bool PhraseScorer::next_position(PositionIterator& iterator, int64_t& end) const {
  if (iterator.next == iterator.found.size()) return false;
  iterator.start = static_cast<int64_t>(iterator.found[iterator.next++]) - iterator.position->offset;
  end = std::max(end, iterator.start);
  return true;
}

// Two iterators of a group must not be at the same token. Advances the lesser one until `current` is alone.
bool PhraseScorer::separate(size_t current, int64_t& end) {
  for (;;) {
    size_t other = iterators_.size();
    for (size_t i = 0; i < iterators_.size(); ++i) {
      if (i == current || iterators_[i].position->repeat_group != iterators_[current].position->repeat_group) continue;
      if (iterators_[i].start + iterators_[i].position->offset ==
          iterators_[current].start + iterators_[current].position->offset) {
        other = i;
        break;
      }
    }
    if (other == iterators_.size()) return true;
    auto key = [&](size_t i) { return std::pair(iterators_[i].start, iterators_[i].position->offset); };
    current = key(current) < key(other) ? current : other;
    if (!next_position(iterators_[current], end)) return false;
  }
}

// Separates the iterator that moved from the others of its group, then rebuilds the queue.
bool PhraseScorer::advance_repeats(size_t moved, int64_t& end, std::vector<size_t>& queue) {
  if (iterators_[moved].position->repeat_group < 0) return true;
  if (!separate(moved, end)) return false;
  auto greater = [&](size_t a, size_t b) {
    return std::tuple(iterators_[a].start, iterators_[a].position->offset, a) >
           std::tuple(iterators_[b].start, iterators_[b].position->offset, b);
  };
  std::make_heap(queue.begin(), queue.end(), greater);
  return true;
}

// Moves the iterators of each group to different tokens.
bool PhraseScorer::place_repeats() {
  int64_t ignored = 0;
  if (repeats_have_alternatives_) {
    std::vector<size_t> by_offset(iterators_.size());
    std::iota(by_offset.begin(), by_offset.end(), size_t{0});
    std::ranges::sort(by_offset, {}, [&](size_t i) { return iterators_[i].position->offset; });
    return std::ranges::all_of(
        by_offset, [&](size_t i) { return iterators_[i].position->repeat_group < 0 || separate(i, ignored); });
  }
  // The second iterator of a term starts at its second position, and so on.
  for (size_t i = 0; i < iterators_.size(); ++i) {
    for (size_t k = 0; k < i; ++k) {
      int group = iterators_[i].position->repeat_group;
      if (group >= 0 && iterators_[k].position->repeat_group == group && !next_position(iterators_[i], ignored))
        return false;
    }
  }
  return true;
}

// Follows Lucene's SloppyPhraseMatcher. In an exact match all iterators have the same `start`. So the distance of a
// match is the greatest start, `end`, minus the least one. Only the least iterator can shorten it, so that one moves.
float PhraseScorer::sloppy_frequency() {
  int64_t end = std::numeric_limits<int64_t>::min();
  for (PositionIterator& iterator : iterators_) {
    int64_t ignored = 0;
    if (!next_position(iterator, ignored)) return 0;
  }
  if (repeats_ && !place_repeats()) return 0;
  auto greater = [&](size_t a, size_t b) {
    return std::tuple(iterators_[a].start, iterators_[a].position->offset, a) >
           std::tuple(iterators_[b].start, iterators_[b].position->offset, b);
  };
  std::vector<size_t> queue;
  for (size_t i = 0; i < iterators_.size(); ++i) {
    end = std::max(end, iterators_[i].start);
    queue.push_back(i);
  }
  std::make_heap(queue.begin(), queue.end(), greater);
  auto pop = [&] {
    std::pop_heap(queue.begin(), queue.end(), greater);
    size_t top = queue.back();
    queue.pop_back();
    return top;
  };
  auto push = [&](size_t iterator) {
    queue.push_back(iterator);
    std::push_heap(queue.begin(), queue.end(), greater);
  };
  float frequency = 0;
  auto weigh = [&](int64_t length) {
    if (length <= slop_) frequency += 1.0f / (1.0f + static_cast<float>(length));
  };
  size_t current = pop();
  int64_t length = end - iterators_[current].start;
  int64_t next = iterators_[queue.front()].start;
  while (next_position(iterators_[current], end)) {
    if (repeats_ && !advance_repeats(current, end, queue)) break;
    if (iterators_[current].start > next) {
      // The other positions of the match are behind this one now, so `length` is the shortest length of the match.
      push(current);
      weigh(length);
      current = pop();
      next = iterators_[queue.front()].start;
      length = end - iterators_[current].start;
    } else {
      length = std::min(length, end - iterators_[current].start);
    }
  }
  weigh(length);
  return frequency;
}

}  // namespace diagon
