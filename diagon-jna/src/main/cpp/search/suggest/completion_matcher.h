#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "diagon/v1/search.pb.h"
#include "query/context.h"

namespace diagon {

struct KeyMatch {
  bool matches;
  uint32_t boost = 0;  // the number of characters that a fuzzy match shares with the text
  std::string next{};  // the keys from this one up to `next` have the same result; empty: unknown
};
// Tells whether the key of an input begins with what a suggester asks for.
using CompletionMatcher = std::function<KeyMatch(std::string_view key)>;

inline constexpr const char* kNoKey = "\xFF";  // greater than every key

// Fails with kIllegalArgument if the regular expression is invalid.
CompletionMatcher completion_matcher(const QueryContext& context, const FieldDef& field,
                                     const v1::CompletionSuggester& suggester);

}  // namespace diagon
