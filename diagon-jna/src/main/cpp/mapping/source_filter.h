#pragma once

#include <string>
#include <string_view>

#include "diagon/v1/common.pb.h"

namespace diagon {

// Returns the part of a document that the filter keeps, as JSON. `source` is a valid JSON object: the document, or the
// nested object at a path of it. keeps_places: arrays keep objects that the filter has emptied.
std::string filter_source(std::string_view source, const v1::SourceFilter& filter, const std::string& path = "",
                          bool keeps_places = false);

// Appends the name as a JSON string, and a colon.
void append_member_name(std::string_view name, std::string& out);

}  // namespace diagon
