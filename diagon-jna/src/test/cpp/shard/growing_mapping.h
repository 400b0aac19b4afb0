#pragma once

#include <stdexcept>

#include "shard/shard.h"

namespace diagon {

// Adds fields like the master does for a mapping update. Existing fields do not change.
inline void add_missing(google::protobuf::RepeatedPtrField<v1::FieldMapping>& fields,
                        const google::protobuf::RepeatedPtrField<v1::FieldMapping>& wanted) {
  for (const v1::FieldMapping& field : wanted) {
    v1::FieldMapping* known = nullptr;
    for (v1::FieldMapping& candidate : fields) {
      if (candidate.name() == field.name()) known = &candidate;
    }
    if (known == nullptr)
      *fields.Add() = field;
    else if (known->type() == v1::NESTED || (known->type() == v1::OBJECT && field.type() == v1::OBJECT))
      add_missing(*known->mutable_properties(), field.properties());
  }
}

// Writes one document, and extends the mapping when the engine asks for it. That happens at most twice: for the fields
// of the document, and for the targets of copy_to.
inline v1::WriteResult write_growing(Shard& shard, v1::IndexMapping& mapping, const v1::WriteBatch& batch) {
  for (int round = 0; round < 3; ++round) {
    v1::WriteBatchResult result = shard.write(batch);
    if (!result.has_mapping_update()) return result.results(0);
    add_missing(*mapping.mutable_properties(), result.mapping_update().properties());
    mapping.set_version(mapping.version() + 1);
    shard.apply_mapping(mapping);
  }
  throw std::logic_error("the engine asks again for fields that the mapping has");
}

}  // namespace diagon
