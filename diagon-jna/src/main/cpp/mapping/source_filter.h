#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "diagon/v1/common.pb.h"

namespace diagon {

// Applies a filter, which must outlive it, to sources. Not thread-safe.
class SourceFiltering {
 public:
  enum class Use {
    kStoredSource,
    kStoredFields,  // arrays keep objects that the filter has emptied
    kResponse,      // numbers are written as Java writes them, and patterns that cost too much are rejected
  };

  SourceFiltering(const v1::SourceFilter& filter, Use use);
  ~SourceFiltering();

  // Returns the part of a document that the filter keeps, as JSON. `source` is a valid JSON object: the document, or
  // the nested object at a path of it.
  std::string apply(std::string_view source, const std::string& path = "");

 private:
  class Filter;
  std::unique_ptr<Filter> filter_;
};

// Appends the name as a JSON string, and a colon.
void append_member_name(std::string_view name, std::string& out);

}  // namespace diagon
