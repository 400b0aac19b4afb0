#pragma once

#include "query/automata/term_pattern.h"

namespace diagon {

// As in OpenSearch, these patterns ignore the case of ASCII letters only.

// "*" matches any sequence, "?" any one character, "\" escapes.
PatternPtr wildcard_pattern(std::string_view pattern, bool case_insensitive);
PatternPtr prefix_pattern(std::string_view prefix, bool case_insensitive = false);
PatternPtr case_insensitive_pattern(std::string_view term);

}  // namespace diagon
