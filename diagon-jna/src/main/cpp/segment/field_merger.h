#pragma once

#include "segment/doc_map.h"

namespace diagon {

// Writes the dictionaries, postings, columns and vectors of all fields of the inputs. The schema may be null.
// has_offsets: the StoredOffsets are written already.
void merge_fields(const FieldInputs& inputs, const DocMap& doc_map, const Schema* schema, bool has_offsets,
                  SectionWriter& out);

}  // namespace diagon
