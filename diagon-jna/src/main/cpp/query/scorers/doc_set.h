#pragma once

#include <memory>
#include <span>
#include <vector>

#include "query/scorer.h"

namespace diagon {

// Documents of a segment that are found in any order. Few are kept as a list and many as a bit set, so the time
// follows their number, and the memory is about a bit for each document of the segment at most.
class DocSet {
 public:
  explicit DocSet(uint32_t max_doc) : max_doc_(max_doc) {}
  explicit DocSet(BitSet bits) : max_doc_(bits.size()), bits_(std::move(bits)) { finish(); }

  // Documents may repeat.
  void add(std::span<const uint32_t> docs);
  void add(uint32_t doc) { add({&doc, 1}); }
  // Prepares for so many more documents. Returns the bit set, in which the caller may set them, or null for a list.
  BitSet* grow(uint64_t count);
  // Ends the additions. The methods below need it.
  void finish();

  uint32_t max_doc() const noexcept { return max_doc_; }
  uint32_t size() const noexcept { return size_; }
  uint64_t bytes() const noexcept {
    return list_.capacity() * sizeof(uint32_t) + bits_.word_count() * sizeof(uint64_t);
  }
  Work work() const noexcept;
  bool contains(uint32_t doc) const noexcept { return is_list() ? next(doc) == doc : bits_.get(doc); }
  // The first document >= from, or kNoMoreDocs.
  uint32_t next(uint32_t from) const noexcept;
  // As the methods of WindowScorer.
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) const noexcept;
  uint32_t keep_matches(uint32_t* docs, uint32_t count) const noexcept;

 private:
  bool is_list() const noexcept { return bits_.size() == 0; }

  uint32_t max_doc_, size_ = 0;
  std::vector<uint32_t> list_;
  BitSet bits_;
};

// The documents of a finished set, with the score 0; null if it is empty.
std::unique_ptr<Scorer> doc_set_scorer(std::shared_ptr<const DocSet> docs);

}  // namespace diagon
