#include <algorithm>
#include <cfloat>
#include <cmath>
#include <cstring>
#include <map>
#include <set>

#include "analysis/analyzer.h"
#include "base/depth_guard.h"
#include "base/error.h"
#include "base/utf8.h"
#include "mapping/schema.h"
#include "search/suggest/language_model.h"
#include "search/suggest/similar_terms.h"
#include "search/suggest/spelling.h"

namespace diagon {
namespace {

// Limits the phrases that are tried for one text. Their number grows exponentially with max_errors.
constexpr size_t kMaxPhrases = 1'000'000;
// A text with more terms gets no corrections, even if token_limit allows more.
constexpr size_t kMaxTerms = 1000;

// A term of the text with its alternatives, best first.
struct Alternatives {
  CandidateTerm original;
  std::vector<CandidateTerm> terms;
};

struct CorrectedPhrase {
  double score;
  std::vector<const CandidateTerm*> terms;

  // Better phrases come first.
  bool operator<(const CorrectedPhrase& other) const {
    if (score != other.score) return score > other.score;
    return std::lexicographical_compare(
        terms.begin(), terms.end(), other.terms.begin(), other.terms.end(),
        [](const CandidateTerm* a, const CandidateTerm* b) { return a->text < b->text; });
  }
};

// Tries every phrase with at most max_errors corrected terms, and keeps the best ones.
class PhraseSearch {
 public:
  PhraseSearch(const QueryContext& context, const LanguageModel& model, const std::vector<Alternatives>& text,
               size_t size)
      : context_(context), model_(model), text_(text), size_(size), path_(text.size()) {}

  double score_of_text() {
    double score = 0;
    for (size_t i = 0; i < text_.size(); ++i) {
      path_[i] = &text_[i].original;
      score += model_.score(path_, i);
    }
    return std::exp(score);
  }
  // Only phrases above the cutoff count. After a timeout, these are the best of those that were tried.
  std::set<CorrectedPhrase> best(uint32_t errors, double cutoff) {
    cutoff_ = cutoff;
    extend(0, errors, 0);
    return std::move(best_);
  }
  bool in_time() const noexcept { return in_time_; }

 private:
  void extend(size_t at, uint32_t errors, double score) {
    const DepthGuard guard("the phrase");
    if (++steps_ % 64 == 0 && context_.deadline->expired()) in_time_ = false;
    if (!in_time_) return;
    if (at == text_.size()) {
      add(std::exp(score));
      return;
    }
    // Scores are logarithms, and a term's score does not depend on later terms. So phrases with a common prefix share
    // its sum.
    path_[at] = &text_[at].original;
    extend(at + 1, errors, score + model_.score(path_, at));
    if (errors == 0) return;
    for (const CandidateTerm& term : text_[at].terms) {
      path_[at] = &term;
      extend(at + 1, errors - 1, score + model_.score(path_, at));
    }
  }
  void add(double score) {
    if (++tried_ > kMaxPhrases) {
      throw Error(ErrorCode::kIllegalArgument, "the phrase suggester has more than [" + std::to_string(kMaxPhrases) +
                                                   "] phrases to compare. Use a lower max_errors or a shorter text");
    }
    if (score <= cutoff_) return;
    best_.insert({score, path_});
    if (best_.size() > size_)
      best_.erase(std::prev(best_.end()));
    else
      context_.memory->reserve(sizeof(CorrectedPhrase) + path_.size() * sizeof(CandidateTerm*), "suggestions");
  }

  const QueryContext& context_;
  const LanguageModel& model_;
  const std::vector<Alternatives>& text_;
  size_t size_;
  std::vector<const CandidateTerm*> path_;
  std::set<CorrectedPhrase> best_;
  double cutoff_ = 0;
  size_t tried_ = 0, steps_ = 0;
  bool in_time_ = true;
};

// Finds the alternatives of terms in one field.
class CandidateGenerator {
 public:
  CandidateGenerator(const QueryContext& context, const v1::PhraseSuggester& phrases, const v1::TermSuggester& options)
      : context_(context),
        options_(options),
        field_(suggest_field(context, options.field())),
        model_(context.snapshot, field_, phrases, 1),
        likelihood_(phrases.real_word_error_likelihood()) {
    if (!options.pre_filter().empty()) before_ = &suggest_analyzer(context.schema(), field_, options.pre_filter());
    if (!options.post_filter().empty()) after_ = &suggest_analyzer(context.schema(), field_, options.post_filter());
  }

  // The term of the user.
  CandidateTerm original(std::string_view text) const {
    CandidateTerm term{std::string(text), model_.total_term_freq(filtered(text)), 1, 0, false};
    term.score = score(term.total_term_freq, 1);
    return term;
  }

  // Adds the alternatives of a term. Each replaces one with the same text that another generator or filter found.
  void add(std::string_view original, std::map<std::string, CandidateTerm>& terms) const {
    std::string term = filtered(original);
    float min_doc_freq = options_.min_doc_freq();
    if (options_.mode() != v1::TermSuggester::ALWAYS)
      min_doc_freq = std::max(min_doc_freq, threshold(term_statistics(context_.snapshot, field_.name, term).doc_freq));
    for (const SimilarTerm& similar : similar_terms(context_, field_, term, options_, options_.size(), min_doc_freq)) {
      uint64_t frequency = model_.total_term_freq(similar.text);
      CandidateTerm found{similar.text, frequency, similar.similarity, score(frequency, similar.similarity), true};
      if (after_ == nullptr) {
        terms.insert_or_assign(similar.text, std::move(found));
        continue;
      }
      TokenStream tokens;
      after_->analyze(similar.text, tokens);
      for (size_t i = 0; i < tokens.size(); ++i) {
        CandidateTerm token = found;
        if (tokens[i].position_increment == 0 || tokens[i].text != similar.text) token.similarity = likelihood_;
        token.text = tokens[i].text;
        terms.insert_or_assign(token.text, token);
      }
    }
  }

 private:
  std::string filtered(std::string_view term) const {
    if (before_ == nullptr) return std::string(term);
    TokenStream tokens;
    before_->analyze(term, tokens);
    return tokens.size() == 0 ? "" : std::string(tokens[tokens.size() - 1].text);
  }
  double score(uint64_t frequency, double similarity) const {
    return similarity *
           ((static_cast<double>(frequency) + 1) / (static_cast<double>(model_.sum_total_term_freq()) + 1));
  }
  // A frequent term is corrected only to a far more frequent one.
  float threshold(uint64_t frequency) const {
    if (frequency == 0) return 0;
    auto documents = static_cast<double>(documents_with_nested(context_.snapshot));
    float lowest = options_.min_doc_freq();
    double plateau = lowest >= 1 ? std::trunc(lowest) : std::trunc(documents * lowest),
           count = static_cast<double>(frequency);
    if (count <= plateau) return 0;
    return static_cast<float>(std::max(0.0, std::round(count * std::log10(count - plateau) / std::log10(5.0) + 1)));
  }

  const QueryContext& context_;
  const v1::TermSuggester& options_;
  const FieldDef& field_;
  LanguageModel model_;
  double likelihood_;
  const Analyzer *before_ = nullptr, *after_ = nullptr;
};

// Returns the terms of the text. Sets `gram_size` to that of the analyzer's shingles, unless the options have one.
std::vector<std::string> terms_of(const QueryContext& context, const FieldDef& field,
                                  const v1::PhraseSuggester& suggester, uint32_t& gram_size) {
  TokenStream tokens;
  suggest_analyzer(context.schema(), field, suggester.analyzer()).analyze(suggester.text(), tokens);
  std::vector<std::string> terms;
  uint32_t longest = 1;
  for (size_t i = 0; i < tokens.size(); ++i) {
    bool shingle = std::strcmp(tokens[i].type, "shingle") == 0;
    if (shingle) longest = std::max(longest, tokens[i].position_length);
    if (shingle && suggester.force_unigrams()) continue;
    if (tokens[i].position_increment > 0 || terms.empty()) terms.emplace_back(tokens[i].text);
  }
  if (terms.empty() && tokens.size() > 0)
    throw Error(ErrorCode::kIllegalArgument, "At least one unigram is required but all tokens were ngrams");
  gram_size = suggester.gram_size() == 0 ? longest : suggester.gram_size();
  return terms;
}

void write(const CorrectedPhrase& phrase, const v1::PhraseSuggester& suggester, v1::Corrections::Option& option) {
  std::string text, highlighted;
  const auto& terms = phrase.terms;
  for (size_t i = 0; i < terms.size(); ++i) {
    if (i > 0) text += ' ', highlighted += ' ';
    text += terms[i]->text;
    if (terms[i]->corrected && (i == 0 || !terms[i - 1]->corrected)) highlighted += suggester.pre_tag();
    highlighted += terms[i]->text;
    if (terms[i]->corrected && (i + 1 == terms.size() || !terms[i + 1]->corrected)) highlighted += suggester.post_tag();
  }
  option.set_text(std::move(text));
  option.set_score(static_cast<float>(phrase.score));
  if (!suggester.pre_tag().empty()) option.set_highlighted(std::move(highlighted));
}

}  // namespace

bool suggest_phrases(const QueryContext& context, const v1::PhraseSuggester& suggester, v1::Corrections& out) {
  const FieldDef& field = suggest_field(context, suggester.field());
  v1::Corrections::Entry& entry = *out.add_entries();
  entry.set_text(suggester.text());
  entry.set_length(Utf16Offsets(suggester.text()).total());
  out.set_cutoff_score(DBL_TRUE_MIN);
  uint32_t gram_size = 1;
  std::vector<std::string> terms = terms_of(context, field, suggester, gram_size);
  if (terms.empty() || suggester.generators().empty() ||
      terms.size() >= std::min<size_t>(suggester.token_limit(), kMaxTerms))
    return true;
  std::vector<CandidateGenerator> generators;
  for (const auto& options : suggester.generators()) generators.emplace_back(context, suggester, options);
  std::vector<Alternatives> text;
  for (const std::string& term : terms) {
    Alternatives& alternatives = text.emplace_back(Alternatives{generators.front().original(term), {}});
    std::map<std::string, CandidateTerm> found;
    for (const CandidateGenerator& generator : generators) {
      if (context.deadline->expired()) return false;
      generator.add(term, found);
    }
    context.memory->reserve(found.size() * sizeof(CandidateTerm), "suggestions");
    for (auto& [_, alternative] : found) alternatives.terms.push_back(std::move(alternative));
    std::sort(alternatives.terms.begin(), alternatives.terms.end(), [](const CandidateTerm& a, const CandidateTerm& b) {
      return a.score != b.score ? a.score > b.score : a.text < b.text;
    });
    if (alternatives.terms.size() > suggester.shard_size()) alternatives.terms.resize(suggester.shard_size());
  }
  LanguageModel model(context.snapshot, field, suggester, gram_size);
  if (model.sum_total_term_freq() == 0) return true;
  PhraseSearch search(context, model, text, suggester.shard_size());
  if (suggester.confidence() > 0) out.set_cutoff_score(search.score_of_text() * suggester.confidence());
  float errors = suggester.max_errors();
  if (errors < 1) errors = std::round(errors * static_cast<float>(text.size()));
  for (const CorrectedPhrase& phrase : search.best(std::max(1u, static_cast<uint32_t>(errors)), out.cutoff_score())) {
    v1::Corrections::Option& option = *entry.add_options();
    write(phrase, suggester, option);
    context.memory->reserve(kResponseBytes + option.text().size() + option.highlighted().size(), "suggestions");
  }
  return search.in_time();
}

}  // namespace diagon
