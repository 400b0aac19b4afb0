#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "mapping/schema.h"
#include "query/candidate_filter.h"
#include "query/context.h"
#include "query/scorer.h"

namespace diagon {

// Finds the nested documents of a segment that pass the filters of a sort. Ascending documents are fastest.
class NestedSelector {
 public:
  // The levels go from the outside in. filter: may be null.
  void add_level(NestedParents parents, const Weight* filter, size_t segment);
  // Those of docs[0], until the next call. The other documents are those of the next calls; it selects for many at
  // once.
  std::span<const uint32_t> of(std::span<const uint32_t> docs);

 private:
  struct Level {
    NestedParents parents;
    std::optional<CandidateFilter> filter{};
  };

  void load(std::span<const uint32_t> docs);

  std::vector<Level> levels_;
  std::vector<uint32_t> loaded_, selected_;  // documents, and their nested ones
  std::vector<uint32_t> starts_;             // in selected_: for each loaded document, and the end
  size_t current_ = 0;                       // in loaded_
};

// Reads the values that the nested documents of each document of a segment have in a column.
class NestedValues {
 public:
  // column: of the nested documents.
  NestedValues(const Column& column, NestedSelector selector, uint32_t max_children)
      : values_(column), selector_(std::move(selector)), max_children_(max_children) {}

  // Replaces `out` by the values of the first max_children nested documents of docs[0] that have one. See
  // NestedSelector::of.
  void read(std::span<const uint32_t> docs, std::vector<int64_t>& out) const;

 private:
  mutable ColumnCursor values_;
  mutable NestedSelector selector_;
  uint32_t max_children_;
};

// The nested documents that a sort selects.
class NestedSort {
 public:
  // Fails with kQueryShard if a path is not mapped.
  NestedSort(const QueryContext& context, const v1::NestedSort& sort);

  // The request on these documents; null: there are none.
  const QueryContext* context() const noexcept { return levels_.empty() ? nullptr : &levels_.back()->context; }
  uint32_t max_children() const noexcept { return max_children_; }
  // Needs a context.
  NestedSelector selector(size_t segment) const;

 private:
  // The nested objects from the sort's outermost path inwards.
  struct Level {
    Level(QueryContext nested, const v1::NestedSort& sort);

    const QueryContext context;
    const std::unique_ptr<Weight> filter;  // null: none
  };

  const NestedDef* outer_;
  uint32_t max_children_;
  std::vector<std::unique_ptr<const Level>> levels_;
};

// The values of a field that a sort uses: those of the documents, or those of their nested documents.
class SortValues {
 public:
  // Fails with kQueryShard if the path of the nested documents is not mapped.
  SortValues(const QueryContext& context, const v1::SortField& sort, const FieldDef& field);

  bool is_nested() const noexcept { return nested_.has_value(); }
  // Null if the segment has no values.
  const Column* column(size_t segment) const;
  // Null if the column has the values of the documents themselves.
  std::unique_ptr<const NestedValues> nested(size_t segment) const;

 private:
  const QueryContext& context_;
  const std::string field_;
  const Column::Kind kind_;
  std::optional<NestedSort> nested_;
};

}  // namespace diagon
