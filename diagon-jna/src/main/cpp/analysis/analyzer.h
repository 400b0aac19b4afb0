#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "analysis/native_chain.h"
#include "analysis/token_stream.h"
#include "diagon/v1/text.pb.h"

namespace diagon {

class AnalyzerRegistry;

// An analyzer or normalizer of an index. The text library defines its tokens. A few common ones have a native chain,
// which computes the same tokens faster. Immutable and thread-safe; valid while its registry is.
class Analyzer {
 public:
  using Description = v1::TextResponse::Description;

  Analyzer(const AnalyzerRegistry& registry, v1::AnalyzerName name, Description description,
           std::optional<NativeChain> chain)
      : registry_(registry), name_(std::move(name)), description_(std::move(description)), chain_(std::move(chain)) {}

  // Replaces `out` by the tokens of the text. Throws kIllegalArgument if the analyzer fails or exceeds a limit.
  void analyze(std::string_view text, TokenStream& out) const;
  // The same with the native chain only. Returns false if there is none, or if it leaves this text to the library.
  bool analyze_natively(std::string_view text, TokenStream& out) const;
  // Applies only the filters that suit a part of a term, such as lower case. For the terms and patterns of queries.
  std::string normalize(std::string_view text) const;

  const v1::AnalyzerName& name() const noexcept { return name_; }
  bool is_native() const noexcept { return chain_.has_value(); }
  const std::optional<NativeChain>& chain() const noexcept { return chain_; }
  const Description& description() const noexcept { return description_; }

 private:
  const AnalyzerRegistry& registry_;
  v1::AnalyzerName name_;
  Description description_;
  std::optional<NativeChain> chain_;
};

}  // namespace diagon
