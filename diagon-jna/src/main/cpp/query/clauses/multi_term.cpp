#include <unicode/uchar.h>

#include <algorithm>
#include <memory>
#include <set>
#include <vector>

#include "base/utf8.h"
#include "query/automata/regexp.h"
#include "query/clauses/clauses.h"
#include "query/scorers/column_scorer.h"

namespace diagon {
namespace {

constexpr char32_t kAnySequence = 0x110000, kAnyOne = 0x110001;

bool matches(std::u32string_view pattern, std::string_view text, bool fold) {
  // On a mismatch only the last "*" takes one more character; earlier ones never need to.
  size_t p = 0, t = 0, star = std::u32string_view::npos, retry = 0;
  while (t < text.size()) {
    char32_t c;
    size_t next = decode_utf8(text, t, c);
    if (fold) c = static_cast<char32_t>(u_tolower(static_cast<UChar32>(c)));
    if (p < pattern.size() && (pattern[p] == kAnyOne || pattern[p] == c)) {
      ++p;
      t = next;
    } else if (p < pattern.size() && pattern[p] == kAnySequence) {
      star = p++;
      retry = t;
    } else if (star != std::u32string_view::npos) {
      char32_t skipped;
      t = retry = decode_utf8(text, retry, skipped);
      p = star + 1;
    } else {
      return false;
    }
  }
  while (p < pattern.size() && pattern[p] == kAnySequence) ++p;
  return p == pattern.size();
}

// Rejects most terms without decoding them: a match contains the longest run of ASCII characters of the pattern.
class LiteralFilter {
 public:
  explicit LiteralFilter(std::u32string_view pattern) {
    std::string run;
    for (char32_t c : pattern) {
      if (c >= 0x80 || c == 'i' || c == 'k')  // these two are also the lower case of characters beyond ASCII
        run.clear();
      else if (run += static_cast<char>(c | kCaseBit); run.size() > literal_.size() && run.size() <= kBlock)
        literal_ = run;
    }
  }

  // Compares the first, the middle and the last byte of the literal at kBlock places at once.
  bool may_match(std::string_view term) const noexcept {
    if (literal_.empty() || term.size() < kBlock + literal_.size()) return true;
    using Bytes = char __attribute__((vector_size(kBlock)));
    const size_t last = literal_.size() - 1, last_place = term.size() - last - kBlock;
    auto differences = [&](size_t place, size_t i) {
      Bytes bytes;
      // The last block overlaps the one before it, so no load reads beyond the term.
      std::memcpy(&bytes, term.data() + std::min(place, last_place) + i, kBlock);
      return (bytes | kCaseBit) ^ literal_[i];
    };
    Bytes found{};
    for (size_t place = 0; place < last_place + kBlock; place += kBlock)
      found |= (differences(place, 0) | differences(place, last / 2) | differences(place, last)) == 0;
    return std::bit_cast<__int128>(found) != 0;
  }

 private:
  static constexpr char kCaseBit = 0x20;
  static constexpr size_t kBlock = 16;
  std::string literal_;
};

}  // namespace

std::string fold_case(std::string_view text) { return map_code_points(text, u_tolower); }

TermMatcher prefix_matcher(std::string prefix, bool case_insensitive) {
  if (case_insensitive) {
    return {"", [wanted = fold_case(prefix)](std::string_view term) { return fold_case(term).starts_with(wanted); }};
  }
  return {std::move(prefix), [](std::string_view) { return true; }};
}

TermMatcher wildcard_matcher(std::string_view pattern, bool case_insensitive) {
  std::u32string units;
  std::string prefix;
  bool literal = !case_insensitive;
  for (size_t i = 0; i < pattern.size();) {
    char32_t c;
    i = decode_utf8(pattern, i, c);
    if (c == '*' || c == '?') {
      units.push_back(c == '*' ? kAnySequence : kAnyOne);
      literal = false;
      continue;
    }
    if (c == '\\' && i < pattern.size()) i = decode_utf8(pattern, i, c);
    if (case_insensitive) c = static_cast<char32_t>(u_tolower(static_cast<UChar32>(c)));
    units.push_back(c);
    if (literal) append_utf8(prefix, c);
  }
  return {std::move(prefix), [filter = LiteralFilter(units), units, case_insensitive](std::string_view term) {
            return filter.may_match(term) && matches(units, term, case_insensitive);
          }};
}

namespace {

class TermUnionWeight final : public Weight {
 public:
  TermUnionWeight(const Snapshot& snapshot, std::string field, AddTerms add)
      : snapshot_(snapshot), field_(std::move(field)), add_(std::move(add)), found_(snapshot.segment_count()) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    const SegmentReader& reader = snapshot_.segment(segment);
    const InvertedField* inverted = reader.inverted(field_);
    if (inverted == nullptr) return nullptr;
    auto& found = found_[segment];
    if (!found) add_(*inverted, found.emplace(*inverted, reader.max_doc()));
    return found->scorer();
  }

 private:
  const Snapshot& snapshot_;
  std::string field_;
  AddTerms add_;
  mutable std::vector<std::optional<TermUnion>> found_;  // by segment; created on first use
};

}  // namespace

WeightPtr term_union_weight(Compiler& compiler, const FieldDef& field, AddTerms add, float boost) {
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i)
    compiler.context().memory->reserve(compiler.snapshot().segment(i).max_doc() / 8, "terms");
  return constant_score_weight(std::make_unique<TermUnionWeight>(compiler.snapshot(), field.name, std::move(add)),
                               boost);
}

WeightPtr term_scan_weight(Compiler& compiler, const FieldDef& field, std::string first,
                           std::function<bool(std::string_view)> more, std::function<bool(std::string_view)> accept,
                           float boost) {
  auto add = [first = std::move(first), more = std::move(more), accept = std::move(accept)](
                 const InvertedField& inverted, TermUnion& found) {
    auto terms = inverted.terms();
    for (bool at = terms->seek_ceil(first); at && more(terms->term()); at = terms->next()) {
      if (accept(terms->term())) found.add(terms->postings());
    }
  };
  return term_union_weight(compiler, field, std::move(add), boost);
}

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

std::vector<std::string> expand_terms(const Compiler& compiler, const FieldDef& field, std::string_view prefix,
                                      const std::function<bool(std::string_view)>& accept, size_t limit) {
  std::set<std::string, std::less<>> found;
  uint32_t tested = 0;
  for (size_t i = 0; i < compiler.snapshot().segment_count(); ++i) {
    const InvertedField* inverted = compiler.snapshot().segment(i).inverted(field.name);
    if (inverted == nullptr) continue;
    auto terms = inverted->terms();
    for (bool at = terms->seek_ceil(prefix); at && terms->term().starts_with(prefix); at = terms->next()) {
      if (++tested % 1024 == 0) compiler.context().deadline->expired();  // fails if the request was cancelled
      // The smallest terms of the shard are kept, so the result does not depend on the order of the segments.
      if (found.size() >= limit && terms->term() > *found.rbegin()) break;
      if (!accept(terms->term())) continue;
      found.emplace(terms->term());
      if (found.size() > limit) found.erase(std::prev(found.end()));
    }
  }
  return {found.begin(), found.end()};
}

namespace {

// Finds the terms in the column of a field that is not indexed.
WeightPtr column_terms_weight(Compiler& compiler, const FieldDef& field, const std::string& prefix,
                              const std::function<bool(std::string_view)>& accept, float boost) {
  auto scorer = [&snapshot = compiler.snapshot(), name = field.name, prefix,
                 accept](size_t segment) -> std::unique_ptr<Scorer> {
    const Column* column = snapshot.segment(segment).column(name);
    if (column == nullptr) return nullptr;
    auto ordinals = std::make_shared<BitSet>(column->terms.size());
    bool any = false;
    TermIterator terms(column->terms);
    for (bool at = terms.seek_ceil(prefix); at && terms.term().starts_with(prefix); at = terms.next()) {
      if (!accept(terms.term())) continue;
      ordinals->set(terms.ordinal());
      any = true;
    }
    if (!any) return nullptr;
    auto base = static_cast<uint64_t>(column->base);
    return column_scorer(
        *column, [ordinals, base](uint64_t code) { return ordinals->get(static_cast<uint32_t>(base + code)); },
        column->docs_with_value);
  };
  return constant_score_weight(filter_weight(std::move(scorer)), boost);
}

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

WeightPtr multi_term_weight(Compiler& compiler, const FieldDef& field, std::string prefix,
                            std::function<bool(std::string_view)> accept, float boost, const v1::Rewrite& rewrite) {
  if (!field.path.empty()) {  // the pattern is for the values, and terms begin with the path
    prefix = field.path + prefix;
    accept = [skipped = field.path.size(), accept = std::move(accept)](std::string_view term) {
      return accept(term.substr(skipped));
    };
  }
  if (field.has_terms() && rewrite.method() != v1::Rewrite::CONSTANT_SCORE) {
    std::vector<std::pair<std::string, float>> terms;
    // One term beyond the limit lets rewritten_weight detect that there are too many.
    for (std::string& term : expand_terms(compiler, field, prefix, accept, compiler.max_clauses() + 1))
      terms.emplace_back(std::move(term), 1.0f);
    return rewritten_weight(compiler, field, std::move(terms), rewrite, boost);
  }
  if (QueryVisitor* visitor = compiler.visitor()) {
    auto matches = [prefix, accept](std::string_view term) { return term.starts_with(prefix) && accept(term); };
    visitor->visit_pattern(field, matches,
                           [&] { return expand_terms(compiler, field, prefix, accept, compiler.max_clauses() + 1); });
  }
  if (!field.has_terms()) return column_terms_weight(compiler, field, prefix, accept, boost);
  auto more = [prefix](std::string_view term) { return term.starts_with(prefix); };
  return term_scan_weight(compiler, field, std::move(prefix), more, std::move(accept), boost);
}

bool has_indexed_prefix(const FieldDef& field, std::string_view prefix) {
  // Four bytes of UTF-8 are two code units.
  const size_t units = count_code_points(prefix) +
                       static_cast<size_t>(std::ranges::count_if(prefix, [](unsigned char c) { return c >= 0xF0; }));
  return field.prefixes != nullptr && units >= field.min_prefix && units <= field.max_prefix;
}

WeightPtr prefix_weight(Compiler& compiler, const FieldDef& field, const std::string& prefix, float boost,
                        const v1::Rewrite& rewrite) {
  auto scan = [&] {
    return multi_term_weight(
        compiler, field, prefix, [](std::string_view) { return true; }, boost, rewrite);
  };
  if (!has_indexed_prefix(field, prefix)) return scan();
  if (compiler.visitor() != nullptr) scan();  // highlights are in the field itself
  WeightPtr term = term_weight(compiler, *field.prefixes, prefix, boost);
  return rewrite.method() == v1::Rewrite::CONSTANT_SCORE ? constant_score_weight(std::move(term), boost)
                                                         : std::move(term);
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
  TermMatcher matcher = prefix_matcher(normalized(*field, query.value()), true);
  return multi_term_weight(compiler, *field, matcher.prefix, matcher.accept, boost, query.rewrite());
}

WeightPtr compile_wildcard(Compiler& compiler, const v1::WildcardQuery& query, float boost) {
  if (query.field() == "_index")
    return index_name_weight(compiler, {&query.value(), 1}, query.case_insensitive(), boost);
  reject_if_computed(query.field(), "wildcard");
  const FieldDef* field = compiler.field(query.field());
  if (field == nullptr) return match_none_weight();
  require_text(*field, "wildcard");
  TermMatcher matcher = wildcard_matcher(normalize_pattern(field->normalizer, query.value()), query.case_insensitive());
  return multi_term_weight(compiler, *field, matcher.prefix, matcher.accept, boost, query.rewrite());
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
  const std::string pattern = normalized(*field, query.value());
  auto regexp = as_part_of_query([&] { return std::make_shared<Regexp>(pattern, options); });
  auto accept = [regexp](std::string_view term) { return as_part_of_query([&] { return regexp->matches(term); }); };
  return multi_term_weight(compiler, *field, regexp->prefix(), accept, boost, query.rewrite());
}

}  // namespace diagon
