#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace diagon {

// Records where terms occur in one field, in the order of documents and positions. Appending is cheap; by_term() sorts
// the occurrences when the segment is written.
class OccurrenceLog {
 public:
  struct Occurrence {
    uint32_t doc, position;
  };

  // Call begin() for each document, then add its terms. Documents ascend, and the positions of a term never decrease.
  void begin(uint32_t doc) {
    documents_.push_back({doc, 0});
    next_position_ = 0;
  }
  void add(uint32_t term, uint32_t position) {
    if (position != next_position_) {
      append(kJump);
      append(position);
    }
    append(term);
    ++occurrences_;
    next_position_ = position + 1;
  }

  bool empty() const noexcept { return occurrences_ == 0; }
  // The documents for which begin() was called.
  size_t doc_count() const noexcept { return documents_.size(); }
  uint32_t doc(size_t number) const noexcept { return documents_[number].doc; }
  // Includes what by_term() will need.
  size_t memory_bytes() const noexcept {
    return words_ * sizeof(uint32_t) + occurrences_ * sizeof(Occurrence) + documents_.size() * sizeof(Document);
  }

  struct ByTerm {
    std::unique_ptr<Occurrence[]> occurrences;
    std::vector<size_t> ends;  // end of each term's occurrences, in the given order; begins with 0
  };
  // `order` has the numbers of all terms.
  ByTerm by_term(const std::vector<uint32_t>& order) const;

 private:
  static constexpr size_t kChunk = 64 * 1024;    // words; only the first chunk may be smaller
  static constexpr uint32_t kJump = UINT32_MAX;  // the next word is a position
  struct Document {
    uint32_t doc, words;
  };

  void append(uint32_t word) {
    if (chunks_.empty() || chunks_.back().size() == kChunk) add_chunk();
    chunks_.back().push_back(word);
    ++documents_.back().words;
    ++words_;
  }
  void add_chunk();
  template <typename F>
  void each(F&& f) const;

  std::vector<std::vector<uint32_t>> chunks_;  // term numbers; each is one position after the previous term
  std::vector<Document> documents_;
  size_t words_ = 0, occurrences_ = 0;
  uint32_t next_position_ = 0;
};

}  // namespace diagon
