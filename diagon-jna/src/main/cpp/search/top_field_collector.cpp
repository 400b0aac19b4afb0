#include "search/top_field_collector.h"

#include <algorithm>
#include <numeric>

#include "base/cancellation.h"
#include "query/scorer.h"

namespace diagon {

TopFieldCollector::TopFieldCollector(std::vector<std::unique_ptr<FieldComparator>> comparators, uint32_t size,
                                     const google::protobuf::RepeatedPtrField<v1::SortValue>& after)
    : comparators_(std::move(comparators)), size_(size), after_(after.begin(), after.end()) {
  if (!after_.empty() && after_.size() != comparators_.size()) {
    throw Error(ErrorCode::kIllegalArgument, "search_after has " + std::to_string(after_.size()) +
                                                 " value(s) but sort has " + std::to_string(comparators_.size()) + ".");
  }
}

bool TopFieldCollector::needs_scores() const {
  return std::any_of(comparators_.begin(), comparators_.end(),
                     [](const auto& comparator) { return comparator->needs_scores(); });
}

void TopFieldCollector::set_bound(int64_t value) {
  const auto kind = comparators_[0]->format().kind();
  if (kind == v1::ValueFormat::LONG || kind == v1::ValueFormat::DATE || kind == v1::ValueFormat::DATE_NANOS)
    bound_.emplace().set_long_value(value);
}

void TopFieldCollector::begin_segment(size_t segment, uint32_t base) {
  base_ = base;
  collected_end_ = 0;
  segment_keys_.clear();
  after_keys_.clear();
  for (size_t i = 0; i < comparators_.size(); ++i) {
    segment_keys_.push_back(comparators_[i]->segment(segment));
    if (!after_.empty()) after_keys_.push_back(segment_keys_.back()->key_of(after_[i]));
  }
  open(0);
}

TopFieldCollector::Hits& TopFieldCollector::open(uint32_t owner) {
  if (owner >= owners_.size()) owners_.resize(owner + size_t{1});
  Hits& hits = owners_[owner];
  hits.in_segment = true;
  // Keys are comparable only within a segment. So the worst hit so far is converted from its value.
  if (hits.earlier.size() >= size_)
    hits.max_first_key = segment_keys_[0]->key_of(hits.earlier.back().key[0]);
  else
    hits.max_first_key = bound_ ? segment_keys_[0]->key_of(*bound_) : INT64_MAX;
  opened_.push_back(owner);
  return hits;
}

std::vector<size_t> TopFieldCollector::order_segments(const Snapshot& snapshot) const {
  std::vector<size_t> order(snapshot.segment_count());
  std::iota(order.begin(), order.end(), 0);
  if (order.size() < 2 || !has_bounds()) return order;
  std::vector<std::optional<v1::SortValue>> best(order.size());  // empty: it is not known, or the lowest key
  for (size_t segment : order) {
    const uint32_t max_doc = snapshot.segment(segment).max_doc();
    const auto keys = comparators_[0]->segment(segment);
    const int64_t key = max_doc == 0 ? INT64_MIN : keys->bounds(0, max_doc - 1).least;
    if (key != INT64_MIN) keys->value(key, best[segment].emplace());
  }
  std::ranges::stable_sort(order, [&](size_t a, size_t b) {
    return best[a] && best[b] ? comparators_[0]->compare(*best[a], *best[b]) < 0 : !best[a] && best[b];
  });
  return order;
}

bool TopFieldCollector::may_compete(uint32_t first, uint32_t last) const {
  const KeyBounds keys = segment_keys_[0]->bounds(first, last);
  // With equal keys the earlier document wins, unless another field decides.
  const bool is_only_key = comparators_.size() == 1;
  auto loses_to = [&](int64_t key, bool is_later) {
    return keys.least > key || (keys.least == key && is_only_key && is_later);
  };
  if (!after_keys_.empty() && (keys.greatest < after_keys_[0] || (keys.greatest == after_keys_[0] && is_only_key)))
    return false;
  const Hits& hits = owners_[0];
  if (keys.least > hits.max_first_key) return false;
  // Segments and batches may come in any order. So a range loses a tie only if it is known to follow the worst hit.
  if (hits.earlier.size() >= size_ && loses_to(hits.max_first_key, base_ + first > hits.earlier.back().doc))
    return false;
  const int64_t* worst = last_keys();
  return worst == nullptr || !loses_to(worst[0], first >= collected_end_);
}

uint32_t TopFieldCollector::next_competitive(uint32_t from, uint32_t limit, uint32_t& end) const {
  // A range has a few zones, but not too many: its hits may exclude the next ones.
  constexpr uint32_t kMaxRange = 8 * ZoneMap::kDocs;
  auto end_of = [limit](uint32_t doc, uint32_t size) { return std::min((doc / size + 1) * size, limit); };
  auto zone_competes = [&](uint32_t doc) { return may_compete(doc, end_of(doc, ZoneMap::kDocs) - 1); };
  while (from < limit) {
    if (from % ZoneMap::kSpanDocs == 0 && !may_compete(from, end_of(from, ZoneMap::kSpanDocs) - 1)) {
      from = end_of(from, ZoneMap::kSpanDocs);
      continue;
    }
    const uint32_t group_end = end_of(from, ZoneMap::kGroupDocs);
    if (!may_compete(from, group_end - 1)) from = group_end;
    while (from < group_end && !zone_competes(from)) from = end_of(from, ZoneMap::kDocs);
    if (from == group_end) continue;
    end = end_of(from, ZoneMap::kDocs);
    while (end < group_end && end - from < kMaxRange && zone_competes(end)) end = end_of(end, ZoneMap::kDocs);
    return from;
  }
  return end = limit;
}

KeyBounds TopFieldCollector::competitive_keys() const {
  KeyBounds keys{.greatest = owners_[0].max_first_key};
  if (const int64_t* worst = last_keys()) keys.greatest = std::min(keys.greatest, worst[0]);
  if (!after_keys_.empty())
    keys.least = after_keys_[0] + (after_keys_.size() == 1 && after_keys_[0] < INT64_MAX ? 1 : 0);
  return keys;
}

void TopFieldCollector::restart_segment(size_t segment) {
  hit_count_ -= owners_[0].heap.size();
  owners_[0].heap.clear();
  end_segment();
  begin_segment(segment, base_);
}

// Random keys pass this test rarely, and a few late documents do not fail it.
bool TopFieldCollector::prefers_later_docs(uint32_t max_doc) const {
  constexpr uint32_t kSamples = 5;
  if (max_doc < kSamples * ZoneMap::kDocs) return false;
  std::array<int64_t, kSamples> best;
  for (uint32_t i = 0; i < kSamples; ++i) {
    const auto doc = static_cast<uint32_t>(uint64_t{max_doc - 1} * i / (kSamples - 1));
    best[i] = segment_keys_[0]->bounds(doc, doc).least;
  }
  return std::ranges::adjacent_find(best, std::less_equal{}) == best.end();
}

std::optional<float> TopFieldCollector::min_competitive_score() const {
  const Hits& hits = owners_[0];
  std::optional<float> score;
  if (hits.earlier.size() >= size_) score = hits.earlier.back().score;
  if (const int64_t* worst = last_keys()) {
    v1::SortValue value;
    segment_keys_[0]->value(worst[0], value);
    score = std::max(score.value_or(value.score()), value.score());
  }
  return score;
}

bool TopFieldCollector::before(const Hits& hits, const Entry& a, const Entry& b) const noexcept {
  if (a.first_key != b.first_key) return a.first_key < b.first_key;
  const int64_t* x = keys_at(hits, a.slot);
  const int64_t* y = keys_at(hits, b.slot);
  for (size_t i = 1; i < comparators_.size(); ++i) {
    if (x[i] != y[i]) return x[i] < y[i];
  }
  return a.doc < b.doc;
}

void TopFieldCollector::read_candidates(std::span<const uint32_t>& docs, const double*& scores, int64_t max_key) {
  if (!docs.empty()) collected_end_ = std::max(collected_end_, docs.back() + 1);
  if (docs.size() > batch_size_) {
    batch_size_ = docs.size();
    batch_.resize(comparators_.size() * batch_size_);
    candidates_.resize(batch_size_);
    candidate_scores_.resize(batch_size_);
  }
  int64_t* const keys = batch_.data();
  segment_keys_[0]->keys(docs, scores, keys);
  const int64_t min_key = after_keys_.empty() ? INT64_MIN : after_keys_[0];
  size_t count = 0;
  for (size_t i = 0, size = docs.size(); i < size; ++i) {
    if (keys[i] > max_key || keys[i] < min_key) continue;
    if (scores != nullptr) candidate_scores_[count] = scores[i];
    candidates_[count] = docs[i];
    keys[count++] = keys[i];
  }
  docs = {candidates_.data(), count};
  if (scores != nullptr) scores = candidate_scores_.data();
  for (size_t f = 1; f < comparators_.size() && count != 0; ++f) {
    CancellationScope::spend(count);
    segment_keys_[f]->keys(docs, scores, keys + f * batch_size_);
  }
}

void TopFieldCollector::keep_first(Hits& hits, size_t count) {
  auto order = [&](const Entry& a, const Entry& b) { return before(hits, a, b); };
  std::vector<Entry>& all = hits.heap;
  auto last = all.begin() + static_cast<ptrdiff_t>(count) - 1;
  if (!std::is_sorted(all.begin(), all.end(), order)) std::nth_element(all.begin(), last, all.end(), order);
  std::rotate(all.begin(), last, last + 1);
  hit_count_ -= all.size() - count;
  all.resize(count);
  const size_t fields = comparators_.size();
  std::vector<int64_t> slots;
  slots.reserve(hits.slots.size());
  for (size_t i = 0; i < count; ++i)
    std::copy_n(keys_at(hits, std::exchange(all[i].slot, i)), fields, std::back_inserter(slots));
  hits.slots = std::move(slots);
}

void TopFieldCollector::collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) {
  for (size_t begin = 0, size; begin < docs.size(); begin += size) {
    // The first step is small, so that keys that are slow to compute soon have a bound. Scripts need large ones.
    size = collected_end_ == 0 ? 256 : 1024;
    CancellationScope::check();
    const int64_t max_key = owners == nullptr ? competitive_keys().greatest : INT64_MAX;
    if (owners == nullptr) segment_keys_[0]->set_max_key(max_key);
    DIAGON_ASSERT(owners == nullptr || after_.empty());  // so all documents stay, in the places of their owners
    auto step = docs.subspan(begin, std::min(size, docs.size() - begin));
    const double* step_scores = scores == nullptr ? nullptr : scores + begin;
    read_candidates(step, step_scores, max_key);
    collect_step(step, step_scores, owners == nullptr ? nullptr : owners + begin);
  }
}

void TopFieldCollector::collect_step(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) {
  size_t fields = comparators_.size();
  Hits* hits = owners_.data();
  // If later documents are better, as in a sort by the newest, each would replace a hit.
  const bool goes_backwards = !docs.empty() && batch_[docs.size() - 1] < batch_[0];
  for (size_t n = 0; n < docs.size(); ++n) {
    const size_t i = goes_backwards ? docs.size() - 1 - n : n;
    if (owners != nullptr) hits = &hits_of(owners[i]);
    if (batch_[i] > hits->max_first_key) continue;
    std::vector<Entry>& heap = hits->heap;
    bool full = heap.size() >= size_;
    // With equal keys the earlier document wins.
    const int against_worst = full ? compare_batch(i, keys_at(*hits, heap.front().slot)) : -1;
    if (against_worst > 0 || (against_worst == 0 && docs[i] >= heap.front().doc)) continue;
    if (!after_keys_.empty() && compare_batch(i, after_keys_.data()) <= 0) continue;
    auto order = [&](const Entry& a, const Entry& b) { return before(*hits, a, b); };
    Entry entry{batch_[i], docs[i], scores == nullptr ? 0 : static_cast<float>(scores[i]), heap.size()};
    if (full && size_ <= kMaxHeapSize) {
      std::pop_heap(heap.begin(), heap.end(), order);
      entry.slot = heap.back().slot;
      heap.pop_back();
      for (size_t f = 0; f < fields; ++f) hits->slots[entry.slot * fields + f] = batch_key(f, i);
    } else {
      for (size_t f = 0; f < fields; ++f) hits->slots.push_back(batch_key(f, i));
      ++hit_count_;
    }
    heap.push_back(entry);
    if (size_ <= kMaxHeapSize)
      std::push_heap(heap.begin(), heap.end(), order);
    else if (heap.size() == size_ || heap.size() == size_t{2} * size_)
      keep_first(*hits, size_);
  }
}

void TopFieldCollector::end_segment() {
  for (uint32_t owner : opened_) close(owners_[owner]);
  opened_.clear();
}

void TopFieldCollector::close(Hits& hits) {
  std::vector<FieldDoc>& all = hits.earlier;
  std::vector<Entry>& found = hits.heap;
  auto order = [&](const Entry& a, const Entry& b) { return before(hits, a, b); };
  if (found.size() > size_) keep_first(hits, size_);
  if (found.size() == size_) std::rotate(found.begin(), found.begin() + 1, found.end());
  if (!std::is_sorted(found.begin(), found.end(), order)) std::sort(found.begin(), found.end(), order);
  const size_t middle = all.size();
  all.reserve(middle + found.size());
  for (const Entry& entry : found) {
    FieldDoc hit{base_ + entry.doc, entry.score, std::vector<v1::SortValue>(comparators_.size())};
    for (size_t f = 0; f < comparators_.size(); ++f) segment_keys_[f]->value(keys_at(hits, entry.slot)[f], hit.key[f]);
    all.push_back(std::move(hit));
  }
  if (!found.empty()) merge_sorted(all, middle);
  hits.in_segment = false;
  hits.heap.clear();
  hits.slots.clear();
}

void TopFieldCollector::merge(TopFieldCollector& other) {
  if (owners_.empty()) owners_.resize(1);
  std::vector<FieldDoc>& all = owners_[0].earlier;
  const size_t middle = all.size();
  std::ranges::move(other.top_docs(), std::back_inserter(all));
  hit_count_ += all.size() - middle;
  merge_sorted(all, middle);
}

void TopFieldCollector::merge_sorted(std::vector<FieldDoc>& all, size_t middle) {
  std::inplace_merge(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(middle), all.end(),
                     [&](const FieldDoc& a, const FieldDoc& b) {
                       for (size_t f = 0; f < a.key.size(); ++f) {
                         int order = comparators_[f]->compare(a.key[f], b.key[f]);
                         if (order != 0) return order < 0;
                       }
                       return a.doc < b.doc;
                     });
  size_t before_removal = all.size();
  remove_duplicates(all);
  if (all.size() > size_) all.resize(size_);
  hit_count_ -= before_removal - all.size();
}

std::vector<FieldDoc> TopFieldCollector::top_docs(uint32_t owner) {
  return owner < owners_.size() ? std::move(owners_[owner].earlier) : std::vector<FieldDoc>();
}

}  // namespace diagon
