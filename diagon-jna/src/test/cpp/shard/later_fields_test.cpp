#include <gtest/gtest.h>

#include <random>

#include "shard/growing_mapping.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

struct GrownMapping {
  v1::IndexMapping mapping;
  v1::WriteBatchResult written;
};

// Passes the operations to a new shard, at most `step` at a time.
GrownMapping write_in_steps(const v1::WriteBatch& all, int step) {
  TemporaryDirectory directory;
  Shard shard(directory.path(), {});
  GrownMapping grown;
  for (int done = 0; done < all.operations_size(); done = grown.written.results_size()) {
    v1::WriteBatch batch = all;
    batch.mutable_operations()->DeleteSubrange(0, done);
    while (batch.operations_size() > step) batch.mutable_operations()->RemoveLast();
    const v1::WriteBatchResult part = shard.write(batch);
    grown.written.mutable_results()->MergeFrom(part.results());
    if (!part.has_mapping_update()) continue;
    add_missing(*grown.mapping.mutable_properties(), part.mapping_update().properties());
    grown.mapping.set_version(grown.mapping.version() + 1);
    shard.apply_mapping(grown.mapping);
  }
  return grown;
}

TEST(LaterFieldsTest, FewerChangesGiveTheSameMappingAndResults) {
  const std::vector<std::string> names = {"a", "b", "c", "d", "e", "a.b", "b.c", "o.p", "o.q"};
  const std::vector<std::string> values = {"1", "1.5", "\"x\"", "null", "[]", "{}", "{\"b\":1}", "[1,\"x\"]"};
  std::mt19937 random(test_seed());
  const auto member = [&] {
    const std::string name = names[random() % names.size()];
    return '"' + name + "\":" + values[random() % values.size()];
  };
  int shortened = 0;
  for (int round = 0; round < test_volume(60, 2000); ++round) {
    v1::WriteBatch batch;
    batch.set_origin(v1::PRIMARY);
    batch.set_max_fields(12);
    for (int i = 0; i < 8; ++i) {
      v1::WriteOperation& operation = *batch.add_operations();
      operation.set_id(std::to_string(random() % 6));
      operation.set_type(random() % 3 == 0 ? v1::WriteOperation::CREATE : v1::WriteOperation::INDEX);
      if (random() % 10 == 0) operation.set_if_seq_no(99);
      const std::string first = member();
      operation.set_source('{' + first + ',' + member() + '}');
    }
    GrownMapping together = write_in_steps(batch, batch.operations_size()), apart = write_in_steps(batch, 1);
    shortened += together.mapping.version() < apart.mapping.version();
    together.mapping.set_version(apart.mapping.version());
    ASSERT_EQ(together.mapping.SerializeAsString(), apart.mapping.SerializeAsString()) << round;
    ASSERT_EQ(together.written.SerializeAsString(), apart.written.SerializeAsString()) << round;
  }
  EXPECT_GT(shortened, 10);
}

}  // namespace
}  // namespace diagon
