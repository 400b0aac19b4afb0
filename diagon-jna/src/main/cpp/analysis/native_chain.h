#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/token_stream.h"
#include "diagon/v1/mapping.pb.h"
#include "diagon/v1/text.pb.h"

namespace diagon {

// A tokenizer and token filters in C++, with the same tokens as Lucene's; NativeChainsTest compares them. They save the
// call into Java and the memory of Lucene's classes. The price is a second implementation, so only the most common
// components have one.
class NativeChain {
 public:
  // The chain of an analyzer. Returns nothing unless all its parts and parameters are native and valid.
  static std::optional<NativeChain> of(const v1::AnalyzerName& name, const v1::AnalysisSettings& settings);
  // Whether all definitions are native and valid, so that the library need not check them.
  static bool supports_all(const v1::AnalysisSettings& settings);

  // These return false or nothing if the text has a character that is newer than the Unicode version of ICU, and that
  // Java may treat as a letter.
  bool analyze(std::string_view text, TokenStream& out) const;
  std::optional<std::string> normalize(std::string_view text) const;

  // Whether each part of a text between two spaces has the tokens that it has alone.
  bool splits_at_spaces() const noexcept;
  // Whether also each letter and digit is in one token, and the filters change only the case.
  bool keeps_words() const noexcept;
  // Returns the beginning of a term that each ASCII text with this token contains, in any case.
  std::string_view literal_prefix(std::string_view term) const noexcept;

 private:
  friend class ChainBuilder;

  bool (*tokenizer_)(std::string_view text, TokenStream& out) = nullptr;
  std::vector<std::function<bool(TokenStream&)>> filters_;
  bool lowercases_ = false;
  size_t changed_bytes_ = 0;  // at the end of a token, at most
};

}  // namespace diagon
