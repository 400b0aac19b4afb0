#pragma once

#include <simdjson.h>

#include <forward_list>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "mapping/source_parser.h"
#include "query/context.h"

namespace diagon {

// Reads the values of `fields` from the _source of hits, typed by the mapping. As in OpenSearch, values in
// fewer arrays come first; the others are in the order of the document.
class SourceFieldFetcher {
 public:
  // Fails with kIllegalArgument if a field has no such format.
  // reads_stored: returns only the fields with `store`, as they were indexed: with the values of copy_to, in the order
  // of the document, and a murmur3 field as its hash.
  SourceFieldFetcher(const QueryContext& context, const v1::FetchSpec& spec, bool reads_stored = false);

  bool needs_source() const noexcept { return !fields_.empty(); }
  // Leaves out the ignored fields of the document.
  void add(std::string_view source, v1::FetchedDocument& out);

 private:
  using Json = simdjson::dom::element;

  struct Field {
    std::string name;  // as requested; differs from def.name for an alias
    const FieldDef& def;
    v1::ValueFormat format;
  };

  void add_field(const FieldDef& def, const std::string& name, const std::string& format);
  struct Found {
    size_t field;
    uint32_t depth;  // the number of arrays around the value
    Json value;
  };

  void find_members(const Json& value, uint32_t depth, std::string& path);
  void find_values(size_t field, const Json& value, uint32_t depth);
  void add_range(const FieldDef& bound, const Json& range, v1::FieldValues& out);
  void add_value(const Field& field, const Json& value, v1::FieldValues& out);

  bool reads_stored_;
  std::vector<Field> fields_;
  std::forward_list<FieldDef> own_;                     // the definitions that the schema does not have
  std::vector<std::pair<std::string, size_t>> places_;  // the numbers of fields, sorted by path in the document
  std::vector<Found> found_;                            // in the current document
  SourceParser parser_;
};

}  // namespace diagon
