#include <algorithm>

#include "query/clauses/clauses.h"
#include "query/clauses/score_function.h"
#include "query/explain.h"
#include "query/knn_search.h"

namespace diagon {
namespace {

constexpr uint32_t kMaxK = 10'000, kDefaultEfSearch = 100, kMaxEfSearch = 1'000'000;

class KnnScorer final : public Scorer {
 public:
  KnnScorer(std::span<const KnnMatch> matches, float boost) : left_(matches), cost_(matches.size()), boost_(boost) {}

  uint32_t advance(uint32_t target) override {
    DIAGON_ASSERT(before(target));
    while (!left_.empty() && left_.front().doc < target) left_ = left_.subspan(1);
    return doc_ = left_.empty() ? kNoMoreDocs : left_.front().doc;
  }
  float score() override { return left_.front().score * boost_; }
  uint64_t cost() const override { return cost_; }

 private:
  std::span<const KnnMatch> left_;  // from the current match on
  uint64_t cost_;
  float boost_;
};

// The search has run when the weight is made. So other queries, sorts and aggregations see a short list of matches.
class KnnWeight final : public Weight {
 public:
  KnnWeight(std::shared_ptr<const KnnMatches> matches, uint32_t k, float boost)
      : matches_(std::move(matches)), k_(k), boost_(boost) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const auto& matches = (*matches_)[segment];
    return matches.empty() ? nullptr : std::make_unique<KnnScorer>(matches, boost_);
  }
  std::optional<uint64_t> count(size_t segment) const override { return (*matches_)[segment].size(); }
  void explain(size_t, uint32_t, v1::Explanation& out) const override {
    out.set_description(std::string(out.match() ? "" : "not ") + "within " +
                        (k_ == 0 ? "the radius" : "top " + std::to_string(k_) + " docs"));
  }

 private:
  std::shared_ptr<const KnnMatches> matches_;
  uint32_t k_;
  float boost_;
};

class KnnScoreFunction final : public ScoreFunction {
 public:
  KnnScoreFunction(const Snapshot& snapshot, const FieldDef& field, VectorScorer scorer) : scorer_(std::move(scorer)) {
    for (size_t i = 0; i < snapshot.segment_count(); ++i) vectors_.push_back(vectors_of(snapshot.segment(i), field));
  }

  void values(size_t segment, std::span<const uint32_t> docs, double* out) const override {
    for (uint32_t doc : docs) {
      const auto ordinal = vectors_[segment] == nullptr ? std::nullopt : vectors_[segment]->ordinal(doc);
      *out++ = ordinal ? scorer_.score(vectors_[segment]->values(*ordinal)) : 0;
    }
  }

 private:
  std::vector<const VectorField*> vectors_;  // by segment
  mutable VectorScorer scorer_;
};

VectorScorer scorer_of(const VectorType& type, const google::protobuf::RepeatedField<float>& vector) {
  return as_part_of_query([&] { return VectorScorer(type, {vector.data(), static_cast<size_t>(vector.size())}); });
}

KnnOptions options_of(const v1::KnnQuery& query, const FieldDef& field) {
  KnnOptions options;
  const uint32_t space = field.vector->space;
  if (query.has_max_distance()) {
    if (space != v1::INNERPRODUCT && query.max_distance() < 0)
      reject_query("[knn] requires distance to be non-negative");
    options.min_score = score_at_distance(
        space, space == v1::INNERPRODUCT && field.positive_product ? -query.max_distance() : query.max_distance());
  } else if (query.has_min_score()) {
    if (space != v1::INNERPRODUCT && query.min_score() > 1)
      reject_query("[knn] requires score to be in the range [0, 1]");
    options.min_score = query.min_score();
  } else if ((options.k = query.k()) == 0 || options.k > kMaxK) {
    reject_query("[knn] requires k to be in the range (0, " + std::to_string(kMaxK) + "]");
  }
  uint32_t ef_search = kDefaultEfSearch;
  // The most specific setting comes last and wins.
  for (uint32_t given : {query.index_ef_search(), field.ef_search, query.ef_search()}) {
    if (given != 0) ef_search = given;
  }
  const float factor = query.oversample_factor() > 1 ? std::min(query.oversample_factor(), 100.0f) : 1;
  options.ef_search =
      std::clamp(ef_search, static_cast<uint32_t>(static_cast<float>(options.k) * factor), kMaxEfSearch);
  options.expands_nested = query.expand_nested_docs();
  return options;
}

KnnMatches run(Compiler& compiler, const v1::KnnQuery& query, const FieldDef& field) {
  const QueryContext& context = compiler.context();
  VectorScorer scorer = scorer_of(*field.vector, query.vector());
  KnnOptions options = options_of(query, field);
  std::optional<QueryContext> roots;
  WeightPtr filter;
  if (query.has_filter()) {
    const v1::NestedQuery& nested = query.filter().nested();
    const bool is_own = context.nested != nullptr && nested.path() == context.nested->path;
    if (context.nested != nullptr && !is_own)
      filter = compile(query.filter(), roots.emplace(context.at(nullptr)), false);
    else
      filter = compiler.compile_filter(is_own ? nested.query() : query.filter());
    options.filter = {filter.get(), roots.has_value()};
  }
  return search_nearest(context, field, scorer, options);
}

}  // namespace

WeightPtr compile_knn(Compiler& compiler, const v1::KnnQuery& query, float boost) {
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr && query.ignore_unmapped()) return match_none_weight();
  if (field == nullptr || !field->vector) reject_query("Field '" + query.field() + "' is not knn_vector type.");
  if (compiler.visitor() != nullptr) return match_all_weight(compiler.snapshot(), boost);  // it has no terms
  const QueryContext& context = compiler.context();
  std::shared_ptr<const KnnMatches> own;
  auto& matches =
      context.knn_results == nullptr ? own : (*context.knn_results)[{&context.snapshot, query.SerializeAsString()}];
  if (matches == nullptr) matches = std::make_shared<const KnnMatches>(run(compiler, query, *field));
  return std::make_unique<KnnWeight>(matches, query.k(), boost);
}

std::unique_ptr<ScoreFunction> make_knn_score(const Compiler& compiler, const v1::KnnScore& spec) {
  const FieldDef* field = compiler.field(spec.field());
  if (field == nullptr || !field->vector)
    reject_query("Incompatible field_type for knn_score. The field type must be knn_vector.");
  VectorType type = *field->vector;
  type.space = static_cast<uint32_t>(spec.space_type());
  if (!type.is_valid())
    reject_query(
        "Incompatible field_type for knn_score. Binary vectors need the hamming space, and only they have it.");
  return std::make_unique<KnnScoreFunction>(compiler.snapshot(), *field, scorer_of(type, spec.vector()));
}

}  // namespace diagon
