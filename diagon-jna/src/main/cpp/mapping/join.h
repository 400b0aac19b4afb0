#pragma once

#include <simdjson.h>

#include <string_view>

#include "mapping/document_parser.h"

namespace diagon {

// Adds the value of the join field of a document: "question", or for a child {"name": "answer", "parent": "1"}. Fails
// with kIllegalArgument or kIllegalState.
void add_join_value(const JoinDef& join, const simdjson::dom::element& value, std::string_view id, bool has_routing,
                    FieldSink& sink);

}  // namespace diagon
