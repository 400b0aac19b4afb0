#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "aggregate/key_counts.h"
#include "aggregate/values_source.h"

namespace diagon {

// Counts the documents of a background for the candidates of significant_terms. It reads the frequencies that segments
// store. With deletions or a filter, it reads the fewest documents: those of the candidates, those of the background,
// or all others.
class Background {
 public:
  // scripted: the field whose values a script has turned into the source; empty: none. As in OpenSearch, the background
  // of a result is the documents that have it in this field. The candidates are keys, and may repeat.
  Background(const v1::Significance& spec, const ValuesSource& source, const std::string& scripted, BucketKeys& keys,
             std::vector<int64_t> candidates, const AggregationContext& context);

  uint64_t size() const noexcept { return size_; }
  uint64_t of(int64_t candidate) const;

 private:
  // The background in one segment.
  struct Docs {
    const BitSet* bits;  // null: all
    uint32_t count;
  };
  // A candidate in a column.
  struct Code {
    uint64_t code;
    uint32_t candidate;
    uint32_t docs = 0;
  };

  // Also removes repetitions.
  void sort_candidates(const BucketKeys& keys);
  void count_in_postings(const InvertedField& postings, Docs docs);
  // In ascending order.
  std::vector<Code> codes_in(const Column& column, const uint32_t* global_ordinals) const;
  void count_in_column(const Column& column, const InvertedField* postings, Docs docs, std::vector<Code>& codes) const;
  // Adds `step` for each of the documents that has a code.
  void scan(const Column& column, Docs docs, int step, std::vector<Code>& codes) const;

  const AggregationContext& context_;
  std::vector<int64_t> candidates_;  // ascending
  TermTable terms_;                  // by candidate, if segments are searched by term
  std::vector<uint32_t> by_term_;    // the candidates in the order of these terms
  std::vector<uint64_t> counts_;     // by candidate
  std::vector<uint32_t> by_key_;     // the candidate of each key from first_key_ on; empty: search candidates_
  int64_t first_key_ = 0;
  uint64_t size_ = 0;
};

}  // namespace diagon
