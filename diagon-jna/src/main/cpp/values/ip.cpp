#include "values/ip.h"

#include <arpa/inet.h>

#include <charconv>
#include <utility>

#include "base/error.h"
#include "base/feature_level.h"

namespace diagon {

std::optional<std::string> parse_ip(std::string_view text) {
  std::string copy(text);
  std::string bytes(16, '\0');
  if (inet_pton(AF_INET, copy.c_str(), bytes.data() + 12) == 1) {
    bytes[10] = bytes[11] = static_cast<char>(0xFF);
    return bytes;
  }
  // A zone, as in fe80::1%eth0, names an interface of the sender and is no part of the address.
  const size_t zone = copy.find('%');
  if (zone != std::string::npos && zone + 1 < copy.size() && FeatureLevelScope::allows_version_1_1()) copy.resize(zone);
  if (inet_pton(AF_INET6, copy.c_str(), bytes.data()) == 1) return bytes;
  return std::nullopt;
}

std::string ip_of(std::string_view text) {
  auto address = parse_ip(text);
  if (!address) reject_ip(text);
  return std::move(*address);
}

void reject_ip(std::string_view text) {
  const bool is_early = text.find('%') != std::string_view::npos && !FeatureLevelScope::allows_version_1_1();
  reject_argument("'" + std::string(text) + "' is not an IP string literal." +
                  (is_early ? " For an address with a zone, finish the upgrade first." : ""));
}

std::optional<IpRange> parse_cidr(std::string_view text) {
  size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  auto address = parse_ip(text.substr(0, slash));
  int prefix = -1;
  std::string_view digits = text.substr(slash + 1);
  auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), prefix);
  if (!address || error != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
  const int bits = text.find(':') == std::string_view::npos ? 32 : 128;
  if (prefix < 0 || prefix > bits) return std::nullopt;
  IpRange range{*address, *address};
  for (int bit = 128 - bits + prefix; bit < 128; ++bit) {
    auto mask = static_cast<char>(0x80 >> (bit % 8));
    range.first[static_cast<size_t>(bit / 8)] = static_cast<char>(range.first[static_cast<size_t>(bit / 8)] & ~mask);
    range.last[static_cast<size_t>(bit / 8)] = static_cast<char>(range.last[static_cast<size_t>(bit / 8)] | mask);
  }
  return range;
}

}  // namespace diagon
