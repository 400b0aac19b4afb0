#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "base/bit_set.h"
#include "postings/postings.h"

namespace diagon {

using TermFilter = std::function<bool(std::string_view)>;

// Returns an inverted index with only the terms and the statistics of the visible documents. So scores, suggestions and
// the expansions of queries tell nothing about the others. The price is that each lookup of a term reads its postings
// once more. The lists themselves still have the hidden documents, like deleted ones.
// An empty filter accepts all terms. The field and the bit set must outlive the result.
std::unique_ptr<const InvertedField> restrict_field(const InvertedField& field, const BitSet& visible,
                                                    TermFilter accepts);

}  // namespace diagon
