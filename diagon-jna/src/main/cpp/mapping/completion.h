#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "mapping/schema.h"

namespace diagon {

// An input of a completion field. Its term has the analyzed input, a zero byte, the input itself, and the weight in
// four bytes, big-endian. So the inputs that begin with a text follow each other in the term dictionary.
//
// If the field has contexts, each context of the input has such a term, which begins with the context and kContextEnd.
// A context is the number of its definition, added to kFirstContext, and its value.
struct Completion {
  static constexpr char kFirstContext = ' ', kContextEnd = 0x1D;

  std::string_view input;
  uint32_t weight;

  static std::string term(std::string_view key, std::string_view input, uint32_t weight);
  // The result refers to the term. Throws kCorruptIndex if it is no such term.
  static Completion parse(std::string_view term);
};

// The tokens of a text, joined as the field asks for. Inputs are found by the beginning of a key. Synonyms give a text
// several keys; it has at least one.
std::vector<std::string> completion_keys(const FieldDef& field, const Analyzer& analyzer, std::string_view text);

}  // namespace diagon
