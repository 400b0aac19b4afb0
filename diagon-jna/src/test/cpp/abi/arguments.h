#pragma once

#include <cstdint>
#include <string>

namespace diagon {

// A string as two arguments of the C ABI.
inline const uint8_t* bytes(const std::string& text) { return reinterpret_cast<const uint8_t*>(text.data()); }
inline int64_t length(const std::string& text) { return static_cast<int64_t>(text.size()); }

}  // namespace diagon
