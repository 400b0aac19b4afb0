#pragma once

#include <span>
#include <string>

#include "query/context.h"

namespace diagon {

// Whether the source of one of these ascending documents has an array at one of the fields or around it, or names a
// field twice. A column cannot tell: it has the same for "x", ["x"] and ["x", "x"]. Mostly the shape of a source
// decides, and the source is not read. True after the deadline.
bool has_source_arrays(const SegmentReader& segment, std::span<const uint32_t> docs,
                       std::span<const std::string> fields, const Deadline* deadline);

}  // namespace diagon
