#include "mapping/schema.h"

#include <google/protobuf/map.h>
#include <gtest/gtest.h>

#include <functional>

#include "base/error.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

v1::FieldMapping* field(v1::ShardConfig& config, v1::FieldType type) {
  auto* field = config.mutable_mapping()->add_properties();
  field->set_name("f");
  field->set_type(type);
  return field;
}

struct Case {
  std::function<void(v1::ShardConfig&)> make;
  std::string message;
  bool opens = false;  // the shard opens anyway, because the definition may be older than the rule
};

std::string failure_and_cause(const std::function<void()>& call) {
  try {
    call();
  } catch (const Error& error) {
    return error.cause() == nullptr ? error.what() : error.what() + std::string(": ") + error.cause()->what();
  }
  return "";
}

TEST(DefinitionTest, InvalidDefinitionsAreRejected) {
  const std::vector<Case> cases = {
      {[](auto& c) { field(c, v1::TEXT)->set_analyzer("x"); }, "analyzer [x] has not been configured in mappings"},
      {[](auto& c) { field(c, v1::TEXT)->set_search_analyzer("x"); },
       "analyzer [x] has not been configured in mappings"},
      {[](auto& c) { (*field(c, v1::TEXT)->mutable_other_parameters())["search_quote_analyzer"] = "\"x\""; },
       "analyzer [x] has not been configured in mappings"},
      {[](auto& c) {
         auto* sub = field(c, v1::KEYWORD)->add_fields();
         sub->set_name("g");
         sub->set_type(v1::TEXT);
         sub->set_analyzer("x");
       },
       "analyzer [x] has not been configured in mappings"},
      {[](auto& c) { field(c, v1::KEYWORD)->set_normalizer("x"); }, "normalizer [x] not found"},
      {[](auto& c) {
         auto* given = c.mutable_mapping()->add_dynamic_templates();
         given->set_name("t");
         given->mutable_mapping()->set_analyzer("x");
       },
       "dynamic template [t] has invalid content: analyzer [x] has not been configured in mappings", true},
  };
  for (const Case& one : cases) {
    v1::ShardConfig config;
    one.make(config);
    TemporaryDirectory directory;
    EXPECT_EQ(failure_and_cause([&] { Shard(directory.path(), config); }), one.opens ? "" : one.message);
    EXPECT_EQ(failure_and_cause([&] { check_definition(config); }), one.message);
  }
}

TEST(DefinitionTest, ATextThatExceedsTheLimitsFailsItsDocumentUnlessAcknowledged) {
  v1::ShardConfig config;
  config.mutable_mapping()->set_version(1);
  field(config, v1::TEXT)->set_analyzer("keyword");
  TemporaryDirectory directory;
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  for (const std::string& text : {std::string("short"), std::string(40'000, 'x')}) {
    auto* operation = batch.add_operations();
    operation->set_type(v1::WriteOperation::INDEX);
    operation->set_id(std::to_string(text.size()));
    operation->set_source("{\"f\":\"" + text + "\"}");
    operation->set_seq_no(batch.operations_size());
    operation->set_version(1);
    operation->set_primary_term(1);
  }
  batch.set_origin(v1::PRIMARY);
  auto results = shard.write(batch);
  EXPECT_EQ(results.results(0).outcome(), v1::WriteResult::CREATED);
  EXPECT_EQ(results.results(1).outcome(), v1::WriteResult::FAILED);
  EXPECT_EQ(results.results(1).failure().code(), static_cast<int32_t>(ErrorCode::kIllegalArgument));
  EXPECT_TRUE(results.results(1).failure().reason().starts_with(
      "failed to analyze field [f]: Document contains at least one immense"))
      << results.results(1).failure().reason();

  batch.set_origin(v1::HISTORY);
  results = shard.write(batch);
  EXPECT_EQ(results.results(1).outcome(), v1::WriteResult::CREATED);
  shard.refresh();
  EXPECT_EQ(shard.stats().docs(), 2u);
}

// A placeholder was once replaced again and again in its own replacement.
TEST(DefinitionTest, AFieldMayBeNamedLikeAPlaceholderOfATemplate) {
  v1::ShardConfig config;
  config.mutable_mapping()->set_version(1);
  auto* given = config.mutable_mapping()->add_dynamic_templates();
  given->set_name("t");
  given->add_match("*name*");
  given->mutable_mapping()->set_type(v1::TEXT);
  given->mutable_mapping()->add_copy_to("my_{name}");
  check_definition(config);
  TemporaryDirectory directory;
  Shard shard(directory.path(), config);
  v1::WriteBatch batch;
  auto* operation = batch.add_operations();
  operation->set_type(v1::WriteOperation::INDEX);
  operation->set_id("1");
  operation->set_source("{\"{name}\":\"text\"}");
  batch.set_origin(v1::PRIMARY);
  EXPECT_EQ(shard.write(batch).mapping_update().properties(0).copy_to(0), "my_{name}");
}

}  // namespace
}  // namespace diagon
