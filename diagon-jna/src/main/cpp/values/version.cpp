#include "values/version.h"

#include <algorithm>
#include <cctype>
#include <charconv>

#include "base/error.h"

namespace diagon {
namespace {

// Identifiers of letters, digits and hyphens, with dots between them.
bool are_identifiers(std::string_view text) {
  return !text.empty() && text.front() != '.' && text.back() != '.' && text.find("..") == std::string_view::npos &&
         std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '.'; });
}

}  // namespace

std::string sortable_version(std::string_view version) {
  auto require = [version](bool is_valid) {
    if (!is_valid) reject_argument("Invalid semantic version format: [" + std::string(version) + "]");
  };
  std::string_view rest = version.substr(0, version.find('+'));
  require(rest.size() == version.size() || are_identifiers(version.substr(rest.size() + 1)));
  std::string sortable;
  for (int part = 0; part < 3; ++part) {
    int32_t number = -1;
    auto digits =
        static_cast<size_t>(std::from_chars(rest.data(), rest.data() + rest.size(), number).ptr - rest.data());
    require(number >= 0 && digits == std::to_string(number).size());
    sortable.append(20 - digits, '0').append(rest.substr(0, digits));
    rest.remove_prefix(digits);
    if (part == 2) break;
    require(rest.starts_with('.'));
    rest.remove_prefix(1);
    sortable += '.';
  }
  if (rest.empty()) return sortable + '~';
  require(rest[0] == '-' && are_identifiers(rest.substr(1)));
  for (char c : rest) sortable += static_cast<char>(std::tolower(c));
  return sortable;
}

}  // namespace diagon
