#include "mapping/field_names.h"

#include <algorithm>

namespace diagon {

constexpr size_t kMaxNameBytes = 50'000;

Error failed_to_parse(ErrorCode code, const std::string& why) {
  return Error(ErrorCode::kMapperParsing, "failed to parse", Error(code, why));
}

std::string_view checked_name(std::string_view name) {
  if (name.empty()) throw failed_to_parse(ErrorCode::kIllegalArgument, "field name cannot be an empty string");
  size_t end = name.find_last_not_of('.');
  if (end == std::string_view::npos)
    throw failed_to_parse(ErrorCode::kIllegalArgument, "field name cannot contain only the character [.]");
  if (name.size() > kMaxNameBytes)
    throw failed_to_parse(ErrorCode::kIllegalArgument, "Name length (" + std::to_string(name.size()) +
                                                           ") exceeds the maximum allowed (" +
                                                           std::to_string(kMaxNameBytes) + ")");
  if (name.front() == '.' || name.substr(0, end).find("..") != std::string_view::npos)
    throw failed_to_parse(
        ErrorCode::kIllegalArgument,
        "object field starting or ending with a [.] makes object resolution ambiguous: [" + std::string(name) + "]");
  return name.substr(0, end + 1);
}

bool is_metadata(std::string_view name) {
  for (std::string_view one : {"_id", "_index", "_routing", "_source", "_seq_no", "_primary_term", "_version",
                               "_field_names", "_ignored", "_nested_path", "_doc_count"}) {
    if (name == one) return true;
  }
  return false;
}

void check_blank(const std::string& path) {
  if (path.find('.') == std::string::npos) return;
  for (size_t begin = 0; begin <= path.size();) {
    size_t end = std::min(path.find('.', begin), path.size());
    if (path.find_first_not_of(" \t\n\r\f\v", begin) >= end)
      throw Error(ErrorCode::kIllegalArgument, "object field cannot contain only whitespace: ['" + path + "']");
    begin = end + 1;
  }
}

}  // namespace diagon
