#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "analysis/library_tokens.h"
#include "base/memory.h"
#include "diagon/v1/write.pb.h"
#include "segment/parsed_documents.h"

namespace diagon {

// How the documents of a batch are parsed.
ParseOptions parse_options(const v1::WriteBatch& batch, const v1::WriteOperation& operation, QueryIndexer index_query);

// Asks the text library for the tokens of the documents, in few calls. Returns null if the schema needs no library.
std::unique_ptr<const PreparedTokens> prepare_tokens(const Schema& schema, const v1::WriteBatch& batch);

// The documents of a batch of writes, parsed before the write takes its locks. So several batches of one shard use
// several cores. The write parses the others itself: those that fail, need new fields, or exceed the memory for this.
// One thread uses it at a time.
class PreparedBatch {
 public:
  struct Entry {
    StoredDocument document;
    std::optional<size_t> parsed;  // its number in documents()
  };

  PreparedBatch(std::shared_ptr<const Schema> schema, v1::WriteBatch batch, QueryIndexer index_query);

  const std::shared_ptr<const Schema>& schema() const noexcept { return schema_; }
  const PreparedTokens* tokens() const noexcept { return tokens_.get(); }
  const ParsedDocuments& documents() const noexcept { return documents_; }
  // See WriteOperation.prepared. Throws kIllegalArgument if there is no such operation, or its document is taken.
  Entry& entry(const v1::WriteOperation& operation);

 private:
  std::shared_ptr<const Schema> schema_;
  std::unique_ptr<const PreparedTokens> tokens_;
  ParsedDocuments documents_;
  std::vector<Entry> entries_;
  TrackedMemory memory_{MemoryCategory::kRequests};
};

}  // namespace diagon
