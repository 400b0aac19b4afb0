#pragma once

#include <cstdint>
#include <string_view>

#include "analysis/token_stream.h"

namespace diagon {

// Longer words are split. The unit is UTF-16 code units.
inline constexpr uint32_t kMaxTokenLength = 255;

// The tokenizers of a NativeChain. They add tokens that point into `text`, which `out` keeps.

// Words by UAX #29, https://www.unicode.org/reports/tr29/#Word_Boundary_Rules, and emoji by UTS #51.
bool standard_tokens(std::string_view text, TokenStream& out);
bool whitespace_tokens(std::string_view text, TokenStream& out);
bool letter_tokens(std::string_view text, TokenStream& out);
bool keyword_token(std::string_view text, TokenStream& out);

}  // namespace diagon
