#include "query/children.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace diagon {
namespace {

using NamedRoles = std::vector<std::pair<std::string, ChildRole>>;

NamedRoles roles_in(const v1::Query& query) {
  NamedRoles found;
  for_each_child(query, [&](const v1::Query& child, ChildRole role) { found.emplace_back(child.name(), role); });
  return found;
}

TEST(ChildrenTest, OnlyDirectChildrenAreVisited) {
  v1::Query query;
  query.mutable_bool_()->add_must_not()->set_name("not");
  v1::Query& filter = *query.mutable_bool_()->add_filter();
  filter.set_name("filter");
  filter.mutable_nested()->mutable_query()->set_name("inner");
  EXPECT_EQ(roles_in(query), (NamedRoles{{"filter", ChildRole::kClause}, {"not", ChildRole::kExclusion}}));
  EXPECT_EQ(roles_in(filter), (NamedRoles{{"inner", ChildRole::kNested}}));
}

TEST(ChildrenTest, ChildrenThatAreNotSetAreNotVisited) {
  v1::Query query;
  query.mutable_function_score()->add_functions();
  query.mutable_function_score()->add_functions()->mutable_filter()->set_name("filter");
  EXPECT_EQ(roles_in(query), (NamedRoles{{"filter", ChildRole::kScoring}}));
  query.mutable_boosting();
  EXPECT_EQ(roles_in(query), NamedRoles());
}

}  // namespace
}  // namespace diagon
