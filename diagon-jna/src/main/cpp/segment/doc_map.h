#pragma once

#include <bit>
#include <cstdint>
#include <vector>

#include "segment/segment.h"

namespace diagon {

// Maps the documents of the inputs of a merge to those of the merged segment. It needs 1.5 bits for each document while
// they are in the order of the inputs, and 12 bytes after they are moved.
class DocMap {
 public:
  static constexpr uint32_t kDeleted = UINT32_MAX;

  DocMap() = default;
  // Keeps the live documents in the order of the inputs.
  explicit DocMap(const std::vector<Segment>& inputs);
  // Keeps the nested documents of those that `outer` keeps, in the same order. An input is null if it has none. Writes
  // the parent of each to `parents`.
  DocMap(const std::vector<const NestedDocuments*>& inputs, const DocMap& outer, std::vector<uint32_t>& parents);

  // Moves each document i of the merged segment to old_to_new[i].
  void permute(const std::vector<uint32_t>& old_to_new);

  uint32_t max_doc() const noexcept { return max_doc_; }
  bool is_ascending() const noexcept { return new_to_old_.empty(); }
  bool keeps_all(size_t input) const noexcept { return inputs_[input].live_before.empty(); }
  uint32_t new_doc(size_t input, uint32_t doc) const noexcept {
    const Input& from = inputs_[input];
    uint32_t place = from.base + doc;
    if (!from.live_before.empty()) {
      if (!from.live.get(doc)) return kDeleted;
      const uint64_t earlier = from.live.words()[doc / 64] & ((uint64_t{1} << doc % 64) - 1);
      place = from.live_before[doc / 64] + static_cast<uint32_t>(std::popcount(earlier));
    }
    return moved_.empty() ? place : moved_[place];
  }
  // Calls f(new document, input, document of the input) in the order of the merged segment.
  template <typename F>
  void for_each(F&& f) const {
    uint32_t next = 0;
    for (const auto& [input, doc] : new_to_old_) f(next++, input, doc);
    for (uint32_t input = 0; is_ascending() && input < inputs_.size(); ++input) {
      const BitSet& live = inputs_[input].live;
      for (uint32_t doc = 0; doc < live.size(); ++doc) {
        if (live.get(doc)) f(next++, input, doc);
      }
    }
  }

 private:
  struct Input {
    BitSet live;
    uint32_t base;                      // the documents that the inputs before it keep
    std::vector<uint32_t> live_before;  // base and the live documents before each word; empty if all are live
  };
  struct Source {
    uint32_t input, doc;
  };

  void add_input(BitSet live);

  std::vector<Input> inputs_;
  uint32_t max_doc_ = 0;
  std::vector<uint32_t> moved_;  // by the place in the order of the inputs
  std::vector<Source> new_to_old_;
};

// The fields of each input.
using FieldInputs = std::vector<const SegmentFields*>;
FieldInputs fields_of(const std::vector<Segment>& inputs);

}  // namespace diagon
