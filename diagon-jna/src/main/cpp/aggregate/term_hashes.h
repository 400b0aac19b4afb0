#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "aggregate/hyperloglog.h"
#include "base/lazy.h"
#include "base/memory.h"
#include "columns/column.h"

namespace diagon {

// The murmur3_64 hashes of the terms of a column. Each form of them is computed at its first use, which reads the whole
// dictionary, and is kept as long as the column. Thread-safe.
class TermHashes final : public ColumnIndex {
 public:
  static const TermHashes& of(const Column& column);
  explicit TermHashes(const TermDictionary& terms) : terms_(terms) {}

  // Takes 8 bytes for each term.
  const uint64_t* by_ordinal() const;
  // The same; null if no search has needed them yet.
  const uint64_t* find_by_ordinal() const { return by_ordinal_.find() == nullptr ? nullptr : by_ordinal(); }
  // A sketch of all terms. It takes about 2^precision bytes at most.
  const HyperLogLog& sketch(uint32_t precision) const;

 private:
  template <typename T>
  struct Tracked {
    explicit Tracked(T initial) : value(std::move(initial)) {}
    T value;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };

  const TermDictionary& terms_;
  Lazy<Tracked<std::vector<uint64_t>>> by_ordinal_;
  std::array<Lazy<Tracked<HyperLogLog>>, HyperLogLog::kMaxPrecision + 1> sketches_;
};

}  // namespace diagon
