#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "diagon/v1/search.pb.h"
#include "query/scorer.h"
#include "query/similarity.h"

namespace diagon {

// Explains the score of a document of the segment. The value is the score that a search gives it, or 0 if it does not
// match.
void explain(const Weight& weight, size_t segment, uint32_t doc, v1::Explanation& out);

// Adds a number that a score is computed from, and returns it.
v1::Explanation& add_detail(v1::Explanation& out, float value, std::string description);

// The name of a score mode or boost mode. Protobuf accepts any number for an enum, so this rejects unknown ones.
const char* mode_name(std::span<const char* const> names, int mode);

// Adds the explanations of the clauses that match, and returns how many these are.
uint32_t add_matches(const std::vector<std::unique_ptr<Weight>>& clauses, size_t segment, uint32_t doc,
                     v1::Explanation& out);

// The best of the matches that the score of another document is combined from.
class BestMatch {
 public:
  void add(const Weight& weight, size_t segment, uint32_t doc);
  // kind: the relation of the matching documents to the explained one, such as "nested".
  void explain(const char* kind, v1::NestedQuery::ScoreMode mode, v1::Explanation& out);

 private:
  uint32_t matches_ = 0;
  v1::Explanation best_;
};

// The query as text, such as "title:fox".
std::string describe(const v1::Query& query);

// What BM25 computes the score of a term, or of several terms as one, from.
struct Bm25Factors {
  std::string query;
  float boost;
  std::vector<uint64_t> doc_freqs;  // of each term
  float freq;
  uint8_t norm;
};
void explain_bm25(const Bm25& similarity, const Bm25Factors& factors, uint32_t doc, v1::Explanation& out);

}  // namespace diagon
