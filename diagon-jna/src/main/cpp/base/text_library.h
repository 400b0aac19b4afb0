#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.h"
#include "diagon/diagon.h"
#include "diagon/v1/text.pb.h"

namespace diagon {

// The analyzers, date formats and regular expressions of the process that hosts the engine. Thread-safe.
namespace text_library {
void set(diagon_text_library library) noexcept;
bool is_set() noexcept;
// Throws the failure of the response, and kIllegalState if no library is set.
v1::TextResponse call(const v1::TextRequest& request);
[[noreturn]] void fail(const v1::Failure& failure);
// Whether a regular expression in Java's syntax matches the whole text. Throws kIllegalArgument if it is invalid or
// takes too long.
bool matches(const std::string& pattern, std::string_view text);
}  // namespace text_library

}  // namespace diagon
