#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "base/error.h"
#include "columns/code_kernels.h"
#include "columns/column.h"
#include "diagon/v1/aggregation.pb.h"
#include "diagon/v1/partial_aggregation.pb.h"
#include "query/context.h"
#include "query/scorer.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

// A window of documents as a bit set: bit i stands for document from + i.
struct DocWindow {
  uint32_t from;  // a multiple of 64
  uint32_t size;  // at most kBatch; the bits behind it are 0
  const uint64_t* words;
  uint32_t count;  // number of set bits

  uint32_t word_count() const noexcept { return (size + 63) / 64; }
  bool is_valid() const noexcept {
    return from % 64 == 0 && size <= kBatch && count == count_bits(words, word_count()) &&
           (size % 64 == 0 || words[size / 64] >> size % 64 == 0);
  }
  // Returns the documents in ascending order. `buffer` has room for 64 of them in each word.
  std::span<const uint32_t> list(std::span<uint32_t> buffer) const noexcept {
    return buffer.first(list_bits(words, word_count(), from, buffer.data()));
  }
  // Calls f with the parts of kPackedBlock documents that have a match.
  template <typename F>
  void each_zone(F&& f) const {
    for (uint32_t at = 0; at < size; at += kPackedBlock) {
      DocWindow zone{from + at, std::min(kPackedBlock, size - at), words + at / 64, 0};
      for (uint32_t w = 0; w < zone.word_count(); ++w)
        zone.count += static_cast<uint32_t>(std::popcount(zone.words[w]));
      if (zone.count != 0) f(zone);
    }
  }
  // Calls try_zone like each_zone. If it returns false, calls collect with the list of that zone's documents.
  template <typename TryZone, typename Collect>
  void each_zone_or_list(TryZone&& try_zone, Collect&& collect) const {
    each_zone([&](const DocWindow& zone) {
      if (try_zone(zone)) return;
      std::array<uint32_t, kPackedBlock> docs;
      collect(zone.list(docs));
    });
  }
};

// The documents of a window that have a value. For columns with at most one value per document.
class ValueWindow {
 public:
  ValueWindow(const Column& column, const DocWindow& window) : window_(window) {
    if (column.is_dense()) return;
    for (uint32_t w = 0; w < window.word_count(); ++w)
      words_[w] = window.words[w] == 0 ? 0 : window.words[w] & column.present_word(window.from / 64 + w);
    window_.words = words_.data();
    window_.count = count_bits(words_.data(), window.word_count());
  }
  ValueWindow(const ValueWindow&) = delete;

  const DocWindow& docs() const noexcept { return window_; }

 private:
  DocWindow window_;
  std::array<uint64_t, kBatch / 64> words_;
};

// Writes the code of each document in the window. Each document has one value. The codes fit into 32 bits.
// `out` has room for kBatch + kCodePadding codes.
void select_codes(const Column& column, const DocWindow& window, uint32_t* out);

class Aggregator;
struct AggregationContext;
using AggregatorFactory = std::unique_ptr<Aggregator> (*)(const v1::Aggregation&, const AggregationContext&);

// Shared by all aggregations of a request.
struct AggregationContext : QueryContext {
  // The number of buckets in the response so far.
  uint64_t* buckets;
  // That of the hits, whose documents may be around those of the snapshot.
  const QueryContext* hits;
  // top_hits sorts and fetches hits as a search does, so the search provides it.
  AggregatorFactory make_top_hits;
  // The documents are parents or children of the hits, so they have no scores.
  bool joined = false;
  // There are no documents, because the shard lacks the path or type of a parent aggregation.
  bool empty = false;
  // The aggregations of the request itself, and the most documents that its query may match.
  const google::protobuf::RepeatedPtrField<v1::Aggregation>* top_level = nullptr;
  uint64_t max_matches = UINT64_MAX;

  // Whether the aggregation has one owner, and gets each document once.
  bool is_top_level(const v1::Aggregation& aggregation) const {
    return top_level != nullptr &&
           std::ranges::any_of(*top_level, [&](const auto& each) { return &each == &aggregation; });
  }

  // The context whose query scores the documents; null if they have no scores or need none.
  const QueryContext* scored_hits(bool needed) const noexcept { return needed && !joined ? hits : nullptr; }
};

// One aggregation of the request. Collects separately for each bucket of the parent aggregation, which is called the
// owner. A top-level aggregation has one owner, 0.
class Aggregator {
 public:
  virtual ~Aggregator() = default;

  virtual void begin_segment(size_t segment) = 0;
  // Collects docs[i] for owner owners[i]; null: all for owner 0. At most kBatch documents in ascending order. A
  // document may occur several times, with different owners.
  virtual void collect(std::span<const uint32_t> docs, const uint32_t* owners) = 0;
  // Collects a window for owner 0. Returns false, and collects nothing, if the aggregator needs a list of documents.
  virtual bool try_collect_window(const DocWindow& /*window*/) { return false; }
  // The same for a sub-aggregation: all documents of the window are in the bucket `owner` of its parent.
  virtual bool try_collect_bucket(const DocWindow& /*window*/, uint32_t /*owner*/) { return false; }
  // Whether try_collect_bucket mostly succeeds, and windows and batches may arrive in any order. A parent may then pass
  // the same range of documents once for each of its buckets.
  virtual bool prefers_windows() const { return false; }
  // Collects all documents of a segment without deleted documents for owner 0, from metadata of the segment instead of
  // each document. Whether that is possible does not depend on what was collected before.
  virtual bool can_precompute_segment() const { return false; }
  virtual void precompute_segment() {}
  // Adds what another aggregator of the same aggregation has collected from other documents. Its owner i is owners[i]
  // here. The result is that of one aggregator with all documents, but for the rounding of sums.
  virtual bool can_merge() const { return false; }
  virtual void merge(Aggregator& /*other*/, std::span<const uint32_t> /*owners*/) {}
  // Writes the result of one owner. The owner may have no documents, or be kNoBucket.
  virtual void result(uint32_t owner, v1::PartialAggregation& out) = 0;
  // The value that a terms aggregation sorts buckets by. property selects one of several values ("avg", "99.0") or is
  // empty. Fails with kIllegalArgument if the aggregation has no such value.
  virtual double metric(uint32_t owner, std::string_view property) = 0;
};

// Aggregator::metric of an aggregation without such values. what: "a histogram".
[[noreturn]] inline void reject_order_by(const std::string& what) {
  reject_argument("buckets cannot be ordered by " + what);
}

// Stands for any bucket without documents.
inline constexpr uint32_t kNoBucket = UINT32_MAX;

inline uint32_t owner_at(const uint32_t* owners, size_t i) noexcept { return owners == nullptr ? 0 : owners[i]; }

using Aggregations = google::protobuf::RepeatedPtrField<v1::Aggregation>;

std::unique_ptr<Aggregator> make_aggregator(const v1::Aggregation& aggregation, const AggregationContext& context);

// Measures the aggregator that `make` returns.
std::unique_ptr<Aggregator> profile_aggregator(const v1::Aggregation& aggregation, const AggregationContext& context,
                                               decltype(make_aggregator)& make);

// The sub-aggregations of a bucket aggregation, or the top-level aggregations of a request.
class SubAggregators {
 public:
  SubAggregators(const Aggregations& aggregations, const AggregationContext& context);

  // Whether no document needs to be collected.
  bool empty() const noexcept { return aggregators_.empty() && !has_doc_counts_; }
  bool has_doc_counts() const noexcept { return has_doc_counts_; }
  void begin_segment(size_t segment);
  void collect(std::span<const uint32_t> docs, const uint32_t* buckets);
  // Collects the window for bucket 0.
  void collect_window(const DocWindow& window);
  // Collects documents that are all in one bucket of the parent aggregation.
  void collect_bucket(const DocWindow& window, uint32_t bucket);
  bool prefers_windows() const;
  // The aggregators that can precompute the segment ignore the documents collected until the next one. Returns whether
  // all can. precomputes: false if another thread does it.
  bool skip_precomputed(bool precomputes);
  bool can_merge() const;
  void merge(SubAggregators& other, std::span<const uint32_t> buckets);
  void result(uint32_t bucket, google::protobuf::RepeatedPtrField<v1::PartialAggregation>& out);
  // The doc_count of a bucket to which so many documents were added: a document with _doc_count stands for several.
  uint64_t doc_count(uint32_t bucket, uint64_t documents) const noexcept {
    return documents + (bucket < more_documents_.size() ? more_documents_[bucket] : 0);
  }
  // path: "name", "name.property", or "name>path" for a metric in an aggregation with one bucket.
  double metric(uint32_t bucket, std::string_view path) const;
  // The metric of an aggregation with one bucket: its doc_count, or a metric of its sub-aggregations behind ">".
  double single_bucket_metric(uint32_t bucket, uint64_t documents, std::string_view path) const;

 private:
  const AggregationContext& context_;
  std::vector<std::string> names_;
  std::vector<std::unique_ptr<Aggregator>> aggregators_;
  std::vector<Aggregator*> collecting_;
  bool has_doc_counts_ = false;
  const Column* doc_counts_ = nullptr;    // of the segment; null if no document has _doc_count
  std::vector<uint64_t> more_documents_;  // by bucket: the sum of _doc_count, less 1 for each document
};

// Must be called before `buckets` buckets are added to the response. Fails with kTooManyBuckets above
// search.max_buckets, and with kTaskCancelled. Ignores the timeout.
void consume_buckets(const AggregationContext& context, uint64_t buckets);
// Fails with kCircuitBreaking.
void reserve_memory(const AggregationContext& context, uint64_t bytes);

// Grows a vector that is indexed by owner.
template <typename T>
void make_room(std::vector<T>& all, uint32_t owner, const AggregationContext& context) {
  if (owner < all.size()) return;
  reserve_memory(context, (owner + uint64_t{1} - all.size()) * sizeof(T));
  all.resize(owner + size_t{1});
}

// Calls add(all[owners[i]], others[i]) for each element of another aggregator's vector.
template <typename T, typename Add>
void merge_by_owner(std::vector<T>& all, std::vector<T>& others, std::span<const uint32_t> owners,
                    const AggregationContext& context, Add&& add) {
  for (size_t i = 0; i < others.size(); ++i) {
    make_room(all, owners[i], context);
    add(all[owners[i]], others[i]);
  }
}

// ---- the aggregations, by file ----
std::unique_ptr<Aggregator> make_terms(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_multi_terms(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_composite(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_histogram(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_date_histogram(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_auto_date_histogram(const v1::Aggregation& aggregation,
                                                     const AggregationContext& context);
std::unique_ptr<Aggregator> make_variable_width_histogram(const v1::Aggregation& aggregation,
                                                          const AggregationContext& context);
std::unique_ptr<Aggregator> make_range(const v1::Aggregation& aggregation, const AggregationContext& context);
// The buckets of geohash_grid, geotile_grid and geohex_grid.
std::unique_ptr<Aggregator> make_geo_grid(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_geo_bounds(const v1::ValueSource& source, const AggregationContext& context);
std::unique_ptr<Aggregator> make_geo_centroid(const v1::ValueSource& source, const AggregationContext& context);
std::unique_ptr<Aggregator> make_nested(const v1::Aggregation& aggregation, const AggregationContext& context);
// One bucket without documents.
std::unique_ptr<Aggregator> make_empty(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_sampler(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_scripted_metric(const v1::Script& script, const AggregationContext& context);
std::unique_ptr<Aggregator> make_with_script_fields(const v1::Aggregation& aggregation,
                                                    const AggregationContext& context);
std::unique_ptr<Aggregator> make_join(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_filters(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_adjacency_matrix(const v1::Aggregation& aggregation,
                                                  const AggregationContext& context);
std::unique_ptr<Aggregator> make_global(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_ip_range(const v1::Aggregation& aggregation, const AggregationContext& context);
// avg, min, max, sum, stats and extended_stats.
std::unique_ptr<Aggregator> make_stats(const v1::Aggregation& aggregation, const AggregationContext& context);
// Returns an aggregator that collects nothing, and reports the statistics of `collector`, the aggregator of `earlier`.
// Returns null unless both aggregations are avg, min, max, sum or stats of the same values.
std::unique_ptr<Aggregator> share_stats(const v1::Aggregation& aggregation, const v1::Aggregation& earlier,
                                        Aggregator& collector);
// For an index with index.plugins.rollup_index. Returns null if the usual aggregator gives the right result. Fails with
// kIllegalArgument if the summaries cannot answer the aggregation.
std::unique_ptr<Aggregator> make_of_rollup(const v1::Aggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_value_count(const v1::ValueSource& source, const AggregationContext& context);
// percentiles, percentile_ranks and median_absolute_deviation.
std::unique_ptr<Aggregator> make_percentiles(const v1::PercentilesAggregation& aggregation, const char* name,
                                             const AggregationContext& context);
std::unique_ptr<Aggregator> make_hdr_percentiles(const v1::PercentilesAggregation& aggregation, const char* name,
                                                 const AggregationContext& context);
std::unique_ptr<Aggregator> make_weighted_avg(const v1::WeightedAverageAggregation& aggregation,
                                              const AggregationContext& context);
std::unique_ptr<Aggregator> make_string_stats(const v1::ValueSource& source, const AggregationContext& context);
std::unique_ptr<Aggregator> make_matrix_stats(const v1::MatrixStatsAggregation& aggregation,
                                              const AggregationContext& context);
std::unique_ptr<Aggregator> make_cardinality(const v1::CardinalityAggregation& aggregation,
                                             const AggregationContext& context);
std::unique_ptr<Aggregator> make_groups(const v1::TableAggregation& aggregation, const AggregationContext& context);
std::unique_ptr<Aggregator> make_rows(const v1::TableAggregation& aggregation, const AggregationContext& context);

// Runs all aggregations of a request on one shard.
class ShardAggregator {
 public:
  ShardAggregator(const Aggregations& aggregations, const QueryContext& context, AggregatorFactory make_top_hits,
                  uint64_t max_matches = UINT64_MAX);
  ShardAggregator(const ShardAggregator&) = delete;

  void begin_segment(size_t segment) { aggregators_.begin_segment(segment); }
  // Collects live matches of the segment, at most kBatch, in ascending order over all calls.
  void collect(std::span<const uint32_t> docs) {
    DIAGON_ASSERT(is_batch(docs.data(), static_cast<uint32_t>(docs.size())));
    aggregators_.collect(docs, nullptr);
  }
  // The same, as a bit set.
  void collect_window(const DocWindow& window) { aggregators_.collect_window(window); }
  // Collects the live documents in [from, to) of a segment in which all documents match. Replaces begin_segment and
  // collect. Ranges ascend, and `from` is a multiple of kBatch. Of the aggregators that are merged, one must get the
  // range that starts at 0.
  void collect_live(size_t segment, uint32_t from, uint32_t to) {
    collect_live(segment, context_.snapshot.segment(segment).live_docs(), from, to);
  }
  // The same for a part of the live documents; null: the segment has no others.
  void collect_live(size_t segment, const BitSet* live, uint32_t from, uint32_t to);
  // See Aggregator::merge.
  bool can_merge() const { return aggregators_.can_merge(); }
  void merge(ShardAggregator& other) { aggregators_.merge(other.aggregators_, std::array{0u}); }
  // Writes one result for each aggregation, in the order of the request. Must be called once, at the end.
  void result(google::protobuf::RepeatedPtrField<v1::PartialAggregation>& out) { aggregators_.result(0, out); }

 private:
  uint64_t buckets_ = 0;
  const AggregationContext context_;
  SubAggregators aggregators_;
  size_t live_segment_ = SIZE_MAX;  // of the last collect_live
  bool is_precomputed_ = false;     // whether no aggregator needs its documents
};

}  // namespace diagon
