#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/slot_counts.h"
#include "aggregate/values_source.h"
#include "columns/global_ordinals.h"
#include "segment/term_table.h"

namespace diagon {

// The bucket keys of a terms aggregation as integers that are the same in all segments: column values for numbers,
// global ordinals for strings. If the text given as missing value is not a term of the field, it gets the key behind
// the last ordinal.
//
// For few documents of a field with many terms, building global ordinals would take far longer than the aggregation.
// Then the keys number the terms as they occur.
class BucketKeys {
 public:
  // max_docs: the most documents whose keys are needed.
  BucketKeys(const ValuesSource& source, const QueryContext& context, uint64_t max_docs);

  // All keys are in [first, first + size). size is 0 if the range is too large for an array.
  int64_t first() const noexcept { return first_; }
  uint64_t size() const noexcept { return size_; }

  // Whether all aggregators of the field and the snapshot have the same keys.
  bool are_global() const noexcept { return !seen_; }

  void begin_segment(size_t segment);
  // Maps the segment's ordinals to keys; null: column values are keys.
  const uint32_t* map() const noexcept { return map_; }
  int64_t key_of(int64_t value) { return seen_ ? number(column_->term(value)) : map_ == nullptr ? value : map_[value]; }
  // The key of a term, unless keys are global.
  int64_t number(std::string_view term);
  // The key of documents without a value; empty: they are not counted.
  std::optional<int64_t> missing() const noexcept { return missing_; }

  // Orders two keys: the result is < 0, 0 or > 0.
  int compare(int64_t a, int64_t b) const noexcept {
    if (seen_) return seen_->term(static_cast<uint32_t>(a)).compare(seen_->term(static_cast<uint32_t>(b)));
    int64_t left = rank(a), right = rank(b);
    return left < right ? -1 : left > right;
  }
  std::string term(int64_t key) const;
  void write(int64_t key, v1::TermsPartial::Bucket& out) const;

 private:
  int64_t rank(int64_t key) const noexcept {
    if (ordinals_ == nullptr) return kind_ == Column::Kind::kUnsigned ? key ^ INT64_MIN : key;
    return key == ordinals_->size() ? missing_rank_ : 2 * key + 1;
  }
  void find_range(uint64_t max_docs);

  const ValuesSource& source_;
  const QueryContext& context_;
  Column::Kind kind_;
  const Column* column_ = nullptr;
  std::optional<TermTable> seen_;
  const GlobalOrdinals* ordinals_ = nullptr;
  std::optional<GlobalOrdinals> none_;  // for an unmapped field
  const uint32_t* map_ = nullptr;
  int64_t first_ = 0;
  uint64_t size_ = 0;
  std::optional<int64_t> missing_;
  std::string missing_term_;
  int64_t missing_rank_ = 0;
};

// Counts the documents of owner 0 by key in an array. For terms aggregations without sub-aggregations.
class KeyCounts {
 public:
  KeyCounts(BucketKeys& keys, const QueryContext& context);

  // column: of the segment that the keys are at; null if it has none.
  void count(const Column* column, std::span<const uint32_t> docs);
  // Returns false, and counts nothing, if documents have several values.
  bool count_window(const Column* column, const DocWindow& window);
  // Counts all documents of a segment. The column has ordinals, or is null.
  void count_segment(const Column* column, uint32_t max_doc);
  // Adds the counts of another aggregator with the same keys.
  void merge(KeyCounts& other) noexcept;

  // Must be called after counting and before the methods below.
  void merge_copies() noexcept { counts_.merge_copies(); }
  uint64_t of(int64_t key) const noexcept { return counts_[static_cast<uint64_t>(key) - first()]; }

  struct Top {
    std::vector<int64_t> keys;
    uint64_t documents = 0;  // in all buckets with at least min_count documents
  };
  // The `wanted` keys with the highest counts, of those with at least min_count (> 0) documents. Ordered by descending
  // count, then ascending key.
  Top top(size_t wanted, uint32_t min_count) const;
  // Calls f(key) in ascending order for every key with at least min_count documents.
  template <typename F>
  void each(uint32_t min_count, F&& f) const {
    for (uint64_t i = 0; i < counts_.size(); ++i) {
      if (counts_[i] >= min_count) f(static_cast<int64_t>(first() + i));
    }
  }

 private:
  uint64_t first() const noexcept { return static_cast<uint64_t>(keys_.first()); }
  void add_missing(uint64_t documents);
  // Replaces the codes by their slots.
  void count_codes(const Column& column, uint32_t* codes, uint32_t count);

  BucketKeys& keys_;
  BatchCodes<uint32_t> batch_;
  SlotCounts counts_;  // by key - first
};

}  // namespace diagon
