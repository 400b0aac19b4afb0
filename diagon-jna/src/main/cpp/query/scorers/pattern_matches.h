#pragma once

#include <memory>
#include <optional>

#include "query/automata/term_pattern.h"
#include "query/context.h"
#include "query/scorers/doc_set.h"
#include "query/scorers/term_union.h"

namespace diagon {

// The documents of one segment with a term that matches a pattern. It walks the dictionary only when a scorer has to
// list them. Until then, scorers test the values of their candidates in the column.
class PatternMatches {
 public:
  // The postings and the column of the field have the same dictionary. One of them may be null.
  PatternMatches(TermPattern& pattern, const InvertedField* inverted, const Column* column, const SegmentReader& reader,
                 const QueryContext& context);

  // Null if no document matches. This object must outlive the scorer.
  std::unique_ptr<Scorer> scorer();

 private:
  class LazyScorer;

  const TermDictionary& dictionary() const;
  // Continues the walk, see MatchingTerms::pause_after.
  void walk(uint32_t steps);
  // The documents of so many terms of average frequency, and the work to read their postings.
  uint64_t average_docs(uint32_t terms) const;
  double union_work(uint32_t terms) const;
  // Whether the column lists the documents of so many terms faster than their postings.
  bool should_scan(uint32_t terms, double work_per_value) const;
  // Ends the walk. Null if no document matches.
  std::unique_ptr<Scorer> list();
  uint32_t keep_matches(uint32_t* docs, uint32_t count);

  TermPattern& pattern_;
  const InvertedField* inverted_;
  const Column* column_;
  MemoryBudget& memory_;
  const uint32_t max_doc_;
  MatchingTerms terms_;
  const OrdinalRange range_;
  DocSet ordinals_;     // of the matches so far
  uint32_t found_ = 0;  // their number
  // list() sets one of these.
  std::optional<TermUnion> union_;
  std::optional<BitSet> accepted_;  // by ordinal
};

}  // namespace diagon
