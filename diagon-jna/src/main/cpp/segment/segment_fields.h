#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/column.h"
#include "postings/postings.h"
#include "store/section_file.h"
#include "vectors/vector_field.h"

namespace diagon {

class SegmentReader;

// The inverted indexes, columns and vectors of documents that are numbered from 0: those of a segment, or the nested
// documents at one path. Immutable.
class SegmentFields {
 public:
  SegmentFields() = default;  // there are no documents
  // The mapped file must outlive this. The fields of a remote file are loaded and verified at their first use, and are
  // missing in all_inverted(), all_columns() and all_vectors().
  SegmentFields(const SectionFile& file, uint32_t max_doc);

  // Checks what the constructor does not, see SegmentCore.
  void verify() const;

  uint32_t max_doc() const noexcept { return max_doc_; }
  // Null if no document has the field.
  const InvertedField* inverted(std::string_view field) const;
  const Column* column(std::string_view field) const;
  const VectorField* vectors(std::string_view field) const;
  // From now on column() has the terms of a text field, from its postings, or the _id or _seq_no of the reader's
  // documents. They stay in memory as long as the segment. Thread-safe.
  void load_fielddata(const std::string& field, const SegmentReader& reader) const;
  // The memory of each text field that was loaded.
  std::map<std::string, uint64_t> fielddata_bytes() const;
  const std::map<std::string, std::unique_ptr<const InvertedField>, std::less<>>& all_inverted() const noexcept {
    return inverted_;
  }
  const std::map<std::string, std::unique_ptr<const Column>, std::less<>>& all_columns() const noexcept {
    return columns_;
  }
  const std::map<std::string, std::unique_ptr<const VectorField>, std::less<>>& all_vectors() const noexcept {
    return vectors_;
  }

 private:
  uint32_t max_doc_ = 0;
  std::map<std::string, std::unique_ptr<const InvertedField>, std::less<>> inverted_;
  std::map<std::string, std::unique_ptr<const Column>, std::less<>> columns_;
  std::map<std::string, std::unique_ptr<const VectorField>, std::less<>> vectors_;
  struct Remote;
  std::shared_ptr<Remote> remote_;  // null unless the file is remote
  struct Fielddata;
  std::shared_ptr<Fielddata> fielddata_;
};

// Of a segment without such documents.
inline const SegmentFields kNoFields;

// The nested documents at one path of a segment, in the order of the documents that contain them: their parents. They
// consist of these sections "n/<number>/…" of a segment file. The paths are in ascending order, numbered from 0:
//
//   path      the path
//   parents   u32: the parent of each nested document, ascending. It is a nested document of the innermost nested path
//             around this one, or else a document of the segment
//   i/…, c/…, v/…  the fields, as those of the segment
struct NestedDocuments {
  std::string path;
  std::span<const uint32_t> parents;
  SegmentFields fields;
};

// Writes the sections of the nested documents, except their fields. Fields that are written next belong to them.
void begin_nested_documents(size_t number, const std::string& path, const std::vector<uint32_t>& parents,
                            SectionWriter& out);
std::vector<NestedDocuments> open_nested_documents(const SectionFile& file);

// Whether the path is that of an object or a field in the object `outer`.
bool is_inside(std::string_view path, std::string_view outer) noexcept;

// Returns the innermost of the given nested documents around the path, or null. They are in ascending order of paths.
const NestedDocuments* find_outer(const std::vector<NestedDocuments>& all, std::string_view path) noexcept;

}  // namespace diagon
