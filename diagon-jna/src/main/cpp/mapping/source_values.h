#pragma once

#include <simdjson.h>

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"
#include "mapping/source_parser.h"

namespace diagon {

// The path of the field's values in _source. A multi-field has the path of its parent.
std::string source_path(const FieldDef& field);
// The paths of the values that a field with `store` has: also those that copy_to brings. None if the values belong to
// other documents than those of `level`, which is null for whole documents.
std::vector<std::string> stored_value_paths(const Schema& schema, const FieldDef& field, const NestedDef* level);

// Reads field values from the _source of documents. Reuses the parser's memory. Not thread-safe.
class SourceValues {
 public:
  // Parses the _source of a document. The bytes are not needed afterwards.
  void parse(std::string_view source);
  // All values at these dotted paths as text, in the order of the document. That includes those in arrays and under
  // names that contain dots. `null_value` stands for each null. by_depth: values in fewer arrays come first, as
  // OpenSearch reads a source.
  std::vector<std::string> at(std::span<const std::string> paths, const std::optional<v1::Value>& null_value = {},
                              bool by_depth = false) const;

 private:
  SourceParser parser_;
  simdjson::dom::element root_;
};

}  // namespace diagon
