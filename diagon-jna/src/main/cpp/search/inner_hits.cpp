#include "search/inner_hits.h"

#include <algorithm>
#include <array>
#include <map>

#include "query/clauses/clauses.h"
#include "query/parent_ids.h"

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
    std::unique_ptr<Scorer> matches;
    std::optional<NestedParents> parents;
    for (size_t i = 0; i < hits.size(); ++i) {
      const Hit& hit = hits[i];
      if (i == 0 || hit.segment != hits[i - 1].segment) {
        matches = weight_->scorer(hit.segment);
        parents.emplace(inner_.snapshot, hit.segment, *inner_.nested, outer_.nested);
        collector_.begin_segment(hit.segment);
      }
      if (matches == nullptr) continue;
      uint32_t from = parents->first_of(hit.doc);
      for (uint32_t to = parents->first_of(hit.doc + 1, from); from < to;) {
        uint32_t count = matches->next_batch(from, to, docs_.data(), scores_.data());
        owners_.assign(count, hit.owner);
        collector_.collect({docs_.data(), count}, scores_.data(), owners_.data());
      }
    }
  }

 private:
  std::unique_ptr<Weight> weight_;
  std::array<uint32_t, kBatch> docs_;
  std::array<double, kBatch> scores_{};
  std::vector<uint32_t> owners_;
};

// Children of parents, or the other way round.
class JoinedHits final : public InnerHitsFetcher {
 public:
  // kinds: of the hits; inner_kinds: of their inner hits.
  JoinedHits(const QueryContext& outer, const JoinDef::Relation& relation, std::vector<std::string> kinds,
             std::vector<std::string> inner_kinds, const v1::InnerHits& hits, const v1::Query& query)
      : InnerHitsFetcher(outer, outer.without_statistics(), hits, query),  // as in the query
        parent_id_(*relation.parent_id),
        kinds_(std::move(kinds)),
        inner_kinds_(std::move(inner_kinds)) {}

 protected:
  void collect(const std::vector<Hit>& hits) override {
    std::multimap<uint32_t, uint32_t> owners;  // by parent id
    std::vector<std::string> ids;
    Compiler compiler(inner_, collector_.needs_scores());
    const FieldDef& kind = *inner_.schema().join()->field;
    WeightPtr of_kind = term_in_set_weight(compiler, kind, kinds_, 0);
    for (const Hit& hit : hits) {
      auto scorer = of_kind->scorer(hit.segment);
      uint32_t parent = ParentIds(inner_.snapshot, parent_id_, hit.segment).of(hit.doc);
      if (parent == ParentIds::kNone || scorer == nullptr || scorer->seek(hit.doc) != hit.doc) continue;
      owners.emplace(parent, hit.owner);
      ids.emplace_back(inner_.snapshot.ordinals(parent_id_.name).terms().term(parent));
    }
    if (owners.empty()) return;
    BoolClauses clauses;
    clauses.must.push_back(compiler.compile(query_, 1));
    clauses.filter.push_back(term_in_set_weight(compiler, kind, inner_kinds_, 0));
    clauses.filter.push_back(term_in_set_weight(compiler, parent_id_, std::move(ids), 0));
    WeightPtr weight = bool_weight(compiler, std::move(clauses));
    for (size_t i = 0; i < inner_.snapshot.segment_count(); ++i) collect_segment(i, *weight, owners);
  }

 private:
  void collect_segment(size_t segment, const Weight& weight, const std::multimap<uint32_t, uint32_t>& owners) {
    auto scorer = weight.scorer(segment);
    if (scorer == nullptr) return;
    collector_.begin_segment(segment);
    const SegmentReader& reader = inner_.snapshot.segment(segment);
    ParentIds parents(inner_.snapshot, parent_id_, segment);
    std::array<uint32_t, kBatch> docs;
    std::array<double, kBatch> scores{};
    std::vector<uint32_t> found, found_owners;
    std::vector<double> found_scores;
    auto flush = [&] {
      collector_.collect(found, found_scores.data(), found_owners.data());
      found.clear();
      found_scores.clear();
      found_owners.clear();
    };
    for (uint32_t from = 0; from < reader.max_doc();) {
      uint32_t count = scorer->next_batch(from, reader.max_doc(), docs.data(), scores.data());
      for (uint32_t i = 0; i < count; ++i) {
        if (!reader.is_live(docs[i])) continue;
        for (auto [owner, end] = owners.equal_range(parents.of(docs[i])); owner != end; ++owner) {
          found.push_back(docs[i]);
          found_scores.push_back(scores[i]);
          found_owners.push_back(owner->second);
          if (found.size() == kBatch) flush();
        }
      }
      flush();
    }
  }

  const FieldDef& parent_id_;
  const std::vector<std::string> kinds_, inner_kinds_;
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
