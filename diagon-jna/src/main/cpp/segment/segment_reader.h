#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "columns/column.h"
#include "postings/postings.h"

namespace diagon {

class GlobalOrdinals;
class StoredFieldsReader;
class VectorField;  // vectors/vector_field.h
class Schema;       // mapping/schema.h
struct FieldDef;    // mapping/schema.h

// The most documents of a shard, and the most nested ones at a path, as in Lucene.
inline constexpr uint32_t kMaxDocs = INT32_MAX - 128;

// A document with its stored fields.
struct StoredDocument {
  std::string id;
  std::string routing;
  std::string source;
  std::string stored_fields{};  // JSON with the fields that are stored outside of the source; empty: none
  int64_t version = 0;
  int64_t seq_no = 0;
  int64_t primary_term = 0;
  std::vector<std::string> ignored_fields{};  // only in a write buffer, and from document_for_get
};

// One immutable segment as of one point in time: its mapped file, and the deletions until then. Thread-safe.
//
// Text fields are indexed by their tokens, keyword fields by their normalized value, and ip fields by their 16 bytes.
// Numbers, dates and booleans have no terms: queries on them read the column. They therefore have a column even if the
// mapping has doc_values: false and index: true; the schema keeps aggregations and sorts from using it. The field
// "_field_names" has the names of those fields of a document that have neither a length nor a column, "_ignored" those
// with a value that was not indexed, and "_routing" the routing values. A field with a column is in "_field_names" if
// a value was above its ignore_above.
class SegmentReader {
 public:
  virtual ~SegmentReader() = default;

  virtual uint32_t max_doc() const = 0;
  virtual uint32_t live_doc_count() const = 0;
  // The documents that term statistics count: also deleted ones, but none that the user may not see.
  virtual uint32_t counted_docs() const { return max_doc(); }
  bool hides_documents() const { return counted_docs() != max_doc(); }
  // Null if no document is deleted.
  virtual const BitSet* live_docs() const = 0;
  bool is_live(uint32_t doc) const {
    const BitSet* live = live_docs();
    return live == nullptr || live->get(doc);
  }

  // Null if no document of this segment has the field.
  virtual const InvertedField* inverted(std::string_view field) const = 0;
  virtual const Column* column(std::string_view field) const = 0;
  // Also null if its values are of another kind, so the caller never takes numbers for ordinals.
  const Column* column_of_kind(std::string_view field, Column::Kind kind) const {
    const Column* found = column(field);
    return found != nullptr && found->kind == kind ? found : nullptr;
  }
  virtual const VectorField* vectors(std::string_view field) const = 0;
  // From now on column() has the terms of a text field.
  virtual void load_fielddata(const FieldDef& field) const = 0;

  // Finds the document with this id, which may be deleted.
  virtual std::optional<uint32_t> find_id(std::string_view id) const = 0;
  virtual std::string id_of(uint32_t doc) const = 0;
  virtual int64_t seq_no_of(uint32_t doc) const = 0;
  virtual StoredDocument document(uint32_t doc, bool with_source) const = 0;
  StoredDocument document_for_get(uint32_t doc, bool with_source) const;
  // The fields with malformed values, in ascending order.
  std::vector<std::string> ignored_fields(uint32_t doc) const;
  // For checks of many sources. It applies no rule of a user, so a response must not show its contents. May be null.
  virtual const StoredFieldsReader* stored_fields() const { return nullptr; }
  // Only nested documents: the parent of each, ascending. See NestedDocuments.
  virtual std::span<const uint32_t> parents() const { return {}; }
  // Only nested documents: see NestedDocuments::starts.
  virtual std::span<const uint32_t> nested_starts() const { return {}; }
};

// Which shard the documents are in. Empty if they are not those of an index.
struct ShardName {
  std::string index;
  int32_t number = 0;
};

// All segments of a shard at one point in time. Document `doc` of segment i has the number base_of(i) + doc in the
// shard.
class Snapshot {
 public:
  virtual ~Snapshot() = default;

  virtual uint64_t generation() const = 0;
  virtual size_t segment_count() const = 0;
  virtual const SegmentReader& segment(size_t i) const = 0;
  virtual uint32_t base_of(size_t i) const = 0;
  virtual const Schema& schema() const = 0;
  virtual const ShardName& name() const = 0;
  // Returns the global ordinals of an ordinal field. They are built on first use.
  virtual const GlobalOrdinals& ordinals(std::string_view field) const = 0;
  // The nested documents at a path of the whole shard, segment by segment; for the path "" the documents themselves.
  // Null if the path is not mapped as nested.
  virtual const Snapshot* nested(std::string_view path) const = 0;

  bool hides_documents() const {
    for (size_t i = 0; i < segment_count(); ++i) {
      if (segment(i).hides_documents()) return true;
    }
    return false;
  }
};

}  // namespace diagon
