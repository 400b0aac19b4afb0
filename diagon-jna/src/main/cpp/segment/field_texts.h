#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "mapping/document_parser.h"
#include "mapping/source_values.h"
#include "segment/records.h"
#include "segment/segment_reader.h"

namespace diagon {

// Reads the values that a text field has indexed from the sources of one segment. The shape of a source tells where
// they are, so most sources are neither rebuilt nor parsed. Ascending documents are fastest. Not thread-safe.
class FieldTexts final : private FieldSink {
 public:
  // The schema has the field in its sources, see Schema::is_in_source.
  FieldTexts(const Schema& schema, const FieldDef& field, const SegmentReader& segment);

  // The values of a live document, until the next call. None if the user may not see the terms of the field.
  std::span<const std::string_view> of(uint32_t doc);

 private:
  // A hole of a shape that has values of the field.
  struct Place {
    const Column* column;  // null: the hole is in the record
    size_t index;          // in the record
    bool is_string;        // the shape has quotes around it
  };
  using Places = std::optional<std::vector<Place>>;  // empty if the source must be parsed

  Places places_in(std::string_view shape);
  bool read_places(uint32_t doc);
  void add_json(std::string_view json, bool is_string);
  void parse(std::string_view source);
  void text(const FieldDef& field, std::string_view value) override;

  const Schema& schema_;
  const FieldDef& field_;
  const SegmentReader& segment_;
  const bool has_terms_;
  bool is_in_object_ = false;
  std::optional<PackedLongs::Cursor> shapes_;  // empty if all sources must be parsed
  std::optional<RecordCursor> records_;
  std::unordered_map<uint64_t, Places> by_shape_;
  const std::pair<const uint64_t, Places>* last_ = nullptr;
  DocumentParser parser_;
  SourceValues json_;
  std::vector<std::string_view> texts_;
  std::deque<std::string> copies_;  // of the texts that are not in the record as they are
};

// Analyzes a value of an indexed document. If the analyzer rejects it, it has no tokens, as in the index.
void analyze_indexed(const FieldDef& field, std::string_view text, TokenStream& out);

}  // namespace diagon
