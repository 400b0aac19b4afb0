#include "search/top_field_collector.h"

#include <algorithm>
#include <numeric>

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
  hits.max_first_key =
      hits.earlier.size() < size_ ? INT64_MAX : segment_keys_[0]->key_of(hits.earlier.back().key.values(0));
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
  const int64_t* x = keys_at(hits, a.slot);
  const int64_t* y = keys_at(hits, b.slot);
  for (size_t i = 0; i < comparators_.size(); ++i) {
    if (x[i] != y[i]) return x[i] < y[i];
  }
  return a.doc < b.doc;
}

void TopFieldCollector::read_batch(std::span<const uint32_t> docs, const double* scores) {
  if (!docs.empty()) collected_end_ = std::max(collected_end_, docs.back() + 1);
  batch_.resize(comparators_.size() * kBatch);
  for (size_t f = 0; f < comparators_.size(); ++f) segment_keys_[f]->keys(docs, scores, batch_.data() + f * kBatch);
}

void TopFieldCollector::collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) {
  constexpr size_t kStep = 256;  // small, so that keys that are slow to compute soon have a bound
  for (size_t begin = 0; begin < docs.size(); begin += kStep) {
    if (owners == nullptr) segment_keys_[0]->set_max_key(competitive_keys().greatest);
    collect_step(docs.subspan(begin, std::min(kStep, docs.size() - begin)),
                 scores == nullptr ? nullptr : scores + begin, owners == nullptr ? nullptr : owners + begin);
  }
}

void TopFieldCollector::collect_step(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) {
  size_t fields = comparators_.size();
  read_batch(docs, scores);
  Hits* hits = owners_.data();
  for (size_t i = 0; i < docs.size(); ++i) {
    if (owners != nullptr) hits = &hits_of(owners[i]);
    if (batch_[i] > hits->max_first_key) continue;
    std::vector<Entry>& heap = hits->heap;
    bool full = heap.size() == size_;
    // With equal keys the earlier document wins.
    const int against_worst = full ? compare_batch(i, keys_at(*hits, heap.front().slot)) : -1;
    if (against_worst > 0 || (against_worst == 0 && docs[i] >= heap.front().doc)) continue;
    if (!after_keys_.empty() && compare_batch(i, after_keys_.data()) <= 0) continue;
    auto order = [&](const Entry& a, const Entry& b) { return before(*hits, a, b); };
    Entry entry{docs[i], scores == nullptr ? 0 : static_cast<float>(scores[i]), heap.size()};
    if (full) {
      std::pop_heap(heap.begin(), heap.end(), order);
      entry.slot = heap.back().slot;
      heap.pop_back();
    } else {
      hits->slots.resize(hits->slots.size() + fields);
      ++hit_count_;
    }
    for (size_t f = 0; f < fields; ++f) hits->slots[entry.slot * fields + f] = batch_[f * kBatch + i];
    heap.push_back(entry);
    std::push_heap(heap.begin(), heap.end(), order);
  }
}

void TopFieldCollector::end_segment() {
  for (uint32_t owner : opened_) close(owners_[owner]);
  opened_.clear();
}

void TopFieldCollector::close(Hits& hits) {
  std::vector<FieldDoc>& all = hits.earlier;
  std::sort(hits.heap.begin(), hits.heap.end(), [&](const Entry& a, const Entry& b) { return before(hits, a, b); });
  size_t middle = all.size();
  for (const Entry& entry : hits.heap) {
    FieldDoc hit{base_ + entry.doc, entry.score, {}};
    for (size_t f = 0; f < comparators_.size(); ++f)
      segment_keys_[f]->value(keys_at(hits, entry.slot)[f], *hit.key.add_values());
    all.push_back(std::move(hit));
  }
  merge_sorted(all, middle);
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
                       for (int f = 0; f < a.key.values_size(); ++f) {
                         int order = comparators_[static_cast<size_t>(f)]->compare(a.key.values(f), b.key.values(f));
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
