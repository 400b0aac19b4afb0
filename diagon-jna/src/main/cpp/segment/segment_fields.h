#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/lazy.h"
#include "columns/column.h"
#include "postings/inverted_reader.h"
#include "store/section_file.h"
#include "vectors/vector_field.h"

namespace diagon {

class SegmentReader;
struct FieldDef;

// The inverted indexes, columns and vectors of documents that are numbered from 0: those of a segment, or the nested
// documents at one path. Each is opened at its first use, which may throw kCorruptIndex. Thread-safe.
class SegmentFields {
 public:
  SegmentFields() = default;  // there are no documents
  SegmentFields(std::shared_ptr<const SectionFile> file, uint32_t max_doc);

  // Opens the reader of each field, which checks its sections. It keeps no reader, because no request pays for one.
  void verify() const;

  uint32_t max_doc() const noexcept { return max_doc_; }
  // Null if no document has the field.
  const InvertedReader* inverted(std::string_view field) const;
  const Column* stored_column(std::string_view field) const;
  const Column* column(std::string_view field) const;  // also fielddata
  const VectorField* vectors(std::string_view field) const;
  // From now on column() has the terms of a text field, from its postings, or the _id or _seq_no of the reader's
  // documents. They stay in memory as long as the segment.
  void load_fielddata(const FieldDef& field, const SegmentReader& reader) const;
  // The memory of each text field that was loaded.
  std::map<std::string, uint64_t> fielddata_bytes() const;
  // In ascending order.
  const std::vector<std::string_view>& inverted_names() const noexcept { return inverted_.names; }
  const std::vector<std::string_view>& column_names() const noexcept { return columns_.names; }
  const std::vector<std::string_view>& vector_names() const noexcept { return vectors_.names; }

 private:
  template <typename T>
  struct Opened {
    Opened(const SectionFile& file, std::string_view name, uint32_t max_doc) : reader(file, name, max_doc) {}
    T reader;
    TrackedMemory held{MemoryCategory::kShards};
  };
  template <typename T>
  struct Fields {
    std::vector<std::string_view> names;
    std::vector<Lazy<Opened<T>>> opened;
  };
  struct Fielddata;

  template <typename T>
  const T* find(const Fields<T>& fields, std::string_view name) const;

  std::shared_ptr<const SectionFile> file_;
  uint32_t max_doc_ = 0;
  Fields<InvertedReader> inverted_;
  Fields<Column> columns_;
  Fields<VectorField> vectors_;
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
//   d/…, i/…, c/…, v/…  the fields, as those of the segment
class NestedDocuments {
 public:
  // parent_count: the documents that may be parents.
  NestedDocuments(std::string its_path, std::shared_ptr<const SectionFile> file, uint32_t parent_count);

  // The first call reads and checks all of them.
  std::span<const uint32_t> parents() const;
  // The first nested document of each possible parent or of a later one, and then the number of all. The first call
  // builds them, and they stay in memory as long as the segment.
  std::span<const uint32_t> starts() const;

  std::string path;
  SegmentFields fields;

 private:
  struct Starts {
    std::vector<uint32_t> docs;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };
  struct State {
    std::atomic<bool> are_parents_checked;
    Lazy<Starts> starts{};
  };

  Section parents_;
  uint32_t parent_count_;
  std::unique_ptr<State> state_;
};

// Writes the sections of the nested documents, except their fields. Fields that are written next belong to them.
void begin_nested_documents(size_t number, const std::string& path, const std::vector<uint32_t>& parents,
                            SectionWriter& out);
std::vector<NestedDocuments> open_nested_documents(const SectionFile& file, uint32_t max_doc);

// Whether the path is that of an object or a field in the object `outer`.
bool is_inside(std::string_view path, std::string_view outer) noexcept;

// Returns the innermost of the given nested documents around the path, or null. They are in ascending order of paths.
const NestedDocuments* find_outer(const std::vector<NestedDocuments>& all, std::string_view path) noexcept;
// Returns those with this path, or null.
const NestedDocuments* find_nested(const std::vector<NestedDocuments>& all, std::string_view path) noexcept;

}  // namespace diagon
