#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <optional>
#include <utility>

#include "query/scorers/doc_set.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

// Converts a column value to a double.
inline double as_double(Column::Kind kind, int64_t value) noexcept {
  switch (kind) {
    case Column::Kind::kDouble: return from_sortable(value);
    case Column::Kind::kUnsigned: return static_cast<double>(static_cast<uint64_t>(value));
    default: return static_cast<double>(value);
  }
}

// Packs bytes that are 0 or 1 into bits.
inline void pack_flags(const uint8_t* flags, uint32_t count, uint64_t* words) noexcept {
  for (uint32_t i = 0; i < count; i += 8) {
    uint64_t eight;
    std::memcpy(&eight, flags + i, 8);
    words[i >> 6] |= ((eight * 0x0102040810204080u) >> 56) << (i & 63);
  }
}

// Sets those of `count` bits in `words` whose documents, from `from` on, have a value. The column is not multi-valued.
inline void add_present(const Column& column, uint32_t from, uint32_t count, const uint64_t* bits, uint64_t* words) {
  for (uint32_t w = 0; w < (count + 63) / 64; ++w)
    words[w] |= bits[w] == 0 ? 0 : bits[w] & column.present_word(from / 64 + w);
}

// Sets the bit doc - from for every document in a window that has a value.
void mark_present(const Column& column, uint32_t from, uint32_t to, uint64_t* words);

// The Work to read a document from an index of values and to add it to a set.
inline constexpr double kIndexedDocWork = 3;

// Base of filters that match the documents with an accepted value in a column. It lists them from an index, or by a
// scan of the zones that may have one, whichever is cheaper. Candidates are tested by their values.
class ColumnScorer : public WindowScorer {
 public:
  struct Estimate {
    uint64_t matches;
    double accept = 4 * kScanWork;  // the Work for one value in a scan
    double look_up = HUGE_VAL;      // the Work of look_up; infinite without an index
    bool uses_zones = false;        // whether overlap is implemented
  };

  const Column& column() const noexcept { return column_; }
  Work work() const final { return work_; }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) final;
  // Also stores the result of look_up in a place that outlives the scorer.
  void share_matches(std::shared_ptr<const DocSet>& place) noexcept { shared_ = &place; }

 protected:
  ColumnScorer(const Column& column, const Estimate& estimate);

  // Writes 1 for each code that matches, and 0 for the others.
  virtual void accept(std::span<const uint64_t> codes, uint8_t* flags) = 0;
  // Adds all matches from an index. Returns false if it gives up; then the scorer scans.
  virtual bool look_up(DocSet& /*docs*/) { return false; }
  virtual Overlap overlap(CodeBounds /*codes*/) const { return Overlap::kPartly; }
  // Evaluates a part of a window by all its values.
  virtual void scan(uint32_t from, uint32_t to, uint64_t* words);
  // Adds the documents at the places [begin, end).
  static void add_docs(const ValueIndex& index, uint64_t begin, uint64_t end, DocSet& docs);

 private:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) final;
  uint32_t keep_matches(uint32_t* docs, uint32_t count) final;
  uint32_t next_candidate(uint32_t from) final;
  // Unless the column is multi-valued, each of the documents has a value.
  uint32_t keep_accepted(uint32_t* docs, uint32_t count);
  // Null while the scorer scans.
  const DocSet* look_up_if_due();

  const Column& column_;
  Work work_;
  double scan_work_;               // for one document
  double scan_budget_ = HUGE_VAL;  // the work that is left before look_up
  std::shared_ptr<const DocSet> found_;
  std::unique_ptr<Scorer> listed_;  // of found_
  std::shared_ptr<const DocSet>* shared_ = nullptr;
  std::optional<ZoneMap::Cursor> zones_;
  std::pair<uint32_t, uint32_t> skipped_{1, 0};  // the last argument and result of next_candidate
};

// Documents with a value whose code is accepted: bool accept(uint64_t code).
template <typename Accept>
std::unique_ptr<Scorer> column_scorer(const Column& column, Accept accept, uint64_t cost) {
  struct Filter final : ColumnScorer {
    Filter(const Column& values, Accept&& test, uint64_t count)
        : ColumnScorer(values, {count}), accepts(std::move(test)) {}
    void accept(std::span<const uint64_t> codes, uint8_t* flags) override {
      for (uint64_t code : codes) *flags++ = accepts(code);
    }
    Accept accepts;
  };
  return std::make_unique<Filter>(column, std::move(accept), cost);
}

// Documents that have a value in the column; null if there is none.
std::unique_ptr<Scorer> exists_scorer(const Column& column);
// Documents with a value in [low, high], or null if there is none. Values compare as unsigned for kUnsigned, otherwise
// as signed. For string columns they are ordinals.
std::unique_ptr<Scorer> range_scorer(const Column& column, int64_t low, int64_t high);
// Returns the range_scorer of the documents in both, which may be null. So `a >= x AND a < y` costs as much as one
// range. Empty unless both are ranges of one column with at most one value per document.
std::optional<std::unique_ptr<Scorer>> intersect_ranges(const Scorer& one, const Scorer& other);
// The number of documents that range_scorer matches, if it is known without reading the column.
std::optional<uint64_t> count_in_range(const Column& column, int64_t low, int64_t high);
// Documents with one of the values; null if there is none.
std::unique_ptr<ColumnScorer> in_set_scorer(const Column& column, std::span<const int64_t> values);

}  // namespace diagon
