#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/document_parser.h"
#include "segment/segment_reader.h"

namespace diagon {

// Documents that are parsed, analyzed and cut into shapes and records, so that a WriteBuffer only has to copy them.
// This needs no lock of a shard. The schemas of the documents must outlive it. Not thread-safe.
class ParsedDocuments {
 public:
  struct Range {
    uint32_t begin, size;
  };
  // The fields _field_names, _ignored, _routing, _doc_count and that of StoredOffsets have the numbers from
  // -kMetadataFields to -1.
  static constexpr uint32_t kMetadataFields = 5;
  // A token's own frequency is in the place of its position, with this bit.
  static constexpr uint32_t kFrequencyMark = 1u << 31;

  struct Token {
    Range bytes;
    uint32_t position;
  };
  struct Value {
    enum class Kind : uint8_t { kTerm, kNumber, kText, kFeature, kVector };

    const FieldDef* field;
    int64_t number;  // of a kNumber; TermKey::hash of a kTerm; the length of a kText; the frequency of a kFeature
    Range range;     // of tokens for a kText, which stands for all texts of its field and document; otherwise of bytes
    uint32_t document;  // 0: the document itself; otherwise one more than the index of a nested one
    Kind kind;
  };
  struct Nested {
    const NestedDef* definition;
    uint32_t parent;  // like Value::document
  };
  struct Document {
    const Schema* schema;
    Range values, nested, shape, record;
  };

  ParsedDocuments();
  ~ParsedDocuments();

  // Adds a document, and changes its source and stored fields to those that the mapping stores. Returns false if the
  // schema lacks fields of it, and throws if it is invalid; then nothing changes. If the document was acknowledged
  // before, a text that cannot be analyzed does not fail it: the field is listed in _ignored.
  bool add(const Schema& schema, StoredDocument& document, const ParseOptions& options, v1::IndexMapping& missing);
  void clear() noexcept;
  // Frees the working memory of add(), which memory_bytes() leaves out, and the room of refused documents. Both may be
  // far larger than the documents.
  void free_scratch() noexcept;

  size_t size() const noexcept { return documents_.size(); }
  size_t memory_bytes() const noexcept;
  const Document& operator[](size_t i) const noexcept { return documents_[i]; }
  std::span<const Value> values(Range range) const noexcept { return {values_.data() + range.begin, range.size}; }
  std::span<const Nested> nested(Range range) const noexcept { return {nested_.data() + range.begin, range.size}; }
  std::span<const Token> tokens(Range range) const noexcept { return {tokens_.data() + range.begin, range.size}; }
  std::string_view bytes(Range range) const noexcept { return {bytes_.data() + range.begin, range.size}; }

 private:
  class Builder;

  std::vector<Document> documents_;
  std::vector<Value> values_;
  std::vector<Nested> nested_;
  std::vector<Token> tokens_;
  std::string bytes_;
  std::unique_ptr<Builder> builder_;
};

}  // namespace diagon
