#include <algorithm>
#include <map>

#include "base/feature_level.h"
#include "base/utf8.h"
#include "query/automata/fuzzy_pattern.h"
#include "query/clauses/clauses.h"
#include "values/number.h"

namespace diagon {

uint32_t edits_of(const v1::Fuzziness& fuzziness, const std::string& term) {
  if (!fuzziness.auto_()) return fuzziness.edits();
  uint32_t low = fuzziness.low() == 0 && fuzziness.high() == 0 ? 3 : fuzziness.low();
  uint32_t high = fuzziness.low() == 0 && fuzziness.high() == 0 ? 6 : fuzziness.high();
  size_t length = count_code_points(term);
  return length < low ? 0 : length < high ? 1 : 2;
}

WeightPtr fuzzy_weight(Compiler& compiler, const FieldDef& field, const std::string& term, const FuzzyOptions& options,
                       float boost) {
  const auto pattern =
      std::make_shared<FuzzyPattern>(term, options.edits, options.transpositions, options.prefix_length);
  if (!field.has_terms()) return multi_term_weight(compiler, field, pattern, boost);
  // Blended frequencies keep a rare misspelling from scoring more than the word itself.
  v1::Rewrite blended;
  blended.set_method(v1::Rewrite::TOP_TERMS_BLENDED_FREQS);
  blended.set_size(options.max_expansions == 0 ? 50 : options.max_expansions);
  const v1::Rewrite& rewrite = options.rewrite != nullptr ? *options.rewrite : blended;
  if (options.edits == 0) return rewritten_weight(compiler, field, {{term, 1.0f}}, rewrite, boost);
  // The matching terms of the shard with their similarity to the given one.
  std::map<std::string, float, std::less<>> found;
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i) {
    const InvertedField* inverted = compiler.snapshot().segment(i).inverted(field.name);
    if (inverted == nullptr) continue;
    for (MatchingTerms terms(*pattern, *inverted, *compiler.context().deadline); terms.next();)
      found.emplace(terms.term(), std::max(pattern->similarity(), 0.0f));
  }
  return rewritten_weight(compiler, field, {found.begin(), found.end()}, rewrite, boost);
}

WeightPtr compile_fuzzy(Compiler& compiler, const v1::FuzzyQuery& query, float boost) {
  reject_if_computed(query.field(), "fuzzy");
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  if (!field->is_text() && (!field->is_keyword() || field->is_collated())) {
    throw Error(ErrorCode::kIllegalArgument, "Can only use fuzzy queries on keyword and text fields - not on [" +
                                                 field->name + "] which is of type [" + field->type_name() + "]");
  }
  if (!field->has_terms() && !(field->has_column() && FeatureLevelScope::allows_version_1_1()))
    fail_not_indexed(*field);
  std::string term = term_of(*field, query.value());
  FuzzyOptions options;
  // A term of a flat_object begins with its path. The path must match exactly and does not count for AUTO.
  options.edits = edits_of(query.fuzziness(), term.substr(field->path.size()));
  if (options.edits > 2) reject_argument("Valid edit distances are [0, 1, 2]");
  options.prefix_length = query.prefix_length() + static_cast<uint32_t>(count_code_points(field->path));
  options.max_expansions = query.max_expansions();
  options.transpositions = !query.has_transpositions() || query.transpositions();
  if (query.has_rewrite()) options.rewrite = &query.rewrite();
  return fuzzy_weight(compiler, *field, term, options, boost);
}

}  // namespace diagon
