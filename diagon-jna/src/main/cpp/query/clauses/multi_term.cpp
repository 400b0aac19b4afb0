#include <algorithm>
#include <memory>
#include <set>
#include <vector>

#include "base/utf8.h"
#include "query/automata/regexp.h"
#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "query/scorers/pattern_matches.h"
#include "query/scorers/two_phase_scorer.h"

namespace diagon {
namespace {

void require_text(const FieldDef& field, const char* kind) {
  if (field.is_text() || (field.is_keyword() && !field.is_collated())) {
    if (!field.has_terms() && !field.has_column()) fail_not_indexed(field);
    return;
  }
  throw Error(ErrorCode::kQueryShard, "Can only use " + std::string(kind) +
                                          " queries on keyword, text and wildcard fields - not on [" + field.name +
                                          "] which is of type [" + field.type_name() + "]");
}

std::string normalized(const FieldDef& field, const std::string& text) {
  return field.is_keyword() && field.normalizer != nullptr ? field.normalizer->normalize(text) : text;
}

}  // namespace

std::string normalize_pattern(const Analyzer* normalizer, const std::string& pattern) {
  if (normalizer == nullptr) return pattern;
  std::string out, literal;
  auto flush = [&] {
    if (!literal.empty()) out += normalizer->normalize(literal);
    literal.clear();
  };
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '*' || pattern[i] == '?' || pattern[i] == '\\') {
      flush();
      out.push_back(pattern[i]);
      if (pattern[i] == '\\' && i + 1 < pattern.size()) out.push_back(pattern[++i]);
    } else {
      literal.push_back(pattern[i]);
    }
  }
  flush();
  return out;
}

std::vector<std::string> expand_terms(const Compiler& compiler, const FieldDef& field, TermPattern& pattern,
                                      size_t limit) {
  std::set<std::string, std::less<>> found;
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i) {
    const InvertedField* inverted = compiler.snapshot().segment(i).inverted(field.name);
    if (inverted == nullptr) continue;
    for (MatchingTerms terms(pattern, *inverted, *compiler.context().deadline); terms.next();) {
      // The smallest terms of the shard are kept, so the result does not depend on the order of the segments.
      if (found.size() >= limit && terms.term() >= *found.rbegin()) break;
      found.emplace(terms.term());
      if (found.size() > limit) found.erase(std::prev(found.end()));
    }
  }
  return {found.begin(), found.end()};
}

namespace {

// Tests the values of the visible documents. The dictionary of a column also has hidden terms, which the errors of a
// pattern would reveal.
std::unique_ptr<Scorer> visible_values_scorer(const SegmentReader& reader, const Column* column, PatternPtr pattern) {
  auto verify = [column, pattern](uint32_t* docs, double*, uint32_t count) {
    return keep_if(docs, nullptr, count, [&](uint32_t i) {
      for (auto [at, end] = column->indexes_of(docs[i]); at < end; ++at) {
        if (pattern->matches(column->term(column->value_at(at)))) return true;
      }
      return false;
    });
  };
  return std::make_unique<TwoPhaseScorer>(reader, nullptr, TwoPhaseScorer::Scores::kNone, verify);
}

class PatternWeight final : public Weight {
 public:
  PatternWeight(const QueryContext& context, const FieldDef& field, PatternPtr pattern)
      : context_(context), field_(field), pattern_(std::move(pattern)), matches_(context.snapshot.segment_count()) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    auto& matches = matches_[segment];
    if (matches == nullptr) {
      const SegmentReader& reader = context_.snapshot.segment(segment);
      const InvertedField* inverted = field_.has_terms() ? reader.inverted(field_.name) : nullptr;
      const Column* column = field_.has_column() ? reader.column(field_.name) : nullptr;
      if (column != nullptr && column->kind != Column::Kind::kOrdinal) column = nullptr;
      if (field_.has_terms() ? inverted == nullptr : column == nullptr) return nullptr;
      if (inverted == nullptr && reader.hides_documents() && !pattern_->matches_whole_range())
        return visible_values_scorer(reader, column, pattern_);
      if (inverted != nullptr && reader.hides_documents()) column = nullptr;  // hidden terms must not choose the way
      matches = std::make_unique<PatternMatches>(*pattern_, inverted, column, reader, context_);
    }
    return matches->scorer();
  }

 private:
  const QueryContext& context_;
  const FieldDef& field_;
  PatternPtr pattern_;
  mutable std::vector<std::unique_ptr<PatternMatches>> matches_;  // by segment; created on first use
};

class QueryRegexp final : public Regexp {
 public:
  using Regexp::Regexp;

 private:
  Verdict test(std::string_view term, size_t shared, std::string* next) override {
    return as_part_of_query([&] { return Regexp::test(term, shared, next); });
  }
};

// A term of a match_only_text scores its boost. Only one that a pattern finds has the BM25 of a single occurrence, as
// in OpenSearch.
WeightPtr expanded_term_weight(Compiler& compiler, const FieldDef& field, const std::string& term, float boost,
                               uint64_t doc_freq) {
  if (field.type == v1::MATCH_ONLY_TEXT && field.similarity->type() != v1::Similarity::BOOLEAN && compiler.scores()) {
    const Compiler::FieldStatistics all = compiler.statistics(field);
    const Bm25 bm25(all.doc_count, all.sum_doc_freq, *field.similarity);
    boost = Bm25::score(boost * bm25.idf(doc_freq != 0 ? doc_freq : compiler.doc_freq(field, term)), 1,
                        bm25.norm_inverse[kNoNorm]);
  }
  return term_weight(compiler, field, term, boost, doc_freq);
}

}  // namespace

WeightPtr rewritten_weight(Compiler& compiler, const FieldDef& field, std::vector<std::pair<std::string, float>> terms,
                           const v1::Rewrite& rewrite, float boost) {
  if (rewrite.method() == v1::Rewrite::CONSTANT_SCORE) {
    std::vector<std::string> texts;
    for (auto& term : terms) texts.push_back(std::move(term.first));
    return term_in_set_weight(compiler, field, std::move(texts), boost);
  }
  if (rewrite.method() != v1::Rewrite::SCORING_BOOLEAN) {
    std::stable_sort(terms.begin(), terms.end(), [](const auto& a, const auto& b) { return a.second > b.second; });
    terms.resize(std::min<size_t>({terms.size(), rewrite.size(), compiler.max_clauses()}));
  } else {
    check_clause_count(terms.size(), compiler.max_clauses());
  }
  // With its own document frequency, a rare misspelling would score above the common term. So blended terms all use the
  // highest one.
  uint64_t blended = 0;
  if (rewrite.method() == v1::Rewrite::TOP_TERMS_BLENDED_FREQS) {
    for (const auto& term : terms) blended = std::max(blended, compiler.doc_freq(field, term.first));
  }
  std::vector<WeightPtr> clauses;
  for (const auto& [term, similarity] : terms) {
    clauses.push_back(rewrite.method() == v1::Rewrite::TOP_TERMS_BOOST
                          ? term_in_set_weight(compiler, field, {term}, boost * similarity)
                          : expanded_term_weight(compiler, field, term, boost * similarity, blended));
  }
  return disjunction_weight(compiler, std::move(clauses));
}

PatternPtr regexp_pattern(std::string_view pattern, const RegexpOptions& options) {
  return as_part_of_query([&] { return std::make_shared<QueryRegexp>(pattern, options); });
}

WeightPtr pattern_weight(Compiler& compiler, const FieldDef& field, PatternPtr pattern, float boost) {
  WeightPtr weight = std::make_unique<PatternWeight>(compiler.context(), field, std::move(pattern));
  weight = visible_matches_weight(Compiler(compiler.context(), false), std::move(weight));
  return constant_score_weight(std::move(weight), boost);
}

WeightPtr multi_term_weight(Compiler& compiler, const FieldDef& field, PatternPtr pattern, float boost,
                            const v1::Rewrite& rewrite) {
  pattern->prepend_path(field.path);
  if (field.has_terms() && rewrite.method() != v1::Rewrite::CONSTANT_SCORE) {
    std::vector<std::pair<std::string, float>> terms;
    // One term beyond the limit lets rewritten_weight detect that there are too many.
    for (std::string& term : expand_terms(compiler, field, *pattern, compiler.max_clauses() + 1))
      terms.emplace_back(std::move(term), 1.0f);
    return rewritten_weight(compiler, field, std::move(terms), rewrite, boost);
  }
  if (QueryVisitor* visitor = compiler.visitor()) {
    auto matches = [pattern](std::string_view term) { return pattern->matches(term); };
    visitor->visit_pattern(field, matches,
                           [&] { return expand_terms(compiler, field, *pattern, compiler.max_clauses() + 1); });
  }
  return pattern_weight(compiler, field, std::move(pattern), boost);
}

bool has_indexed_prefix(const FieldDef& field, std::string_view prefix) {
  // Four bytes of UTF-8 are two code units.
  const size_t units = count_code_points(prefix) +
                       static_cast<size_t>(std::ranges::count_if(prefix, [](unsigned char c) { return c >= 0xF0; }));
  return field.prefixes != nullptr && units >= field.min_prefix && units <= field.max_prefix;
}

WeightPtr prefix_weight(Compiler& compiler, const FieldDef& field, const std::string& prefix, float boost,
                        const v1::Rewrite& rewrite) {
  auto scan = [&] { return multi_term_weight(compiler, field, prefix_pattern(prefix), boost, rewrite); };
  if (!has_indexed_prefix(field, prefix)) return scan();
  if (compiler.visitor() != nullptr) scan();  // highlights are in the field itself
  WeightPtr term = term_weight(compiler, *field.prefixes, prefix, boost);
  const bool is_as_you_type = field.prefixes->parent->is_search_as_you_type;
  if (rewrite.method() != v1::Rewrite::CONSTANT_SCORE || (rewrite.is_blended() && is_as_you_type)) return term;
  return constant_score_weight(std::move(term), boost);
}

WeightPtr compile_prefix(Compiler& compiler, const v1::PrefixQuery& query, float boost) {
  if (query.field() == "_index")
    return index_name_weight(compiler, std::array{query.value() + "*"}, query.case_insensitive(), boost);
  reject_if_computed(query.field(), "prefix");
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  require_text(*field, "prefix");
  if (!query.case_insensitive())
    return prefix_weight(compiler, *field, normalized(*field, query.value()), boost, query.rewrite());
  PatternPtr pattern = prefix_pattern(normalized(*field, query.value()), true);
  return multi_term_weight(compiler, *field, std::move(pattern), boost, query.rewrite());
}

WeightPtr compile_wildcard(Compiler& compiler, const v1::WildcardQuery& query, float boost) {
  if (query.field() == "_index")
    return index_name_weight(compiler, {&query.value(), 1}, query.case_insensitive(), boost);
  reject_if_computed(query.field(), "wildcard");
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  require_text(*field, "wildcard");
  PatternPtr pattern = wildcard_pattern(normalize_pattern(field->normalizer, query.value()), query.case_insensitive());
  return multi_term_weight(compiler, *field, std::move(pattern), boost, query.rewrite());
}

WeightPtr compile_regexp(Compiler& compiler, const v1::RegexpQuery& query, float boost) {
  reject_if_computed(query.field(), "regexp");
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  require_text(*field, "regexp");
  RegexpOptions options;
  options.flags = query.flags();
  options.case_insensitive = query.case_insensitive();
  if (query.max_determinized_states() != 0) options.max_states = query.max_determinized_states();
  options.memory = compiler.context().memory;
  PatternPtr pattern = regexp_pattern(normalized(*field, query.value()), options);
  return multi_term_weight(compiler, *field, std::move(pattern), boost, query.rewrite());
}

}  // namespace diagon
