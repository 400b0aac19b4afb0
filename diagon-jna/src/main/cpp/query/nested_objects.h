#pragma once

#include <simdjson.h>

#include <string>
#include <vector>

#include "mapping/schema.h"
#include "mapping/source_parser.h"
#include "query/context.h"

namespace diagon {

// Finds the objects that nested documents stand for in the _source of their document. Not thread-safe.
class NestedObjects {
 public:
  // The context has the documents of a nested object.
  explicit NestedObjects(const QueryContext& context);

  // Sets the identity of a nested document: its place in the document.
  void identify(size_t segment, uint32_t doc, v1::FetchedDocument& out) const;
  // Returns the JSON of the identified object; empty if the source does not have it.
  std::string read(const std::string& source, const v1::FetchedDocument& identified);
  // The object inside of objects that give its fields their full paths.
  std::string with_path(const std::string& object) const;

 private:
  const Snapshot& snapshot_;
  std::vector<const NestedDef*> levels_;  // from the outside in
  std::string source_;                    // of root_
  SourceParser parser_;
  simdjson::dom::element root_;
};

}  // namespace diagon
