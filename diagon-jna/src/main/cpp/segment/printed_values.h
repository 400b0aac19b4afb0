#pragma once

#include <array>
#include <string_view>

#include "segment/source_shape.h"

// Prints the values of columns into the holes of a shape. Files depend on these exact bytes.
namespace diagon {

// The functions need this much room, and return the end of the text.
using Printed = std::array<char, 40>;

char* print_number(Hole hole, int64_t value, char* out);
char* print_ipv4(std::string_view address, char* out);

}  // namespace diagon
