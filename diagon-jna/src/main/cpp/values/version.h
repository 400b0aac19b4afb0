#pragma once

#include <string>
#include <string_view>

namespace diagon {

// Returns the text by which OpenSearch orders a semantic version (semver.org): three numbers of 20 digits, and then "~"
// or the pre-release in lower case. Throws kIllegalArgument if the text is no version.
std::string sortable_version(std::string_view version);

}  // namespace diagon
