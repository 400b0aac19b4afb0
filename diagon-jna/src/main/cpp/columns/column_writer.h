#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/column.h"
#include "columns/compensated_sum.h"
#include "store/section_file.h"

namespace diagon {

// The doc values of a field. They consist of these sections "c/<field>/…" of a segment file. All but the last are
// PackedLongs, so equal neighbours and blocks without values take no space.
//
//   codes    the values, see in_unsigned_order. Unless `multi_valued`, there is one for each document, and a document
//            without a value repeats that of a neighbour. Otherwise they are ordered by document and by value
//   present  words of 64 bits: whether each document has a value. Missing if all have one, and if `multi_valued`
//   offsets  only if `multi_valued`: where the values of each document begin, and the end of the last one
//   zones    not if `multi_valued`, see columns/zone_map.h
//   sorted   the values in ascending order. Only numbers, not if `ascends`, and if `multi_valued` only with `docs`
//   points   instead of `sorted`, for points with `docs`: their places on the Z-order curve, ascending
//   docs     the document of each sorted value or point, see ValueIndex. Missing if a scan is about as fast
//   meta     ColumnMeta
//
// The terms of ordinals are in the dictionary of the field, see encoding/term_dictionary.h.
struct ColumnMeta {
  int64_t min;
  int64_t max;
  double sum;  // sum of the values as numbers, rounded once; 0 for ordinals
  uint64_t value_count;
  uint32_t docs_with_value;
  uint8_t kind;
  uint8_t multi_valued;
  uint8_t ascends;  // every document has a value, and none is less than the one before
  uint8_t unused;
};

// Writes a column as its values arrive. It needs memory for a bit of each document, and for a run of sorted values.
class ColumnWriter {
 public:
  // Sorting takes longer than the rest of the writer. A column that one request reads once is not worth it.
  // kIndexedNumbers and kIndexedPoints also write a ValueIndex, where it pays and the file version allows it.
  enum class Sorts { kYes, kNo, kIndexedNumbers, kIndexedPoints };

  ColumnWriter(Column::Kind kind, bool multi_valued, SectionWriter& out, Sorts sorts = Sorts::kYes);

  // Documents ascend, and so do the values of each.
  void add(uint32_t doc, int64_t value);
  // Adds one value to each document from `doc` on. It is faster than add() for ordinals.
  void add_run(uint32_t doc, std::span<const int64_t> values);
  // Writes nothing if there is no value.
  void finish(std::string_view field, uint32_t max_doc);

 private:
  bool needs_index() const;
  void write_sorted(const std::string& prefix);
  void skip_to(uint32_t doc, uint64_t filler);
  void add_zone_of_ordinals(const int64_t* ordinals);

  const Column::Kind kind_;
  const Sorts sorts_;
  const bool multi_valued_;
  SectionWriter& out_;
  PackedLongsWriter codes_, present_, offsets_;
  ZoneWriter zones_;
  std::optional<SortedValuesWriter> sorted_;
  uint64_t least_ = UINT64_MAX, greatest_ = 0, last_ = 0, values_ = 0;
  uint64_t present_word_ = 0;
  uint32_t next_doc_ = 0, docs_ = 0;
  bool ascends_ = true;
  __int128 whole_sum_ = 0;
  CompensatedSum real_sum_;
};

struct DocValue {
  uint32_t doc;
  int64_t value;
};

// Sorts the values by document and value, and drops repeated ordinals of a document. Returns whether a document has
// several values.
bool sort_doc_values(Column::Kind kind, std::vector<DocValue>& values);

// A column that is not part of a segment.
struct ColumnInMemory {
  ColumnInMemory() = default;
  // The values may have any order. For kOrdinal they are indexes in `terms`, which ascend.
  ColumnInMemory(Column::Kind kind, std::vector<DocValue> values, std::span<const std::string_view> terms,
                 uint32_t max_doc, ColumnWriter::Sorts sorts = ColumnWriter::Sorts::kYes);

  uint64_t bytes() const noexcept { return file == nullptr ? 0 : file->bytes().size(); }

  std::shared_ptr<const SectionFile> file;
  std::unique_ptr<const Column> column;  // null if there is no value
};

}  // namespace diagon
