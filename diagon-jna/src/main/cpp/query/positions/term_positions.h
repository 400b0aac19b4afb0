#pragma once

#include <array>
#include <memory>
#include <utility>
#include <vector>

#include "postings/position_finder.h"
#include "postings/postings.h"
#include "query/context.h"
#include "query/scorers/term_union.h"

namespace diagon {

// The positions of one or more terms in the documents of a segment. The lists of the most frequent terms are read where
// a search needs them. Those of all other terms are read at once.
class TermPositions {
 public:
  // The number of documents that are looked up together.
  static constexpr uint32_t kBatch = 256;

  // Fails with kCircuitBreaking if the positions take too much memory.
  TermPositions(const InvertedField& field, std::vector<TermPostings> terms, uint32_t max_doc, MemoryBudget& memory);
  ~TermPositions() { memory_.release(bytes_); }
  TermPositions(const TermPositions&) = delete;
  TermPositions& operator=(const TermPositions&) = delete;

  // The documents with one of the terms; null if there are none. TermPositions must outlive the result.
  std::unique_ptr<Scorer> documents() const { return documents_.scorer(); }
  // Null unless there is exactly one term.
  const PostingsList* only_list() const { return terms_.size() == 1 ? &terms_[0]->finder.list() : nullptr; }
  // Chooses the documents to read, at most kBatch, in ascending order.
  void locate(const uint32_t* docs, uint32_t count);
  // Replaces `positions` by those in the document with this index, in ascending order.
  void read(uint32_t doc, std::vector<uint32_t>& positions);

 private:
  struct Term {
    explicit Term(const PostingsList& list) : finder(list) {}

    PositionFinder finder;
    // Of the chosen documents. The frequency is 0 in those without the term.
    std::array<uint32_t, kBatch> freqs, starts;
  };

  void read_rest(const PostingsList& list);

  TermUnion documents_;
  std::vector<std::unique_ptr<Term>> terms_;
  std::vector<std::pair<uint32_t, uint32_t>> rest_;  // documents and positions of all other terms, ascending
  std::array<uint32_t, kBatch> docs_;
  std::vector<uint32_t> decoded_;  // the positions of one term in one document, with padding
  MemoryBudget& memory_;
  uint64_t bytes_ = 0;
};

}  // namespace diagon
