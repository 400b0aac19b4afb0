#pragma once

#include "base/memory.h"
#include "columns/column.h"
#include "query/scorers/doc_set.h"

// The indexes that joins build in memory at their first use, besides DocsByOrdinal. They are thread-safe.

namespace diagon {

// The lowest ordinal of each document of a column, in 4 bytes. A join reads many, and packed ones are slower.
class OrdinalsByDoc final : public ColumnIndex {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;

  static const std::vector<uint32_t>& of(const Column& column) {
    const ColumnIndex& index =
        column.index(kOrdinalsByDoc, [](const Column& source) -> std::unique_ptr<const ColumnIndex> {
          return std::make_unique<OrdinalsByDoc>(source);
        });
    return static_cast<const OrdinalsByDoc&>(index).ordinals_;
  }

  explicit OrdinalsByDoc(const Column& column) : ordinals_(column.max_doc, kNone) {
    ColumnCursor cursor(column);
    for (uint32_t doc = 0; doc < column.max_doc; ++doc) {
      if (const auto [begin, end] = cursor.indexes_of(doc); begin != end)
        ordinals_[doc] = static_cast<uint32_t>(cursor.code_at(begin));
    }
    held_.set(ordinals_.size() * sizeof(uint32_t));
  }

 private:
  std::vector<uint32_t> ordinals_;
  TrackedMemory held_{MemoryCategory::kOrdinals};
};

// The documents of each kind of a join field, in at most a bit for each document of the segment.
class DocsByKind final : public ColumnIndex {
 public:
  // kind: an ordinal of the column.
  static std::shared_ptr<const DocSet> of(const Column& column, uint32_t kind) {
    const ColumnIndex& index =
        column.index(kDocsByKind, [](const Column& source) -> std::unique_ptr<const ColumnIndex> {
          return std::make_unique<DocsByKind>(source);
        });
    const Lazy<Set>& set = static_cast<const DocsByKind&>(index).sets_[kind];
    return set.get([&] { return std::make_unique<Set>(column, kind); }).docs;
  }

  explicit DocsByKind(const Column& column) : sets_(column.terms.size()) {}

 private:
  struct Set {
    Set(const Column& column, uint32_t kind) : docs(std::make_shared<DocSet>(column.max_doc)) {
      ColumnCursor cursor(column);
      for (uint32_t doc = 0; doc < column.max_doc; ++doc) {
        cursor.each_value(doc, [&](int64_t ordinal) {
          if (ordinal == kind) docs->add(doc);
        });
      }
      docs->finish();
      held.set(column.max_doc / 8);
    }

    std::shared_ptr<DocSet> docs;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };

  std::vector<Lazy<Set>> sets_;
};

}  // namespace diagon
