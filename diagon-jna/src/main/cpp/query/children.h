#pragma once

#include "diagon/v1/query.pb.h"

namespace diagon {

// What an inner query does for the query around it.
enum class ChildRole {
  kClause,     // finds the documents that match
  kExclusion,  // must_not
  kScoring,    // only changes scores: the negative query of boosting, the filters of score functions
  kNested,     // matches nested documents
  kJoined,     // matches parents or children
  kKnnFilter   // restricts the candidates of a vector search
};

// Calls f(child, role) for each query that is directly inside of this one, in the order of the message.
template <typename F>
void for_each_child(const v1::Query& query, F&& f) {
  auto all = [&](const auto& children, ChildRole role) {
    for (const v1::Query& child : children) f(child, role);
  };
  auto inner = [&](const auto& outer, ChildRole role) {
    if (outer.has_query()) f(outer.query(), role);
  };
  auto filter = [&](const auto& outer, ChildRole role) {
    if (outer.has_filter()) f(outer.filter(), role);
  };
  switch (query.kind_case()) {
    case v1::Query::kBool:
      all(query.bool_().must(), ChildRole::kClause);
      all(query.bool_().should(), ChildRole::kClause);
      all(query.bool_().filter(), ChildRole::kClause);
      return all(query.bool_().must_not(), ChildRole::kExclusion);
    case v1::Query::kQueryString:
      for (const auto& clause : query.query_string().clauses()) {
        inner(clause, clause.modifier() == v1::QueryStringQuery::Clause::PROHIBITED ? ChildRole::kExclusion
                                                                                    : ChildRole::kClause);
      }
      return;
    case v1::Query::kConstantScore: return filter(query.constant_score(), ChildRole::kClause);
    case v1::Query::kDisMax: return all(query.dis_max().queries(), ChildRole::kClause);
    case v1::Query::kSpan: return all(query.span().clauses(), ChildRole::kClause);
    case v1::Query::kBoosting:
      if (query.boosting().has_positive()) f(query.boosting().positive(), ChildRole::kClause);
      if (query.boosting().has_negative()) f(query.boosting().negative(), ChildRole::kScoring);
      return;
    case v1::Query::kFunctionScore:
      inner(query.function_score(), ChildRole::kClause);
      for (const auto& function : query.function_score().functions()) filter(function, ChildRole::kScoring);
      return;
    case v1::Query::kNested: return inner(query.nested(), ChildRole::kNested);
    case v1::Query::kHasChild: return inner(query.has_child(), ChildRole::kJoined);
    case v1::Query::kHasParent: return inner(query.has_parent(), ChildRole::kJoined);
    case v1::Query::kKnn: return filter(query.knn(), ChildRole::kKnnFilter);
    default: return;
  }
}

// The same for an f that changes the children. Only children that are set are visited, so none is a default instance.
template <typename F>
void for_each_mutable_child(v1::Query& query, F&& f) {
  for_each_child(query, [&](const v1::Query& child, ChildRole role) { f(const_cast<v1::Query&>(child), role); });
}

}  // namespace diagon
