#include "search/highlight/field_highlighter.h"

#include <algorithm>
#include <numeric>

#include "base/cancellation.h"
#include "base/error.h"
#include "base/utf8.h"
#include "query/children.h"
#include "query/compiler.h"

namespace diagon {
namespace {

// Removes the clauses that hits do not match.
void drop_must_not(v1::Query& query) {
  while (query.has_boosting()) query = v1::Query(query.boosting().positive());
  if (query.has_bool_()) query.mutable_bool_()->clear_must_not();
  if (query.has_query_string()) {
    for (auto& clause : *query.mutable_query_string()->mutable_clauses()) {
      if (clause.modifier() == v1::QueryStringQuery::Clause::PROHIBITED) clause.mutable_query()->mutable_match_none();
    }
  }
  if (query.has_function_score()) query.mutable_function_score()->clear_functions();
  for_each_mutable_child(query, [](v1::Query& child, ChildRole role) {
    if (role == ChildRole::kClause || role == ChildRole::kNested) drop_must_not(child);
  });
}

// Collects the terms and phrases that a query searches for in some fields, or in all fields.
class HighlightTermCollector final : public QueryVisitor {
 public:
  // only: empty for all fields. source: the field whose tokens are highlighted.
  HighlightTermCollector(std::vector<const FieldDef*> only, const FieldDef& source, bool numbers_terms,
                         const Deadline& deadline, HighlightTerms& out)
      : only_(std::move(only)), source_(source), numbers_terms_(numbers_terms), deadline_(deadline), out_(out) {}

  // Only the terms of two patterns tell whether these are the same. So a single one is not expanded.
  void collect(const QueryContext& context, const v1::Query& query) {
    Compiler(context, false, this).compile(query, 1);
    if (numbers_terms_) return join_overlapping_phrases();
    if (out_.expansions.size() < 2 ||
        std::ranges::none_of(out_.expansions, [](const auto& each) { return each.terms.empty(); }))
      return;
    out_ = {};
    expands_ = true;
    Compiler(context, false, this).compile(query, 1);
  }

  void visit_term(const FieldDef& field, const std::string& term) override {
    add_number(field, term);
    if (!accepts(field)) return;
    out_.terms.insert(term);
    out_.unscored.erase(term);
  }
  void visit_unscored_term(const FieldDef& field, const std::string& term) override {
    visit_term(field, term);
    if (accepts(field)) out_.unscored.insert(term);
  }
  void visit_phrase(const FieldDef& field, const std::vector<std::vector<std::string>>& terms,
                    const std::vector<uint32_t>& positions, uint32_t slop) override {
    const uint32_t number = numbers_.try_emplace({&field, terms}, numbers_.size()).first->second;
    if (terms.size() > 1) slops_.try_emplace(number, slop);
    if (accepts(field)) out_.phrases.push_back({terms, positions, slop, number});
  }
  void visit_expansion(const FieldDef& field, const std::vector<std::string>& terms) override {
    for (const std::string& term : terms) add_number(field, term);
    if (accepts(field)) out_.expansions.push_back({field.name, terms});
  }
  void visit_pattern(const FieldDef& field, const TermFilter& matches,
                     const std::function<std::vector<std::string>()>& expand) override {
    if (accepts(field) || numbers_terms_)
      visit_expansion(field, numbers_terms_ || expands_ ? expand() : std::vector<std::string>());
    // For fvh, the pattern of another field stands for the terms of that field.
    if (accepts(field) && (!numbers_terms_ || &field == &source_))
      out_.expansions.back().matches = cancellable(matches);
  }
  void visit_range(const FieldDef& field, const TermFilter& matches, const std::string& name) override {
    if (accepts(field)) out_.expansions.push_back({field.name, {name}, cancellable(matches)});
  }
  void visit_spans(const FieldDef& field, const std::vector<std::string>& terms,
                   const std::shared_ptr<const PositionsQuery>& query, uint32_t root) override {
    if (accepts(field)) out_.spans.push_back({field.name, terms, query, root});
  }

  // For fvh, as Lucene's FieldQuery.expand: "a b" and "b c" also give "a b c", which matches as one phrase. It gets
  // the number after that of the earlier one, so the later terms and phrases get other tags.
  void join_overlapping_phrases() {
    std::vector<const Key*> keys(numbers_.size());
    for (const auto& [key, number] : numbers_) keys[number] = &key;
    std::map<Key, uint32_t> renumbered;
    std::vector<HighlightPhrase> joined;
    auto join = [&](const FieldDef* field, const Terms& first, const Terms& second, uint32_t slop) {
      for (size_t shared = std::min(first.size(), second.size()) - 1; shared > 0; --shared) {
        CancellationScope::spend(shared);

        auto rest = second.begin() + static_cast<std::ptrdiff_t>(shared);
        if (renumbered.size() > keys.size() + kMaxClauses ||
            !std::equal(second.begin(), rest, first.end() - (rest - second.begin())))
          continue;
        Terms terms = first;
        terms.insert(terms.end(), rest, second.end());
        auto [at, added] = renumbered.try_emplace({field, terms}, renumbered.size());
        std::vector<uint32_t> positions(terms.size());
        std::iota(positions.begin(), positions.end(), 0u);
        if (added && accepts(*field)) joined.push_back({std::move(terms), std::move(positions), slop, at->second});
      }
    };
    for (const Key* key : keys) {
      renumbered.try_emplace(*key, renumbered.size());
      auto own = slops_.find(numbers_.at(*key));
      for (auto later = own; own != slops_.end() && ++later != slops_.end();) {
        const auto& [field, terms] = *keys[later->first];
        if (field != key->first || later->second != own->second) continue;
        join(field, key->second, terms, own->second);
        join(field, terms, key->second, own->second);
      }
    }
    for (auto& [term, number] : out_.numbers) number = renumbered.at(*keys[number]);
    for (HighlightPhrase& phrase : out_.phrases) phrase.number = renumbered.at(*keys[phrase.number]);
    std::ranges::move(joined, std::back_inserter(out_.phrases));
  }

 private:
  using Terms = std::vector<std::vector<std::string>>;
  using Key = std::pair<const FieldDef*, Terms>;

  bool accepts(const FieldDef& field) const { return only_.empty() || std::ranges::count(only_, &field) != 0; }
  // A thousand patterns take seconds for the tokens of a long text.
  TermFilter cancellable(const TermFilter& matches) const {
    return [matches, &deadline = deadline_](std::string_view token) {
      deadline.expired();  // fails if the request was cancelled
      return matches(token);
    };
  }
  void add_number(const FieldDef& field, const std::string& term) {
    if (!numbers_terms_) return;
    const uint32_t number = numbers_.try_emplace({&field, {{term}}}, numbers_.size()).first->second;
    if (accepts(field)) out_.numbers[term] = number;
  }

  std::vector<const FieldDef*> only_;
  const FieldDef& source_;
  bool numbers_terms_;  // for the tags of fvh, which count the terms of all fields
  bool expands_ = false;
  const Deadline& deadline_;
  HighlightTerms& out_;
  std::map<Key, uint32_t> numbers_;
  std::map<uint32_t, uint32_t> slops_;  // of the phrases, by number
};

decltype(&highlight_unified) highlighter(const std::string& type) {
  return type == "plain" ? highlight_plain : type == "fvh" ? highlight_fvh : highlight_unified;
}

// As in OpenSearch, a request must name the fields of other types.
bool is_highlighted_by_patterns(const FieldDef& field) {
  if (field.is_hidden() || field.join != nullptr) return false;
  const bool is_generated = field.parent != nullptr && (field.parent->prefixes == &field ||
                                                        std::ranges::count(field.parent->shingles, &field) > 0);
  return field.mapped_type == v1::KEYWORD || (field.is_text() && !field.is_search_as_you_type && !is_generated);
}

BoundaryScanner boundary_scanner(const v1::Highlight::Field& field, bool tokenized) {
  if (field.type() == "fvh" && (field.boundary_scanner().empty() || field.boundary_scanner() == "chars"))
    return BoundaryScanner::kCharacters;
  if (field.type() != "fvh" && (field.number_of_fragments() == 0 || !tokenized)) return BoundaryScanner::kWholeValue;
  return field.boundary_scanner() == "word" ? BoundaryScanner::kWord : BoundaryScanner::kSentence;
}

constexpr uint32_t kMaxAnalyzed = 1'000'000;  // unless the request has the limit of the index
constexpr const char* kMaximum =
    "] - maximum allowed to be analyzed for highlighting. This maximum can be set by changing the "
    "[index.highlight.max_analyzed_offset] index level setting. For large texts, indexing with offsets or term vectors "
    "is "
    "recommended!";

HighlightOptions options_of(const v1::Highlight::Field& field, bool html_encoder, bool tokenized) {
  HighlightOptions options;
  options.fragment_size = field.fragment_size();
  options.number_of_fragments = field.number_of_fragments();
  options.no_match_size = field.no_match_size();
  options.order_by_score = field.order_by_score();
  options.html_encoder = html_encoder;
  options.boundary_scanner = boundary_scanner(field, tokenized);
  if (field.max_analyzer_offset() > 0) options.max_analyzed = field.max_analyzer_offset();
  for (size_t at = 0; at < field.boundary_chars().size();) {
    char32_t c;
    at = decode_utf8(field.boundary_chars(), at, c);
    options.boundary_chars += c;
  }
  options.boundary_max_scan = field.boundary_max_scan();
  options.phrase_limit = field.phrase_limit();
  options.fragment_margin = field.fragment_offset();
  options.simple_fragments = field.fragmenter() == "simple";
  if (!field.pre_tags().empty()) options.pre_tags.assign(field.pre_tags().begin(), field.pre_tags().end());
  if (!field.post_tags().empty()) options.post_tags.assign(field.post_tags().begin(), field.post_tags().end());
  return options;
}

}  // namespace

FieldHighlighter::FieldHighlighter(const QueryContext& context, const v1::FetchSpec& spec, bool reads_stored)
    : reads_stored_(reads_stored),
      max_analyzed_(spec.highlight().max_analyzed_offset() == 0 ? kMaxAnalyzed
                                                                : spec.highlight().max_analyzed_offset()) {
  for (const auto& field : spec.highlight().fields()) {
    const v1::Query* query = field.has_highlight_query() ? &field.highlight_query()
                             : spec.has_query()          ? &spec.query()
                                                         : nullptr;
    add_field(context, field, query, spec.highlight().html_encoder());
  }
}

void FieldHighlighter::add_field(const QueryContext& context, const v1::Highlight::Field& asked, const v1::Query* query,
                                 bool html_encoder) {
  CancellationScope::check();
  const Schema& schema = context.schema();
  std::vector<std::pair<std::string, const FieldDef*>> fields;
  if (asked.field().find('*') != std::string::npos) {
    auto add = [&](const std::string& name) {
      const FieldDef* field = matches_wildcard(asked.field(), name) ? schema.find(name) : nullptr;
      if (field != nullptr && is_highlighted_by_patterns(*field)) fields.emplace_back(name, field);
    };
    for (const auto& [name, field] : schema.fields()) add(name);
    for (const auto& [name, target] : schema.aliases()) add(name);
  } else if (const FieldDef* field = schema.find(asked.field())) {
    fields.emplace_back(asked.field(), field);
  }
  v1::Query positive_query;
  if (query != nullptr) positive_query = *query;
  drop_must_not(positive_query);
  if (asked.max_analyzer_offset() > max_analyzed_) {
    throw Error(ErrorCode::kIllegalArgument,
                "max_analyzer_offset has exceeded [" + std::to_string(max_analyzed_) + kMaximum);
  }
  for (const auto& [name, field] : fields) {
    if (!field->is_text() && !field->is_keyword()) continue;
    if (asked.type() == "fvh" && !field->term_vectors && asked.field() != name) continue;  // a pattern matches it
    HighlightField added{
        name,
        reads_stored_ && field->stored ? stored_value_paths(schema, *field, context.nested)
                                       : std::vector{source_path(*field)},
        field,
        {},
        options_of(asked, html_encoder, field->is_text()),
        highlighter(asked.type()),
        asked.max_analyzer_offset() == 0 && (asked.type() == "plain" || (!field->offsets && !field->term_vectors))};
    if (asked.type() != "plain" && (field->offsets || field->term_vectors)) added.options.max_analyzed = UINT32_MAX;
    // fvh uses only the listed fields, and the other highlighters always use the field itself.
    std::vector<const FieldDef*> matched;
    if (asked.type() != "fvh" || asked.matched_fields().empty()) matched.push_back(field);
    for (const std::string& other : asked.matched_fields()) {
      const FieldDef* found = schema.find(other);
      if (found != nullptr && (found->is_text() || found->is_keyword()) && std::ranges::count(matched, found) == 0)
        matched.push_back(found);
    }
    for (const FieldDef* source : matched) {
      const Analyzer* analyzer = !source->is_keyword()           ? source->analyzer
                                 : source->normalizer != nullptr ? source->normalizer
                                                                 : schema.analyzers().analyzer("keyword");
      HighlightSource& terms = added.sources.emplace_back(analyzer, HighlightTerms{}, StoredOffsets{source});
      // unified looks for the terms of all these fields among the tokens of each of them.
      std::vector<const FieldDef*> searched;
      if (asked.require_field_match()) searched = added.highlight == highlight_unified ? matched : std::vector{source};
      HighlightTermCollector collector(std::move(searched), *source, added.highlight == highlight_fvh,
                                       *context.deadline, terms.terms);
      if (query != nullptr) collector.collect(context, positive_query);
    }
    fields_.push_back(std::move(added));
  }
}

void FieldHighlighter::require_short(const std::vector<std::string>& values, const std::string& field,
                                     const std::string& id) const {
  for (const std::string& value : values) {
    if (value.size() <= max_analyzed_ || Utf16Offsets(value).total() <= max_analyzed_) continue;
    throw Error(ErrorCode::kIllegalArgument, "The length of [" + field + "] field of [" + id + "] doc has exceeded [" +
                                                 std::to_string(max_analyzed_) + kMaximum);
  }
}

void FieldHighlighter::add(const StoredDocument& document, v1::FetchedDocument& out, const SegmentReader* segment,
                           uint32_t doc) {
  std::vector<std::vector<std::string>> all_values(fields_.size());
  for (bool outside : {false, true}) {
    const std::string& json = outside ? document.stored_fields : document.source;
    if (fields_.empty() || json.empty()) continue;
    source_values_.parse(json);
    for (size_t i = 0; i < fields_.size(); ++i) {
      bool is_outside = fields_[i].field->stored && !document.stored_fields.empty();
      if (is_outside == outside)
        all_values[i] = source_values_.at(fields_[i].paths, fields_[i].field->null_value,
                                          !(reads_stored_ && fields_[i].field->stored));
    }
  }
  for (size_t i = 0; i < fields_.size(); ++i) {
    CancellationScope::check();
    HighlightField& highlight_field = fields_[i];
    for (HighlightSource& source : highlight_field.sources) source.offsets = {source.offsets.field, segment, doc};
    std::vector<std::string>& values = all_values[i];
    if (highlight_field.highlight == highlight_fvh && !highlight_field.field->term_vectors) {
      reject_argument(
          "the field [" + highlight_field.name +
          "] should be indexed with term vector with position offsets to be used with fast vector highlighter");
    }
    if (highlight_field.is_limited) require_short(values, highlight_field.name, out.id());
    if (highlight_field.field->ignore_above > 0) {
      std::erase_if(values, [&](const std::string& value) {
        return static_cast<size_t>(std::count_if(value.begin(), value.end(), [](char c) {
                 return (c & 0xC0) != 0x80;
               })) > highlight_field.field->ignore_above;
      });
    }
    if (const Analyzer* normalizer = highlight_field.field->normalizer;
        normalizer && !highlight_field.field->is_collated()) {
      for (std::string& value : values) value = normalizer->normalize(value);
    }
    std::vector<std::string> fragments =
        highlight_field.highlight(values, highlight_field.sources, highlight_field.options);
    if (fragments.empty()) continue;
    v1::HighlightedField& highlighted = *out.add_highlights();
    highlighted.set_field(highlight_field.name);
    for (std::string& fragment : fragments) highlighted.add_fragments(std::move(fragment));
  }
}

}  // namespace diagon
