#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace diagon {

// Returns the address as 16 bytes, so that byte order is address order. IPv4 addresses are mapped to IPv6
// (::ffff:a.b.c.d). Returns nothing if the text is not an IP address.
std::optional<std::string> parse_ip(std::string_view text);
// The same, but calls reject_ip if the text is not an IP address.
std::string ip_of(std::string_view text);
// Fails with kIllegalArgument: 'x' is not an IP string literal.
[[noreturn]] void reject_ip(std::string_view text);

// The first and the last address of a network in CIDR notation.
struct IpRange {
  std::string first, last;
};
std::optional<IpRange> parse_cidr(std::string_view text);

}  // namespace diagon
