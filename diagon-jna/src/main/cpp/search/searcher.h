#pragma once

#include <array>
#include <memory>
#include <optional>
#include <span>

#include "aggregate/aggregator.h"
#include "query/context.h"
#include "query/scorer.h"
#include "search/collapsing_collector.h"
#include "search/rescorer.h"
#include "search/slices.h"
#include "search/top_field_collector.h"
#include "search/top_score_collector.h"

namespace diagon {

// Runs the query phase on one shard: collects top hits, counts matches and feeds aggregations. Chooses how much of the
// matches has to be read for that.
class ShardSearcher {
 public:
  // A helper follows the plan of its `owner`. Its own weights may know other counts, because the query cache changes.
  ShardSearcher(const QueryContext& context, const v1::ShardSearchRequest& request, uint32_t shard_ordinal,
                const ShardSearcher* owner = nullptr);

  // Lets a long search use idle threads, see search_slices. Each helper is a searcher of its own, with a memory budget
  // of its own. The snapshot must be thread-safe. construction: how long the constructor took.
  void allow_helpers(std::chrono::nanoseconds construction) { helper_cost_ = construction; }
  void run(v1::ShardSearchResponse& response);
  // The first segments in the order of the sort that may have all hits. Empty if the sort cannot skip the others.
  std::vector<size_t> leading_segments() const;
  // Whether the search begins behind the hits of earlier pages, because all have the same score.
  bool seeks_page() const { return choose_mode() == CollectMode::kNextDocs; }
  // How the hits are kept, for profiles.
  const char* collector_name() const noexcept;

 private:
  // Which matches are collected: none, because only the count is needed; only those that may be among the top hits by
  // score; only those after search_after, because all have the same score; or all.
  enum class CollectMode { kCountOnly, kTopScores, kNextDocs, kAll };
  CollectMode choose_mode() const;

  // Whether hits are sorted by score only, so that non-competitive documents can be skipped.
  bool by_score() const noexcept { return top_fields_ == nullptr; }
  bool can_count_from_index() const;
  // Whether every match is a hit: there is no post_filter, min_score or terminate_after.
  bool all_matches_are_hits() const;
  // Whether this is the first slice of its segment that this searcher gets in the current pass.
  bool enters(const Slice& slice) noexcept { return std::exchange(segment_, slice.segment) != slice.segment; }
  // Calls one of the methods *_slice for each slice, also on helpers, and merges what they have collected.
  void run_pass(bool (ShardSearcher::*pass)(const Slice&));
  void merge(ShardSearcher& helper);

  // Counts matches in a separate pass, up to track_total_hits.
  void count_matches();
  bool count_slice(const Slice& slice);
  // Counts the live matches in [from, to) without bit sets, for queries with few matches.
  uint64_t count_by_batches(Scorer& scorer, const BitSet* live, uint32_t from, uint32_t to) const;
  void collect_top_scores();
  // Scores the documents of Weight::add_likely_top_docs. Returns a score that all top hits exceed, or a negative one.
  float find_score_floor() const;
  void collect_next_docs();
  // Collects the top hits by score. While counts_hits_ is set, it also counts matches and skips no documents.
  bool top_scores_slice(const Slice& slice);
  // Collects each match.
  bool collect_slice(const Slice& slice);
  // Collects the top hits by sort values, and skips the zones that cannot have any. It takes the best segments first,
  // and so has no slices.
  void collect_skipping();
  // These collect the matches of a segment, and return false after a timeout.
  bool collect_forwards(size_t segment, Scorer& scorer, bool skips);
  bool collect_backwards(size_t segment, std::unique_ptr<Scorer> scorer);
  // Applies the query to the documents with the best sort values, which the index of the first sort field has. Returns
  // false if these do not have the top hits of the segment. Then it has collected none, and `scorer` is an unused one.
  bool try_collect_by_index(size_t segment, std::unique_ptr<Scorer>& scorer);
  // Whether the count needs no more matches, so that documents may be skipped.
  bool has_counted_enough() const noexcept { return total_is_known_ || total_ > request_.track_total_hits_up_to(); }
  // Whether counting in a pass of its own is cheaper than while hits are collected.
  bool counts_separately() const;
  // The most documents that the query may match.
  uint64_t max_matches() const;
  // Runs the aggregations in a pass of their own, if they need all matches but the top hits do not.
  void aggregate_separately();
  // Adds the matches to total_.
  bool aggregate_slice(const Slice& slice);
  // Whether documents that do not sort among the top hits may be skipped, once enough matches are counted.
  bool can_skip_by_sort() const;
  // Whether the descending score is the first key of the sort.
  bool sorts_by_score_first() const;
  // Collects one batch of matches. Returns false if the search is complete.
  bool collect_batch(size_t segment, uint32_t* docs, double* scores, uint32_t count);
  uint32_t drop_deleted(const BitSet* live, uint32_t* docs, double* scores, uint32_t count) const;
  void collect_hits(std::span<const uint32_t> docs, const double* scores, uint32_t base);
  // The top hits by score, after the rescorers.
  std::vector<ScoreDoc> top_docs();
  void write_response(v1::ShardSearchResponse& response);

  const QueryContext& context_;
  const v1::ShardSearchRequest& request_;
  uint64_t shard_ordinal_;
  std::unique_ptr<Weight> weight_;
  std::unique_ptr<Weight> post_filter_;  // null if it is part of weight_
  // The query without the post_filter, if that is part of weight_ and there are aggregations. The query then runs
  // twice, but only documents that pass the filter are scored.
  std::unique_ptr<Weight> unfiltered_;
  std::unique_ptr<ShardAggregator> aggregator_;
  ShardAggregator* aggregating_ = nullptr;  // set if the current pass feeds aggregations
  std::unique_ptr<TopFieldCollector> top_fields_;
  const CollapsingCollector* groups_ = nullptr;  // top_fields_ if the search collapses hits
  std::optional<TopScoreCollector> top_scores_;
  std::vector<Rescorer> rescorers_;
  std::optional<float> after_score_;
  std::optional<uint32_t> after_doc_;

  uint64_t max_matches_ = 0;  // decides the layout of the aggregators
  // The matches of each segment that needs no scorer in the current pass. All threads must agree on these segments.
  std::vector<std::optional<uint64_t>> known_counts_;
  bool scores_needed_ = false;
  bool report_scores_ = false;
  std::optional<std::chrono::nanoseconds> helper_cost_;  // empty: the search gets no helpers
  size_t segment_ = SIZE_MAX;                            // of the last slice
  std::unique_ptr<Scorer> matches_, post_matches_;       // of that segment; null: none
  uint32_t window_ = 512;  // documents that are scored at once. It doubles until there are enough hits
  float score_floor_ = -1;
  bool counts_hits_ = false;
  bool counts_only_sparse_ = false;  // whether counts_hits_ ends when matches turn out to be dense
  uint64_t total_ = 0;
  bool total_is_known_ = false;  // whether total_ is final
  bool total_is_lower_bound_ = false;
  bool terminated_early_ = false;
  std::optional<float> max_score_;
};

}  // namespace diagon
