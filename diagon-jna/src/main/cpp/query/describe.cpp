#include "base/depth_guard.h"
#include "query/explain.h"
#include "values/number.h"

namespace diagon {
namespace {

constexpr int kMaxValues = 20;  // that a description names

std::string range_text(const v1::RangeQuery& range) {
  return range.field() + ":" + (range.include_from() ? "[" : "{") + (range.has_from() ? text_of(range.from()) : "*") +
         " TO " + (range.has_to() ? text_of(range.to()) : "*") + (range.include_to() ? "]" : "}");
}

template <typename Query>
std::string fields_text(const Query& query) {
  std::string text;
  for (int i = 0; i < query.fields_size() && i <= kMaxValues; ++i)
    text += (i == 0 ? "" : "|") + (i == kMaxValues ? "..." : query.fields(i).field());
  return text;
}

std::string terms_text(const v1::TermsQuery& terms) {
  if (terms.has_bitmap()) return terms.field() + ":(bitmap)";
  std::string text = terms.field() + ":(";
  for (int i = 0; i < terms.values_size() && i <= kMaxValues; ++i)
    text += (i == 0 ? "" : " ") + (i == kMaxValues ? "..." : text_of(terms.values(i)));
  return text + ")";
}

}  // namespace

std::string describe(const v1::Query& query) {
  const DepthGuard guard("the query");
  switch (query.kind_case()) {
    case v1::Query::kMatchAll: return "*:*";
    case v1::Query::kTerm: return query.term().field() + ":" + text_of(query.term().value());
    case v1::Query::kTerms: return terms_text(query.terms());
    case v1::Query::kMatch: return query.match().field() + ":" + text_of(query.match().query());
    case v1::Query::kMatchPhrase:
      return query.match_phrase().field() + ":\"" + text_of(query.match_phrase().query()) + "\"";
    case v1::Query::kPrefix: return query.prefix().field() + ":" + query.prefix().value() + "*";
    case v1::Query::kWildcard: return query.wildcard().field() + ":" + query.wildcard().value();
    case v1::Query::kRegexp: return query.regexp().field() + ":/" + query.regexp().value() + "/";
    case v1::Query::kFuzzy: return query.fuzzy().field() + ":" + text_of(query.fuzzy().value()) + "~";
    case v1::Query::kExists: return query.exists().field() + ":*";
    case v1::Query::kRange: return range_text(query.range());
    case v1::Query::kConstantScore: return describe(query.constant_score().filter());
    case v1::Query::kQueryString:
    case v1::Query::kBool: return "bool";
    case v1::Query::kMultiMatch:
      return fields_text(query.multi_match()) + ":" + text_of(query.multi_match().match().query());
    case v1::Query::kEachField: return fields_text(query.each_field()) + describe(query.each_field().query());
    case v1::Query::kNested: return "nested(" + query.nested().path() + ")";
    case v1::Query::kGeo: return query.geo().field() + ":(region)";
    case v1::Query::kGeoShape: return query.geo_shape().field() + ":(shape)";
    case v1::Query::kKnn: return query.knn().field() + ":(vector)";
    case v1::Query::kExpr: return "expr";
    case v1::Query::kScript: return "script";
    default: return "query";
  }
}

}  // namespace diagon
