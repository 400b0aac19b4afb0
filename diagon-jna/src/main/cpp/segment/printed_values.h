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

inline std::string_view print_value(const ColumnValue& value, Hole hole, Printed& buffer) {
  if (hole == Hole::kTerm) return value.bytes;
  char* const out = buffer.data();
  return {out, hole == Hole::kIpv4 ? print_ipv4(value.bytes, out) : print_number(hole, value.number, out)};
}

}  // namespace diagon
