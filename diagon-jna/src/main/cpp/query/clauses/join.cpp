#include <limits>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "query/clauses/clauses.h"
#include "query/explain.h"
#include "query/matching_parents.h"

namespace diagon {
namespace {

using v1::NestedQuery;

// Documents with the scores of their parents.
class JoinScorer final : public WindowScorer {
 public:
  JoinScorer(BitSet docs, uint64_t cost, ParentIds parents, const MatchingParents& matches, float boost)
      : WindowScorer(docs.size(), cost), docs_(std::move(docs)), parents_(parents), matches_(matches), boost_(boost) {}

  float score() override { return score_of(doc_); }
  float max_score(uint32_t) override { return std::numeric_limits<float>::infinity(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    uint32_t count = WindowScorer::next_batch(from, limit, docs, nullptr);
    for (uint32_t i = 0; i < count && scores != nullptr; ++i) scores[i] = score_of(docs[i]);
    return count;
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    DIAGON_ASSERT(is_batch(docs, count));
    count = WindowScorer::apply(occur, docs, scores, count);
    for (uint32_t i = 0; i < count && scores != nullptr && occur != Occur::kMustNot; ++i) {
      if (docs_.get(docs[i])) scores[i] += score_of(docs[i]);
    }
    return count;
  }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override { copy_bits(docs_, from, to, words); }

 private:
  float score_of(uint32_t doc) const { return matches_.score(parents_.of(doc)) * boost_; }

  BitSet docs_;
  ParentIds parents_;
  const MatchingParents& matches_;
  float boost_;
};

// Documents of one side of a relation, if enough documents of the other side with the same parent match a query.
class JoinWeight final : public Weight {
 public:
  // from: the kinds of documents that the query is for; to: those of the documents that are found.
  JoinWeight(Compiler& outer, const FieldDef& parent_id, std::vector<std::string> from, std::vector<std::string> to,
             const v1::Query& query, NestedQuery::ScoreMode mode, MatchingParents::Limits limits, float boost)
      : context_(outer.context().without_statistics()),
        parent_id_(parent_id),
        mode_(mode),
        limits_(limits),
        boost_(boost),
        docs_(context_.snapshot.segment_count()) {
    Compiler inner(context_, mode != NestedQuery::SCORE_NONE);
    const FieldDef& kind = *context_.schema().join()->field;
    BoolClauses clauses;
    clauses.must.push_back(inner.compile(query, 1));
    clauses.filter.push_back(term_in_set_weight(inner, kind, std::move(from), 0));
    from_ = bool_weight(inner, std::move(clauses));
    to_ = term_in_set_weight(inner, kind, std::move(to), 0);
  }

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    if (!matches_) matches_.emplace(context_, parent_id_, *from_, mode_, limits_);
    ParentIds parents(context_.snapshot, parent_id_, segment);
    std::optional<BitSet>& docs = docs_[segment];
    if (!docs) {
      uint32_t max_doc = context_.snapshot.segment(segment).max_doc();
      context_.memory->reserve(max_doc / 8, "join");
      docs = matches_->size() * kDocsPerLookup < max_doc ? look_up(segment) : compare(segment, parents);
    }
    uint32_t count = docs->count();
    if (count == 0) return nullptr;
    if (mode_ == NestedQuery::SCORE_NONE) return std::make_unique<BitSetScorer>(*docs, count);
    return std::make_unique<JoinScorer>(*docs, count, parents, *matches_, boost_);
  }
  bool matches_nothing() const override { return from_->matches_nothing(); }
  void explain(size_t segment, uint32_t doc, v1::Explanation& out) const override {
    if (!out.match()) return Weight::explain(segment, doc, out);
    uint32_t parent = ParentIds(context_.snapshot, parent_id_, segment).of(doc);
    BestMatch best;
    for (size_t s = 0; s < context_.snapshot.segment_count(); ++s) {
      auto scorer = from_->scorer(s);
      if (scorer == nullptr) continue;
      ParentIds parents(context_.snapshot, parent_id_, s);
      const BitSet* live = context_.snapshot.segment(s).live_docs();
      for (uint32_t at = scorer->seek(0); at != kNoMoreDocs; at = scorer->advance(at + 1)) {
        if (parents.of(at) == parent && (live == nullptr || live->get(at))) best.add(*from_, s, at);
      }
    }
    best.explain("joined", mode_, out);
  }

 private:
  // Finding a term takes about as long as comparing the parent ids of this many documents.
  static constexpr uint64_t kDocsPerLookup = 256;

  // Finds the documents by the ids of the matching parents.
  BitSet look_up(size_t segment) const {
    const SegmentReader& reader = context_.snapshot.segment(segment);
    const InvertedField* terms = reader.inverted(parent_id_.name);
    BitSet docs(reader.max_doc());
    auto kind = to_->scorer(segment);
    if (terms == nullptr || kind == nullptr) return docs;
    TermUnion found(*terms, reader.max_doc());
    const GlobalOrdinals& ids = context_.snapshot.ordinals(parent_id_.name);
    matches_->for_each([&](uint32_t parent) {
      if (auto postings = terms->find(ids.terms().term(parent))) found.add(*postings);
    });
    auto scorer = found.scorer();
    if (scorer == nullptr) return docs;
    for (uint32_t doc = scorer->advance(0); doc != kNoMoreDocs; doc = scorer->advance(doc + 1)) {
      if (kind->seek(doc) == doc) docs.set(doc);
    }
    return docs;
  }
  BitSet compare(size_t segment, const ParentIds& parents) const {
    BitSet docs = matching_docs(*to_, context_.snapshot.segment(segment), segment);
    for (uint32_t doc = docs.next_set(0); doc < docs.size(); doc = docs.next_set(doc + 1)) {
      if (!matches_->contains(parents.of(doc))) docs.clear(doc);
    }
    return docs;
  }

  // As in OpenSearch, the inner query is always scored by the statistics of the shard.
  const QueryContext context_;
  const FieldDef& parent_id_;
  NestedQuery::ScoreMode mode_;
  MatchingParents::Limits limits_;
  float boost_;
  WeightPtr from_, to_;
  // Found when the first scorer is created: queries are also compiled for highlighting and statistics.
  mutable std::optional<MatchingParents> matches_;
  mutable std::vector<std::optional<BitSet>> docs_;  // by segment: the documents that are found
};

WeightPtr join_weight(Compiler& compiler, const JoinDef::Relation& relation, std::vector<std::string> from,
                      std::vector<std::string> to, const v1::Query& query, NestedQuery::ScoreMode mode,
                      MatchingParents::Limits limits, float boost) {
  if (compiler.context().nested != nullptr) return match_none_weight();
  if (!compiler.scores()) mode = NestedQuery::SCORE_NONE;
  auto weight = std::make_unique<JoinWeight>(compiler, *relation.parent_id, std::move(from), std::move(to), query, mode,
                                             limits, boost);
  if (mode != NestedQuery::SCORE_NONE) return weight;
  return constant_score_weight(std::move(weight), boost);
}

// Returns null if the relation is missing and may be.
const JoinDef::Relation* find_relation(const Compiler& compiler, const std::string& query, const std::string& kind,
                                       bool is_parent, bool ignore_unmapped) {
  const JoinDef* join = compiler.context().schema().join();
  const JoinDef::Relation* found = join == nullptr ? nullptr : is_parent ? join->of_parent(kind) : join->of_child(kind);
  if (found != nullptr || ignore_unmapped) return found;
  std::string reason = "no join field has been configured";
  if (join != nullptr && query == "parent_id")
    reason = "no relation found for child [" + kind + "]";
  else if (join != nullptr)
    reason =
        "join field [" + join->field->name + "] doesn't hold [" + kind + "] as a " + (is_parent ? "parent" : "child");
  throw Error(ErrorCode::kQueryShard, "[" + query + "] " + reason);
}

}  // namespace

WeightPtr compile_has_child(Compiler& compiler, const v1::HasChildQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "has_child", query.type(), false, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  MatchingParents::Limits limits{query.min_children(), query.has_max_children() ? query.max_children() : UINT32_MAX};
  return join_weight(compiler, *relation, {query.type()}, {relation->parent}, query.query(), query.score_mode(), limits,
                     boost);
}

WeightPtr compile_has_parent(Compiler& compiler, const v1::HasParentQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "has_parent", query.parent_type(), true, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  return join_weight(compiler, *relation, {relation->parent}, relation->children, query.query(),
                     query.score() ? NestedQuery::SCORE_MAX : NestedQuery::SCORE_NONE, {}, boost);
}

WeightPtr compile_parent_id(Compiler& compiler, const v1::ParentIdQuery& query, float boost) {
  const auto* relation = find_relation(compiler, "parent_id", query.type(), false, query.ignore_unmapped());
  if (relation == nullptr) return match_none_weight();
  BoolClauses clauses;
  clauses.must.push_back(term_weight(compiler, *relation->parent_id, query.id(), boost));
  clauses.filter.push_back(term_in_set_weight(compiler, *compiler.context().schema().join()->field, {query.type()}, 0));
  return bool_weight(compiler, std::move(clauses));
}

}  // namespace diagon
