#include "mapping/completion.h"

#include "analysis/token_graph.h"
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

std::vector<std::string> completion_keys(const FieldDef& field, const Analyzer& analyzer, std::string_view text) {
  constexpr size_t kMaxKeys = 10'000;  // as in Lucene
  TokenStream tokens;
  analyzer.analyze(text, tokens);
  std::vector<std::string> keys;
  for (const TokenGraph::Path& path : TokenGraph(tokens, kMaxKeys).paths(kMaxKeys)) {
    std::string& key = keys.emplace_back();
    for (const auto& word : path) {
      if (&word != path.data() && field.preserve_separators) key += kTokenSeparator;
      key += word.term;
    }
  }
  if (keys.empty()) keys.emplace_back();
  return keys;
}

}  // namespace diagon
