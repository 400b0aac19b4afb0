#pragma once

#include <deque>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "analysis/registry.h"
#include "base/hash.h"
#include "base/memory.h"

namespace diagon {

void add_text(const Analyzer& analyzer, std::string_view text, v1::TextRequest::Text& out);
// Replaces `out` by the tokens that the library has made of the text, or throws their failure.
void decode_tokens(const v1::Tokens& tokens, std::string_view text, TokenStream& out);

// The library's tokens for the texts of a batch of writes. One call of the library makes those of many texts. An
// analyzer asks the library itself for a text that is missing here.
class PreparedTokens {
 public:
  explicit PreparedTokens(std::shared_ptr<const AnalyzerRegistry> registry) : registry_(std::move(registry)) {}

  // Call add() for each text until is_full(), and then flush(). Not thread-safe.
  void add(const Analyzer& analyzer, std::string_view text);
  bool is_full() const noexcept;
  void flush();

  // Returns null if the text was not added.
  const v1::Tokens* find(const Analyzer& analyzer, std::string_view text) const;

 private:
  using Key = std::pair<const Analyzer*, std::string_view>;
  struct KeyHash {
    size_t operator()(const Key& key) const noexcept {
      return seeded_hash(key.second) ^ std::hash<const Analyzer*>()(key.first);
    }
  };

  std::shared_ptr<const AnalyzerRegistry> registry_;
  std::deque<std::string> texts_;  // the keys point into them
  std::unordered_map<Key, v1::Tokens, KeyHash> tokens_;
  std::vector<Key> waiting_;
  size_t waiting_bytes_ = 0;
  TrackedMemory memory_{MemoryCategory::kRequests};
};

// The analysis of one call of the engine on this thread. The texts of a call share a limit of CPU time.
class AnalysisScope {
 public:
  // acknowledged: see TextRequest.
  explicit AnalysisScope(const PreparedTokens* prepared = nullptr, bool acknowledged = false) noexcept;
  AnalysisScope(const AnalysisScope&) = delete;
  ~AnalysisScope();

  // Returns null unless the current scope has prepared tokens of the text.
  static const v1::Tokens* find(const Analyzer& analyzer, std::string_view text);
  // Calls the library with the limits of the current scope, if there is one.
  static v1::TextResponse call(const AnalyzerRegistry& registry, v1::TextRequest& request);

 private:
  AnalysisScope* outer_;
  const PreparedTokens* prepared_;
  bool acknowledged_;
  uint64_t slow_nanos_ = 0;
};

}  // namespace diagon
