#include "aggregate/aggregator.h"

#include <algorithm>
#include <array>

#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "base/error.h"
#include "base/event_loop.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// The memory of one aggregation's result for one bucket.
constexpr uint64_t kAnswerBytes = 256;
// Only the first siblings share their statistics, so that thousands of siblings do not take quadratic time.
constexpr size_t kMaxShared = 32;

}  // namespace

void select_codes(const Column& column, const DocWindow& window, uint32_t* out) {
  DIAGON_ASSERT(window.is_valid() && column.is_narrow() && !column.multi_valued());
  constexpr uint32_t kSparseRatio = 24;  // reading single codes takes about so many times as long
  if (window.count == window.size) return column.codes.read(window.from, window.size, out);
  alignas(64) std::array<uint32_t, kBatch> all;
  if (window.count * kSparseRatio < window.size)
    return column.codes.gather({all.data(), list_few_bits(window.words, window.word_count(), window.from, all.data())},
                               out);
  column.codes.read(window.from, window.size, all.data());
  code_kernels().select_32(all.data(), window.words, window.size, out);
}

ShardAggregator::ShardAggregator(const Aggregations& aggregations, const QueryContext& context,
                                 AggregatorFactory make_top_hits, uint64_t max_matches)
    : context_{context, &buckets_, &context, make_top_hits, false, false, &aggregations, max_matches},
      aggregators_(aggregations, context_) {}

void ShardAggregator::collect_live(size_t segment, const BitSet* live, uint32_t begin, uint32_t end) {
  DIAGON_ASSERT(begin % kBatch == 0);
  if (std::exchange(live_segment_, segment) != segment) {
    aggregators_.begin_segment(segment);
    is_precomputed_ = live == nullptr && aggregators_.skip_precomputed(begin == 0);
  }
  if (is_precomputed_) return;
  std::array<uint64_t, kBatch / 64> all{};
  for (uint32_t from = begin; from < end; from += kBatch) {
    DocWindow window{from, std::min(kBatch, end - from), all.data(), 0};
    if (live != nullptr) {
      window.words = live->words() + from / 64;
    } else {
      all.fill(0);
      set_first_bits(all.data(), window.size);
    }
    window.count = count_bits(window.words, window.word_count());
    aggregators_.collect_window(window);
  }
}

static std::unique_ptr<Aggregator> make_any_terms(const v1::Aggregation& aggregation,
                                                  const AggregationContext& context) {
  if (aggregation.terms().has_grid()) return make_geo_grid(aggregation, context);
  if (aggregation.terms().key_sources_size() > 0) return make_multi_terms(aggregation, context);
  if (aggregation.terms().has_adjacency_matrix()) return make_adjacency_matrix(aggregation, context);
  return make_terms(aggregation, context);
}

// See search/event_loop_rules.h.
static bool may_run_on_event_loop(const v1::Aggregation& a) {
  switch (a.kind_case()) {
    case v1::Aggregation::kTerms:
      return !a.terms().has_significance() && !a.terms().has_grid() && !a.terms().has_adjacency_matrix() &&
             a.terms().key_sources().empty() && a.terms().include_regexp().empty() &&
             a.terms().exclude_regexp().empty();
    case v1::Aggregation::kHistogram:
    case v1::Aggregation::kDateHistogram:
    case v1::Aggregation::kRange:
    case v1::Aggregation::kFilters:
    case v1::Aggregation::kAvg:
    case v1::Aggregation::kMin:
    case v1::Aggregation::kMax:
    case v1::Aggregation::kSum:
    case v1::Aggregation::kStats:
    case v1::Aggregation::kValueCount:
    case v1::Aggregation::kCardinality: return true;
    default: return false;
  }
}

static std::unique_ptr<Aggregator> make_any(const v1::Aggregation& a, const AggregationContext& context) {
  const DepthGuard guard("the aggregation");
  if (!may_run_on_event_loop(a) || !a.script_fields().empty()) EventLoop::leave();
  if (context.schema().settings().is_rollup()) {
    if (auto summaries = make_of_rollup(a, context)) return summaries;
  }
  if (!a.script_fields().empty()) return make_with_script_fields(a, context);
  switch (a.kind_case()) {
    case v1::Aggregation::kTerms: return make_any_terms(a, context);
    case v1::Aggregation::kComposite: return make_composite(a, context);
    case v1::Aggregation::kHistogram: return make_histogram(a, context);
    case v1::Aggregation::kDateHistogram: return make_date_histogram(a, context);
    case v1::Aggregation::kAutoHistogram:
      return a.auto_histogram().date() ? make_auto_date_histogram(a, context)
                                       : make_variable_width_histogram(a, context);
    case v1::Aggregation::kRange: return a.range().ip() ? make_ip_range(a, context) : make_range(a, context);
    case v1::Aggregation::kFilters:
      return a.filters().single_bucket_type() == "global" ? make_global(a, context) : make_filters(a, context);
    case v1::Aggregation::kAvg:
    case v1::Aggregation::kMin:
    case v1::Aggregation::kMax:
    case v1::Aggregation::kSum:
    case v1::Aggregation::kStats:
    case v1::Aggregation::kExtendedStats: return make_stats(a, context);
    case v1::Aggregation::kValueCount: return make_value_count(a.value_count(), context);
    case v1::Aggregation::kPercentiles: return make_percentiles(a.percentiles(), "percentiles", context);
    case v1::Aggregation::kPercentileRanks: return make_percentiles(a.percentile_ranks(), "percentile_ranks", context);
    case v1::Aggregation::kMedianAbsoluteDeviation:
      return make_percentiles(a.median_absolute_deviation(), "median_absolute_deviation", context);
    case v1::Aggregation::kWeightedAvg: return make_weighted_avg(a.weighted_avg(), context);
    case v1::Aggregation::kStringStats: return make_string_stats(a.string_stats().source(), context);
    case v1::Aggregation::kMatrixStats: return make_matrix_stats(a.matrix_stats(), context);
    case v1::Aggregation::kCardinality: return make_cardinality(a.cardinality(), context);
    case v1::Aggregation::kNested: return make_nested(a, context);
    case v1::Aggregation::kSampler: return make_sampler(a, context);
    case v1::Aggregation::kTopHits: return context.make_top_hits(a, context);
    case v1::Aggregation::kScriptedMetric: return make_scripted_metric(a.scripted_metric(), context);
    case v1::Aggregation::kJoin: return make_join(a, context);
    case v1::Aggregation::kGeoBounds: return make_geo_bounds(a.geo_bounds().source(), context);
    case v1::Aggregation::kGeoCentroid: return make_geo_centroid(a.geo_centroid(), context);
    case v1::Aggregation::kTable:
      if (!context.is_top_level(a)) reject_argument("a table cannot be a sub-aggregation");
      return a.table().is_grouped() ? make_groups(a.table(), context) : make_rows(a.table(), context);
    default: break;
  }
  throw Error(ErrorCode::kIllegalArgument, "aggregation [" + a.name() + "] has an unknown type");
}

std::unique_ptr<Aggregator> make_aggregator(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return context.profiler == nullptr ? make_any(aggregation, context)
                                     : profile_aggregator(aggregation, context, make_any);
}

SubAggregators::SubAggregators(const Aggregations& aggregations, const AggregationContext& context)
    : context_(context) {
  const bool may_share = context.profiler == nullptr && !context.schema().settings().is_rollup();
  for (const auto& aggregation : aggregations) {
    names_.push_back(aggregation.name());
    std::unique_ptr<Aggregator> shared;
    for (size_t i = 0; !shared && may_share && i < std::min(aggregators_.size(), kMaxShared); ++i)
      shared = share_stats(aggregation, aggregations[static_cast<int>(i)], *aggregators_[i]);
    aggregators_.push_back(shared ? std::move(shared) : make_aggregator(aggregation, context));
  }
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i)
    has_doc_counts_ |= context.snapshot.segment(i).column("_doc_count") != nullptr;
}

void SubAggregators::begin_segment(size_t segment) {
  collecting_.clear();
  if (has_doc_counts_) doc_counts_ = context_.snapshot.segment(segment).column("_doc_count");
  for (auto& aggregator : aggregators_) {
    aggregator->begin_segment(segment);
    collecting_.push_back(aggregator.get());
  }
}

void SubAggregators::collect(std::span<const uint32_t> docs, const uint32_t* buckets) {
  DIAGON_ASSERT(std::ranges::is_sorted(docs));
  for (size_t i = 0; doc_counts_ != nullptr && i < docs.size(); ++i) {
    if (!doc_counts_->has_value(docs[i])) continue;
    make_room(more_documents_, owner_at(buckets, i), context_);
    more_documents_[owner_at(buckets, i)] += static_cast<uint64_t>(doc_counts_->first_value(docs[i])) - 1;
  }
  for (size_t from = 0; from < docs.size(); from += kBatch) {
    // With every level of sub-aggregations, a document may fall into more buckets.
    if (from != 0 && context_.deadline->expired()) return;
    auto part = docs.subspan(from, std::min<size_t>(kBatch, docs.size() - from));
    for (Aggregator* aggregator : collecting_) {
      CancellationScope::spend(part.size());
      aggregator->collect(part, buckets == nullptr ? nullptr : buckets + from);
    }
  }
}

void SubAggregators::collect_window(const DocWindow& window) {
  DIAGON_ASSERT(window.is_valid());
  if (window.count == 0) return;
  std::array<uint32_t, kBatch> docs;
  bool listed = false;
  for (Aggregator* aggregator : collecting_) {
    CancellationScope::spend(window.count);
    if (aggregator->try_collect_window(window)) continue;
    if (!listed) window.list(docs);
    listed = true;
    aggregator->collect({docs.data(), window.count}, nullptr);
  }
}

void SubAggregators::collect_bucket(const DocWindow& window, uint32_t bucket) {
  DIAGON_ASSERT(window.is_valid());
  if (window.count == 0) return;
  std::vector<uint32_t> docs, buckets;  // not on the stack, because sub-aggregations may be nested deeply
  auto list = [&] {
    if (!docs.empty()) return;
    docs.resize(window.word_count() * 64);
    docs.resize(window.list(docs).size());
    buckets.assign(window.count, bucket);
  };
  if (doc_counts_ != nullptr) {
    list();
    return collect(docs, buckets.data());
  }
  for (Aggregator* aggregator : collecting_) {
    CancellationScope::spend(window.count);
    if (aggregator->try_collect_bucket(window, bucket)) continue;
    list();
    aggregator->collect(docs, buckets.data());
  }
}

bool SubAggregators::prefers_windows() const {
  return std::ranges::all_of(aggregators_, [](const auto& aggregator) { return aggregator->prefers_windows(); });
}

bool SubAggregators::skip_precomputed(bool precomputes) {
  std::erase_if(collecting_, [precomputes](Aggregator* aggregator) {
    if (!aggregator->can_precompute_segment()) return false;
    if (precomputes) aggregator->precompute_segment();
    return true;
  });
  return collecting_.empty();
}

bool SubAggregators::can_merge() const {
  return std::ranges::all_of(aggregators_, [](const auto& aggregator) { return aggregator->can_merge(); });
}

void SubAggregators::merge(SubAggregators& other, std::span<const uint32_t> buckets) {
  merge_by_owner(more_documents_, other.more_documents_, buckets, context_, [](uint64_t& a, uint64_t b) { a += b; });
  for (size_t i = 0; i < aggregators_.size(); ++i) aggregators_[i]->merge(*other.aggregators_[i], buckets);
}

void SubAggregators::result(uint32_t bucket, google::protobuf::RepeatedPtrField<v1::PartialAggregation>& out) {
  reserve_memory(context_, aggregators_.size() * kAnswerBytes);
  for (auto& aggregator : aggregators_) aggregator->result(bucket, *out.Add());
}

double SubAggregators::metric(uint32_t bucket, std::string_view path) const {
  CancellationScope::spend(names_.size());
  for (size_t i = 0; i < names_.size(); ++i) {
    if (path == names_[i]) return aggregators_[i]->metric(bucket, "");
    if (path.size() <= names_[i].size() || !path.starts_with(names_[i])) continue;
    std::string_view rest = path.substr(names_[i].size());
    if (rest[0] == '.') return aggregators_[i]->metric(bucket, rest.substr(1));
    if (rest[0] == '>') return aggregators_[i]->metric(bucket, rest);
  }
  throw Error(ErrorCode::kIllegalArgument,
              "Invalid aggregation order path [" + std::string(path) + "]. The provided aggregation [" +
                  std::string(path.substr(0, path.find('.'))) +
                  "] either does not exist, or is a pipeline aggregation and cannot be used to sort the buckets.");
}

double SubAggregators::single_bucket_metric(uint32_t bucket, uint64_t documents, std::string_view path) const {
  if (path.starts_with('>')) return metric(bucket, path.substr(1));
  if (!path.empty() && path != "doc_count")
    throw Error(ErrorCode::kIllegalArgument, "buckets can only be ordered by the doc_count of a single bucket");
  return static_cast<double>(doc_count(bucket, documents));
}

void consume_buckets(const AggregationContext& context, uint64_t buckets) {
  context.deadline->expired();
  *context.buckets += buckets;
  if (context.max_buckets == 0 || *context.buckets <= context.max_buckets) return;
  throw Error(ErrorCode::kTooManyBuckets,
              "Trying to create too many buckets. Must be less than or equal to: [" +
                  std::to_string(context.max_buckets) + "] but was [" + std::to_string(*context.buckets) +
                  "]. This limit can be set by changing the [search.max_buckets] cluster level setting.");
}

void reserve_memory(const AggregationContext& context, uint64_t bytes) {
  context.memory->reserve(bytes, "aggregation buckets");
}

}  // namespace diagon
