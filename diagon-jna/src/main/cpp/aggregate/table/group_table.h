#pragma once

#include <optional>
#include <span>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/table/table_writer.h"
#include "query/computed/operations.h"

namespace diagon {

// Numbers the distinct tuples of some columns from 0, a batch at a time. A tuple is packed into as few words as the
// bounds of its columns allow. Short tuples index an array, and the others a hash table with linear probing.
//
// KeyTable of composite takes one key at a time. This table prefetches the slots of a batch and keeps hashes in them,
// which costs twice the memory for each slot.
class GroupTable {
 public:
  // lookups: an estimate of their number.
  GroupTable(const std::vector<StepBounds>& columns, uint64_t lookups, const AggregationContext& context);

  uint32_t size() const noexcept { return size_; }
  // An estimate of the memory of one tuple.
  uint64_t tuple_bytes() const noexcept { return sizeof(uint64_t) * (words_ + 3); }

  // Makes room for so many tuples in all.
  void reserve(size_t most);
  // Sets one column of a batch of at most kProgramRows tuples. Call it for all columns in their order. `nulls` is read
  // only if the column may have any.
  void set_column(size_t column, const int64_t* values, const uint8_t* nulls, size_t rows) noexcept;
  // Writes the number of each tuple of the batch.
  void find_or_add(size_t rows, uint32_t* numbers);
  // Adds the tuples of a table with the same columns. Returns the number here for each of them.
  std::vector<uint32_t> merge(const GroupTable& other);

  // A caller that only counts tuples may defer them, and have them sorted at the end. That costs a third of a hash
  // table if most tuples are new, and several times as much if the table fits into the cache.
  bool can_defer() const noexcept { return words_ == 1 && array_.empty(); }
  size_t deferred() const noexcept { return deferred_.size(); }
  void reserve_deferred(size_t most) { deferred_.reserve(most); }
  // Keeps the batch without a lookup.
  void defer(size_t rows);
  // Moves some deferred tuples back into the batch, and returns their number.
  size_t take_deferred();
  // Adds the deferred tuples and renumbers all; no lookup may follow. Takes the count of each tuple so far, and returns
  // the new counts.
  std::vector<uint32_t> count_deferred(std::span<const int64_t> counts);

  // Sorts the numbers by their tuples, with nulls first.
  void sort(std::vector<uint32_t>& numbers) const;
  // One column of these tuples.
  TableColumn column(size_t position, std::span<const uint32_t> numbers) const;

  std::optional<int64_t> value(uint32_t number, size_t column) const noexcept {
    const Layout& at = columns_[column];
    const uint64_t* tuple = &tuples_[size_t{number} * words_];
    if (at.present.read(tuple) != at.present.mask) return std::nullopt;
    return static_cast<int64_t>(at.base + at.code.read(tuple));
  }

 private:
  struct Bits {
    uint32_t word = 0, shift = 0;
    uint64_t mask = 0;
    uint64_t read(const uint64_t* tuple) const noexcept { return tuple[word] >> shift & mask; }
  };
  struct Layout {
    uint64_t base;
    Bits code, present;  // a column without nulls needs no bit for `present`
  };

  uint32_t add(size_t row);
  template <bool kIsOneWord>
  void probe(size_t rows, uint32_t* numbers);

  const AggregationContext& context_;
  std::vector<Layout> columns_;
  uint32_t words_ = 1, size_ = 0;
  std::vector<std::array<uint64_t, kProgramRows>> batch_;  // by word
  std::vector<uint64_t> tuples_, deferred_;
  std::vector<uint32_t> array_;  // by tuple: its number + 1, or 0
  std::vector<uint64_t> slots_;  // the upper half of the hash, and the number + 1; or 0
};

}  // namespace diagon
