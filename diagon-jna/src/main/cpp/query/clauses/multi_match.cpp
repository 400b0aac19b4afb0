#include <algorithm>

#include "query/clauses/clauses.h"
#include "values/number.h"

namespace diagon {
namespace {

struct BoostedField {
  const FieldDef* field;
  float boost;
};

// The fields of the query. A wildcard selects text and keyword fields; with lenient also numbers and dates.
std::vector<BoostedField> resolve(const Compiler& compiler, const v1::MultiMatchQuery& query, bool& lenient) {
  std::vector<BoostedField> fields;
  auto add_all = [&](const std::string& pattern, float boost) {
    for (const FieldDef* field : compiler.context().schema().expand(pattern)) {
      if (!field->is_text() && !field->is_keyword() && !lenient) continue;
      if (field->indexed) fields.push_back({field, boost});
    }
  };
  if (query.fields_size() == 0) {
    lenient = true;
    add_all("*", 1);
  }
  for (const auto& given : query.fields()) {
    float boost = given.has_boost() ? given.boost() : 1.0f;
    if (given.field().find('*') != std::string::npos) {
      if (given.field() == "*") lenient = true;
      add_all(given.field(), boost);
    } else if (const FieldDef* field = compiler.field(given.field())) {
      fields.push_back({field, boost});
    }
  }
  if (fields.size() > kMaxClauses)
    throw Error(ErrorCode::kIllegalArgument,
                "field expansion matches too many fields, limit: " + std::to_string(kMaxClauses));
  return fields;
}

// A term of one position of the query, in one of the fields.
struct BlendedTerm {
  const BoostedField* in;
  const std::string* text;
  uint64_t doc_freq;
  uint64_t blended = 0;
};

// Blends the document frequencies, so that a field in which a term is rare does not dominate the score. The highest
// frequency is kept; each lower one becomes one more than the one before. None exceeds the documents of its field, or
// the tokens of the smallest field.
void blend(const Compiler& compiler, std::vector<BlendedTerm>& terms) {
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
}

// Documents that have one of the terms in one of the fields. With a cutoff_frequency, documents must have it in a field
// in which it is rare, or in all fields if it is rare in none.
WeightPtr cross_fields_position(Compiler& compiler, const std::vector<BoostedField>& fields,
                                const std::vector<std::string>& terms, const v1::MultiMatchQuery& query, float boost) {
  std::vector<BlendedTerm> all;
  for (const std::string& term : terms) {
    for (const auto& field : fields) all.push_back({&field, &term, compiler.doc_freq(*field.field, term)});
  }
  blend(compiler, all);
  std::vector<WeightPtr> clauses;
  std::vector<uint64_t> doc_freqs;
  for (const BlendedTerm& term : all) {
    clauses.push_back(term_weight(compiler, *term.in->field, *term.text, boost * term.in->boost, term.blended));
    doc_freqs.push_back(term.doc_freq);
  }
  if (!query.match().has_cutoff_frequency() || !fields[0].field->is_text())
    return dis_max_weight(compiler, std::move(clauses), query.tie_breaker());
  v1::MatchQuery any;
  any.set_cutoff_frequency(query.match().cutoff_frequency());
  return join_by_frequency(compiler, std::move(clauses), doc_freqs, any);
}

// cross_fields: fields with the same analyzer are searched as if they were one field. Their weights are added to
// the alternatives.
WeightPtr cross_fields(Compiler& compiler, const std::vector<BoostedField>& fields, const v1::MultiMatchQuery& query,
                       std::vector<WeightPtr> alternatives, float boost) {
  // The groups are in the order of the fields, so that each node adds and explains the scores alike.
  using Group = std::pair<const Analyzer*, std::vector<BoostedField>>;
  std::vector<Group> groups;
  bool same_analyzer = !query.match().analyzer().empty();
  for (const auto& field : fields) {
    if (field.field->is_text() || field.field->is_keyword()) {
      const Analyzer* analyzer = field.field->is_text() ? field.field->search_analyzer : field.field->normalizer;
      if (same_analyzer) analyzer = nullptr;
      auto group = std::ranges::find(groups, analyzer, &Group::first);
      if (group == groups.end()) group = groups.insert(group, {analyzer, {}});
      group->second.push_back(field);
    } else {
      alternatives.push_back(match_field(compiler, *field.field, query.match(), boost * field.boost));
    }
  }
  for (const auto& [analyzer, group] : groups) {
    if (group.size() == 1) {
      alternatives.push_back(match_field(compiler, *group[0].field, query.match(), boost * group[0].boost));
      continue;
    }
    AnalyzedText text =
        analyze_query(compiler, *group[0].field, query.match().analyzer(), text_of(query.match().query()));
    if (text.graph) {
      auto position = [&, &same = group](const std::vector<std::string>& terms, bool) {
        return cross_fields_position(compiler, same, terms, query, boost);
      };
      auto phrase = [&, &same = group](const AnalyzedText& words, bool) {
        std::vector<WeightPtr> any;
        for (const auto& each : same)
          any.push_back(analyzed_phrase_weight(compiler, *each.field, words, {}, boost * each.boost));
        return dis_max_weight(compiler, std::move(any), query.tie_breaker());
      };
      alternatives.push_back(graph_weight(compiler, *group[0].field, *text.graph, query.match(), {position, phrase}));
      continue;
    }
    std::vector<WeightPtr> positions;
    for (const auto& terms : text.terms)
      positions.push_back(cross_fields_position(compiler, group, terms, query, boost));
    if (!positions.empty())
      alternatives.push_back(join_positions(compiler, std::move(positions), query.match()));
    else if (query.match().zero_terms_all())
      alternatives.push_back(match_all_weight(compiler.snapshot(), boost));
  }
  return dis_max_weight(compiler, std::move(alternatives), query.tie_breaker());
}

}  // namespace

WeightPtr compile_multi_match(Compiler& compiler, const v1::MultiMatchQuery& original, float boost) {
  v1::MultiMatchQuery query = original;
  bool lenient = query.match().lenient();
  std::vector<BoostedField> fields = resolve(compiler, query, lenient);
  query.mutable_match()->set_lenient(lenient);
  std::vector<WeightPtr> alternatives;
  for (const auto& given : query.fields()) {
    if (!is_computed(given.field())) continue;
    float field_boost = given.has_boost() ? given.boost() : 1.0f;
    alternatives.push_back(
        match_computed(compiler, given.field(), query.match().query(), lenient, boost * field_boost));
  }
  if (fields.empty() && alternatives.empty()) return match_none_weight();
  if (fields.size() == 1 && !query.single_field_minimum_should_match().empty())
    query.mutable_match()->set_minimum_should_match(query.single_field_minimum_should_match());
  if (query.type() == v1::MultiMatchQuery::CROSS_FIELDS)
    return cross_fields(compiler, fields, query, std::move(alternatives), boost);
  bool phrase = query.type() == v1::MultiMatchQuery::PHRASE || query.type() == v1::MultiMatchQuery::PHRASE_PREFIX;
  bool most_fields =
      query.type() == v1::MultiMatchQuery::MOST_FIELDS || query.type() == v1::MultiMatchQuery::BOOL_PREFIX;
  if (query.type() == v1::MultiMatchQuery::BOOL_PREFIX) query.mutable_match()->set_last_token_is_prefix(true);
  v1::MatchPhraseQuery phrase_query;
  if (phrase) {
    *phrase_query.mutable_query() = query.match().query();
    phrase_query.set_slop(query.slop());
    phrase_query.set_analyzer(query.match().analyzer());
    phrase_query.set_zero_terms_all(query.match().zero_terms_all());
    phrase_query.set_last_token_is_prefix(query.type() == v1::MultiMatchQuery::PHRASE_PREFIX);
    phrase_query.set_max_expansions(query.match().max_expansions());
    phrase_query.set_lenient(query.match().lenient());
  }
  for (const auto& [field, field_boost] : fields) {
    alternatives.push_back(phrase ? match_phrase_field(compiler, *field, phrase_query, boost * field_boost)
                                  : match_field(compiler, *field, query.match(), boost * field_boost));
  }
  return dis_max_weight(compiler, std::move(alternatives),
                        query.has_tie_breaker() ? query.tie_breaker()
                        : most_fields           ? 1.0f
                                                : 0.0f);
}

}  // namespace diagon
