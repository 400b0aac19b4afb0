#include <array>

#include "query/clauses/clauses.h"
#include "query/scorers/two_phase_scorer.h"
#include "query/script/derived_field.h"

namespace diagon {
namespace {

// Runs a query on the values that a script computes for each block of candidates.
class DerivedWeight final : public Weight {
 public:
  // prefilter: null stands for all documents. With a prefilter every match scores 0, as in OpenSearch.
  DerivedWeight(const Snapshot& snapshot, std::unique_ptr<const DerivedField> field, v1::Query query,
                WeightPtr prefilter, float boost)
      : snapshot_(snapshot),
        field_(std::move(field)),
        query_(std::move(query)),
        prefilter_(std::move(prefilter)),
        boost_(boost) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto candidates = prefilter_ == nullptr ? nullptr : prefilter_->scorer(segment);
    if (prefilter_ != nullptr && candidates == nullptr) return nullptr;
    return std::make_unique<TwoPhaseScorer>(
        snapshot_.segment(segment), std::move(candidates),
        prefilter_ == nullptr ? TwoPhaseScorer::Scores::kOnRequest : TwoPhaseScorer::Scores::kNone,
        [this, segment](uint32_t* docs, double* scores, uint32_t count) {
          return verify(segment, docs, scores, count);
        });
  }
  bool cheap_to_count() const override { return false; }

 private:
  uint32_t verify(size_t segment, uint32_t* docs, double* scores, uint32_t count) const {
    uint32_t kept = 0;
    for (uint32_t from = 0; from < count; from += kSmallScriptBlock) {
      const auto index = field_->index(segment, {docs + from, std::min<size_t>(kSmallScriptBlock, count - from)});
      const WeightPtr weight = Compiler(index->context, true).compile(query_, boost_);
      const auto matches = weight->scorer(0);
      for (uint32_t at = matches == nullptr ? kNoMoreDocs : matches->seek(0); at != kNoMoreDocs;
           at = matches->advance(at + 1)) {
        if (scores != nullptr) scores[kept] = matches->score();
        docs[kept++] = docs[from + at];
      }
    }
    return kept;
  }

  const Snapshot& snapshot_;
  std::unique_ptr<const DerivedField> field_;
  v1::Query query_;
  WeightPtr prefilter_;
  float boost_;
};

// A prefilter has the words of a value, so it can not answer a query on its order or its absence.
WeightPtr prefilter_weight(Compiler& compiler, const DerivedField& derived, v1::Query query) {
  const std::string& name = derived.definition().prefilter_field();
  const v1::Query& leaf = query.has_each_field() ? query.each_field().query() : query;
  if (name.empty() || leaf.has_range() || leaf.has_exists() || leaf.has_geo() || leaf.has_geo_shape()) return nullptr;
  const FieldDef* field = compiler.context().schema().find(name);
  if (field == nullptr || !field->is_text())
    reject_argument("prefilter_field[" + name + "] should be a text field in the index mappings");
  const_cast<std::string&>(*field_of(query)) = name;  // the copy owns it, since it is not empty
  return Compiler(compiler.context(), false).compile_filter(query);
}

}  // namespace

const std::string* field_of(const v1::Query& query) {
  switch (query.kind_case()) {
    case v1::Query::kTerm: return &query.term().field();
    case v1::Query::kTerms: return &query.terms().field();
    case v1::Query::kMatch: return &query.match().field();
    case v1::Query::kMatchPhrase: return &query.match_phrase().field();
    case v1::Query::kRange: return &query.range().field();
    case v1::Query::kPrefix: return &query.prefix().field();
    case v1::Query::kWildcard: return &query.wildcard().field();
    case v1::Query::kRegexp: return &query.regexp().field();
    case v1::Query::kFuzzy: return &query.fuzzy().field();
    case v1::Query::kExists: return &query.exists().field();
    case v1::Query::kGeo: return &query.geo().field();
    case v1::Query::kGeoShape: return &query.geo_shape().field();
    case v1::Query::kIntervals: return &query.intervals().field();
    case v1::Query::kDistanceFeature: return &query.distance_feature().field();
    case v1::Query::kMultiMatch:
      return query.multi_match().fields_size() == 1 ? &query.multi_match().fields(0).field() : nullptr;
    case v1::Query::kEachField:
      return query.each_field().fields_size() == 1 ? &query.each_field().fields(0).field() : nullptr;
    default: return nullptr;
  }
}

WeightPtr compile_derived(Compiler& compiler, const v1::Query& query, float boost) {
  if (compiler.context().is_dls_rule) throw Error(ErrorCode::kScript, "a dls query can not use a derived field");
  auto field = DerivedField::find(compiler.context(), *field_of(query));
  if (field == nullptr) return match_none_weight();
  v1::Query plain = query;
  plain.clear_boost();
  // Compiling against an empty index reports an invalid query even if no document is a candidate.
  const auto empty = field->index(0, {});
  if (Compiler(empty->context, false).compile(plain, 1)->has_no_tokens()) return no_tokens_weight();
  WeightPtr prefilter = prefilter_weight(compiler, *field, plain);
  return std::make_unique<DerivedWeight>(compiler.snapshot(), std::move(field), std::move(plain), std::move(prefilter),
                                         boost);
}

}  // namespace diagon
