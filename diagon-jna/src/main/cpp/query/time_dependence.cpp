#include "query/time_dependence.h"

#include <algorithm>

#include "base/depth_guard.h"
#include "query/children.h"
#include "query/clauses/clauses.h"

namespace diagon {
namespace {

bool mentions_now(const google::protobuf::MessageLite& message) {
  return message.SerializeAsString().find("now") != std::string::npos;
}

// The time is the default of seeds and origins.
bool may_score_by_time(const v1::ScoreFunction& function) {
  return function.has_script() || (function.has_random_score() && !function.random_score().has_seed()) ||
         (function.has_decay() && (!function.decay().has_origin() || mentions_now(function.decay().origin())));
}

}  // namespace

bool may_depend_on_time(const v1::Query& query, const Schema& schema) {
  const DepthGuard guard("the query");
  // Scripts, also those of intervals, may read the clock, and stored queries may have `now`.
  bool depends = query.has_script() || query.terms_set().has_minimum_should_match_script() || query.has_intervals() ||
                 query.has_percolate() || std::ranges::any_of(query.function_score().functions(), may_score_by_time);
  bool is_leaf = true;
  for_each_child(query, [&](const v1::Query& child, ChildRole) {
    is_leaf = false;
    depends = depends || may_depend_on_time(child, schema);
  });
  if (depends || !is_leaf) return depends;
  const std::string* name = field_of(query);
  const FieldDef* field = name == nullptr ? nullptr : schema.find(*name);
  return (field == nullptr || field->is_date() || field->is_range()) && mentions_now(query);
}

}  // namespace diagon
