#pragma once

#include <memory>
#include <string>

#include "mapping/schema.h"

namespace diagon {

// A schema, and its form in the translog: a zstd frame of a ShardConfig. See WriteResult.definition.
struct LoggedDefinition {
  static LoggedDefinition of(std::shared_ptr<const Schema> schema);
  // The result is empty if the mapping is newer than the current one, as after a restore of the masters. The documents
  // then have to add their fields again. Throws kCorruptIndex if the bytes are malformed.
  static LoggedDefinition parse(const std::string& bytes, const Schema& current, const std::string& index_name);

  std::shared_ptr<const Schema> schema;
  std::string bytes;
};

}  // namespace diagon
