#include <algorithm>

#include "query/clauses/text.h"
#include "values/number.h"

namespace diagon {
namespace {

using BoostedField = SelectedFields::Field;

// A term of one position of the query, in one of the fields.
struct BlendedTerm {
  const BoostedField* in;
  const std::string* text;
  uint64_t doc_freq;
  uint64_t blended = 0;
};

// Blends the document frequencies, so that a field in which a term is rare does not dominate the score. The highest
// frequency is kept; each lower one becomes one more than the one before. None exceeds the documents of its field, or
// the tokens of the smallest field. Returns the sum of the total term frequencies, if a similarity needs it; else 0.
uint64_t blend(const Compiler& compiler, std::vector<BlendedTerm>& terms) {
  std::vector<BlendedTerm*> found;
  uint64_t fewest_tokens = UINT64_MAX;
  for (BlendedTerm& term : terms) {
    if (term.doc_freq == 0) continue;
    found.push_back(&term);
    fewest_tokens = std::min(fewest_tokens, compiler.statistics(*term.in->field).token_count);
  }
  std::ranges::sort(found, std::greater(), &BlendedTerm::doc_freq);
  for (uint64_t i = 0, next = 0; i < found.size(); ++i) {
    next = i == 0 ? found[0]->doc_freq : next + (found[i - 1]->doc_freq > found[i]->doc_freq);
    found[i]->blended = std::min({next, fewest_tokens, compiler.statistics(*found[i]->in->field).doc_count});
  }
  if (std::ranges::none_of(found, [&](const BlendedTerm* term) { return scores_by_model(compiler, *term->in->field); }))
    return 0;
  uint64_t total = 0;
  for (const BlendedTerm* term : found) total += compiler.statistics(*term->in->field, *term->text).total_term_freq;
  return std::min(total, fewest_tokens);
}

// Documents that have one of the terms in one of the fields. With a cutoff_frequency, documents must have it in a field
// in which it is rare, or in all fields if it is rare in none.
WeightPtr cross_fields_position(Compiler& compiler, const std::vector<BoostedField>& fields,
                                const std::vector<std::string>& terms, const v1::MultiMatchQuery& query, float boost) {
  std::vector<BlendedTerm> all;
  for (const std::string& term : terms) {
    for (const auto& field : fields)
      all.push_back({&field, &term, field.field->scores_terms ? compiler.doc_freq(*field.field, term) : 0});
  }
  const uint64_t total_term_freq = blend(compiler, all);
  std::vector<WeightPtr> clauses;
  std::vector<uint64_t> doc_freqs;
  for (const BlendedTerm& term : all) {
    clauses.push_back(field_term_weight(compiler, *term.in->field, *term.text, boost * term.in->boost, term.blended,
                                        total_term_freq));
    doc_freqs.push_back(term.doc_freq);
  }
  if (!query.match().has_cutoff_frequency() || !fields[0].field->is_text())
    return dis_max_weight(compiler, std::move(clauses), query.tie_breaker());
  v1::MatchQuery any;
  any.set_cutoff_frequency(query.match().cutoff_frequency());
  return join_by_frequency(compiler, std::move(clauses), doc_freqs, any);
}

TextClauses cross_fields_clauses(Compiler& compiler, const std::vector<BoostedField>& group,
                                 const v1::MultiMatchQuery& query, float boost) {
  AnalyzedText text =
      analyze_query(compiler, *group[0].field, query.match().analyzer(), text_of(query.match().query()));
  auto position = [&](const std::vector<std::string>& terms, bool) {
    return cross_fields_position(compiler, group, terms, query, boost);
  };
  auto phrase = [&](const AnalyzedText& words, bool) {
    std::vector<WeightPtr> any;
    for (const auto& each : group)
      any.push_back(analyzed_phrase_weight(compiler, *each.field, words, {}, boost * each.boost));
    return dis_max_weight(compiler, std::move(any), query.tie_breaker());
  };
  if (text.graph) return graph_clauses(compiler, *group[0].field, *text.graph, query.match(), {position, phrase});
  if (text.terms.empty() && query.match().zero_terms_all()) return match_all_weight(compiler.snapshot(), boost);
  std::vector<WeightPtr> positions;
  for (const auto& terms : text.terms) positions.push_back(position(terms, false));
  return position_clauses(std::move(positions), query.match().operator_());
}

// cross_fields searches fields with the same analyzer as if they were one. Every other field is a group of its own. The
// groups are in the order of the fields, so that each node adds and explains the scores alike.
std::vector<std::vector<BoostedField>> groups_of(const std::vector<BoostedField>& fields,
                                                 const v1::MultiMatchQuery& query) {
  std::vector<std::vector<BoostedField>> groups;
  std::map<const Analyzer*, size_t> places;
  for (const auto& each : fields) {
    size_t place = groups.size();
    const FieldDef* field = each.field;
    if (query.type() == v1::MultiMatchQuery::CROSS_FIELDS && field != nullptr && field->has_terms() &&
        (field->is_text() || field->is_keyword()) && field->path.empty()) {
      const Analyzer* analyzer = field->is_text() ? field->search_analyzer : field->normalizer;
      place = places.try_emplace(query.match().analyzer().empty() ? analyzer : nullptr, place).first->second;
    }
    groups.resize(std::max(groups.size(), place + 1));
    groups[place].push_back(each);
  }
  return groups;
}

TextClauses field_clauses(Compiler& compiler, const BoostedField& on, const v1::MultiMatchQuery& query, float boost) {
  const v1::MatchQuery& match = query.match();
  if (is_computed(on.name)) return computed_values_weight(compiler, on.name, {{&match.query()}}, boost);
  if (on.field == nullptr)
    return derived_field_weight(compiler, query, &v1::Query::mutable_multi_match, on.name, boost);
  if (query.type() == v1::MultiMatchQuery::BOOL_PREFIX) {
    v1::MatchQuery with_prefix = match;
    with_prefix.set_last_token_is_prefix(true);
    return match_clauses(compiler, *on.field, with_prefix, boost);
  }
  if (query.type() != v1::MultiMatchQuery::PHRASE && query.type() != v1::MultiMatchQuery::PHRASE_PREFIX)
    return match_clauses(compiler, *on.field, match, boost);
  v1::MatchPhraseQuery phrase;
  *phrase.mutable_query() = match.query();
  phrase.set_slop(query.slop());
  phrase.set_analyzer(match.analyzer());
  phrase.set_zero_terms_all(match.zero_terms_all());
  phrase.set_last_token_is_prefix(query.type() == v1::MultiMatchQuery::PHRASE_PREFIX);
  phrase.set_max_expansions(match.max_expansions());
  phrase.set_ignores_gaps(query.ignores_gaps());
  return match_phrase_field(compiler, *on.field, phrase, boost);
}

}  // namespace

TextClauses multi_match_clauses(Compiler& compiler, const v1::MultiMatchQuery& query, float boost) {
  const v1::MatchQuery& match = query.match();
  const SelectedFields selected = select_fields(compiler, query.fields(), query.selection(), match.lenient());
  if (!match.analyzer().empty()) compiler.context().schema().analyzers().analyzer(match.analyzer());  // never lenient
  if (selected.fields.empty()) return match_none_weight();
  std::vector<TextClauses> alternatives;
  // An exception for each numeric field would take longer than the search.
  const bool skips_numbers =
      selected.is_lenient && match.query().has_string_value() && !parse_number(match.query().string_value());
  for (const auto& group : groups_of(selected.fields, query)) {
    alternatives.push_back(leniently(selected.is_lenient, [&]() -> TextClauses {
      if (skips_numbers && group[0].field != nullptr && group[0].field->is_numeric()) return match_none_weight();
      return group.size() > 1 ? cross_fields_clauses(compiler, group, query, boost)
                              : field_clauses(compiler, group[0], query, boost * group[0].boost);
    }));
    alternatives.back().is_boosted = group.size() == 1 && group[0].boost != 1;
  }
  const bool sums =
      query.type() == v1::MultiMatchQuery::MOST_FIELDS || query.type() == v1::MultiMatchQuery::BOOL_PREFIX;
  const float tie_breaker = query.has_tie_breaker() ? query.tie_breaker() : sums ? 1.0f : 0.0f;
  return best_of(compiler, std::move(alternatives), tie_breaker, match.minimum_should_match());
}

}  // namespace diagon
