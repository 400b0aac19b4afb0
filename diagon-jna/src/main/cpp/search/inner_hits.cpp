#include "search/inner_hits.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>

#include "query/clauses/clauses.h"
#include "query/join_side.h"
#include "query/nested_batches.h"

namespace diagon {
namespace {

class NestedHits final : public InnerHitsFetcher {
 public:
  NestedHits(const QueryContext& outer, const NestedDef& nested, const v1::InnerHits& hits)
      : InnerHitsFetcher(outer, outer.at(&nested), hits, hits.query().nested().query()),
        weight_(compile(query_, inner_, collector_.needs_scores())) {}

 protected:
  void collect(const std::vector<Hit>& hits) override {
    if (!inner_.nested->is_within(outer_.nested)) return;
    for (size_t i = 0; i < hits.size();) {
      const size_t segment = hits[i].segment;
      std::vector<uint32_t> docs, owners;
      for (; i < hits.size() && hits[i].segment == segment; ++i) {
        docs.push_back(hits[i].doc);
        owners.push_back(hits[i].owner);
      }
      CandidateFilter matches(*weight_, segment);
      collector_.begin_segment(segment);
      for_each_nested({inner_.snapshot, segment, *inner_.nested, outer_.nested}, docs, owners.data(), &matches, true,
                      [this](const NestedBatch& batch) { collector_.collect(batch.docs, batch.scores, batch.labels); });
    }
  }

 private:
  std::unique_ptr<Weight> weight_;
};

// Children of parents, or the other way round.
class JoinedHits final : public InnerHitsFetcher {
 public:
  // kinds: of the hits; inner_kinds: of their inner hits.
  JoinedHits(const QueryContext& outer, const JoinDef::Relation& relation, const std::vector<std::string>& kinds,
             const std::vector<std::string>& inner_kinds, const v1::InnerHits& hits, const v1::Query& query)
      : InnerHitsFetcher(outer, outer.without_statistics(), hits, query),  // as in the query
        side_(inner_, relation, kinds),
        inner_side_(inner_, relation, inner_kinds) {}

 protected:
  void collect(const std::vector<Hit>& hits) override {
    std::vector<uint32_t> keys;
    std::multimap<uint32_t, uint32_t> owners;  // by key
    for (const Hit& hit : hits) {
      side_.read_keys(hit.segment, {&hit.doc, 1}, &keys.emplace_back());
      if (keys.back() != JoinSide::kNoKey) owners.emplace(keys.back(), hit.owner);
    }
    if (owners.empty()) return;
    if (weight_ == nullptr) weight_ = compile(query_, inner_, collector_.needs_scores());
    size_t segment = SIZE_MAX;
    inner_side_.for_each_match(side_.key_set(keys), weight_.get(), true, [&](const JoinSide::Batch& batch) {
      if (std::exchange(segment, batch.segment) != batch.segment) collector_.begin_segment(segment);
      for (size_t i = 0; i < batch.docs.size(); ++i) {
        for (auto [owner, end] = owners.equal_range(batch.keys[i]); owner != end; ++owner) {
          docs_.push_back(batch.docs[i]);
          scores_.push_back(batch.scores[i]);
          owners_.push_back(owner->second);
          if (docs_.size() == kBatch) flush();
        }
      }
      flush();
    });
  }

 private:
  void flush() {
    collector_.collect(docs_, scores_.data(), owners_.data());
    docs_.clear();
    scores_.clear();
    owners_.clear();
  }

  const JoinSide side_, inner_side_;
  WeightPtr weight_;
  std::vector<uint32_t> docs_, owners_;
  std::vector<double> scores_;
};

}  // namespace

std::unique_ptr<InnerHitsFetcher> InnerHitsFetcher::make(const QueryContext& context, const v1::InnerHits& hits) {
  const v1::Query& query = hits.query();
  if (query.has_nested()) {
    auto found = context.schema().nested().find(query.nested().path());
    if (found == context.schema().nested().end()) return nullptr;
    return std::make_unique<NestedHits>(context, found->second, hits);
  }
  const JoinDef* join = context.schema().join();
  if (join == nullptr || context.nested != nullptr) return nullptr;
  if (query.has_has_child()) {
    const v1::HasChildQuery& child = query.has_child();
    const JoinDef::Relation* relation = join->of_child(child.type());
    if (relation == nullptr) return nullptr;
    return std::make_unique<JoinedHits>(context, *relation, std::vector{relation->parent}, std::vector{child.type()},
                                        hits, child.query());
  }
  const v1::HasParentQuery& parent = query.has_parent();
  const JoinDef::Relation* relation = join->of_parent(parent.parent_type());
  if (relation == nullptr) return nullptr;
  return std::make_unique<JoinedHits>(context, *relation, relation->children, std::vector{relation->parent}, hits,
                                      parent.query());
}

InnerHitsFetcher::InnerHitsFetcher(const QueryContext& outer, QueryContext inner, const v1::InnerHits& hits,
                                   const v1::Query& query)
    : outer_(outer), inner_(std::move(inner)), hits_(hits), query_(query), collector_(inner_, hits, query) {}

void InnerHitsFetcher::find(std::span<const uint32_t> docs) {
  std::vector<Hit> hits;
  for (uint32_t i = 0; i < docs.size(); ++i) {
    size_t segment = segment_of(outer_.snapshot, docs[i]);
    hits.push_back({segment, docs[i] - outer_.snapshot.base_of(segment), i});
  }
  std::sort(hits.begin(), hits.end(),
            [](const Hit& a, const Hit& b) { return std::tie(a.segment, a.doc) < std::tie(b.segment, b.doc); });
  collector_.clear();
  collect(hits);
}

void InnerHitsFetcher::add(uint32_t i, v1::FetchedHits& out) {
  collector_.result(i, hits_.from(), out);
  // As in OpenSearch, sorted inner hits have no scores. With track_scores there is only the highest one.
  if (!hits_.sort().empty()) out.mutable_top_hits()->clear_scores();
}

}  // namespace diagon
