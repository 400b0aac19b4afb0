#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "segment/segment_reader.h"

namespace diagon {

// The offsets of the tokens of one document's long texts, for a field whose mapping asks for offsets or term vectors.
// The postings of the field lead from a term to its positions, and these lead to offsets, in about two bytes a token.
//
// They are postings of the field kField, so merges and checks need nothing new. A text has one term there: a hash of
// its field and its bytes. In the place of positions, the term has:
//
//   first                                   the position at which the text begins in its field
//   first + (start << kLengthBits | size)   for each position of the text, in bytes. If this equals the number before,
//                                           the position has no token, or tokens that this form cannot describe
struct StoredOffsets {
  static constexpr const char* kField = "_offsets.";
  static constexpr size_t kMinTextBytes = 1024;  // a shorter text is analyzed as fast as a few terms are looked up

  static bool are_wanted(const FieldDef& field) { return field.positions && (field.offsets || field.term_vectors); }
  static std::string term_of(const FieldDef& field, std::string_view text);
  // Returns the numbers for a text, or none if its offsets are not stored. They are at most `limit`.
  static std::vector<uint32_t> encode(const FieldDef& field, std::string_view text, const TokenStream& tokens,
                                      int64_t first, size_t limit);

  // Replaces `out` by the tokens of the text that are among the distinct terms, which must outlive them. Returns false
  // if the text has to be analyzed.
  bool read(std::string_view text, std::span<const std::string_view> terms, TokenStream& out) const;

  const FieldDef* field = nullptr;
  const SegmentReader* segment = nullptr;  // null: the document is in no index
  uint32_t doc = 0;
};

// The positions of a term in a document; none if the field is null.
std::vector<uint32_t> positions_in(const InvertedField* field, std::string_view term, uint32_t doc);

}  // namespace diagon
