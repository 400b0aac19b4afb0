#pragma once

#include <memory>
#include <vector>

#include "postings/postings.h"
#include "query/scorers/doc_set.h"

namespace diagon {

// Documents of a segment that contain any of several terms, without scores. The postings of the most frequent terms are
// read when their documents are needed, so that a search that stops early reads little. The postings of all other terms
// are collected in one set at once.
class TermUnion {
 public:
  // The number of postings lists that are read lazily.
  static constexpr size_t kMostLists = 16;

  TermUnion(const InvertedField& field, uint32_t max_doc) : field_(field), rest_(max_doc) {}

  void add(const TermPostings& term);
  // Null if no document matches. The TermUnion must outlive the scorer.
  std::unique_ptr<Scorer> scorer() const;

 private:
  void place(const TermPostings& term);
  void mark_rest(const TermPostings& term);

  const InvertedField& field_;
  size_t terms_ = 0;
  TermPostings first_;
  std::vector<TermPostings> most_frequent_;  // a heap, the least frequent on top
  mutable DocSet rest_;                      // documents of all other terms
  mutable bool is_finished_ = false;
};

}  // namespace diagon
