#include "search/security/field_rules.h"

#include <gtest/gtest.h>

#include "base/allocation_guard.h"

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

TEST(FieldRulesTest, AMaskedFieldHidesATargetThatTheCoordinatorDoesNotKnow) {
  v1::FieldRestriction known;
  v1::IndexMapping mapping;
  for (const char* name : {"masked", "all"}) {
    known.add_mapped(name);
    mapping.add_properties()->set_name(name);
  }
  known.add_masked("masked");
  mapping.mutable_properties(0)->add_copy_to("all");

  EXPECT_EQ(FieldRules(known).restrict_mapping(mapping).properties_size(), 1);
}

TEST(FieldRulesTest, ALongKeyIsNotCopiedForEachLevelBelowIt) {
  constexpr size_t kKeyBytes = 100'000, kLevels = 100;
  std::string source = "{\"" + std::string(kKeyBytes, 'k') + "\":";
  for (size_t level = 0; level < kLevels; ++level) source += R"({"a":1,"b":)";
  source += "1" + std::string(kLevels + 1, '}');
  const FieldRules rules({});

  const uint64_t before = thread_allocated_bytes();
  EXPECT_TRUE(rules.restrict_source(source) == source);
  EXPECT_LT(thread_allocated_bytes() - before, kKeyBytes * kLevels);
}

}  // namespace
}  // namespace diagon
