#pragma once

#include "analysis/token_stream.h"

namespace diagon {

// Replaces English words by their stems: M. F. Porter, "An algorithm for suffix stripping" (1980). Like Porter's own
// program and Lucene, step 2 changes "bli" to "ble" and "logi" to "log". Snowball's "porter" has neither rule, and
// keeps some double consonants, so it can not stand in.
bool stem_by_porter(TokenStream& tokens);

}  // namespace diagon
