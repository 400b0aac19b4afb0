#include "query/scorers/phrase_matcher.h"

#include <algorithm>
#include <limits>
#include <map>
#include <numeric>
#include <tuple>

#include "base/cancellation.h"

namespace diagon {

std::vector<PhraseSlot> phrase_slots(const std::vector<std::vector<std::string>>& terms,
                                     const std::vector<uint32_t>& offsets, uint32_t slop) {
  std::vector<PhraseSlot> slots(terms.size());
  for (size_t i = 0; i < terms.size(); ++i) slots[i] = {offsets[i], -1, terms[i].size() > 1};
  if (slop == 0) return slots;
  // Sloppy matching needs groups of the slots that have a term in common, directly or through other slots.
  std::map<std::string, size_t> first;
  std::vector<size_t> parents(terms.size()), sizes(terms.size());
  std::iota(parents.begin(), parents.end(), 0);
  auto root = [&parents](size_t i) {
    while (parents[i] != i) i = parents[i] = parents[parents[i]];
    return i;
  };
  for (size_t i = 0; i < terms.size(); ++i) {
    for (const std::string& term : terms[i]) parents[root(i)] = root(first.emplace(term, i).first->second);
  }
  for (size_t i = 0; i < terms.size(); ++i) ++sizes[root(i)];
  for (size_t i = 0; i < terms.size(); ++i) slots[i].repeat_group = sizes[root(i)] > 1 ? static_cast<int>(root(i)) : -1;
  return slots;
}

PhraseMatcher::PhraseMatcher(const std::vector<PhraseSlot>& slots, uint32_t slop) : slop_(slop) {
  for (const PhraseSlot& slot : slots) {
    if (slot.offset < slots[first_].offset) first_ = iterators_.size();
    repeats_ |= slot.repeat_group >= 0;
    repeats_have_alternatives_ |= slot.repeat_group >= 0 && slot.has_alternatives;
    iterators_.push_back({slot});
  }
}

float PhraseMatcher::frequency() {
  CancellationScope::check();
  for (PositionIterator& iterator : iterators_) iterator.next = 0;
  return slop_ == 0 || size() == 1 ? exact_frequency() : sloppy_frequency();
}

// As in Lucene, a match counts once for each token at its first position.
float PhraseMatcher::exact_frequency() {
  uint32_t count = 0;
  const PositionIterator& lead = iterators_[first_];
  for (uint32_t position : lead.found) {
    int64_t start = static_cast<int64_t>(position) - lead.offset;
    bool all = true;
    for (size_t i = 0; i < iterators_.size() && all; ++i) {
      PositionIterator& iterator = iterators_[i];
      int64_t wanted = start + iterator.offset;
      while (iterator.next < iterator.found.size() && iterator.found[iterator.next] < wanted) ++iterator.next;
      if (iterator.next == iterator.found.size()) return static_cast<float>(count);
      all = iterator.found[iterator.next] == wanted;
    }
    count += all ? 1 : 0;
  }
  return static_cast<float>(count);
}

bool PhraseMatcher::next_position(PositionIterator& iterator, int64_t& end) const {
  if (iterator.next == iterator.found.size()) return false;
  iterator.start = static_cast<int64_t>(iterator.found[iterator.next++]) - iterator.offset;
  end = std::max(end, iterator.start);
  return true;
}

// Two iterators of a group must not be at the same token. Advances the lesser one until `current` is alone.
bool PhraseMatcher::separate(size_t current, int64_t& end) {
  for (;;) {
    CancellationScope::check();
    size_t other = iterators_.size();
    for (size_t i = 0; i < iterators_.size(); ++i) {
      if (i == current || iterators_[i].repeat_group != iterators_[current].repeat_group) continue;
      if (iterators_[i].start + iterators_[i].offset == iterators_[current].start + iterators_[current].offset) {
        other = i;
        break;
      }
    }
    if (other == iterators_.size()) return true;
    auto key = [&](size_t i) { return std::pair(iterators_[i].start, iterators_[i].offset); };
    current = key(current) < key(other) ? current : other;
    if (!next_position(iterators_[current], end)) return false;
  }
}

// Moves the iterators of each group to different tokens.
bool PhraseMatcher::place_repeats() {
  int64_t ignored = 0;
  if (repeats_have_alternatives_) {
    std::vector<size_t> by_offset(iterators_.size());
    std::iota(by_offset.begin(), by_offset.end(), size_t{0});
    std::ranges::sort(by_offset, {}, [&](size_t i) { return iterators_[i].offset; });
    return std::ranges::all_of(by_offset,
                               [&](size_t i) { return iterators_[i].repeat_group < 0 || separate(i, ignored); });
  }
  // The second iterator of a term starts at its second position, and so on.
  for (size_t i = 0; i < iterators_.size(); ++i) {
    for (size_t k = 0; k < i; ++k) {
      int group = iterators_[i].repeat_group;
      if (group >= 0 && iterators_[k].repeat_group == group && !next_position(iterators_[i], ignored)) return false;
    }
  }
  return true;
}

// Follows Lucene's SloppyPhraseMatcher. In an exact match all iterators have the same `start`. So the distance of a
// match is the greatest start, `end`, minus the least one. Only the least iterator can shorten it, so that one moves.
float PhraseMatcher::sloppy_frequency() {
  int64_t end = std::numeric_limits<int64_t>::min();
  for (PositionIterator& iterator : iterators_) {
    int64_t ignored = 0;
    if (!next_position(iterator, ignored)) return 0;
  }
  if (repeats_ && !place_repeats()) return 0;
  auto greater = [&](size_t a, size_t b) {
    return std::tuple(iterators_[a].start, iterators_[a].offset, a) >
           std::tuple(iterators_[b].start, iterators_[b].offset, b);
  };
  queue_.clear();
  for (size_t i = 0; i < iterators_.size(); ++i) {
    end = std::max(end, iterators_[i].start);
    queue_.push_back(i);
  }
  std::make_heap(queue_.begin(), queue_.end(), greater);
  auto pop = [&] {
    std::pop_heap(queue_.begin(), queue_.end(), greater);
    size_t top = queue_.back();
    queue_.pop_back();
    return top;
  };
  auto push = [&](size_t iterator) {
    queue_.push_back(iterator);
    std::push_heap(queue_.begin(), queue_.end(), greater);
  };
  float frequency = 0;
  auto weigh = [&](int64_t length) {
    if (length <= slop_) frequency += 1.0f / (1.0f + static_cast<float>(length));
  };
  size_t current = pop();
  int64_t length = end - iterators_[current].start;
  int64_t next = iterators_[queue_.front()].start;
  while (next_position(iterators_[current], end)) {
    if (iterators_[current].repeat_group >= 0) {
      if (!separate(current, end)) break;
      std::make_heap(queue_.begin(), queue_.end(), greater);
    }
    if (iterators_[current].start > next) {
      // The other positions of the match are behind this one now, so `length` is the shortest length of the match.
      push(current);
      weigh(length);
      current = pop();
      next = iterators_[queue_.front()].start;
      length = end - iterators_[current].start;
    } else {
      length = std::min(length, end - iterators_[current].start);
    }
  }
  weigh(length);
  return frequency;
}

}  // namespace diagon
