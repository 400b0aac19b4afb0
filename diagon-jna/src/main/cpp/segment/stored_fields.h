#pragma once

#include <cstdint>
#include <forward_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/lazy.h"
#include "segment/id_hashes.h"
#include "segment/ids.h"
#include "segment/records.h"
#include "segment/source_shape.h"

namespace diagon {

// Returns the source, followed by the JSON of fields that are stored outside of it, if there is any. Both then end with
// a NUL byte, which JSON does not have.
std::string join_stored_fields(const std::string& source, const std::string& stored_fields);
// Moves the JSON of these fields out of a joined source.
void split_stored_fields(std::string& source, std::string& stored_fields);

// The numbers of the write that made a document.
struct DocNumbers {
  int64_t seq_no, version, primary_term;
};

// The stored fields of all documents. They consist of these sections "s/…" of a segment file:
//
//   id/…        see segment/ids.h
//   records/…   see segment/records.h. Sources are joined with their stored fields, see join_stored_fields
//   shapes      the shapes of sources, one after the other, see segment/source_shape.h. The first is the empty one
//   shape_ends  u32: the end of each shape
//   shape       PackedLongs by document, and so are the next three
//   seq_no
//   version
//   term        the primary terms
//
// The routing of a document is in the column "_routing".
class StoredFieldsWriter {
 public:
  struct ShapeUse {
    std::string_view shape;
    uint32_t docs;
  };

  // Keeps the most frequent of the distinct shapes.
  StoredFieldsWriter(SectionWriter& out, std::span<const ShapeUse> shapes, uint32_t max_doc);

  // Whether the record of a document with one of these shapes has to be its whole source.
  bool is_whole(size_t shape) const noexcept { return numbers_[shape] == 0; }
  void add(size_t shape, const DocNumbers& numbers);
  // Writes all sections but those of ids and records.
  void finish();

 private:
  SectionWriter& out_;
  std::vector<uint32_t> numbers_, shape_ends_{0};
  std::string shapes_;
  PackedLongsWriter doc_shapes_, seq_nos_, versions_, terms_;
};

// Every method may throw kCorruptIndex. Thread-safe. The arguments of the constructor must outlive it.
class StoredFieldsReader {
 public:
  StoredFieldsReader(const SectionFile& file, const SegmentFields& fields, const std::vector<NestedDocuments>& nested);
  ~StoredFieldsReader();

  const IdReader& ids() const noexcept { return ids_; }
  const IdHashes& id_hashes() const {
    return id_hashes_.get([this] { return std::make_unique<IdHashes>(ids_); });
  }
  const RecordReader& records() const noexcept { return records_; }
  std::string routing(uint32_t doc) const;
  int64_t seq_no(uint32_t doc) const { return static_cast<int64_t>(seq_nos_[doc]); }
  DocNumbers numbers(uint32_t doc) const {
    return {seq_no(doc), static_cast<int64_t>(versions_[doc]), static_cast<int64_t>(terms_[doc])};
  }
  std::string source(uint32_t doc) const;
  // A document has parts whose pages do not depend on each other. This reads one of them, for load_in_rounds.
  static constexpr size_t kParts = 8;
  void touch(uint32_t doc, size_t part, bool with_source) const;

  size_t shape_count() const noexcept { return shape_ends_.size(); }
  std::string_view shape(size_t number) const;
  // The result is in `uncached` if the cache has no room.
  const SourceShape& bound_shape(size_t number, std::forward_list<SourceShape>& uncached) const;
  const PackedLongs& doc_shapes() const noexcept { return doc_shapes_; }

 private:
  const SegmentFields& fields_;
  const std::vector<NestedDocuments>& nested_;
  IdReader ids_;
  Lazy<IdHashes> id_hashes_;
  const bool has_routings_;
  RecordReader records_;
  Section shapes_;
  std::span<const uint32_t> shape_ends_;
  PackedLongs doc_shapes_, seq_nos_, versions_, terms_;
  struct CachedShape;
  std::unique_ptr<Lazy<CachedShape>[]> bound_shapes_;
};

}  // namespace diagon
