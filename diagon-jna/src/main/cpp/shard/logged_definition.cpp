#include "shard/logged_definition.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "base/error.h"
#include "diagon/v1/shard.pb.h"
#include "encoding/zstd_frame.h"

namespace diagon {
namespace {

// Each refresh logs the definition again. So long lists of words stay out of it, like the lists in files.
constexpr size_t kMaxLoggedAnalysisBytes = 64 << 10;

// Equal for equal settings, although they have maps.
std::string canonical_bytes(const v1::AnalysisSettings& settings) {
  std::string bytes;
  {
    google::protobuf::io::StringOutputStream stream(&bytes);
    google::protobuf::io::CodedOutputStream out(&stream);
    out.SetSerializationDeterministic(true);
    settings.SerializeToCodedStream(&out);
  }
  return bytes;
}

}  // namespace

LoggedDefinition LoggedDefinition::of(std::shared_ptr<const Schema> schema) {
  v1::ShardConfig config;
  v1::IndexMapping& mapping = *config.mutable_mapping() = schema->mapping();
  mapping.clear_meta();
  mapping.mutable_settings()->clear_aliases();
  const v1::AnalysisSettings& analysis = schema->analyzers().settings();
  if (analysis.ByteSizeLong() <= kMaxLoggedAnalysisBytes) *config.mutable_analysis() = analysis;
  return {std::move(schema), compress_frame(config.SerializeAsString())};
}

LoggedDefinition LoggedDefinition::parse(const std::string& bytes, const Schema& current,
                                         const std::string& index_name) {
  v1::ShardConfig config;
  if (!config.ParseFromString(decompress_frame(bytes, INT32_MAX)))
    throw Error(ErrorCode::kCorruptIndex, "a mapping in the translog is malformed");
  if (config.mapping().version() > current.mapping().version()) return {};
  try {
    auto analyzers = current.shared_analyzers();
    if (config.has_analysis() && canonical_bytes(config.analysis()) != canonical_bytes(analyzers->settings()))
      analyzers = std::make_shared<const AnalyzerRegistry>(config.analysis(), index_name);
    return {std::make_shared<const Schema>(config.mapping(), std::move(analyzers)), bytes};
  } catch (const Error& error) {
    if (error.code() == ErrorCode::kCircuitBreaking) throw;
    return {};  // a file of an earlier analyzer is gone
  }
}

}  // namespace diagon
