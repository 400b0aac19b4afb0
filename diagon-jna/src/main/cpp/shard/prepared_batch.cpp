#include "shard/prepared_batch.h"

#include <algorithm>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "base/feature_level.h"

namespace diagon {
namespace {

constexpr size_t kMaxParsedBytes = 32 << 20;

// Passes the texts of documents to the tokens that are prepared. See ParseOptions::only_library_texts.
class LibraryTextSink final : public FieldSink {
 public:
  explicit LibraryTextSink(PreparedTokens& tokens) : tokens_(tokens) {}

  void text(const FieldDef& field, std::string_view value) override { tokens_.add(*field.library_analyzer(), value); }

 private:
  PreparedTokens& tokens_;
};

}  // namespace

ParseOptions parse_options(const v1::WriteBatch& batch, const v1::WriteOperation& operation, QueryIndexer index_query) {
  // A mapping is a nested message, and protobuf parses at most 100 levels.
  constexpr uint32_t kMaxDepth = 50;
  ParseOptions options{{SIZE_MAX, kMaxDepth}};
  options.acknowledged = batch.origin() == v1::HISTORY;
  options.leave_unmapped = batch.leave_unmapped();
  options.has_routing = !operation.routing().empty();
  options.index_query = index_query;
  options.percolator_queries = &operation.percolator_queries();
  if (batch.origin() == v1::PRIMARY) {
    options.limits.fields = batch.max_fields() == 0 ? 1000 : batch.max_fields();
    options.limits.depth = std::min(batch.max_depth() == 0 ? 20 : batch.max_depth(), kMaxDepth);
    options.max_nested = batch.has_max_nested_objects() ? batch.max_nested_objects() : 10'000;
  }
  return options;
}

std::unique_ptr<const PreparedTokens> prepare_tokens(const Schema& schema, const v1::WriteBatch& batch) {
  if (!schema.has_library_analyzers()) return nullptr;
  const AnalysisScope scope(nullptr, batch.origin() != v1::PRIMARY);
  auto tokens = std::make_unique<PreparedTokens>(schema.shared_analyzers());
  LibraryTextSink sink(*tokens);
  DocumentParser parser;
  for (const auto& operation : batch.operations()) {
    if (operation.source().empty() || tokens->is_full()) continue;
    ParseOptions options = parse_options(batch, operation, nullptr);
    options.leave_unmapped = options.only_library_texts = true;
    try {
      const AllocationGuard guard;
      v1::IndexMapping missing;
      parser.parse(schema, operation.id(), operation.source(), options, sink, missing);
    } catch (const Error&) {  // the write reports it
    } catch (const std::bad_alloc&) {
      return nullptr;  // the tokens may be half changed. Each text then gets a call of its own
    }
  }
  tokens->flush();
  return tokens;
}

PreparedBatch::PreparedBatch(std::shared_ptr<const Schema> schema, v1::WriteBatch batch, QueryIndexer index_query)
    : schema_(std::move(schema)), tokens_(prepare_tokens(*schema_, batch)) {
  const FeatureLevelScope level(batch.feature_level());
  const AnalysisScope scope(tokens_.get(), batch.origin() != v1::PRIMARY);
  v1::IndexMapping missing;
  size_t source_bytes = 0;
  entries_.reserve(static_cast<size_t>(batch.operations_size()));
  for (auto& operation : *batch.mutable_operations()) {
    Entry& entry =
        entries_.emplace_back(Entry{{operation.id(), operation.routing(), std::move(*operation.mutable_source())}, {}});
    source_bytes += entry.document.source.size();
    // After a document with new fields, the next ones mostly need them too.
    if (entry.document.id.empty() || entry.document.source.empty() || missing.properties_size() > 0 ||
        documents_.memory_bytes() + entry.document.source.size() > kMaxParsedBytes ||
        (native_memory::limit() > 0 && native_memory::total() > native_memory::limit() / 2))
      continue;
    try {
      if (documents_.add(*schema_, entry.document, parse_options(batch, operation, index_query), missing))
        entry.parsed = documents_.size() - 1;
    } catch (const Error&) {  // the write reports it
      missing.Clear();
    }
  }
  documents_.free_scratch();
  memory_.set(source_bytes + documents_.memory_bytes());
}

PreparedBatch::Entry& PreparedBatch::entry(const v1::WriteOperation& operation) {
  if (operation.prepared() > entries_.size() || entries_[operation.prepared() - 1].document.id != operation.id())
    reject_argument("the prepared batch has no document [" + operation.id() + "]");
  return entries_[operation.prepared() - 1];
}

}  // namespace diagon
