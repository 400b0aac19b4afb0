#pragma once

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

#include "shard/shard.h"

namespace diagon {

using Documents = std::map<std::string, std::string>;  // sources by id

inline v1::ShardConfig random_writes_config() {
  v1::ShardConfig config;
  config.mutable_mapping()->set_version(1);
  for (auto [name, type] : {std::pair{"n", v1::LONG}, std::pair{"t", v1::TEXT}, std::pair{"k", v1::KEYWORD}}) {
    auto* field = config.mutable_mapping()->add_properties();
    field->set_name(name);
    field->set_type(type);
    field->set_index(true);
    field->set_doc_values(true);
  }
  return config;
}

// Indexes and deletes random documents, in the shard and in the model.
inline void write_randomly(Shard& shard, Documents& model, std::mt19937& random, int count) {
  v1::WriteBatch batch;
  batch.set_primary_term(1);
  for (int i = 0; i < count; ++i) {
    auto* operation = batch.add_operations();
    operation->set_id(std::to_string(random() % 60));
    if (random() % 4 == 0) {
      operation->set_type(v1::WriteOperation::DELETE);
      model.erase(operation->id());
    } else {
      std::string n = std::to_string(random() % 100000);
      operation->set_source("{\"n\":" + n + ",\"t\":\"text of " + n + "\",\"k\":\"" + n + "\"}");
      model[operation->id()] = operation->source();
    }
  }
  auto results = shard.write(batch);
  ASSERT_EQ(results.results_size(), count);
  for (const auto& result : results.results()) ASSERT_FALSE(result.has_failure()) << result.failure().reason();
}

inline Documents live_documents(const ShardSnapshot& snapshot) {
  Documents found;
  for (const Segment& segment : snapshot.segments()) {
    for (uint32_t doc = 0; doc < segment.max_doc(); ++doc) {
      if (segment.live_docs() != nullptr && !segment.live_docs()->get(doc)) continue;
      StoredDocument document = segment.document(doc, true);
      EXPECT_TRUE(found.emplace(document.id, document.source).second) << "twice: " << document.id;
    }
  }
  return found;
}

}  // namespace diagon
