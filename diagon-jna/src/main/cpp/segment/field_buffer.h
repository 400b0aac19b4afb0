#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "columns/column_writer.h"
#include "mapping/schema.h"
#include "segment/index_sort.h"
#include "segment/occurrence_log.h"
#include "segment/term_table.h"
#include "store/section_file.h"

namespace diagon {

// The postings, doc values or vectors of one field for the buffered documents.
class FieldBuffer {
 public:
  explicit FieldBuffer(const FieldDef& field);

  // Call begin() for each document, then add its values, then end(). Documents ascend.
  void begin(uint32_t doc);
  // Throws kIllegalArgument if Lucene would not index these tokens. Native chains make no such tokens.
  void check_tokens(const TokenStream& tokens) const;
  void add_tokens(const TokenStream& tokens, uint32_t position_increment_gap);
  // `indexed` adds a posting, `stored` adds a value to the column.
  void add_term(std::string_view term, bool indexed, bool stored);
  void add_feature(std::string_view name, uint32_t frequency);
  void add_number(int64_t value);
  // Returns false if the document has a vector already.
  bool add_vector(std::string_view values);
  void end();

  uint32_t doc() const noexcept { return doc_; }
  // Whether the column has a value of the current document.
  bool has_tokens() const noexcept { return length_ > 0; }  // in the current document
  bool has_value() const noexcept { return !column_.empty() && column_.values().back().first == doc_; }
  // Whether begin() was called, but not end().
  bool is_open() const noexcept { return is_open_; }
  size_t memory_bytes() const noexcept;
  // Returns the keys that index.sort compares documents by.
  std::vector<uint64_t> sort_keys(const v1::IndexSortField& field, uint32_t max_doc) const;
  // `old_to_new` has the new number of each document. It is empty if the order does not change.
  void write(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& old_to_new,
             SectionWriter& out) const;

 private:
  static constexpr int64_t kMaxPosition = INT32_MAX - 128;  // as in Lucene
  // The log has a token's own frequency in the place of its position, with this bit.
  static constexpr uint32_t kFrequencyMark = 1u << 31;

  void begin_postings();
  // `order` has the numbers of the terms in ascending order of terms.
  void write_postings(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                      const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;
  void write_column(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                    const std::vector<uint32_t>& old_to_new, SectionWriter& out) const;

  const bool freqs_, positions_, norms_, features_, counts_overlaps_;
  const Column::Kind kind_;
  TermTable terms_;
  OccurrenceLog log_;
  std::vector<uint8_t> lengths_;  // encoded field lengths by document
  ColumnWriter column_;           // kOrdinal: the values are term numbers
  const std::optional<VectorType> vector_type_;
  std::string vectors_;
  std::vector<uint32_t> vector_docs_;

  // State of the current document.
  uint32_t doc_ = UINT32_MAX;
  int64_t position_ = -1;
  uint32_t length_ = 0;
  bool has_postings_ = false;
  bool is_open_ = false;
};

}  // namespace diagon
