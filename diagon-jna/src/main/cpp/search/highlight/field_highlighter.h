#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "mapping/source_values.h"
#include "query/context.h"
#include "search/highlight/highlighter.h"

namespace diagon {

// Highlights the hits of one fetch request. Queries are compiled once for all documents. Not thread-safe.
class FieldHighlighter {
 public:
  // reads_stored: fields with `store` have their stored values. Percolated documents have only a source.
  FieldHighlighter(const QueryContext& context, const v1::FetchSpec& spec, bool reads_stored = true);

  bool needs_source() const noexcept { return !fields_.empty(); }
  // Fails with kIllegalArgument if a value is too long to be analyzed.
  // segment: has the document as `doc`; null if it is in no index.
  void add(const StoredDocument& document, v1::FetchedDocument& out, const SegmentReader* segment = nullptr,
           uint32_t doc = 0);

 private:
  struct HighlightField {
    std::string name;                // as requested; differs from field->name for an alias
    std::vector<std::string> paths;  // of the values in _source
    const FieldDef* field;
    std::vector<HighlightSource> sources;
    HighlightOptions options;
    decltype(&highlight_unified) highlight;
    bool is_limited;  // the length of values
  };

  void add_field(const QueryContext& context, const v1::Highlight::Field& field, const v1::Query* query,
                 bool html_encoder);

  void require_short(const std::vector<std::string>& values, const std::string& field, const std::string& id) const;

  std::vector<HighlightField> fields_;
  bool reads_stored_;
  uint32_t max_analyzed_;  // in UTF-16 units
  SourceValues source_values_;
};

}  // namespace diagon
