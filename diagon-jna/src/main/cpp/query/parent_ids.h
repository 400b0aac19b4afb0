#pragma once

#include <cstdint>

#include "columns/column.h"
#include "columns/global_ordinals.h"
#include "mapping/schema.h"
#include "segment/segment_reader.h"

namespace diagon {

// Tells the parent of each document of a segment, as the global ordinal of its id. Parents have their own id. So two
// documents of a relation that are in different segments have the same number.
class ParentIds {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;

  // field: see JoinDef::Relation::parent_id.
  ParentIds(const Snapshot& snapshot, const FieldDef& field, size_t segment)
      : column_(snapshot.segment(segment).column(field.name)),
        global_(snapshot.ordinals(field.name).of_segment(segment)) {}

  uint32_t of(uint32_t doc) const {
    if (column_ == nullptr || !column_->has_value(doc)) return kNone;
    const int64_t ordinal = column_->first_value(doc);
    return global_ == nullptr ? static_cast<uint32_t>(ordinal) : global_[ordinal];
  }

 private:
  const Column* column_;
  const uint32_t* global_;
};

}  // namespace diagon
