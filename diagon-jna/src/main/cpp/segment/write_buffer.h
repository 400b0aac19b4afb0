#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "mapping/document_parser.h"
#include "segment/field_buffer.h"
#include "segment/segment.h"
#include "segment/segment_reader.h"
#include "segment/term_table.h"

namespace diagon {

// The documents that are not searchable before the next refresh. Not thread-safe.
class WriteBuffer {
 public:
  WriteBuffer();
  ~WriteBuffer();

  // Indexes the document. Returns false and changes nothing if the schema lacks fields of the document. If the document
  // was acknowledged before, a text that cannot be analyzed does not fail it: the field is listed in _ignored.
  bool add(const Schema& schema, StoredDocument document, const ParseOptions& options, v1::IndexMapping& missing);
  // Returns the latest version of the document, or null if it is not in the buffer.
  const StoredDocument* find(std::string_view id) const;
  void remove(std::string_view id);

  uint32_t doc_count() const noexcept { return static_cast<uint32_t>(documents_.size()); }
  uint32_t live_count() const noexcept { return doc_count() - static_cast<uint32_t>(removed_.size()); }
  size_t memory_bytes() const noexcept { return memory_; }

  // Writes all documents as a segment, and returns which of them are live. Call clear() afterwards.
  BitSet write_segment(const IndexSort& sort, SectionWriter& out) const;
  // Returns all documents, also the replaced ones, as an index in memory.
  std::unique_ptr<const ShardSnapshot> snapshot(std::shared_ptr<const Schema> schema) const;
  void clear();

 private:
  struct ParsedDocument;

  // The fields of the documents, or of the nested documents at one path.
  struct Fields {
    std::vector<uint32_t> parents;  // only of nested documents
    std::map<std::string, std::unique_ptr<FieldBuffer>, std::less<>> by_name;
    std::vector<FieldBuffer*> by_number;
  };
  // Where a value is added: a document, or a nested one.
  struct Place {
    Fields* fields;
    uint32_t doc;
  };

  bool parse(const Schema& schema, const StoredDocument& document, const ParseOptions& options,
             v1::IndexMapping& missing);
  FieldBuffer& buffer_of(const FieldDef& field, Place place);
  FieldBuffer& touch(FieldBuffer& buffer, uint32_t doc);
  void index(const Schema& schema, uint32_t doc, const std::string& routing, bool acknowledged);
  void follow_mapping(const Schema& schema);
  void add_nested_documents(uint32_t doc);
  void add_text(const FieldDef& field, std::string_view value, Place place);
  void end_document();
  std::vector<uint32_t> sort_documents(const IndexSort& sort) const;
  void write_nested(const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;
  // The values of a metadata field.
  FieldBuffer& metadata(const char* name, Place place);
  void add_field_name(const char* list, const FieldDef& field, Place place);

  DocumentParser parser_;
  std::unique_ptr<ParsedDocument> parsed_;
  std::vector<StoredDocument> documents_;
  TermTable ids_;
  std::vector<uint32_t> newest_;  // by number of the id; UINT32_MAX if the document is deleted
  std::vector<uint32_t> removed_;
  std::map<std::string, Fields, std::less<>> fields_;  // by nested path; "" has those of the documents themselves
  size_t memory_ = 0;

  uint64_t mapping_version_ = 0;       // the mapping that the numbers of fields and nested objects belong to
  std::vector<Fields*> by_nested_;     // by NestedDef::number
  std::vector<Place> places_;          // of the document that is being indexed and its nested documents
  std::vector<FieldBuffer*> touched_;  // the fields of this document
  size_t text_memory_ = 0;             // memory for its text fields
};

}  // namespace diagon
