#include <numeric>
#include <set>

#include "query/clauses/text.h"
#include "values/number.h"

namespace diagon {
namespace {

WeightPtr plain_phrase_weight(Compiler& compiler, const FieldDef& field, AnalyzedText text,
                              const v1::MatchPhraseQuery& query, float boost) {
  if (query.last_token_is_prefix()) {
    size_t limit = query.max_expansions() == 0 ? 50 : query.max_expansions();
    std::set<std::string> expanded;
    for (const std::string& prefix : text.terms.back()) {
      // As in OpenSearch, a prefix that finds the limit reached still adds its first term.
      for (std::string& term : expand_terms(compiler, field, *prefix_pattern(prefix), limit)) {
        expanded.insert(std::move(term));
        if (expanded.size() >= limit) break;
      }
      if (expanded.size() > limit) break;
    }
    if (expanded.empty()) return match_none_weight();
    if (text.terms.size() == 1) {
      std::vector<WeightPtr> any;
      for (const std::string& term : expanded) any.push_back(term_weight(compiler, field, term, boost));
      return disjunction_weight(compiler, std::move(any));
    }
    text.terms.back().assign(expanded.begin(), expanded.end());
  }
  if (text.terms.size() == 1) {
    return text.terms[0].size() == 1 ? field_term_weight(compiler, field, text.terms[0][0], boost)
                                     : synonym_weight(compiler, field, text.terms[0], boost);
  }
  return phrase_weight(compiler, field, std::move(text.terms), std::move(text.positions), query.slop(), boost);
}

// The shingles of a phrase that has one term at each position.
AnalyzedText shingles_of(const AnalyzedText& text, size_t size) {
  AnalyzedText shingles;
  for (size_t first = 0; first + size <= text.terms.size(); ++first) {
    std::string shingle = text.terms[first][0];
    for (size_t i = 1; i < size; ++i) shingle += ' ' + text.terms[first + i][0];
    shingles.terms.push_back({shingle});
    shingles.positions.push_back(static_cast<uint32_t>(first));
  }
  return shingles;
}

// A phrase whose last terms are those of the field with the prefixes. It needs no expansion.
WeightPtr indexed_prefix_weight(Compiler& compiler, const FieldDef& field, const AnalyzedText& text, float boost) {
  if (text.terms.size() == 1) return synonym_weight(compiler, *field.prefixes, text.terms[0], boost);
  auto add = [](v1::SpanQuery::Type type, v1::SpanQuery& parent) -> v1::SpanQuery& {
    v1::SpanQuery& child = *parent.add_clauses()->mutable_span();
    child.set_type(type);
    return child;
  };
  v1::SpanQuery near;
  near.set_type(v1::SpanQuery::NEAR);
  near.set_in_order(true);
  for (size_t i = 0; i < text.terms.size(); ++i) {
    if (i > 0 && text.positions[i] > text.positions[i - 1] + 1) {
      v1::SpanQuery& gap = add(v1::SpanQuery::GAP, near);
      gap.set_field(field.name);
      gap.set_gap(static_cast<int32_t>(text.positions[i] - text.positions[i - 1] - 1));
    }
    // The last position reads the prefix field, but span_near requires one field for all clauses.
    v1::SpanQuery& masked = add(v1::SpanQuery::FIELD_MASKING, near);
    masked.set_field(field.name);
    v1::SpanQuery& any = add(v1::SpanQuery::OR, masked);
    for (const std::string& each : text.terms[i]) {
      v1::TermQuery& term = *add(v1::SpanQuery::TERM, any).add_clauses()->mutable_term();
      term.set_field(i + 1 < text.terms.size() ? field.name : field.prefixes->name);
      term.mutable_value()->set_string_value(each);
    }
  }
  return compile_span(compiler, near, boost);
}

// Searches the multi-fields with shingles or prefixes, as OpenSearch does. Null if they do not suit the phrase.
WeightPtr indexed_phrase_weight(Compiler& compiler, const FieldDef& field, const AnalyzedText& text,
                                const v1::MatchPhraseQuery& query, float boost) {
  if (query.slop() > 0 || (field.shingles.empty() && field.prefixes == nullptr)) return nullptr;
  const size_t count = text.terms.size();
  const bool has_shingles = !field.shingles.empty() && count > 1 && text.positions.back() + 1 == count &&
                            (field.is_search_as_you_type || !query.last_token_is_prefix()) &&
                            std::ranges::all_of(text.terms, [](const auto& terms) { return terms.size() == 1; });
  const bool has_prefixes =
      query.last_token_is_prefix() && !field.is_search_as_you_type &&
      std::ranges::all_of(text.terms.back(), [&](const std::string& term) { return has_indexed_prefix(field, term); });
  if (!has_shingles && !has_prefixes) return nullptr;
  if (compiler.visitor() != nullptr) plain_phrase_weight(compiler, field, text, query, boost);  // for highlights
  if (!has_shingles) return indexed_prefix_weight(compiler, field, text, boost);
  const size_t size = std::min(count, field.shingles.size() + 1);
  return analyzed_phrase_weight(compiler, *field.shingles[size - 2], shingles_of(text, size), query, boost);
}

}  // namespace

WeightPtr analyzed_phrase_weight(Compiler& compiler, const FieldDef& field, AnalyzedText text,
                                 const v1::MatchPhraseQuery& query, float boost) {
  if (query.ignores_gaps()) std::iota(text.positions.begin(), text.positions.end(), 0);
  if (WeightPtr indexed = indexed_phrase_weight(compiler, field, text, query, boost)) return indexed;
  return plain_phrase_weight(compiler, field, std::move(text), query, boost);
}

WeightPtr match_phrase_field(Compiler& compiler, const FieldDef& field, const v1::MatchPhraseQuery& query,
                             float boost) {
  if (!field.is_text() && !(field.is_keyword() && (query.last_token_is_prefix() || !query.analyzer().empty())))
    return exact_value_weight(compiler, field, query.query(), boost);
  AnalyzedText text = analyze_query(compiler, field, query.analyzer(), text_of(query.query()), true);
  if (text.terms.empty())
    return query.zero_terms_all() ? match_all_weight(compiler.snapshot(), boost) : no_tokens_weight();
  if (!field.has_terms()) fail_not_indexed(field);
  return text.graph ? graph_phrase_weight(compiler, field, *text.graph, query, boost)
                    : analyzed_phrase_weight(compiler, field, std::move(text), query, boost);
}

WeightPtr compile_match_phrase(Compiler& compiler, const v1::MatchPhraseQuery& query, float boost) {
  if (is_computed(query.field())) return match_computed(compiler, query.field(), query.query(), query.lenient(), boost);
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  return leniently(query.lenient(), [&] { return match_phrase_field(compiler, *field, query, boost); });
}

}  // namespace diagon
