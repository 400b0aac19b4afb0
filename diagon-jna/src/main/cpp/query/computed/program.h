#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "base/bit_set.h"
#include "columns/column.h"
#include "query/computed/operations.h"
#include "query/context.h"
#include "query/lazy_matches.h"

namespace diagon {

// Runs a v1::Program on batches of documents, one step after the other (Boncz, Zukowski and Nes, MonetDB/X100, CIDR
// 2005). It runs only the steps that are asked for, and each once for a batch. Not thread-safe.
//
// It fails with kUnsupportedOperation if it cannot give the exact result: after an overflow, for a document with
// several values, and for a field of another type. The coordinator then computes the expression itself.
class Program {
 public:
  // Fails with kIllegalArgument if the program is malformed. The context must outlive the calls of `tabulate`.
  Program(const v1::Program& program, const QueryContext& context);

  uint32_t size() const noexcept { return static_cast<uint32_t>(steps_.size()); }
  // Returns the number, or fails with kIllegalArgument if no step has it. All other methods need a valid one.
  uint32_t checked(uint32_t step) const;
  // The same for a step whose values are used as they are. The ordinal of a text would count the hidden texts.
  uint32_t checked_number(uint32_t step) const;
  const v1::Step& spec(uint32_t step) const noexcept { return steps_[step].spec; }
  // The bounds in the whole shard. Those of a text say only whether it may be null.
  const StepBounds& bounds(uint32_t step) const noexcept { return steps_[step].bounds; }
  // The step of the only field that the step depends on. Empty if it reads none, several, or a query.
  std::optional<uint32_t> only_field(uint32_t step) const noexcept;
  // The bounds of all steps for the documents that have one value of the field, between these codes of its column.
  // Valid until the next call.
  std::span<const StepBounds> bounds_where(uint32_t field, CodeBounds codes);
  // If the step depends only on a field of few numbers, computes it for each of them now. That pays if the step is
  // needed for many more rows: a CASE of any length then takes one lookup for each.
  void tabulate(uint32_t step, uint64_t rows);

  void begin_segment(size_t segment);
  // Null unless the step is a field that the segment has.
  const Column* column(uint32_t step) const noexcept { return steps_[step].column; }
  bool is_multi_valued(uint32_t step) const noexcept { return column(step) != nullptr && column(step)->multi_valued(); }
  // A value of the column, in the form of StepValues.
  static int64_t normalized(const Column& column, int64_t value) noexcept {
    return value + (value == -1 && column.kind == Column::Kind::kDouble);
  }

  // At most kProgramRows documents in ascending order, which may repeat. They must stay valid during the batch.
  void begin_batch(std::span<const uint32_t> docs) noexcept {
    docs_ = docs;
    ++batch_;
  }
  const StepValues& evaluate(uint32_t step);

 private:
  static constexpr uint32_t kNoField = UINT32_MAX, kSeveralFields = UINT32_MAX - 1;

  struct Step {
    v1::Step spec;
    std::array<uint32_t, 3> operands{};
    StepBounds bounds;
    uint32_t field = kNoField;
    std::unique_ptr<Weight> query;
    std::unique_ptr<StepValues> out = std::make_unique<StepValues>();
    uint64_t batch = 0;  // of `out`
    // By the value of the field less its minimum, and last for null. Empty unless the step is tabulated.
    std::vector<int64_t> table;
    std::vector<uint8_t> table_nulls;
    // Of the current segment.
    const Column* column = nullptr;
    const Column* lowest_of = nullptr;
    std::optional<uint32_t> ordinal;  // of the term of LOWEST
    std::optional<LazyMatches> matches;
  };

  void add(const v1::Step& spec);
  StepBounds open_field(v1::Step& spec) const;
  // Succeeds if the zone map shows that all documents of the batch have one value, as the hours of logs mostly do.
  bool try_fill_constant(uint32_t step);
  void read_field(Step& step) const;
  void read_lowest(Step& step) const;
  void read_matches(Step& step) const;
  void read_table(Step& step);
  void read_lengths(Step& step);

  const QueryContext& context_;
  const Snapshot& snapshot_;
  const bool hides_documents_ = snapshot_.hides_documents();  // then the bounds of columns and zones are secret
  std::vector<Step> steps_;
  std::vector<StepBounds> narrowed_;
  size_t segment_ = SIZE_MAX;
  std::span<const uint32_t> docs_;
  uint64_t batch_ = 0;
};

}  // namespace diagon
