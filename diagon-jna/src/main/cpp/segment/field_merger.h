#pragma once

#include "segment/doc_map.h"

namespace diagon {

// Writes the dictionaries, postings, columns and vectors of all fields of the inputs.
void merge_fields(const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out);

}  // namespace diagon
