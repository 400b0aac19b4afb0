#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "analysis/analyzer.h"
#include "diagon/v1/search.pb.h"
#include "query/context.h"

namespace diagon {

struct SimilarTerm {
  std::string text;
  float similarity;
  uint64_t doc_freq;
};

// The memory that an entry or an option takes in the response, besides its text.
inline constexpr uint64_t kResponseBytes = 128;

// Returns the `count` terms of the field that are most similar to the given one, best first. The choice of terms is
// that of Lucene's DirectSpellChecker. `min_doc_freq` replaces that of the options.
std::vector<SimilarTerm> similar_terms(const QueryContext& context, const FieldDef& field, const std::string& term,
                                       const v1::TermSuggester& options, size_t count, float min_doc_freq);

// Returns the analyzer for the text of a suggester. Fails with kIllegalArgument if there is none.
const Analyzer& suggest_analyzer(const Schema& schema, const FieldDef& field, const std::string& name);
// Fails with kIllegalArgument if the field is not mapped.
const FieldDef& suggest_field(const QueryContext& context, const std::string& name);

}  // namespace diagon
