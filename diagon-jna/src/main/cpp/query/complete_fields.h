#pragma once

#include <string>

#include "query/context.h"

namespace diagon {

// Fails with kUnsupportedOperation if the column of a keyword lacks a value that a source has: one above ignore_above,
// or one from before a multi-field was mapped.
void require_all_values(const QueryContext& context, const std::string& field);

}  // namespace diagon
