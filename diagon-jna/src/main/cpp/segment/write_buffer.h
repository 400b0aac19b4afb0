#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "segment/field_buffer.h"
#include "segment/parsed_documents.h"
#include "segment/segment.h"
#include "segment/term_table.h"

namespace diagon {

// Documents that are not in a segment yet. Not thread-safe, but it has two parts that different locks may guard: the
// fields, which index() changes, and the stored documents, which store() and remove() change.
class WriteBuffer {
 public:
  // Adds the values of a parsed document. Then call store().
  void index(const ParsedDocuments& documents, size_t number);
  // Replaces an earlier document with the same id.
  void store(StoredDocument document);
  // Parses, indexes and stores a document; see ParsedDocuments::add.
  bool add(const Schema& schema, StoredDocument document, const ParseOptions& options, v1::IndexMapping& missing);

  // Returns the latest version of the document, or null if it is not in the buffer.
  const StoredDocument* find(std::string_view id) const;
  // Returns whether the buffer had the document.
  bool remove(std::string_view id);
  // The documents that were removed or replaced, in that order.
  const std::vector<uint32_t>& removed() const noexcept { return removed_; }

  uint32_t doc_count() const noexcept { return static_cast<uint32_t>(documents_.size()); }
  uint32_t live_count() const noexcept { return doc_count() - static_cast<uint32_t>(removed_.size()); }
  size_t memory_bytes() const noexcept { return memory_; }

  // Writes all documents, also the removed ones, as a segment. Returns the new number of each, or nothing if their
  // order does not change. find() and remove() may run beside it.
  std::vector<uint32_t> write_segment(const IndexSort& sort, const RecordOptions& records, SectionWriter& out) const;
  // Returns all documents, also the replaced ones, as an index in memory.
  std::unique_ptr<const ShardSnapshot> snapshot(std::shared_ptr<const Schema> schema) const;

 private:
  // The fields of the documents, or of the nested documents at one path.
  struct Fields {
    std::vector<uint32_t> parents;  // only of nested documents
    std::map<std::string, std::unique_ptr<FieldBuffer>, std::less<>> by_name;
  };
  // Where a value is added: a document, or a nested one.
  struct Place {
    Fields* fields;
    uint32_t doc;
  };
  struct CutSource {
    uint32_t shape;
    size_t record_end;
  };

  void follow_mapping(const Schema& schema);
  std::vector<uint32_t> sort_documents(const IndexSort& sort) const;
  void write_ids(const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;
  void write_stored(const std::vector<uint32_t>& old_to_new, const RecordOptions& options, SectionWriter& out) const;
  void write_nested(const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;

  std::deque<StoredDocument> documents_;
  TermTable ids_;
  std::vector<uint32_t> newest_;  // by number of the id; UINT32_MAX if the document is deleted
  std::vector<uint32_t> removed_;

  std::map<std::string, Fields, std::less<>> fields_;  // by nested path; "" has those of the documents themselves
  TermTable shapes_;
  std::vector<CutSource> sources_;
  std::string records_;
  size_t memory_ = 0;

  uint64_t mapping_version_ = 0;    // the mapping that the numbers of fields and nested objects belong to
  std::vector<Fields*> by_nested_;  // by NestedDef::number
  // By number of the field, the metadata fields first: where its last value was added.
  std::vector<std::pair<const Fields*, FieldBuffer*>> by_number_;
  std::vector<Place> places_;  // of the document that is being indexed and its nested documents
  ParsedDocuments parsed_;     // for add()
};

}  // namespace diagon
