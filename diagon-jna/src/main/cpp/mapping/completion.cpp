#include "mapping/completion.h"

#include "base/error.h"

namespace diagon {
namespace {

constexpr char kTokenSeparator = 0x1F;
constexpr size_t kWeightBytes = 4;

}  // namespace

std::string Completion::term(std::string_view key, std::string_view input, uint32_t weight) {
  std::string term(key);
  term += '\0';
  term += input;
  for (int shift = 24; shift >= 0; shift -= 8) term += static_cast<char>(weight >> shift);
  return term;
}

Completion Completion::parse(std::string_view term) {
  size_t key = term.find('\0');
  if (key == std::string_view::npos || term.size() < key + 1 + kWeightBytes)
    throw Error(ErrorCode::kCorruptIndex, "term of a completion field has no weight");
  uint32_t weight = 0;
  for (char byte : term.substr(term.size() - kWeightBytes)) weight = weight << 8 | static_cast<uint8_t>(byte);
  return {term.substr(key + 1, term.size() - key - 1 - kWeightBytes), weight};
}

std::string completion_key(const FieldDef& field, const Analyzer& analyzer, std::string_view text) {
  TokenStream tokens;
  analyzer.analyze(text, tokens);
  std::string key;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (i > 0 && field.preserve_separators) key += kTokenSeparator;
    key += tokens[i].text;
  }
  return key;
}

}  // namespace diagon
