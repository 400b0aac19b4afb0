#pragma once

#include <map>
#include <string>
#include <vector>

#include "diagon/v1/search.pb.h"
#include "query/context.h"

namespace diagon {

// A possible term of a phrase.
struct CandidateTerm {
  std::string text;
  uint64_t total_term_freq = 0;
  double similarity = 1;  // to the term of the user; 1 for that term itself
  double score = 0;       // orders the alternatives of one term
  bool corrected = false;
};

// Tells how probable a term is after the terms before it, by the n-grams in a field.
class LanguageModel {
 public:
  LanguageModel(const Snapshot& snapshot, const FieldDef& field, const v1::PhraseSuggester& options,
                uint32_t gram_size);

  uint64_t total_term_freq(std::string_view term) const;
  uint64_t sum_total_term_freq() const noexcept { return static_cast<uint64_t>(tokens_); }
  // Returns the logarithm of the probability of path[at], times its similarity.
  double score(const std::vector<const CandidateTerm*>& path, size_t at) const;

 private:
  double unigram(const CandidateTerm& term) const;
  double bigram(const CandidateTerm& before, const CandidateTerm& term) const;
  double trigram(const CandidateTerm& first, const CandidateTerm& before, const CandidateTerm& term) const;
  double frequency(std::initializer_list<std::string_view> terms) const;

  const Snapshot& snapshot_;
  const FieldDef& field_;
  const v1::PhraseSuggester& options_;
  uint32_t gram_size_;
  double tokens_ = 0, terms_ = 0;
  std::vector<double> parameters_;                                    // of the smoothing
  mutable std::map<std::string, uint64_t, std::less<>> frequencies_;  // many phrases have the same n-grams
};

}  // namespace diagon
