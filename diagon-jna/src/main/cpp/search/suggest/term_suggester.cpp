#include "analysis/analyzer.h"
#include "base/utf8.h"
#include "mapping/schema.h"
#include "search/suggest/similar_terms.h"
#include "search/suggest/spelling.h"

namespace diagon {

bool suggest_terms(const QueryContext& context, const v1::TermSuggester& suggester, v1::Corrections& out) {
  const FieldDef& field = suggest_field(context, suggester.field());
  TokenStream tokens;
  suggest_analyzer(context.schema(), field, suggester.analyzer()).analyze(suggester.text(), tokens);
  Utf16Offsets lengths(suggester.text());
  bool in_time = true;
  for (size_t i = 0; i < tokens.size(); ++i) {
    v1::Corrections::Entry& entry = *out.add_entries();
    std::string term(tokens[i].text);
    entry.set_offset(lengths.at(tokens[i].start));
    entry.set_length(lengths.at(tokens[i].end) - entry.offset());
    context.memory->reserve(kResponseBytes + term.size(), "suggestions");
    std::vector<SimilarTerm> found;
    // The response has an entry for every term, so that those of other shards can be merged.
    in_time = in_time && !context.deadline->expired();
    if (in_time)
      found = similar_terms(context, field, term, suggester, suggester.shard_size(), suggester.min_doc_freq());
    for (SimilarTerm& similar : found) {
      context.memory->reserve(kResponseBytes + similar.text.size(), "suggestions");
      v1::Corrections::Option& option = *entry.add_options();
      option.set_text(std::move(similar.text));
      option.set_score(similar.similarity);
      option.set_frequency(similar.doc_freq);
    }
    entry.set_text(std::move(term));
  }
  return in_time;
}

}  // namespace diagon
