#pragma once

#include <functional>
#include <memory>
#include <string>

#include "shard/prepared_batch.h"

namespace diagon {

// The write of a primary that has stopped at a document with new fields.
struct StoppedWrite {
  const v1::WriteBatch& batch;
  int position;  // of that document
  PreparedBatch* prepared;
  std::function<bool(const std::string& id)> exists;
};

// Adds the new fields of the next documents to `missing`, so that one change of the cluster state serves them all. The
// mapping and the results are those of a change for each document. `schema` has the fields of `missing`.
void add_later_fields(std::shared_ptr<const Schema> schema, const StoppedWrite& write, v1::IndexMapping& missing);

}  // namespace diagon
