#include "analysis/registry.h"

#include <algorithm>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "base/text_library.h"

namespace diagon {
namespace {

constexpr uint64_t kAnalyzerBytes = 512;

constexpr uint32_t kPositionIncrementGap = 100;

void close_in_library(uint64_t handle) noexcept {
  try {
    v1::TextRequest request;
    request.set_analysis(handle);
    request.set_close(true);
    text_library::call(request);
  } catch (const std::exception&) {  // the library keeps the analyzers, which only costs memory
  }
}

}  // namespace

AnalyzerRegistry::AnalyzerRegistry(v1::AnalysisSettings settings, std::string index_name)
    : settings_(std::move(settings)), index_name_(std::move(index_name)) {
  held_.set(parsed_bytes(settings_));
  // The library validates the settings when it opens them, so invalid settings fail here and not at their first use.
  if (!NativeChain::supports_all(settings_)) library_handle();
}

AnalyzerRegistry::~AnalyzerRegistry() {
  if (handle_ != 0) close_in_library(handle_);
}

uint64_t AnalyzerRegistry::library_handle() const {
  if (handle_ != 0) return handle_;
  v1::TextRequest request;
  request.mutable_open()->set_index_name(index_name_);
  *request.mutable_open()->mutable_settings() = settings_;
  const uint64_t opened = text_library::call(request).analysis();
  // The call holds no lock, so several threads may open a handle. The first one wins.
  if (uint64_t none = 0; !handle_.compare_exchange_strong(none, opened)) close_in_library(opened);
  return handle_;
}

const Analyzer* AnalyzerRegistry::lookup(const Key& key) const {
  {
    std::lock_guard lock(mutex_);
    if (auto found = analyzers_.find(key); found != analyzers_.end()) return &found->second;
  }
  v1::TextRequest request;
  v1::AnalyzerName& name = *request.mutable_describe();
  name.set_name(std::get<0>(key));
  name.set_is_normalizer(std::get<1>(key));
  name.set_shingle_size(std::get<2>(key));
  name.set_collation(std::get<3>(key));
  name.set_min_prefix(std::get<4>(key));
  name.set_max_prefix(std::get<5>(key));
  const uint64_t before = thread_allocated_bytes();
  std::optional<NativeChain> chain = NativeChain::of(name, settings_);
  const uint64_t bytes = thread_allocated_bytes() - before;
  Analyzer::Description description;
  description.set_position_increment_gap(kPositionIncrementGap);
  if (!chain) {
    // Every schema asks for default_search and default_search_quoted. Only the settings can define them.
    const bool is_defined = std::ranges::count(settings_.analyzers(), name.name(), &v1::AnalysisComponent::name) > 0;
    if (!text_library::is_set() || (name.name().starts_with("default_") && !name.is_normalizer() && !is_defined))
      return nullptr;
    request.set_analysis(library_handle());
    v1::TextResponse response = text_library::call(request);
    if (!response.has_description()) return nullptr;
    description = response.description();
  }
  std::lock_guard lock(mutex_);
  held_.add(bytes + kAnalyzerBytes + 2 * name.ByteSizeLong());  // the key and the analyzer each have the name
  // Another thread may have added the analyzer meanwhile. Its entry stays, because callers hold pointers to it.
  return &analyzers_.try_emplace(key, *this, name, description, std::move(chain)).first->second;
}

const Analyzer* AnalyzerRegistry::analyzer(std::string_view name) const {
  if (const Analyzer* found = find(name)) return found;
  throw Error(ErrorCode::kMapperParsing, "analyzer [" + std::string(name) + "] has not been configured in mappings");
}

const Analyzer* AnalyzerRegistry::normalizer(std::string_view name) const {
  if (const Analyzer* found = lookup({std::string(name), true, 0, "", 0, 0})) return found;
  throw Error(ErrorCode::kMapperParsing, "normalizer [" + std::string(name) + "] not found");
}

const Analyzer* AnalyzerRegistry::shingled(const Analyzer& analyzer, uint32_t size) const {
  if (const Analyzer* found = lookup({analyzer.name().name(), false, size, "", 0, 0})) return found;
  throw Error(ErrorCode::kMapperParsing, "analyzer [" + analyzer.name().name() + "] has no shingles");
}

const Analyzer* AnalyzerRegistry::prefixed(const Analyzer& analyzer, uint32_t min, uint32_t max) const {
  const v1::AnalyzerName& name = analyzer.name();
  if (const Analyzer* found = lookup({name.name(), false, name.shingle_size(), "", min, max})) return found;
  throw Error(ErrorCode::kMapperParsing, "analyzer [" + name.name() + "] has no prefixes");
}

const Analyzer* AnalyzerRegistry::collation(const std::string& parameters_json) const {
  if (const Analyzer* found = lookup({"", true, 0, parameters_json, 0, 0})) return found;
  throw Error(ErrorCode::kMapperParsing, "collation needs the text library");
}

}  // namespace diagon
