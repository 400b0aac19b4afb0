#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "analysis/token_stream.h"

namespace diagon {

// Tokens with position lengths form a graph: "wi fi" and "wifi" lead from the same position to the same position. The
// graph is cut where all paths meet, as in Lucene's GraphTokenStreamFiniteStrings.
struct TokenGraph {
  struct Word {
    std::string term;
    uint32_t position_increment;
  };
  using Path = std::vector<Word>;
  using Part = std::vector<Path>;  // the alternatives, in the order of their tokens

  // Throws kTooManyClauses if a part has more than max_paths paths.
  TokenGraph(const TokenStream& tokens, size_t max_paths);

  // Whether one of the alternatives has several words.
  static bool has_side_path(const Part& part);
  // The paths through all parts. Throws kTooManyClauses if there are more than max_paths.
  std::vector<Path> paths(size_t max_paths) const;

  std::vector<Part> parts;  // empty if no path leads to the end, because a filter has removed a token
};

}  // namespace diagon
