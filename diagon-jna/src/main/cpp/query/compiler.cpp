#include "query/compiler.h"

#include <array>
#include <utility>

#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "base/event_loop.h"
#include "query/cached_filter.h"
#include "query/clauses/clauses.h"
#include "query/clauses/text.h"
#include "query/explain.h"
#include "query/profiler.h"
#include "query/script/derived_field.h"

namespace diagon {
namespace {

// Whether a query may read postings or columns by itself. These also have the documents that a user may not see.
bool may_read_hidden_documents(const v1::Query& query) {
  switch (query.kind_case()) {
    case v1::Query::kMatchAll:
    case v1::Query::kBool:
    case v1::Query::kConstantScore:
    case v1::Query::kDisMax:
    case v1::Query::kBoosting:
    case v1::Query::kFunctionScore:
    case v1::Query::kNested:
    case v1::Query::kTermsSet:
    case v1::Query::kKnn: return false;
    default: return true;
  }
}

// See search/event_loop_rules.h.
bool may_run_on_event_loop(const v1::Query& query) {
  switch (query.kind_case()) {
    case v1::Query::kMatchAll:
    case v1::Query::kMatchNone:
    case v1::Query::kTerm:
    case v1::Query::kTerms:
    case v1::Query::kIds:
    case v1::Query::kExists:
    case v1::Query::kRange:
    case v1::Query::kPrefix:
    case v1::Query::kBool:
    case v1::Query::kConstantScore:
    case v1::Query::kDisMax: return true;
    case v1::Query::kMatch: return !query.match().has_fuzziness();
    case v1::Query::kMatchPhrase: return query.match_phrase().slop() == 0;
    case v1::Query::kMultiMatch: return !query.multi_match().match().has_fuzziness() && query.multi_match().slop() == 0;
    default: return false;
  }
}

}  // namespace

WeightPtr compile(const v1::Query& query, const QueryContext& context, bool scores) {
  return Compiler(context, scores).compile(query, 1);
}

WeightPtr compile_aggregation_filter(const v1::Query& query, const QueryContext& context) {
  try {
    return Compiler(context, false).compile_filter(query, Compiler::Boosts::kKeep);
  } catch (const Error& error) {
    if (error.code() != ErrorCode::kQueryShard || error.cause() == nullptr) throw;
    throw *error.cause();  // OpenSearch reports the invalid argument itself here
  }
}

WeightPtr Compiler::compile(const v1::Query& query, float outer_boost, bool scores) {
  if (depth_ >= kMaxDepth) {
    throw Error(ErrorCode::kParsing,
                "The query is nested too deeply, more than [" + std::to_string(kMaxDepth) + "] levels");
  }
  CancellationScope::check();
  if (query.has_boost() && !(query.boost() >= 0)) {
    throw Error(ErrorCode::kIllegalArgument,
                "negative [boost] are not allowed in [boost: " + std::to_string(query.boost()) +
                    "], use a value between 0 and 1 to deboost");
  }
  struct Level {
    Compiler& compiler;
    bool scores, drops_boosts;
    ~Level() {
      --compiler.depth_;
      compiler.scores_ = scores;
      compiler.drops_boosts_ = drops_boosts;
    }
  } level{*this, scores_, drops_boosts_};
  ++depth_;
  scores_ = scores;
  const float boost = drops_boosts_ ? 1 : outer_boost * (query.has_boost() ? query.boost() : 1.0f);
  drops_boosts_ &= query.has_bool_() || query.dis_max().queries_size() == 1;
  auto plain = [&]() -> WeightPtr {
    WeightPtr all = compile_kind(query, boost);
    if (!may_read_hidden_documents(query)) return all;
    return visible_matches_weight(*this, std::move(all));
  };
  auto create = [&] {
    if (context_.profiler != nullptr) return context_.profiler->query(query, plain);
    return scores || visitor_ != nullptr || context_.explains ? plain()
                                                              : cached_filter_weight(*this, query, std::ref(plain));
  };
  WeightPtr weight = depth_ == 1 ? as_part_of_query(create) : create();
  if (context_.explains && weight->description().empty()) weight->set_description(describe(query));
  return weight;
}

WeightPtr Compiler::compile_filter(const v1::Query& query, Boosts boosts) {
  struct Scope {
    bool& drops_boosts;
    bool outer;
    ~Scope() { drops_boosts = outer; }
  } scope{drops_boosts_, std::exchange(drops_boosts_, boosts == Boosts::kDrop)};
  return compile(query, 1, false);
}

WeightPtr Compiler::compile_kind(const v1::Query& query, float boost) {
  const DepthGuard guard("the query");
  if (const std::string* name = field_of(query); name && DerivedField::definition(context_, *name))
    return compile_derived(*this, query, boost);
  if (!may_run_on_event_loop(query)) EventLoop::leave();
  switch (query.kind_case()) {
    case v1::Query::kMatchAll: return match_all_weight(snapshot(), boost);
    case v1::Query::kMatchNone: return match_none_weight();
    case v1::Query::kTerm: return compile_term(*this, query.term(), boost);
    case v1::Query::kTerms: return compile_terms(*this, query.terms(), boost);
    case v1::Query::kTermsSet: return compile_terms_set(*this, query.terms_set(), boost);
    case v1::Query::kRankFeature: return compile_rank_feature(*this, query.rank_feature(), boost);
    case v1::Query::kMatch: return compile_match(*this, query.match(), boost);
    case v1::Query::kMatchPhrase: return compile_match_phrase(*this, query.match_phrase(), boost);
    case v1::Query::kMultiMatch: return multi_match_clauses(*this, query.multi_match(), boost).join(*this);
    case v1::Query::kRange: return compile_range(*this, query.range(), boost);
    case v1::Query::kBool: return compile_bool(*this, query.bool_(), boost);
    case v1::Query::kPrefix: return compile_prefix(*this, query.prefix(), boost);
    case v1::Query::kWildcard: return compile_wildcard(*this, query.wildcard(), boost);
    case v1::Query::kRegexp: return compile_regexp(*this, query.regexp(), boost);
    case v1::Query::kFuzzy: return compile_fuzzy(*this, query.fuzzy(), boost);
    case v1::Query::kExists: return compile_exists(*this, query.exists(), boost);
    case v1::Query::kSlice: return compile_slice(*this, query.slice());
    case v1::Query::kIds: return compile_ids(*this, query.ids(), boost);
    case v1::Query::kConstantScore:
      return constant_score_weight(compile_filter(query.constant_score().filter()), boost);
    case v1::Query::kDisMax: return compile_dis_max(*this, query.dis_max(), boost);
    case v1::Query::kBoosting: return compile_boosting(*this, query.boosting(), boost);
    case v1::Query::kFunctionScore: return compile_function_score(*this, query.function_score(), boost);
    case v1::Query::kExpr: return constant_score_weight(compile_expr(*this, query.expr()), boost);
    case v1::Query::kComputed: return constant_score_weight(compile_computed(*this, query.computed()), boost);
    case v1::Query::kDocRange: return constant_score_weight(compile_doc_range(*this, query.doc_range()), boost);
    case v1::Query::kDocList: return constant_score_weight(compile_doc_list(*this, query.doc_list()), boost);
    case v1::Query::kScript: return constant_score_weight(compile_script(*this, query.script()), boost);
    case v1::Query::kGeo: return compile_geo(*this, query.geo(), boost);
    case v1::Query::kPercolate: return compile_percolate(*this, query.percolate());
    case v1::Query::kGeoShape: return compile_geo_shape(*this, query.geo_shape(), boost);
    case v1::Query::kNested: return compile_nested(*this, query.nested(), boost);
    case v1::Query::kHasChild: return compile_has_child(*this, query.has_child(), boost);
    case v1::Query::kHasParent: return compile_has_parent(*this, query.has_parent(), boost);
    case v1::Query::kParentId: return compile_parent_id(*this, query.parent_id(), boost);
    case v1::Query::kIntervals: return compile_intervals(*this, query.intervals(), boost);
    case v1::Query::kSpan: return compile_span(*this, query.span(), boost);
    case v1::Query::kMoreLikeThis: return compile_more_like_this(*this, query.more_like_this(), boost);
    case v1::Query::kDistanceFeature: return compile_distance_feature(*this, query.distance_feature(), boost);
    case v1::Query::kCombinedFields: return compile_combined_fields(*this, query.combined_fields(), boost);
    case v1::Query::kKnn: return compile_knn(*this, query.knn(), boost);
    case v1::Query::kQueryString: return compile_query_string(*this, query.query_string(), boost);
    case v1::Query::kEachField: return each_field_clauses(*this, query.each_field(), boost).join(*this);
    case v1::Query::KIND_NOT_SET: break;
  }
  throw Error(ErrorCode::kParsing, "query malformed, no query given");
}

namespace {

// Caches the norm tables of the last fields, because building one takes longer than a small search. Each thread has its
// own cache.
std::shared_ptr<const Bm25> similarity_of(uint64_t doc_count, uint64_t token_count, const v1::Similarity& definition) {
  if (&definition != &v1::Similarity::default_instance())
    return std::make_shared<Bm25>(doc_count, token_count, definition);
  struct Known {
    uint64_t doc_count = 0, token_count = 0;
    std::shared_ptr<const Bm25> similarity;
  };
  thread_local std::array<Known, 8> known;
  thread_local size_t oldest = 0;
  for (const Known& entry : known) {
    if (entry.similarity != nullptr && entry.doc_count == doc_count && entry.token_count == token_count)
      return entry.similarity;
  }
  Known& entry = known[oldest++ % known.size()];
  entry = {doc_count, token_count, std::make_shared<Bm25>(doc_count, token_count)};
  return entry.similarity;
}

}  // namespace

std::shared_ptr<const Bm25> Compiler::similarity(const FieldDef& field) {
  auto& found = similarities_[field.name];
  if (found != nullptr) return found;
  if (field.has_constant_score()) return found = Bm25::constant();
  FieldStatistics known = statistics(field);
  return found = similarity_of(known.doc_count, known.token_count, *field.similarity);
}

// A field of other documents matches nothing here, but cross_fields blends its statistics with those of the others.
const Snapshot& Compiler::documents_with(const FieldDef& field) const {
  const NestedDef* nested = field.nested;
  if (nested == context_.nested || (nested != nullptr && (nested->include_in_parent || nested->include_in_root)))
    return snapshot();
  return *snapshot().nested(nested == nullptr ? "" : nested->path);
}

Compiler::FieldStatistics Compiler::statistics(const FieldDef& field) const {
  if (context_.statistics != nullptr) {
    for (const auto& known : context_.statistics->fields()) {
      CancellationScope::spend(1);
      if (known.name() == field.name) return {known.doc_count(), known.sum_total_term_freq(), known.sum_doc_freq()};
    }
  }
  FieldStatistics sum;
  const Snapshot& documents = documents_with(field);
  for (size_t i = 0; i < documents.segment_count(); ++i) {
    if (const InvertedField* inverted = documents.segment(i).inverted(field.name)) {
      sum.sum_doc_freq += inverted->sum_doc_freq;
      sum.doc_count += inverted->doc_count;
      sum.token_count += inverted->sum_total_term_freq;
    }
  }
  return sum;
}

TermStatistics Compiler::statistics(const FieldDef& field, const std::string& term) const {
  if (context_.statistics != nullptr) {
    for (const auto& statistics : context_.statistics->fields()) {
      CancellationScope::spend(1 + static_cast<uint64_t>(statistics.terms_size()));
      if (statistics.name() != field.name) continue;
      for (const auto& known : statistics.terms()) {
        if (known.text() == term) return {known.doc_freq(), known.total_term_freq()};
      }
    }
  }
  return term_statistics(documents_with(field), field.name, term);
}

}  // namespace diagon
