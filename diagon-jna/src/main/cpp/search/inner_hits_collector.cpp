#include "search/inner_hits_collector.h"

#include <algorithm>

#include "query/scorer.h"

namespace diagon {
namespace {

v1::FetchSpec with_query(const v1::InnerHits& hits, const v1::Query& query, const v1::ShardSearchRequest* search,
                         int64_t now_millis) {
  v1::FetchSpec spec = hits.fetch();
  *spec.mutable_query() = query;
  if (search != nullptr && search->has_post_filter()) *spec.mutable_post_filter() = search->post_filter();
  spec.set_now_millis(now_millis);
  return spec;
}

std::vector<std::unique_ptr<FieldComparator>> comparators_of(const v1::InnerHits& hits, const QueryContext& context) {
  std::vector<std::unique_ptr<FieldComparator>> comparators;
  for (const auto& sort : hits.sort()) comparators.push_back(make_field_comparator(sort, context, 0));
  if (comparators.empty()) comparators.push_back(score_comparator(true));
  return comparators;
}

bool is_rescored(const v1::InnerHits& hits, const v1::ShardSearchRequest* search) {
  return search != nullptr && hits.sort().empty();
}

std::vector<Rescorer> rescorers_of(const v1::InnerHits& hits, const v1::ShardSearchRequest* search,
                                   const QueryContext& context) {
  std::vector<Rescorer> rescorers;
  if (!is_rescored(hits, search)) return rescorers;
  for (const auto& rescore : search->rescores()) rescorers.emplace_back(context, rescore);
  return rescorers;
}

uint32_t collected_hits(const v1::InnerHits& hits, const v1::ShardSearchRequest* search) {
  uint32_t size = std::max(hits.from() + hits.size(), 1u);
  if (!is_rescored(hits, search)) return size;
  for (const auto& rescore : search->rescores()) size = std::max(size, rescore.window_size());
  return size;
}

}  // namespace

InnerHitsCollector::InnerHitsCollector(const QueryContext& context, const v1::InnerHits& hits, const v1::Query& query,
                                       const v1::ShardSearchRequest* search)
    : context_(context),
      hits_(hits),
      spec_(with_query(hits, query, search, context.now_millis)),
      reports_scores_(hits.sort().empty() || hits.track_scores()),
      rescorers_(rescorers_of(hits, search, context)),
      top_(comparators_of(hits, context), collected_hits(hits, search), {}),
      documents_(context, spec_) {}

void InnerHitsCollector::clear() {
  end_segment();
  top_.clear();
  counts_.clear();
}

void InnerHitsCollector::begin_segment(size_t segment) {
  end_segment();
  top_.begin_segment(segment, context_.snapshot.base_of(segment));
  in_segment_ = true;
}

void InnerHitsCollector::end_segment() {
  if (in_segment_) top_.end_segment();
  in_segment_ = false;
}

void InnerHitsCollector::collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners) {
  for (size_t i = 0; i < docs.size(); ++i) {
    uint32_t owner = owners == nullptr ? 0 : owners[i];
    if (owner >= counts_.size()) counts_.resize(owner + size_t{1});
    Count& count = counts_[owner];
    ++count.total;
    if (reports_scores_) count.max_score = std::max(count.max_score, static_cast<float>(scores[i]));
  }
  top_.collect(docs, scores, owners);
  constexpr uint64_t kOwnerBytes = 160, kHitBytes = 64, kKeyBytes = 64;
  uint64_t bytes = counts_.size() * kOwnerBytes +
                   top_.hit_count() * (kHitBytes + kKeyBytes * static_cast<uint64_t>(top_.comparators().size()));
  if (bytes <= reserved_) return;
  context_.memory->reserve(bytes - reserved_, "inner hits");
  reserved_ = bytes;
}

void InnerHitsCollector::rescore(std::vector<FieldDoc>& best) const {
  std::vector<ScoreDoc> scored;
  for (const FieldDoc& hit : best) scored.push_back({.score = hit.score, .doc = hit.doc});
  for (const Rescorer& rescorer : rescorers_) rescorer.rescore(scored);
  best.resize(std::min<size_t>(best.size(), hits_.from() + hits_.size()));
  for (size_t i = 0; i < best.size(); ++i) best[i] = {scored[i].doc, scored[i].score, {}};
}

void InnerHitsCollector::result(uint32_t owner, uint32_t skip, v1::FetchedHits& out) {
  end_segment();
  v1::TopHits& hits = *out.mutable_top_hits();
  for (const auto& comparator : top_.comparators()) {
    if (!hits_.sort().empty()) *hits.add_sort_formats() = comparator->format();
  }
  if (owner >= counts_.size() || counts_[owner].total == 0) return;
  hits.set_total_hits(counts_[owner].total);
  if (hits_.size() == 0) return;
  if (reports_scores_) hits.set_max_score(counts_[owner].max_score);
  std::vector<FieldDoc> best = top_.top_docs(owner);
  if (!rescorers_.empty() && !best.empty()) {
    rescore(best);
    hits.set_max_score(best.front().score);
  }
  std::vector<uint32_t> docs;
  for (size_t i = skip; i < best.size(); ++i) {
    docs.push_back(best[i].doc);
    if (reports_scores_) hits.add_scores(best[i].score);
    if (!hits_.sort().empty()) best[i].write_key(*hits.add_sort_keys());
  }
  for (size_t fetched = 0; fetched < docs.size(); fetched = static_cast<size_t>(out.documents_size())) {
    documents_.fetch(std::span(docs).subspan(fetched), kMaxFetchedBytes, *out.mutable_documents());
    for (auto i = static_cast<int>(fetched); i < out.documents_size(); ++i)
      context_.memory->reserve(out.documents(i).ByteSizeLong(), "inner hits");
  }
}

}  // namespace diagon
