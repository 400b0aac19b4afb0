#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "mapping/document_parser.h"
#include "query/clauses/clauses.h"
#include "values/number.h"

namespace diagon {
namespace {

using LikeQuery = v1::MoreLikeThisQuery;
using Fields = std::vector<const FieldDef*>;
using Frequencies = std::map<std::string, uint32_t>;  // by term

struct ByNumber {
  bool operator()(const FieldDef* a, const FieldDef* b) const noexcept { return a->number < b->number; }
};
using FieldFrequencies = std::map<const FieldDef*, Frequencies, ByNumber>;

bool is_supported(const FieldDef& field) {
  return (field.type == v1::TEXT || field.type == v1::KEYWORD) && field.join == nullptr;
}

template <typename Names>
Fields like_fields(const Schema& schema, const Names& names) {
  Fields fields;
  for (const std::string& name : names) {
    for (const FieldDef* field : schema.expand(name)) fields.push_back(field);
  }
  std::erase_if(fields, [](const FieldDef* field) { return !is_supported(*field); });
  return fields;
}

void count_tokens(const Analyzer& analyzer, std::string_view text, size_t limit, Frequencies& out) {
  TokenStream tokens;
  analyzer.analyze(text, tokens);
  for (size_t i = 0; i < std::min(tokens.size(), limit); ++i) ++out[std::string(tokens[i].text)];
}

// Counts the terms of a document by field.
class DocumentTerms final : public FieldSink {
 public:
  DocumentTerms(const Schema& schema, const LikeQuery& query, const LikeQuery::Document& document)
      : schema_(schema), document_(document) {
    static const std::vector<std::string> kAll{"*"};
    Fields fields = !document.fields().empty()                         ? like_fields(schema, document.fields())
                    : document.is_indexed() && !query.fields().empty() ? like_fields(schema, query.fields())
                                                                       : like_fields(schema, kAll);
    wanted_.insert(fields.begin(), fields.end());
    // OpenSearch has the copied values of an indexed document only as stored values or term vectors.
    std::erase_if(wanted_, [&](const FieldDef* field) {
      return document.is_indexed() && !field->stored && !field->keeps_terms && !field->outermost().copied_from.empty();
    });
    constexpr size_t kMaxDepth = 50;
    ParseOptions options{{SIZE_MAX, kMaxDepth}};
    options.acknowledged = options.leave_unmapped = true;
    v1::IndexMapping missing;
    DocumentParser().parse(schema, "", document.source(), options, *this, missing);
    if (document.stored_fields().empty()) return;
    FieldFrequencies in_source = std::exchange(found_, {});
    std::erase_if(wanted_, [](const FieldDef* field) { return !field->stored && !field->keeps_terms; });
    DocumentParser().parse(schema, "", document.stored_fields(), options, *this, missing);
    found_.merge(in_source);
  }

  const FieldFrequencies& found() const noexcept { return found_; }

  void text(const FieldDef& field, std::string_view value) override { add(field, value, field.analyzer); }
  void term(const FieldDef& field, std::string_view value) override { add(field, value, nullptr); }

 private:
  void add(const FieldDef& field, std::string_view value, const Analyzer* analyzer) {
    if (!wanted_.contains(&field)) return;
    auto chosen = document_.analyzers().find(field.name);
    if (chosen != document_.analyzers().end()) analyzer = schema_.analyzers().analyzer(chosen->second);
    if (analyzer == nullptr)
      ++found_[&field][std::string(value)];
    else
      count_tokens(*analyzer, value, SIZE_MAX, found_[&field]);
  }

  const Schema& schema_;
  const LikeQuery::Document& document_;
  std::set<const FieldDef*> wanted_;
  FieldFrequencies found_;
};

// Selects the terms with the highest tf-idf and searches for them. The rules are those of Lucene's MoreLikeThis.
class TermSelector {
 public:
  TermSelector(Compiler& compiler, const LikeQuery& query, float boost)
      : compiler_(compiler),
        query_(query),
        boost_(boost),
        stop_words_(query.stop_words().begin(), query.stop_words().end()) {
    const QueryContext& context = compiler.context();
    auto count = [&](const Snapshot* documents) {
      for (size_t i = 0; documents != nullptr && i < documents->segment_count(); ++i)
        documents_ += documents->segment(i).live_doc_count();
    };
    count(&compiler.snapshot());
    for (const auto& [path, nested] : context.schema().nested()) count(context.snapshot.nested(path));
  }

  void exclude(const FieldDef* field, const Frequencies& terms) {
    for (const auto& [term, frequency] : terms) excluded_.emplace(field, term);
  }

  // `origin` is the field that the terms come from. Each term is searched in the field where most documents have it.
  void add(const FieldDef* origin, const Frequencies& terms, const Fields& fields) {
    struct Selected {
      const FieldDef* field;
      const std::string* term;
      float score;
    };
    std::vector<Selected> selected;
    for (const auto& [term, frequency] : terms) {
      if (frequency < query_.min_term_freq() || is_noise(term) || excluded_.contains({origin, term})) continue;
      const FieldDef* best = nullptr;
      uint64_t doc_freq = 0;
      for (const FieldDef* field : fields) {
        uint64_t here = term_statistics(compiler_.snapshot(), field->name, term).doc_freq;
        if (here > doc_freq) {
          best = field;
          doc_freq = here;
        }
      }
      if (best == nullptr || doc_freq < query_.min_doc_freq() || doc_freq > query_.max_doc_freq()) continue;
      auto idf =
          static_cast<float>(std::log(static_cast<double>(documents_ + 1) / static_cast<double>(doc_freq + 1)) + 1.0);
      selected.push_back({best, &term, static_cast<float>(frequency) * idf});
    }
    std::stable_sort(selected.begin(), selected.end(), [](const auto& a, const auto& b) { return a.score > b.score; });
    if (selected.size() > query_.max_query_terms()) selected.resize(query_.max_query_terms());
    for (size_t i = selected.size(); i-- > 0;) {
      float boost = boost_;
      // As in Lucene, the lowest score has the boost of the query.
      if (query_.boost_terms() != 0) boost *= query_.boost_terms() * selected[i].score / selected.back().score;
      weights_.push_back(term_weight(compiler_, *selected[i].field, *selected[i].term, boost));
    }
  }

  // The documents with enough of the terms that were added since the last call.
  WeightPtr weight() {
    if (weights_.size() > compiler_.max_clauses()) weights_.resize(compiler_.max_clauses());
    int count = static_cast<int>(weights_.size());
    int minimum = std::max(resolve_minimum_should_match(query_.minimum_should_match(), count), 1);
    BoolClauses clauses;
    clauses.should = std::exchange(weights_, {});
    if (minimum > count) return match_none_weight();
    clauses.minimum_should_match = static_cast<uint32_t>(minimum);
    return bool_weight(compiler_, std::move(clauses));
  }

 private:
  bool is_noise(const std::string& term) const {
    uint32_t length = 0;  // in UTF-16
    for (char byte : term) {
      auto code = static_cast<uint8_t>(byte);
      length += (code & 0xC0) == 0x80 ? 0 : code >= 0xF0 ? 2 : 1;
    }
    return length < query_.min_word_length() || (query_.max_word_length() > 0 && length > query_.max_word_length()) ||
           stop_words_.contains(term);
  }

  Compiler& compiler_;
  const LikeQuery& query_;
  float boost_;
  std::set<std::string> stop_words_;
  uint64_t documents_ = 0;
  std::set<std::pair<const FieldDef*, std::string>> excluded_;
  std::vector<WeightPtr> weights_;
};

template <typename Texts>
Frequencies terms_of(const Compiler& compiler, const LikeQuery& query, const FieldDef* field, const Texts& texts) {
  constexpr size_t kMaxTokens = 5000;  // of each text
  const AnalyzerRegistry& analyzers = compiler.context().schema().analyzers();
  const Analyzer* analyzer = query.analyzer().empty() ? nullptr : analyzers.find(query.analyzer());
  if (analyzer == nullptr) {
    analyzer = field == nullptr               ? analyzers.analyzer("default")
               : field->is_text()             ? field->search_analyzer
               : field->normalizer != nullptr ? field->normalizer
                                              : analyzers.analyzer("keyword");
  }
  Frequencies terms;
  for (const std::string& text : texts) count_tokens(*analyzer, text, kMaxTokens, terms);
  return terms;
}

void check_fields(const Schema& schema, const LikeQuery& query) {
  if (query.fields().empty() && query.like_texts_size() + query.unlike_texts_size() > 0) {
    reject_query(
        "[more_like_this] query cannot infer the field to analyze the free text, you "
        "should set the [fields] option in the query.");
  }
  for (const std::string& name : query.fields()) {
    const FieldDef* field = schema.find(name);
    if (field != nullptr && !is_supported(*field) && !query.ignore_unsupported_fields()) {
      reject_query("more_like_this only supports text/keyword fields: [" + name + "]");
    }
  }
}

}  // namespace

WeightPtr compile_more_like_this(Compiler& compiler, const LikeQuery& query, float boost) {
  const Schema& schema = compiler.context().schema();
  check_fields(schema, query);
  if (!(query.boost_terms() >= 0))
    throw Error(ErrorCode::kIllegalArgument, "boost must be a positive float, got " + float_text(query.boost_terms()));
  Fields fields = like_fields(schema, query.fields());
  if (fields.empty() && !query.fields().empty()) return match_none_weight();
  const FieldDef* first = fields.empty() ? nullptr : fields.front();  // texts are analyzed for this field
  TermSelector selector(compiler, query, boost);
  selector.exclude(first, terms_of(compiler, query, first, query.unlike_texts()));
  auto is_for_shard = [&](const LikeQuery::Document& document) {
    const std::string& index = compiler.snapshot().name().index;  // may begin with a cluster and a colon
    return document.only_index().empty() || document.only_index() == index.substr(index.find(':') + 1);
  };
  for (const auto& document : query.unlike_documents()) {
    if (!is_for_shard(document)) continue;
    DocumentTerms unliked(schema, query, document);
    for (const auto& [field, terms] : unliked.found()) selector.exclude(field, terms);
  }
  FieldFrequencies liked;
  for (const auto& document : query.like_documents()) {
    if (!is_for_shard(document)) continue;
    DocumentTerms own(schema, query, document);
    for (const auto& [field, terms] : own.found()) {
      for (const auto& [term, frequency] : terms) liked[field][term] += frequency;
    }
  }
  for (const auto& [field, terms] : liked) selector.add(field, terms, {field});
  std::vector<WeightPtr> alternatives;
  alternatives.push_back(selector.weight());
  if (!query.like_texts().empty()) {
    selector.add(first, terms_of(compiler, query, first, query.like_texts()), fields);
    alternatives.push_back(selector.weight());
  }
  return disjunction_weight(compiler, std::move(alternatives));
}

}  // namespace diagon
