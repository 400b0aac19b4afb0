#pragma once

#include <memory>
#include <span>

#include "query/context.h"

namespace diagon {

inline constexpr size_t kMaxFetchedBytes = 1 << 20;

// Finds the segment of a document. Fails with kIllegalArgument if the snapshot does not have it.
size_t segment_of(const Snapshot& snapshot, uint32_t doc);

// Fetches documents of the context's snapshot, which may be nested ones. Not thread-safe.
class DocumentFetcher {
 public:
  // All must outlive this. profile: where the steps are measured; null: nowhere.
  DocumentFetcher(const QueryContext& context, const v1::FetchSpec& spec, v1::ProfiledPart* profile = nullptr);
  ~DocumentFetcher();

  // Fetches documents in the given order. Stops after the document that reaches max_bytes. Fails with kIllegalArgument
  // if a number is not a document of the snapshot.
  void fetch(std::span<const uint32_t> docs, size_t max_bytes,
             google::protobuf::RepeatedPtrField<v1::FetchedDocument>& out);
  // The same, but appends the encoding of ShardFetchResponse.documents, and returns their number. All documents pass
  // through one message, so its memory stays in the cache of the processor.
  size_t encode(std::span<const uint32_t> docs, size_t max_bytes, std::string& out);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

struct EncodedDocuments {
  std::string bytes;  // a ShardFetchResponse
  size_t count = 0;
};

// Fetches documents up to kMaxFetchedBytes, so the response may have fewer documents than asked for, but at least one;
// the caller asks for the rest again. A search with many hits returns up to twice as much, so a page of 1,000 logs
// needs one call.
EncodedDocuments fetch_documents(const QueryContext& context, const v1::FetchSpec& spec,
                                 std::span<const uint32_t> docs);

// Appends what precedes an encoded message of this size as a field of another message.
void append_field_head(uint32_t field, size_t size, std::string& out);

// Returns an encoded FetchedDocument with one stored field, for scripts.
std::string fetch_stored_field(const QueryContext& context, const std::string& field, uint32_t doc);

}  // namespace diagon
