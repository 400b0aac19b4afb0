#include "search/suggest/language_model.h"

#include <cmath>

#include "mapping/schema.h"

namespace diagon {
namespace {

constexpr double kNearlyZero = 0.00000000001;  // keeps divisors above 0

}  // namespace

LanguageModel::LanguageModel(const Snapshot& snapshot, const FieldDef& field, const v1::PhraseSuggester& options,
                             uint32_t gram_size)
    : snapshot_(snapshot),
      field_(field),
      options_(options),
      gram_size_(gram_size),
      parameters_(options.smoothing_parameters().begin(), options.smoothing_parameters().end()) {
  parameters_.resize(3);
  double distinct = 0;
  for (size_t i = 0; i < snapshot.segment_count(); ++i) {
    const InvertedField* inverted = snapshot.segment(i).inverted(field.name);
    if (inverted == nullptr) continue;
    tokens_ += static_cast<double>(inverted->sum_total_term_freq);
    distinct += static_cast<double>(inverted->count_terms());
  }
  // Segments share terms, so their sum is unknown. Lucene uses the number of documents then.
  terms_ = snapshot.segment_count() == 1 ? distinct : static_cast<double>(documents_with_nested(snapshot));
  if (options.smoothing() == v1::PhraseSuggester::LINEAR_INTERPOLATION) {
    double sum = parameters_[0] + parameters_[1] + parameters_[2];
    for (double& lambda : parameters_) lambda /= sum;
  }
}

uint64_t LanguageModel::total_term_freq(std::string_view term) const {
  constexpr size_t kMaxKnownGrams = 1024, kMaxKnownBytes = 128;
  if (auto known = frequencies_.find(term); known != frequencies_.end()) return known->second;
  const uint64_t count = term_statistics(snapshot_, field_.name, term).total_term_freq;
  if (frequencies_.size() < kMaxKnownGrams && term.size() <= kMaxKnownBytes) frequencies_.emplace(term, count);
  return count;
}

double LanguageModel::frequency(std::initializer_list<std::string_view> terms) const {
  std::string gram;
  for (std::string_view term : terms) {
    if (!gram.empty()) gram += options_.separator();
    gram += term;
  }
  return static_cast<double>(total_term_freq(gram));
}

double LanguageModel::score(const std::vector<const CandidateTerm*>& path, size_t at) const {
  const CandidateTerm& term = *path[at];
  double probability = at == 0 || gram_size_ == 1   ? unigram(term)
                       : at == 1 || gram_size_ == 2 ? bigram(*path[at - 1], term)
                                                    : trigram(*path[at - 2], *path[at - 1], term);
  double similarity = term.similarity == 1 ? options_.real_word_error_likelihood() : term.similarity;
  return std::log10(similarity * probability);
}

double LanguageModel::unigram(const CandidateTerm& term) const {
  double alpha = options_.smoothing() == v1::PhraseSuggester::LAPLACE ? parameters_[0] : 1;
  return (alpha + frequency({term.text})) / (tokens_ + alpha * terms_);
}

double LanguageModel::bigram(const CandidateTerm& before, const CandidateTerm& term) const {
  double count = frequency({before.text, term.text}), given = static_cast<double>(before.total_term_freq);
  switch (options_.smoothing()) {
    case v1::PhraseSuggester::LAPLACE: return (parameters_[0] + count) / (given + parameters_[0] * terms_);
    case v1::PhraseSuggester::LINEAR_INTERPOLATION:
      return (count < 1 ? 0 : parameters_[1] * (count / (0.5 + given))) + parameters_[2] * unigram(term);
    default: return count < 1 ? parameters_[0] * unigram(term) : count / (given + kNearlyZero);
  }
}

double LanguageModel::trigram(const CandidateTerm& first, const CandidateTerm& before,
                              const CandidateTerm& term) const {
  switch (options_.smoothing()) {
    case v1::PhraseSuggester::LAPLACE:
      return (parameters_[0] + frequency({first.text, before.text, term.text})) /
             (frequency({before.text, term.text}) + parameters_[0] * terms_);
    case v1::PhraseSuggester::LINEAR_INTERPOLATION: {
      // OpenSearch looks up the n-grams in reverse here.
      double count = frequency({term.text, before.text, first.text});
      double shorter = bigram(before, term);
      return count < 1 ? shorter : parameters_[0] * (count / (1 + frequency({term.text, before.text}))) + shorter;
    }
    default: {
      double pairs = frequency({before.text, term.text});
      if (pairs < 1) return parameters_[0] * unigram(term);
      double count = frequency({first.text, before.text, term.text});
      if (count < 1) return parameters_[0] * (pairs / (static_cast<double>(before.total_term_freq) + kNearlyZero));
      return count / (pairs + kNearlyZero);
    }
  }
}

}  // namespace diagon
