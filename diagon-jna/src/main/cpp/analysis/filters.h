#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "analysis/token_stream.h"
#include "base/hash_map.h"

namespace diagon {

using StopWords = HashSet<std::string>;
const StopWords& english_stop_words();

// Maps each code point by itself. Returns nothing if ICU does not know one of them.
std::optional<std::string> lower_case_of(std::string_view text);

// The token filters of a NativeChain.

bool make_lower_case(TokenStream& tokens);
// The next token keeps the position of a removed one in its increment.
bool remove_stop_words(TokenStream& tokens, const StopWords& words);
// Removes a final 's.
bool remove_possessives(TokenStream& tokens);
// Replaces each token by its prefixes of min to max code points, all at its position.
bool make_edge_ngrams(TokenStream& tokens, uint32_t min, uint32_t max);

}  // namespace diagon
