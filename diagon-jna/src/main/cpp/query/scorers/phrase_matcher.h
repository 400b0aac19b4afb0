#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace diagon {

// The Work of reading and comparing the positions of one term in one document.
inline constexpr double kPositionsWork = 15;

// One position of a phrase.
struct PhraseSlot {
  uint32_t offset = 0;    // in the phrase
  int repeat_group = -1;  // slots with the same term have the same group; -1: none
  bool has_alternatives = false;
};

// terms[i]: the alternatives at offsets[i].
std::vector<PhraseSlot> phrase_slots(const std::vector<std::vector<std::string>>& terms,
                                     const std::vector<uint32_t>& offsets, uint32_t slop);

// Finds a phrase among the positions that its terms have in one document.
class PhraseMatcher {
 public:
  PhraseMatcher(const std::vector<PhraseSlot>& slots, uint32_t slop);

  size_t size() const noexcept { return iterators_.size(); }
  uint32_t slop() const noexcept { return slop_; }
  // The slot with the lowest offset.
  size_t first() const noexcept { return first_; }
  // The caller sets the ascending positions of each slot.
  std::vector<uint32_t>& positions(size_t slot) noexcept { return iterators_[slot].found; }
  // The sum over all matches of 1 / (1 + distance), as in Lucene. Exact matches have the distance 0.
  float frequency();

 private:
  struct PositionIterator : PhraseSlot {
    std::vector<uint32_t> found{};
    size_t next = 0;
    int64_t start = 0;  // current position - offset in the phrase
  };

  float exact_frequency();
  float sloppy_frequency();
  bool next_position(PositionIterator& iterator, int64_t& end) const;
  bool separate(size_t current, int64_t& end);
  bool place_repeats();

  std::vector<PositionIterator> iterators_;
  std::vector<size_t> queue_;
  size_t first_ = 0;
  uint32_t slop_;
  bool repeats_ = false;
  bool repeats_have_alternatives_ = false;
};

}  // namespace diagon
