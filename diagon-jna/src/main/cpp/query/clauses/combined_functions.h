#pragma once

#include <limits>
#include <optional>

#include "query/clauses/clauses.h"
#include "query/clauses/score_function.h"
#include "query/script/script.h"

namespace diagon {

// The functions of a function_score query, and how they make a score.
struct CombinedFunctions {
  using Spec = v1::FunctionScoreQuery;

  struct Function {
    WeightPtr filter;                      // null: applies to all documents
    std::unique_ptr<ScoreFunction> score;  // null for a script
    std::unique_ptr<Script> script;
    double weight = 1;
    std::string name;

    // Writes the weighted values.
    void values(size_t segment, std::span<const uint32_t> docs, const double* query_scores, double* out) const;
  };

  // The combined values of the functions that apply to a document.
  struct Factor {
    double value = 1, weights = 0;
    bool any = false;
  };

  std::vector<Function> functions;
  Spec::ScoreMode score_mode;
  Spec::BoostMode boost_mode;
  float max_boost = std::numeric_limits<float>::max();
  std::optional<float> min_score;
  bool is_script_score = false;
  bool has_udf = false;  // a document without a result does not match
  // An upper bound of all factors. Empty if there is none, or if a function may fail: then no document is skipped.
  std::optional<double> max_factor;

  void find_max_factor();
  bool is_complete(const Factor& factor) const noexcept { return factor.any && score_mode == Spec::SCORE_FIRST; }
  void add(const Function& function, double value, Factor& factor) const noexcept;
  double result(const Factor& factor) const noexcept;
  // Never falls if an argument rises.
  float score(double query_score, double factor) const noexcept {
    // The usual modes come first, because a jump table for each document is slow.
    if (boost_mode == Spec::BOOST_MULTIPLY) [[likely]]
      return static_cast<float>(query_score * factor);
    if (boost_mode == Spec::BOOST_REPLACE) [[likely]]
      return static_cast<float>(factor);
    return static_cast<float>(boost_mode == Spec::BOOST_SUM   ? query_score + factor
                              : boost_mode == Spec::BOOST_AVG ? (query_score + factor) / 2
                              : boost_mode == Spec::BOOST_MAX ? std::max(query_score, factor)
                                                              : std::min(query_score, factor));
  }
  // A score of the query up to which no document exceeds `competitive`; negative if there is none. Needs max_factor.
  float min_query_score(float competitive) const noexcept;
};

// The functions that may apply to documents of a segment. Documents ascend over all calls.
class SegmentFunctions {
 public:
  SegmentFunctions(const CombinedFunctions& all, size_t segment);

  bool runs_scripts() const;
  float score(uint32_t doc, double query_score);
  // Replaces the scores of the query, and keeps the documents that reach min_score.
  uint32_t score_batch(uint32_t* docs, double* scores, uint32_t count);
  // Keeps the documents that may exceed a score, with the scores of the query. Needs max_factor.
  uint32_t keep_competitive(float competitive, uint32_t* docs, double* scores, uint32_t count);

 private:
  // Writes the factor of each document to values_.
  void find_factors(std::span<const uint32_t> docs, const double* scores);

  const CombinedFunctions& all_;
  size_t segment_;
  std::vector<std::pair<const CombinedFunctions::Function*, std::unique_ptr<Scorer>>> functions_;  // with their filters
  std::vector<double> values_, buffer_;
  std::vector<CombinedFunctions::Factor> factors_;
  std::vector<uint32_t> selected_;
};

}  // namespace diagon
