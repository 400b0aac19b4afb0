#pragma once

#include <forward_list>
#include <optional>
#include <span>

#include "segment/segment_reader.h"
#include "segment/stored_fields.h"

namespace diagon {

// Rebuilds the sources of some documents of a segment. It reads their values column by column, so neighbours share the
// decoding of a block, and the cache misses of their terms overlap. A source is put together only when it is asked for,
// so the memory does not depend on the size of the documents. Not thread-safe.
class SourceBatch {
 public:
  static constexpr size_t kMaxDocs = SourceShape::kMaxDocs;

  // The documents may have any order, and ascending ones are fastest. The arguments must outlive this.
  SourceBatch(const StoredFieldsReader& stored, std::span<const uint32_t> docs);

  // Replaces `source` by that of docs[i].
  void read(size_t i, std::string& source);

 private:
  struct Row {
    const SourceShape* shape;
    size_t first_value;
  };

  const std::span<const uint32_t> docs_;
  RecordCursor records_;
  std::forward_list<SourceShape> uncached_;
  std::array<Row, kMaxDocs> rows_;
  std::vector<SourceShape::Value> values_;
  std::string terms_;
};

// The same for whole documents. It applies no rule of a user.
class StoredBatch {
 public:
  struct Wanted {
    bool source, numbers;
  };

  StoredBatch(const StoredFieldsReader& stored, std::span<const uint32_t> docs, Wanted wanted);

  // Reuses the memory of `document`.
  void read(size_t i, StoredDocument& document);

 private:
  const StoredFieldsReader& stored_;
  const std::span<const uint32_t> docs_;
  const bool with_numbers_;
  std::array<IdReader::Place, SourceBatch::kMaxDocs> ids_;
  std::optional<SourceBatch> sources_;
};

}  // namespace diagon
