#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "columns/column_writer.h"
#include "mapping/schema.h"
#include "postings/inverted_writer.h"
#include "segment/index_sort.h"
#include "segment/occurrence_log.h"
#include "segment/parsed_documents.h"
#include "segment/term_table.h"
#include "store/section_file.h"

namespace diagon {

// How the column of a field is written. Null: the field is unknown.
inline ColumnWriter::Sorts sorts_of(const FieldDef* field) noexcept {
  using enum ColumnWriter::Sorts;
  if (field == nullptr || !field->indexed || field->is_hidden() || field->is_hash) return kYes;
  return field->type == v1::GEO_POINT ? kIndexedPoints : kIndexedNumbers;
}

// The postings, doc values or vectors of one field for the buffered documents.
class FieldBuffer {
 public:
  explicit FieldBuffer(const FieldDef& field);

  // False for another definition of the same name, see Schema::repeated_names. Its values would be read as term
  // numbers.
  bool takes(const FieldDef& field) const noexcept {
    return field.type == type_ && (!field.vector || (vector_type_ && field.vector->bytes() == vector_type_->bytes()));
  }
  // Documents ascend, except for terms without frequencies.
  void add(uint32_t doc, const ParsedDocuments::Value& value, const ParsedDocuments& documents);

  const TermTable& terms() const noexcept { return terms_; }
  // Includes the links that write() needs for a graph. They can be a thousand times as large as their vectors.
  size_t memory_bytes() const noexcept {
    const size_t links = vector_type_ ? vector_docs_.size() * vector_type_->degree * sizeof(uint32_t) : 0;
    return terms_.memory_bytes() + log_.memory_bytes() + lengths_.size() + vectors_.size() + links +
           values_.size() * sizeof(DocValue);
  }
  // Returns the keys that index.sort compares documents by.
  std::vector<uint64_t> sort_keys(const v1::IndexSortField& field, uint32_t max_doc) const;
  // `old_to_new` has the new number of each document. It is empty if the order does not change.
  void write(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& old_to_new,
             SectionWriter& out) const;

 private:
  void add_term(uint32_t doc, const TermTable::Probe& term);
  void log_term(uint32_t doc, uint32_t number);
  void add_tokens(std::span<const ParsedDocuments::Token> tokens, const ParsedDocuments& documents);
  // Returns the length of the field in the document so far.
  uint32_t begin_postings(uint32_t doc);
  void set_length(uint32_t length);
  // `order` has the numbers of the terms in ascending order of terms.
  void write_log(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                 const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;
  // `values` has ordinals, in the order of their documents.
  void write_terms(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                   const std::vector<DocValue>& values, SectionWriter& out) const;

  const v1::FieldType type_;
  const PostingsOptions options_;
  const bool has_terms_, has_column_, has_norms_, ignores_repeats_;
  const Column::Kind kind_;
  const ColumnWriter::Sorts sorts_;
  TermTable terms_;
  // The postings of texts, features, and terms with frequencies. Those of other terms come from `values_`.
  OccurrenceLog log_;
  std::set<uint32_t> terms_of_doc_;  // only with ignores_repeats_
  std::vector<uint8_t> lengths_;     // encoded field lengths of the documents in the log
  std::vector<DocValue> values_;     // kOrdinal: the values are term numbers
  const std::optional<VectorType> vector_type_;
  std::string vectors_;
  std::vector<uint32_t> vector_docs_;
  uint32_t doc_ = UINT32_MAX, length_ = 0;  // the last document in the log
};

}  // namespace diagon
