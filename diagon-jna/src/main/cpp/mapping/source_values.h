#pragma once

#include <simdjson.h>

#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "mapping/source_parser.h"

namespace diagon {

// The path of the field's values in _source. A multi-field has the path of its parent.
std::string source_path(const Schema& schema, const FieldDef& field);

// Reads field values from the _source of documents. Reuses the parser's memory. Not thread-safe.
class SourceValues {
 public:
  // Parses the _source of a document. The bytes are not needed afterwards.
  void parse(std::string_view source);
  // All values at a dotted path as text, including those in arrays and under names that contain dots.
  std::vector<std::string> at(std::string_view path) const;

 private:
  SourceParser parser_;
  simdjson::dom::element root_;
};

}  // namespace diagon
