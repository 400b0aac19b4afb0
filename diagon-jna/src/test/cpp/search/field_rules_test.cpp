#include "search/security/field_rules.h"

#include <gtest/gtest.h>

namespace diagon {
namespace {

TEST(FieldRulesTest, AFieldThatTheCoordinatorDoesNotKnowHidesItsTargets) {
  v1::FieldRestriction known;
  v1::IndexMapping mapping;
  for (const char* name : {"all", "shown"}) {
    known.add_mapped(name);
    mapping.add_properties()->set_name(name);
  }
  const FieldRules rules(known);
  EXPECT_EQ(rules.restrict_mapping(mapping).properties_size(), 2);

  v1::FieldMapping& added = *mapping.add_properties();
  added.set_name("secret");
  added.add_copy_to("all");
  const v1::IndexMapping visible = rules.restrict_mapping(mapping);
  ASSERT_EQ(visible.properties_size(), 1);
  EXPECT_EQ(visible.properties(0).name(), "shown");
}

}  // namespace
}  // namespace diagon
