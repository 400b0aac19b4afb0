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
// The size of the first window. It doubles until there are enough hits.
constexpr uint32_t kFirstWindow = 512;
// The number of documents that are counted at once.
constexpr uint32_t kCountWindow = 4 * kBatch;
// Matches are read as bit sets if at least one document in this many matches. Postings blocks of sparser terms are
// stored as doc id lists, so listing ids is cheaper than filling a bit set.
constexpr uint64_t kSparseRatio = 6;
// For counting: matches are listed only if finding them is costly and at most one document in this many matches.
constexpr uint64_t kVerySparseRatio = 64;

// Returns the live matches of the next window, read as a bit set. `from` is a multiple of kBatch.
uint32_t next_live_batch(Scorer& scorer, const BitSet* live, uint32_t& from, uint32_t max_doc, uint32_t* docs) {
  std::array<uint64_t, kBatch / 64> words{};
  uint32_t begin = from, count = (std::min(kBatch, max_doc - begin) + 63) / 64;
  from = std::min(begin + kBatch, max_doc);
  scorer.into_bit_set(begin, from, words.data());
  if (live != nullptr) {
    for (uint32_t w = 0; w < count; ++w) words[w] &= live->words()[begin / 64 + w];
  }
  return list_bits(words.data(), count, begin, docs);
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

bool ShardSearcher::matches_all_docs(const Weight& weight) const {
  if (!all_matches_are_hits()) return false;
  for (size_t i = 0; i < context_.snapshot.segment_count(); ++i) {
    if (weight.count(i) != context_.snapshot.segment(i).max_doc()) return false;
  }
  return true;
}

bool ShardSearcher::count_matches() {
  uint64_t wanted = request_.track_total_hits_up_to();
  if (wanted == 0) return true;
  if (can_count_from_index()) {
    for (size_t i = 0; i < context_.snapshot.segment_count(); ++i) total_ += *weight_->count(i);
    return true;
  }
  std::array<uint64_t, kCountWindow / 64> words;
  for (size_t s = 0; s < context_.snapshot.segment_count(); ++s) {
    const SegmentReader& reader = context_.snapshot.segment(s);
    const BitSet* live = reader.live_docs();
    if (auto known = weight_->count(s); known && live == nullptr) {
      total_ += *known;
      continue;
    }
    auto scorer = weight_->scorer(s);
    if (scorer == nullptr) continue;
    bool by_batches = !weight_->cheap_to_count() && scorer->cost() < reader.max_doc() / kVerySparseRatio;
    uint32_t width = by_batches ? kDocsPerDeadlineCheck : kCountWindow;
    for (uint32_t from = 0; from < reader.max_doc(); from += width) {
      if (from % kDocsPerDeadlineCheck == 0 && context_.deadline->expired()) return false;
      if (total_ > wanted) {
        total_is_lower_bound_ = true;
        return true;
      }
      uint32_t to = std::min(from + width, reader.max_doc());
      if (by_batches) {
        total_ += count_by_batches(*scorer, reader.live_docs(), from, to);
        continue;
      }
      words.fill(0);
      scorer->into_bit_set(from, to, words.data());
      for (uint32_t w = 0; w < (to - from + 63) / 64; ++w) {
        uint64_t word = live == nullptr ? words[w] : words[w] & live->words()[from / 64 + w];
        total_ += static_cast<uint64_t>(std::popcount(word));
      }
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

bool ShardSearcher::aggregate_matches(const Weight& weight) {
  for (size_t s = 0; s < context_.snapshot.segment_count(); ++s) {
    const SegmentReader& reader = context_.snapshot.segment(s);
    const BitSet* live = reader.live_docs();
    auto scorer = weight.scorer(s);
    if (scorer == nullptr) continue;
    aggregator_->begin_segment(s);
    bool sparse = scorer->cost() < reader.max_doc() / kSparseRatio;
    std::array<uint64_t, kBatch / 64> words;
    std::array<uint32_t, kBatch> docs;
    for (uint32_t from = 0, next_check = 0; from < reader.max_doc();) {
      if (from >= next_check) {
        if (context_.deadline->expired()) return false;
        next_check = from + kDocsPerDeadlineCheck;
      }
      if (sparse) {
        uint32_t count = scorer->next_batch(from, reader.max_doc(), docs.data(), nullptr);
        count = drop_deleted(live, docs.data(), nullptr, count);
        total_ += count;
        aggregator_->collect({docs.data(), count});
        continue;
      }
      uint32_t to = std::min(from + kBatch, reader.max_doc());
      words.fill(0);
      scorer->into_bit_set(from, to, words.data());
      uint32_t count = (to - from + 63) / 64;
      for (uint32_t w = 0; live != nullptr && w < count; ++w) words[w] &= live->words()[from / 64 + w];
      DocWindow window{from, to - from, words.data(), count_bits(words.data(), count)};
      total_ += window.count;
      aggregator_->collect_window(window);
      from = to;
    }
  }
  return true;
}

bool ShardSearcher::collect_competitive(bool counting) {
  if (!top_scores_) return true;
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  uint32_t width = kFirstWindow;
  for (size_t s = 0; s < context_.snapshot.segment_count(); ++s) {
    if (top_scores_->full() && !counting && weight_->max_score() <= top_scores_->min_competitive_score()) break;
    const SegmentReader& reader = context_.snapshot.segment(s);
    auto scorer = weight_->scorer(s);
    if (scorer == nullptr) continue;
    uint32_t base = context_.snapshot.base_of(s);
    for (uint32_t window = 0; window < reader.max_doc(); window += kDocsPerDeadlineCheck) {
      if (context_.deadline->expired()) return false;
      uint32_t end = std::min(window + kDocsPerDeadlineCheck, reader.max_doc());
      for (uint32_t from = window; from < end;) {
        if (top_scores_->full() && !counting) scorer->set_min_competitive_score(top_scores_->min_competitive_score());
        // Windows are small until there is a minimum competitive score, unless all matches are counted.
        uint32_t limit = counting || top_scores_->full() || end - from <= width ? end : from + width;
        if (!top_scores_->full()) width = std::min(width * 2, kDocsPerDeadlineCheck);
        uint32_t count = scorer->next_batch(from, limit, docs.data(), scores.data());
        count = drop_deleted(reader.live_docs(), docs.data(), scores.data(), count);
        if (counting) {
          total_ += count;
          counting = total_ <= request_.track_total_hits_up_to();
          total_is_lower_bound_ = !counting;
        }
        collect_hits({docs.data(), count}, scores.data(), base);
      }
    }
  }
  return true;
}

bool ShardSearcher::can_skip_by_sort() const {
  return top_fields_ != nullptr && aggregating_ == nullptr && all_matches_are_hits() && !report_scores_ &&
         request_.size() > 0;
}

bool ShardSearcher::collect_all() {
  bool skips = can_skip_by_sort();
  if (skips && (request_.track_total_hits_up_to() == 0 || can_count_from_index())) {
    count_matches();
    total_is_known_ = true;
  }
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> score_buffer;
  double* scores = scores_needed_ ? score_buffer.data() : nullptr;
  for (size_t s = 0; s < context_.snapshot.segment_count(); ++s) {
    const SegmentReader& reader = context_.snapshot.segment(s);
    auto scorer = weight_->scorer(s);
    if (scorer == nullptr) continue;
    if (post_filter_ != nullptr) post_matches_ = post_filter_->scorer(s);
    if (aggregating_ != nullptr) aggregating_->begin_segment(s);
    if (top_fields_ != nullptr) top_fields_->begin_segment(s, context_.snapshot.base_of(s));
    // With deleted documents, a bit set is faster: it is intersected with the live documents. Without them, listing
    // matches is faster.
    bool use_bit_sets = scores == nullptr && !skips && reader.live_docs() != nullptr &&
                        scorer->cost() >= reader.max_doc() / kSparseRatio;
    bool more = true;
    uint32_t next_check = 0;
    for (uint32_t from = 0; more && from < reader.max_doc();) {
      if (from >= next_check) {
        if (context_.deadline->expired()) more = false;
        next_check = from + kDocsPerDeadlineCheck;
        if (!more) break;
      }
      uint32_t end = reader.max_doc();
      if (skips && (total_is_known_ || total_ > request_.track_total_hits_up_to())) {
        uint32_t next = top_fields_->next_competitive(from, reader.max_doc(), end);
        total_is_lower_bound_ |= !total_is_known_ && (next != from || end != reader.max_doc());
        from = next;
        if (from >= reader.max_doc()) break;
      }
      uint32_t count;
      if (use_bit_sets) {
        count = next_live_batch(*scorer, reader.live_docs(), from, end, docs.data());
      } else {
        count = scorer->next_batch(from, end, docs.data(), scores);
        count = drop_deleted(reader.live_docs(), docs.data(), scores, count);
      }
      if (count != 0) more = collect_batch(s, docs.data(), scores, count);
    }
    if (top_fields_ != nullptr) top_fields_->end_segment();
    if (!more) return false;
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
  for (size_t i = 0; i < docs.size(); ++i) {
    auto score = static_cast<float>(scores[i]);
    if (after_score_ &&
        (score > *after_score_ || (score == *after_score_ && after_doc_ && base + docs[i] <= *after_doc_)))
      continue;
    top_scores_->collect(score, base + docs[i]);
  }
}

}  // namespace diagon
