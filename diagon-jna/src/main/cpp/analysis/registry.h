#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>

#include "analysis/analyzer.h"
#include "base/memory.h"
#include "diagon/v1/mapping.pb.h"

namespace diagon {

// The built-in analyzers, and those of an index's settings. An index with only native analyzers never calls the text
// library, so its node does not load Lucene. Thread-safe.
class AnalyzerRegistry {
 public:
  // Throws kIllegalArgument if a definition is invalid, or if one of its files is missing.
  explicit AnalyzerRegistry(v1::AnalysisSettings settings, std::string index_name = "");
  AnalyzerRegistry(const AnalyzerRegistry&) = delete;
  ~AnalyzerRegistry();

  // Returns null if there is no such analyzer.
  const Analyzer* find(std::string_view name) const { return lookup({std::string(name), false, 0, "", 0, 0}); }
  // These throw kMapperParsing if there is none.
  const Analyzer* analyzer(std::string_view name) const;
  const Analyzer* normalizer(std::string_view name) const;
  // The analyzer with shingles of this size as its tokens.
  const Analyzer* shingled(const Analyzer& analyzer, uint32_t size) const;
  // The analyzer with the prefixes of its tokens or shingles. Their lengths are in UTF-16 code units.
  const Analyzer* prefixed(const Analyzer& analyzer, uint32_t min, uint32_t max) const;
  // The normalizer that makes collation keys. Throws kIllegalArgument if a parameter is invalid.
  const Analyzer* collation(const std::string& parameters_json) const;

  const v1::AnalysisSettings& settings() const noexcept { return settings_; }
  // The handle of these settings in the text library. The first call opens it.
  uint64_t library_handle() const;

 private:
  using Key =
      std::tuple<std::string, bool, uint32_t, std::string, uint32_t, uint32_t>;  // the members of an AnalyzerName

  const Analyzer* lookup(const Key& key) const;

  const v1::AnalysisSettings settings_;
  const std::string index_name_;
  mutable std::atomic<uint64_t> handle_{0};
  mutable std::mutex mutex_;  // never held during a call of the library, because event loops take it
  mutable std::map<Key, Analyzer> analyzers_;
  mutable TrackedMemory held_{MemoryCategory::kShards};  // each analyzer copies its stop words
};

}  // namespace diagon
