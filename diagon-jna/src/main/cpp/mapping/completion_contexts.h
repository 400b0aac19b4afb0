#pragma once

#include <simdjson.h>

#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"

namespace diagon {

// The first byte of the contexts that a definition has, see Completion.
char context_byte(size_t definition) noexcept;
// Throws kIllegalArgument if the context, with its first byte, contains the end of a context.
void check_context(std::string_view context);
// The number of the definition with this name. Throws kIllegalArgument if there is none.
size_t find_context(const FieldDef& field, std::string_view name);

// Parses the contexts that a document gives to an input, such as {"color": ["red", "blue"], "place": {"lat": …}}.
std::vector<std::string> parse_contexts(const FieldDef& field, const simdjson::dom::element& contexts);

// The context that a column value of another field stands for. Throws kIllegalArgument if the field has no contexts.
std::string context_of(const v1::CompletionContext& definition, const FieldDef& source, int64_t value);

}  // namespace diagon
