#include <algorithm>
#include <array>
#include <bit>

#include "query/scorers/batch.h"
#include "query/scorers/window_scorer.h"
#include "search/searcher.h"

// The passes over the matches of a shard.
namespace diagon {
namespace {

// Documents between two checks of the deadline.
constexpr uint32_t kDocsPerDeadlineCheck = 1 << 16;
// The number of documents that are counted at once.
constexpr uint32_t kCountWindow = 4 * kBatch;
// Matches are read as bit sets if at least one document in this many matches. Postings blocks of sparser terms are
// stored as doc id lists, so listing ids is cheaper than filling a bit set.
constexpr uint64_t kSparseRatio = 8;
// For counting, matches are listed if at most one document in this many matches: if finding them is costly, and if not.
constexpr uint64_t kVerySparseRatio = 64, kRareRatio = 1024;
// Matches are counted while they are scored if at most one document in this many matches, apart from the first few.
constexpr uint64_t kCountWhileScoringRatio = 64, kFirstCountedHits = 32;

// Returns the live matches of the next window, read as a bit set. `from` is a multiple of kBatch.
uint32_t next_live_batch(Scorer& scorer, const BitSet& live, uint32_t& from, uint32_t limit, uint32_t* docs) {
  std::array<uint64_t, kBatch / 64> words{};
  uint32_t begin = from, count = (std::min(kBatch, limit - begin) + 63) / 64;
  from = std::min(begin + kBatch, limit);
  scorer.into_bit_set(begin, from, words.data());
  for (uint32_t w = 0; w < count; ++w) words[w] &= live.words()[begin / 64 + w];
  return list_bits(words.data(), count, begin, docs);
}

// The bounds of a column include hidden documents. A user would learn them from the errors of the documents that a
// search does not skip.
bool has_hidden_bounds(const Snapshot& snapshot, const v1::SortField& sort) {
  return !sort.doc() && !sort.shard_doc() && sort.field() != "_seq_no" && snapshot.hides_documents();
}

}  // namespace

bool ShardSearcher::can_count_from_index() const {
  for (size_t i = 0; i < context_.snapshot.segment_count(); ++i) {
    const SegmentReader& reader = context_.snapshot.segment(i);
    if (reader.live_docs() != nullptr || !weight_->count(i)) return false;
  }
  return true;
}

bool ShardSearcher::all_matches_are_hits() const {
  return post_filter_ == nullptr && !request_.has_min_score() && request_.terminate_after() == 0;
}

void ShardSearcher::count_matches() {
  if (total_is_known_ || request_.track_total_hits_up_to() == 0) return;
  // The index often knows the count, or a lower bound that is high enough.
  uint64_t least = 0;
  bool is_exact = true;
  size_t segment = 0;
  known_counts_.assign(context_.snapshot.segment_count(), std::nullopt);
  for (; segment < context_.snapshot.segment_count() && least <= request_.track_total_hits_up_to(); ++segment) {
    const SegmentReader& reader = context_.snapshot.segment(segment);
    const uint64_t deleted = reader.max_doc() - reader.live_doc_count();
    const std::optional<uint64_t> known = weight_->count(segment);
    least += std::max(known ? *known : weight_->min_count(segment), deleted) - deleted;
    if (reader.live_docs() == nullptr) known_counts_[segment] = known;
    is_exact &= known_counts_[segment].has_value();
  }
  is_exact &= segment == context_.snapshot.segment_count();
  if (!is_exact && least <= request_.track_total_hits_up_to()) return run_pass(&ShardSearcher::count_slice);
  total_ = least;
  total_is_lower_bound_ = !is_exact;
}

bool ShardSearcher::count_slice(const Slice& slice) {
  const SegmentReader& reader = context_.snapshot.segment(slice.segment);
  const BitSet* live = reader.live_docs();
  if (enters(slice)) {
    const auto known = known_counts_[slice.segment];
    if (known && slice.from == 0) total_ += *known;
    matches_ = known ? nullptr : weight_->scorer(slice.segment);
  }
  if (matches_ == nullptr) return true;
  const bool by_batches =
      matches_->cost() < reader.max_doc() / (weight_->cheap_to_count() ? kRareRatio : kVerySparseRatio);
  std::array<uint64_t, kCountWindow / 64> words;
  for (uint32_t from = slice.from, to; from < slice.to; from = to) {
    if (total_ > request_.track_total_hits_up_to()) {
      total_is_lower_bound_ = true;
      return false;
    }
    to = by_batches ? slice.to : std::min(from + kCountWindow, slice.to);
    if (by_batches) {
      total_ += count_by_batches(*matches_, live, from, to);
      continue;
    }
    words.fill(0);
    matches_->into_bit_set(from, to, words.data());
    for (uint32_t w = 0; w < (to - from + 63) / 64; ++w) {
      uint64_t word = live == nullptr ? words[w] : words[w] & live->words()[from / 64 + w];
      total_ += static_cast<uint64_t>(std::popcount(word));
    }
  }
  return true;
}

uint64_t ShardSearcher::count_by_batches(Scorer& scorer, const BitSet* live, uint32_t from, uint32_t to) const {
  std::array<uint32_t, kBatch> docs;
  uint64_t sum = 0;
  while (from < to) {
    uint32_t count = scorer.next_batch(from, to, docs.data(), nullptr);
    sum += drop_deleted(live, docs.data(), nullptr, count);
  }
  return sum;
}

bool ShardSearcher::aggregate_slice(const Slice& slice) {
  const SegmentReader& reader = context_.snapshot.segment(slice.segment);
  const BitSet* live = reader.live_docs();
  const auto all = known_counts_[slice.segment];  // set if all documents match
  if (enters(slice)) {
    const Weight& weight = unfiltered_ != nullptr ? *unfiltered_ : *weight_;
    matches_ = all ? nullptr : weight.scorer(slice.segment);
    if (matches_ != nullptr) aggregator_->begin_segment(slice.segment);
  }
  if (all) {  // aggregations can then read what the segment knows
    if (slice.from == 0) total_ += *all;
    aggregator_->collect_live(slice.segment, slice.from, slice.to);
  }
  if (matches_ == nullptr) return true;
  bool sparse = matches_->cost() < reader.max_doc() / kSparseRatio;
  std::array<uint64_t, kBatch / 64> words;
  std::array<uint32_t, kBatch> docs;
  for (uint32_t from = slice.from; from < slice.to;) {
    if (sparse) {
      uint32_t count = matches_->next_batch(from, slice.to, docs.data(), nullptr);
      count = drop_deleted(live, docs.data(), nullptr, count);
      total_ += count;
      if (count != 0) aggregator_->collect({docs.data(), count});
      // The matches of a time range are few in the segment, but dense in this slice.
      sparse = count < kBatch / 2 || from % kBatch != 0 || from - docs[0] > kBatch;
      continue;
    }
    uint32_t to = std::min(from + kBatch, slice.to);
    words.fill(0);
    matches_->into_bit_set(from, to, words.data());
    uint32_t count = (to - from + 63) / 64;
    for (uint32_t w = 0; live != nullptr && w < count; ++w) words[w] &= live->words()[from / 64 + w];
    DocWindow window{from, to - from, words.data(), count_bits(words.data(), count)};
    total_ += window.count;
    aggregator_->collect_window(window);
    from = to;
  }
  return true;
}

bool ShardSearcher::top_scores_slice(const Slice& slice) {
  const float max_score = weight_->max_score();
  auto skips = [&] { return top_scores_->full() && !counts_hits_; };
  auto is_complete = [&] { return skips() && max_score <= top_scores_->min_competitive_score(); };
  if (enters(slice)) matches_ = weight_->scorer(slice.segment);
  if (matches_ == nullptr) return true;
  const BitSet* live = context_.snapshot.segment(slice.segment).live_docs();
  const uint32_t base = context_.snapshot.base_of(slice.segment);
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  for (uint32_t from = slice.from; from < slice.to && !is_complete();) {
    if (skips() || score_floor_ >= 0)
      matches_->set_min_competitive_score(std::max(score_floor_, skips() ? top_scores_->min_competitive_score() : -1));
    // Windows are small until there is a minimum competitive score, unless all matches are counted.
    const bool is_small = counts_hits_ ? counts_only_sparse_ : !top_scores_->full();
    uint32_t limit = !is_small || slice.to - from <= window_ ? slice.to : from + window_;
    if (is_small) window_ = std::min(window_ * 2, kDocsPerDeadlineCheck);
    uint32_t count = matches_->next_batch(from, limit, docs.data(), scores.data());
    DIAGON_ASSERT(count == 0 || (docs[0] >= slice.from && docs[count - 1] < std::min(from, limit)));
    count = drop_deleted(live, docs.data(), scores.data(), count);
    if (counts_hits_) {
      total_ += count;
      const bool is_sparse = total_ <= kFirstCountedHits + (base + std::min(from, limit)) / kCountWhileScoringRatio;
      counts_hits_ = !has_counted_enough() && (is_sparse || !counts_only_sparse_);
      total_is_lower_bound_ = !counts_hits_;
    }
    collect_hits({docs.data(), count}, scores.data(), base);
  }
  return !is_complete();
}

bool ShardSearcher::collect_slice(const Slice& slice) {
  const SegmentReader& reader = context_.snapshot.segment(slice.segment);
  const BitSet* live = reader.live_docs();
  if (enters(slice)) {
    matches_ = weight_->max_count(slice.segment) == 0 ? nullptr : weight_->scorer(slice.segment);
    if (matches_ == nullptr) return true;
    if (post_filter_ != nullptr) post_matches_ = post_filter_->scorer(slice.segment);
    if (aggregating_ != nullptr) aggregating_->begin_segment(slice.segment);
    if (top_fields_ != nullptr) {
      top_fields_->end_segment();
      top_fields_->begin_segment(slice.segment, context_.snapshot.base_of(slice.segment));
    }
  }
  if (matches_ == nullptr) return true;
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> score_buffer;
  double* scores = scores_needed_ ? score_buffer.data() : nullptr;
  // With deleted documents, a bit set is faster: it is intersected with the live documents. Without them, listing
  // matches is faster.
  const bool use_bit_sets = scores == nullptr && live != nullptr && matches_->cost() >= reader.max_doc() / kSparseRatio;
  for (uint32_t from = slice.from; from < slice.to;) {
    const uint32_t count = use_bit_sets ? next_live_batch(*matches_, *live, from, slice.to, docs.data())
                                        : drop_deleted(live, docs.data(), scores,
                                                       matches_->next_batch(from, slice.to, docs.data(), scores));
    if (count != 0 && !collect_batch(slice.segment, docs.data(), scores, count)) return false;
  }
  return true;
}

bool ShardSearcher::sorts_by_score_first() const {
  return request_.sort().empty() || (request_.sort(0).score() && request_.sort(0).descending());
}

bool ShardSearcher::can_skip_by_sort() const {
  if (top_fields_ == nullptr || !all_matches_are_hits() || request_.size() == 0) return false;
  if (!sorts_by_score_first())
    return !report_scores_ && top_fields_->has_bounds() && !has_hidden_bounds(context_.snapshot, request_.sort(0));
  return weight_->can_prune() && (request_.sort().empty() || !weight_->has_constant_score());
}

std::vector<size_t> ShardSearcher::leading_segments() const {
  if (!can_skip_by_sort() || sorts_by_score_first()) return {};
  std::vector<size_t> segments = top_fields_->order_segments(context_.snapshot);
  size_t count = 0;
  for (uint64_t matches = 0; count < segments.size() && matches < request_.size(); ++count)
    matches += weight_->max_count(segments[count]);
  segments.resize(count);
  return segments;
}

void ShardSearcher::collect_skipping() {
  if (!total_is_known_ && (request_.track_total_hits_up_to() == 0 || counts_separately())) {
    count_matches();
    total_is_known_ = true;
  }
  for (size_t s : top_fields_->order_segments(context_.snapshot)) {
    const uint32_t max_doc = context_.snapshot.segment(s).max_doc();
    if (max_doc == 0) continue;
    top_fields_->begin_segment(s, context_.snapshot.base_of(s));
    const bool may_skip = has_counted_enough();
    bool in_time = true;
    if (may_skip && !top_fields_->may_compete(0, max_doc - 1)) {
      total_is_lower_bound_ |= !total_is_known_;
    } else if (auto scorer = weight_->max_count(s) == 0 ? nullptr : weight_->scorer(s)) {
      // A sparse query collects all its matches, because reading the zone map would cost more. But the pages of
      // an export would then read the same matches again and again.
      const bool has_many_pages =
          !request_.search_after().empty() && scorer->cost() > std::max(request_.size(), kBatch);
      const bool is_dense =
          scorer->cost() >= max_doc / (2 * ZoneMap::kDocs) || sorts_by_score_first() || has_many_pages;
      if (may_skip && try_collect_by_index(s, scorer))
        total_is_lower_bound_ |= !total_is_known_;
      else if (may_skip && is_dense && !scores_needed_ && top_fields_->prefers_later_docs(max_doc))
        in_time = collect_backwards(s, std::move(scorer));
      else
        in_time = collect_forwards(s, *scorer, is_dense);
    }
    top_fields_->end_segment();
    if (!in_time) return;
  }
}

bool ShardSearcher::collect_forwards(size_t segment, Scorer& scorer, bool skips) {
  const SegmentReader& reader = context_.snapshot.segment(segment);
  const uint32_t max_doc = reader.max_doc();
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> score_buffer;
  double* scores = scores_needed_ ? score_buffer.data() : nullptr;
  for (uint32_t from = 0, next_check = 0; from < max_doc;) {
    if (from >= next_check) {
      if (context_.deadline->expired()) return false;
      next_check = from + kDocsPerDeadlineCheck;
    }
    uint32_t end = max_doc;
    if (skips && has_counted_enough()) {
      total_is_lower_bound_ |= !total_is_known_;
      if (!sorts_by_score_first())
        from = top_fields_->next_competitive(from, max_doc, end);
      else if (const auto score = top_fields_->min_competitive_score())  // a later key may win a tie
        scorer.set_min_competitive_score(request_.sort_size() > 1 ? next_float_below(*score) : *score);
      if (from >= max_doc) break;
    }
    const uint32_t count =
        drop_deleted(reader.live_docs(), docs.data(), scores, scorer.next_batch(from, end, docs.data(), scores));
    if (count != 0) collect_batch(segment, docs.data(), scores, count);
  }
  return true;
}

// Scorers only move forwards. So each range of documents gets a new one, which fills a bit set, and the zones of that
// are collected from the last one on. Ranges grow fast, because some scorers are slow to create.
bool ShardSearcher::collect_backwards(size_t segment, std::unique_ptr<Scorer> scorer) {
  constexpr uint32_t kGroup = ZoneMap::kGroupDocs, kZoneWords = ZoneMap::kDocs / 64, kGrowth = 8;
  const SegmentReader& reader = context_.snapshot.segment(segment);
  const BitSet* live = reader.live_docs();
  total_is_lower_bound_ |= !total_is_known_;
  std::vector<uint64_t> words;
  uint64_t groups = 1;
  for (uint32_t end = reader.max_doc(), begin; end > 0; end = begin) {
    begin = (end - 1) / ZoneMap::kSpanDocs * ZoneMap::kSpanDocs;
    if (end % ZoneMap::kSpanDocs == 0 && !top_fields_->may_compete(begin, end - 1)) continue;
    begin = (end - 1) / kGroup * kGroup;
    if (!top_fields_->may_compete(begin, end - 1)) continue;
    for (uint64_t left = groups; --left > 0 && begin > 0 && top_fields_->may_compete(begin - kGroup, begin - 1);)
      begin -= kGroup;
    groups *= kGrowth;
    if (scorer == nullptr && (scorer = weight_->scorer(segment)) == nullptr) return true;
    words.assign(size_t{(end - begin + kGroup - 1) / kGroup} * kGroup / 64, 0);
    for (uint32_t from = begin; from < end; from += kGroup) {
      if ((from - begin) % kDocsPerDeadlineCheck == 0 && context_.deadline->expired()) return false;
      scorer->into_bit_set(from, std::min(from + kGroup, end), words.data() + (from - begin) / 64);
    }
    scorer = nullptr;
    for (uint32_t zone = (end - begin + ZoneMap::kDocs - 1) / ZoneMap::kDocs; zone-- > 0;) {
      const uint32_t first = begin + zone * ZoneMap::kDocs;
      const uint64_t* bits = words.data() + zone * kZoneWords;
      if (count_bits(bits, kZoneWords) == 0 ||
          !top_fields_->may_compete(first, std::min(first + ZoneMap::kDocs, end) - 1))
        continue;
      std::array<uint32_t, ZoneMap::kDocs> docs;
      const uint32_t count =
          drop_deleted(live, docs.data(), nullptr, list_few_bits(bits, kZoneWords, first, docs.data()));
      top_fields_->collect({docs.data(), count}, nullptr);
    }
  }
  return true;
}

bool ShardSearcher::collect_batch(size_t segment, uint32_t* docs, double* scores, uint32_t count) {
  if (request_.has_min_score()) {
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; ++i) {
      if (static_cast<float>(scores[i]) < request_.min_score()) continue;
      docs[kept] = docs[i];
      scores[kept++] = scores[i];
    }
    count = kept;
  }
  std::vector<uint32_t> passed;
  if (post_filter_ != nullptr && post_matches_ != nullptr && count != 0) {
    passed.assign(docs, docs + count);
    passed.resize(post_matches_->apply(Occur::kMust, passed.data(), nullptr, count));
  }
  // The search ends before the first hit that is one too many.
  const std::span<const uint32_t> hits = post_filter_ != nullptr ? std::span(passed) : std::span(docs, count);
  if (request_.terminate_after() != 0 && total_ + hits.size() > request_.terminate_after()) {
    count =
        static_cast<uint32_t>(std::lower_bound(docs, docs + count, hits[request_.terminate_after() - total_]) - docs);
    terminated_early_ = true;
  }
  if (aggregating_ != nullptr && count != 0) aggregating_->collect({docs, count});
  if (post_filter_ != nullptr)
    count = keep_if(docs, scores, count, [&](uint32_t i) { return std::ranges::binary_search(passed, docs[i]); });
  if (!total_is_known_) total_ += count;
  if (count != 0 && request_.size() > 0) collect_hits({docs, count}, scores, context_.snapshot.base_of(segment));
  return !terminated_early_;
}

uint32_t ShardSearcher::drop_deleted(const BitSet* live, uint32_t* docs, double* scores, uint32_t count) const {
  DIAGON_ASSERT(is_batch(docs, count));
  if (live == nullptr) return count;
  return keep_if(docs, scores, count, [&](uint32_t i) { return live->get(docs[i]); });
}

void ShardSearcher::collect_hits(std::span<const uint32_t> docs, const double* scores, uint32_t base) {
  if (top_fields_ != nullptr) {
    if (report_scores_) {
      for (size_t i = 0; i < docs.size(); ++i)
        max_score_ = std::max(max_score_.value_or(0.0f), static_cast<float>(scores[i]));
    }
    top_fields_->collect(docs, scores);
    return;
  }
  if (!top_scores_) return;
  size_t first = 0;  // of the documents since the last one of an earlier page
  for (size_t i = 0; after_score_ && i < docs.size(); ++i) {
    const auto score = static_cast<float>(scores[i]);
    if (score > *after_score_ || (score == *after_score_ && after_doc_ && base + docs[i] <= *after_doc_)) {
      if (first < i) top_scores_->collect(docs.subspan(first, i - first), scores + first, base);
      first = i + 1;
    }
  }
  top_scores_->collect(docs.subspan(first), scores + first, base);
}

}  // namespace diagon
