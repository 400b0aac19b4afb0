#include "search/searcher.h"

#include <algorithm>
#include <list>

#include "query/clauses/clauses.h"
#include "query/compiler.h"
#include "query/script/script.h"
#include "search/top_hits.h"

namespace diagon {
namespace {

// Up to this many matches are counted while they are scored, because a separate counting pass would cost more. The
// limit grows with the shard, up to kMostFewMatches, unless all matches have to be counted.
constexpr uint64_t kFewMatches = 2048, kMostFewMatches = 16 * 1024, kFewShare = 64;

// Whether the sort is the default order: descending score, then ascending document.
bool is_score_order(const google::protobuf::RepeatedPtrField<v1::SortField>& sort) {
  if (sort.empty()) return true;
  if (sort.size() > 2 || !sort[0].score() || !sort[0].descending()) return false;
  return sort.size() == 1 || ((sort[1].doc() || sort[1].shard_doc()) && !sort[1].descending());
}

// Whether OpenSearch scores the query for one of these aggregations. The query then keeps its boosts.
bool asks_for_scores(const google::protobuf::RepeatedPtrField<v1::Aggregation>& aggregations,
                     const QueryContext& context) {
  const auto reads_score = [&](const v1::ScriptField& field) {
    // Only the worker knows. The first test saves most scripts that round trip.
    return field.script().source().find("_score") != std::string::npos && Script(field, context).needs_scores();
  };
  return std::ranges::any_of(aggregations, [&](const v1::Aggregation& each) {
    return each.has_scripted_metric() || each.has_sampler() || (each.has_top_hits() && top_hits_have_scores(each)) ||
           std::ranges::any_of(each.script_fields(), reads_score) ||
           (each.filters().single_bucket_type() != "global" && asks_for_scores(each.sub_aggregations(), context));
  });
}

// Whether matches are so few that they are counted while they are scored.
bool has_few_matches(const Weight& weight, const QueryContext& context, uint64_t up_to) {
  uint64_t docs = 0, matches = 0;
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) docs += context.snapshot.segment(i).max_doc();
  uint64_t few = kFewMatches;
  if (up_to <= kMostFewMatches) few = std::clamp(docs / kFewShare, kFewMatches, kMostFewMatches);
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
    uint64_t here = weight.max_count(i);
    if (here > few || (matches += here) > few) return false;
  }
  return true;
}

}  // namespace

ShardSearcher::ShardSearcher(const QueryContext& context, const v1::ShardSearchRequest& request, uint32_t shard_ordinal,
                             const ShardSearcher* owner)
    : context_(context), request_(request), shard_ordinal_(shard_ordinal) {
  uint32_t max_doc = 0;
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) max_doc += context.snapshot.segment(i).max_doc();
  uint32_t wanted = request.size();
  for (const auto& rescore : request.rescores()) {
    rescorers_.emplace_back(context, rescore);  // also without hits, so that an invalid query fails
    if (request.size() > 0) wanted = std::max(wanted, rescore.window_size());
  }
  if (request.size() == 0) rescorers_.clear();
  uint32_t size = std::min(wanted, max_doc);
  context.memory->reserve(uint64_t{size} * (16 + 64 * static_cast<uint64_t>(request.sort_size())), "top hits");
  std::vector<std::unique_ptr<FieldComparator>> comparators;
  for (const auto& sort : request.sort()) comparators.push_back(make_field_comparator(sort, context, shard_ordinal));
  const bool collapses = !request.collapse_field().empty();
  if (is_score_order(request.sort()) && !collapses) {
    if (request.search_after_size() > 0) {
      if (request.search_after_size() != std::max(request.sort_size(), 1)) {
        throw Error(ErrorCode::kIllegalArgument, "search_after has " + std::to_string(request.search_after_size()) +
                                                     " value(s) but sort has " +
                                                     std::to_string(std::max(request.sort_size(), 1)) + ".");
      }
      auto score = score_comparator(true);
      v1::SortValue value;
      auto keys = score->segment(0);
      keys->value(keys->key_of(request.search_after(0)), value);
      after_score_ = value.score();
      if (request.search_after_size() == 2) {
        int64_t after = request.search_after(1).long_value();
        int64_t shard = request.sort(1).shard_doc() ? int64_t{shard_ordinal} : 0;
        // search_after names a hit of another shard. If that shard sorts behind this one, all documents of this shard
        // with the same score were returned already; otherwise none was.
        if ((after >> 32) == shard)
          after_doc_ = static_cast<uint32_t>(after);
        else if ((after >> 32) > shard)
          after_doc_ = UINT32_MAX;
      } else {
        after_doc_ = UINT32_MAX;
      }
    }
    if (size > 0) top_scores_.emplace(size);
    scores_needed_ = size > 0;
    report_scores_ = request.sort_size() <= 1 || request.track_scores();
  } else {
    size = std::max(size, 1u);
    report_scores_ = request.track_scores() || request.sort().empty();
    if (comparators.empty()) comparators.push_back(score_comparator(true));
    if (collapses) {
      auto groups = std::make_unique<CollapsingCollector>(std::move(comparators), size, request.search_after(),
                                                          context.snapshot, request.collapse_field());
      groups_ = groups.get();
      top_fields_ = std::move(groups);
    } else {
      top_fields_ = std::make_unique<TopFieldCollector>(std::move(comparators), size, request.search_after());
      if (request.has_sort_bound()) top_fields_->set_bound(request.sort_bound());
    }
    scores_needed_ = report_scores_ || top_fields_->needs_scores();
  }
  scores_needed_ |= request.has_min_score();

  Compiler compiler(context, scores_needed_);
  const bool keeps_boosts = request.has_query() && !scores_needed_ && asks_for_scores(request.aggregations(), context);
  auto compile_query = [&] {
    if (!request.has_query()) return match_all_weight(context.snapshot, 1);
    return keeps_boosts ? compiler.compile_filter(request.query(), Compiler::Boosts::kKeep)
                        : compiler.compile(request.query(), 1);
  };
  weight_ = compile_query();
  if (request.aggregations_size() > 0) {
    max_matches_ = owner != nullptr ? owner->max_matches_ : max_matches();
    aggregator_ = std::make_unique<ShardAggregator>(request.aggregations(), context, make_top_hits, max_matches_);
  }
  if (request.has_post_filter()) {
    auto filter = compiler.compile_filter(request.post_filter(), Compiler::Boosts::kKeep);
    const bool needs_one_pass = aggregator_ != nullptr && (request.has_min_score() || request.profile());
    if (owner != nullptr ? owner->post_filter_ != nullptr
                         : needs_one_pass || request.terminate_after() != 0 || filter->matches_nothing()) {
      post_filter_ = std::move(filter);
    } else {
      if (aggregator_ != nullptr) unfiltered_ = compile_query();
      BoolClauses both;
      both.must.push_back(std::move(weight_));
      both.filter.push_back(std::move(filter));
      weight_ = bool_weight(compiler, std::move(both));
    }
  }
}

void ShardSearcher::run(v1::ShardSearchResponse& response) {
  aggregate_separately();
  switch (choose_mode()) {
    case CollectMode::kCountOnly: count_matches(); break;
    case CollectMode::kTopScores: collect_top_scores(); break;
    case CollectMode::kNextDocs: collect_next_docs(); break;
    case CollectMode::kAll:
      can_skip_by_sort() && aggregating_ == nullptr ? collect_skipping() : run_pass(&ShardSearcher::collect_slice);
  }
  write_response(response);
}

void ShardSearcher::run_pass(bool (ShardSearcher::*pass)(const Slice&)) {
  struct Helper {
    explicit Helper(const ShardSearcher& owner)
        : memory(owner.request_.memory_limit_bytes()),
          deadline(*owner.context_.deadline),
          context(owner.context_.for_thread(memory, deadline)),
          searcher(context, owner.request_, static_cast<uint32_t>(owner.shard_ordinal_), &owner) {
      if (owner.aggregating_ != nullptr) searcher.aggregating_ = searcher.aggregator_.get();
      searcher.known_counts_ = owner.known_counts_;
      searcher.total_is_known_ = owner.total_is_known_;
      searcher.counts_hits_ = owner.counts_hits_;
      searcher.score_floor_ = owner.score_floor_;
      searcher.counts_only_sparse_ = owner.counts_only_sparse_;
    }
    MemoryBudget memory;
    Deadline deadline;
    QueryContext context;
    ShardSearcher searcher;
  };
  auto search_with = [&pass](ShardSearcher& searcher) -> SliceSearch {
    return [&searcher, &pass](const Slice& slice) {
      return !searcher.context_.deadline->expired() && (searcher.*pass)(slice);
    };
  };
  std::list<Helper> helpers;
  std::function<SliceSearch()> new_helper;
  // The first slices may show an aggregator that a merge would not pay.
  auto can_merge = [this] { return aggregating_ == nullptr || aggregating_->can_merge(); };
  if (helper_cost_ && can_merge())
    new_helper = [&] { return can_merge() ? SliceSearch(search_with(helpers.emplace_back(*this).searcher)) : nullptr; };
  search_slices(context_.snapshot, search_with(*this), new_helper, helper_cost_.value_or(std::chrono::nanoseconds()));
  if (top_fields_ != nullptr) top_fields_->end_segment();
  segment_ = SIZE_MAX;
  for (Helper& helper : helpers) merge(helper.searcher);
}

void ShardSearcher::merge(ShardSearcher& helper) {
  if (helper.context_.deadline->was_noticed()) context_.deadline->expired();
  total_ += helper.total_;
  total_is_lower_bound_ |= helper.total_is_lower_bound_;
  max_score_ = std::max(max_score_, helper.max_score_);
  if (aggregating_ != nullptr) aggregating_->merge(*helper.aggregating_);
  if (top_scores_) top_scores_->merge(*helper.top_scores_);
  if (top_fields_ == nullptr) return;
  helper.top_fields_->end_segment();
  top_fields_->merge(*helper.top_fields_);
}

const char* ShardSearcher::collector_name() const noexcept {
  if (request_.size() == 0) return "count";
  return groups_ != nullptr ? "collapse" : by_score() ? "top_scores" : "top_fields";
}

ShardSearcher::CollectMode ShardSearcher::choose_mode() const {
  if (aggregating_ != nullptr || !all_matches_are_hits()) return CollectMode::kAll;
  if (request_.size() == 0) return CollectMode::kCountOnly;
  if (top_scores_ && after_score_ && weight_->has_constant_score()) return CollectMode::kNextDocs;
  return by_score() && weight_->can_prune() ? CollectMode::kTopScores : CollectMode::kAll;
}

uint64_t ShardSearcher::max_matches() const {
  uint64_t sum = 0;
  for (size_t i = 0; i < context_.snapshot.segment_count(); ++i)
    sum += std::min<uint64_t>(weight_->max_count(i), context_.snapshot.segment(i).max_doc());
  return sum;
}

void ShardSearcher::aggregate_separately() {
  if (aggregator_ == nullptr) return;
  aggregating_ = aggregator_.get();
  const bool hits_skip = by_score() ? weight_->can_prune() : can_skip_by_sort();
  const bool has_own_pass =
      unfiltered_ != nullptr || (all_matches_are_hits() && (request_.size() == 0 || can_count_from_index() ||
                                                            (hits_skip && weight_->cheap_to_count())));
  if (!has_own_pass) return;
  known_counts_.assign(context_.snapshot.segment_count(), std::nullopt);
  for (size_t i = 0; i < known_counts_.size(); ++i) {
    const SegmentReader& reader = context_.snapshot.segment(i);
    if ((unfiltered_ != nullptr ? unfiltered_ : weight_)->min_count(i) == reader.max_doc())
      known_counts_[i] = reader.live_doc_count();
  }
  run_pass(&ShardSearcher::aggregate_slice);
  aggregating_ = nullptr;
  total_is_known_ = unfiltered_ == nullptr;
  if (!total_is_known_) total_ = 0;
}

bool ShardSearcher::counts_separately() const {
  return (weight_->cheap_to_count() && !has_few_matches(*weight_, context_, request_.track_total_hits_up_to())) ||
         can_count_from_index();
}

void ShardSearcher::collect_top_scores() {
  const bool separately = counts_separately();
  counts_hits_ = !total_is_known_ && !separately && request_.track_total_hits_up_to() != 0;
  if (top_scores_ && !counts_hits_ && !after_score_) score_floor_ = find_score_floor();
  // A conjunction of frequent terms may have few matches. Finding them twice then costs more than scoring them all.
  counts_only_sparse_ = separately && score_floor_ < 0 && !total_is_known_ && request_.track_total_hits_up_to() != 0 &&
                        !weight_->has_constant_score();
  for (size_t i = 0; counts_only_sparse_ && i < context_.snapshot.segment_count(); ++i)
    counts_only_sparse_ = weight_->min_count(i) == 0;
  counts_hits_ |= counts_only_sparse_;
  if (top_scores_) run_pass(&ShardSearcher::top_scores_slice);
  if (!separately || total_is_known_) return;
  if (counts_only_sparse_ && (!total_is_lower_bound_ || has_counted_enough())) return;
  total_ = 0;
  total_is_lower_bound_ = false;
  // If the hits do not fill the page, they are all matches. After a timeout, the count may have seen fewer.
  const uint64_t hits = top_scores_ ? top_scores_->size() : 0;
  if (!top_scores_ || top_scores_->full() || after_score_) count_matches();
  total_ = std::max(total_, hits);
}

void ShardSearcher::collect_next_docs() {
  count_matches();
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  uint32_t first = 0;  // in the shard. It is known once a match has told the score
  for (size_t segment = 0; segment < context_.snapshot.segment_count() && !top_scores_->full(); ++segment) {
    const SegmentReader& reader = context_.snapshot.segment(segment);
    const uint32_t base = context_.snapshot.base_of(segment), max_doc = reader.max_doc();
    const auto scorer = base + max_doc <= first ? nullptr : weight_->scorer(segment);
    for (uint32_t from = 0; scorer != nullptr && !top_scores_->full();) {
      if ((from = std::max(from, std::max(first, base) - base)) >= max_doc) break;
      if (context_.deadline->expired()) return;
      const uint32_t count = scorer->next_batch(from, max_doc, docs.data(), scores.data());
      if (count == 0) continue;
      if (static_cast<float>(scores[0]) > *after_score_) return;
      if (static_cast<float>(scores[0]) == *after_score_) first = after_doc_.value_or(0);
      collect_hits({docs.data(), drop_deleted(reader.live_docs(), docs.data(), scores.data(), count)}, scores.data(),
                   base);
    }
  }
}

std::vector<ScoreDoc> ShardSearcher::top_docs() {
  if (rescorers_.empty()) return top_scores_->top_docs(request_.skip());
  std::vector<ScoreDoc> hits = top_scores_->top_docs(0);
  for (const Rescorer& rescorer : rescorers_) rescorer.rescore(hits);
  if (!hits.empty()) max_score_ = hits.front().score;
  if (hits.size() > request_.size()) hits.resize(request_.size());
  hits.erase(hits.begin(), hits.begin() + static_cast<ptrdiff_t>(std::min<size_t>(request_.skip(), hits.size())));
  return hits;
}

void ShardSearcher::write_response(v1::ShardSearchResponse& response) {
  v1::TopHits& hits = *response.mutable_top_hits();
  auto set_key = [&](const v1::SortField& sort, float score, uint32_t doc, uint64_t ordinal, v1::SortValue& out) {
    if (sort.score())
      out.set_score(score);
    else
      out.set_long_value(static_cast<int64_t>((sort.shard_doc() ? ordinal << 32 : 0) | doc));
  };
  hits.set_skipped(request_.skip());
  if (top_fields_ != nullptr && request_.size() > 0) {
    std::vector<FieldDoc> sorted = top_fields_->top_docs();
    for (size_t i = request_.skip(); i < sorted.size(); ++i) {
      FieldDoc& hit = sorted[i];
      hits.add_docs(hit.doc);
      if (report_scores_) hits.add_scores(hit.score);
      if (!request_.sort().empty()) hit.write_key(*hits.add_sort_keys());
      if (groups_ != nullptr) hits.add_collapse_values()->CopyFrom(groups_->value_of(hit.doc));
    }
    if (!request_.sort().empty()) {
      for (const auto& comparator : top_fields_->comparators()) hits.add_sort_formats()->CopyFrom(comparator->format());
    }
    if (max_score_) hits.set_max_score(*max_score_);
  } else if (top_scores_) {
    if (report_scores_ && !top_scores_->empty()) hits.set_max_score(top_scores_->max_score());
    std::vector<ScoreDoc> sorted = top_docs();
    if (report_scores_ && max_score_) hits.set_max_score(*max_score_);
    for (const ScoreDoc& hit : sorted) {
      hits.add_docs(hit.doc);
      if (report_scores_) hits.add_scores(hit.score);
      if (request_.sort_size() == 0) continue;
      v1::SortKey& key = *hits.add_sort_keys();
      for (const auto& sort : request_.sort()) set_key(sort, hit.score, hit.doc, shard_ordinal_, *key.add_values());
    }
    for (int i = 0; i < request_.sort_size(); ++i) {
      hits.add_sort_formats()->set_kind(request_.sort(i).score() ? v1::ValueFormat::KIND_UNSPECIFIED
                                                                 : v1::ValueFormat::LONG);
    }
  }
  hits.set_total_hits(request_.track_total_hits_up_to() == 0 ? 0 : total_);
  hits.set_total_is_lower_bound(total_is_lower_bound_);
  response.set_timed_out(context_.deadline->was_noticed() && !terminated_early_);
  response.set_terminated_early(terminated_early_);
  if (aggregator_ != nullptr) aggregator_->result(*response.mutable_aggregations());
}

}  // namespace diagon
