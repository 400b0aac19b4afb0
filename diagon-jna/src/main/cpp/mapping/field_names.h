#pragma once

#include <string>
#include <string_view>

#include "base/error.h"

namespace diagon {

// No mapping is deeper. A name may have thousands of dots, and each lookup reads the path up to its dot.
inline constexpr int kMaxMappedLevels = 100;

// A document that cannot be parsed, for this reason.
Error failed_to_parse(ErrorCode code, const std::string& why);

// Returns the name of a member of a document without trailing dots, which are ignored. Throws if a name between two
// dots is empty.
std::string_view checked_name(std::string_view name);
// Throws if a name between two dots of the path consists of spaces.
void check_blank(const std::string& path);
// Whether documents must not have a member with this name.
bool is_metadata(std::string_view name);

}  // namespace diagon
