#pragma once

#include <functional>
#include <vector>

#include "mapping/completion.h"
#include "query/automata/term_pattern.h"

namespace diagon {

// Compares weights, then inputs. Scores are floats, so large weights tie with their neighbours.
inline bool is_better_completion(const Completion& a, const Completion& b) {
  const auto weight = static_cast<float>(a.weight), other = static_cast<float>(b.weight);
  return weight != other ? weight > other : a.input < b.input;
}

// Finds the best inputs in ranges of the terms of a completion field, and reads few of the others.
//
// A binary tree over the blocks of the dictionary has the best input below each node. It takes at most 2 bytes
// for each term, and is computed at its first use in a segment.
class BestCompletions {
 public:
  class Collector {
   public:
    // If it does not want an input, it wants no worse one.
    virtual bool wants(const Completion& completion) const = 0;
    // Gets all terms that it wants, and some others. They may be hidden.
    virtual void collect(const Completion& completion, uint32_t ordinal) = 0;

   protected:
    ~Collector() = default;
  };

  BestCompletions(const InvertedField& field, bool has_contexts);

  void search(OrdinalRange range, Collector& collector);

 private:
  // The node has the terms [first, first + count).
  void descend(size_t node, uint64_t first, uint64_t count, OrdinalRange range, Collector& collector);
  void scan(OrdinalRange range, Collector& collector);

  const InvertedField& field_;
  const bool has_contexts_;
  TermIterator terms_;
  // The weight and the ordinal of each node. The root is 1, and the children of n are 2n and 2n + 1.
  std::span<const uint32_t> tree_;
};

}  // namespace diagon
