#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/bit_set.h"
#include "segment/packed_longs.h"
#include "store/section_file.h"

struct ZSTD_DDict_s;

namespace diagon {

// The stored fields of all documents. They consist of these sections "s/…" of a segment file:
//
//   id                  the ids, one after the other
//   id_offsets          u32: where each id begins, and the end of the last one
//   id_table            a hash table of ids with open addressing: u32 slots, a power of two of them. A slot is document
//                       + 1, or 0 if it is empty. The hash is the 64-bit xxh3 of the id. Only documents that were live
//                       when the segment was written are in the table, so each id is there once
//   routing             the routing values, one after the other. Missing if no document has one
//   routing_offsets     u32, like id_offsets
//   seq_no              PackedLongs, and so are the next two
//   version
//   term                the primary terms
//   source              the sources, compressed by zstd in blocks of about 4 KiB with a dictionary, or 16 KiB without.
//                       See join_stored_fields
//   source_dictionary   the zstd dictionary. Only merged segments with at least 2 MiB of sources have one
//   source_blocks       a SourceBlock for each block
//   source_offsets      u32: where the source of each document begins in its block. Each block has one more offset for
//                       the end of its last document
struct SourceBlock {
  uint64_t offset;      // in the section source
  uint32_t compressed;  // size in the file
  uint32_t size;        // size of the uncompressed sources
  uint32_t first_doc;
  uint32_t unused;
};

// Returns the source, followed by the JSON of fields that are stored outside of it, if there is any. Both then end with
// a NUL byte, which JSON does not have.
std::string join_stored_fields(const std::string& source, const std::string& stored_fields);
// Moves the JSON of these fields out of a joined source.
void split_stored_fields(std::string& source, std::string& stored_fields);

class StoredFieldsWriter {
 public:
  // Starts the section of sources, so `out` takes no other section until finish(). `dictionary` is a zstd dictionary,
  // or empty.
  StoredFieldsWriter(SectionWriter& out, int compression_level, const std::string& dictionary);
  ~StoredFieldsWriter();
  StoredFieldsWriter(const StoredFieldsWriter&) = delete;
  StoredFieldsWriter& operator=(const StoredFieldsWriter&) = delete;

  void add(std::string_view id, std::string_view routing, int64_t seq_no, int64_t version, int64_t term,
           std::string_view source);
  uint32_t doc_count() const noexcept { return static_cast<uint32_t>(seq_nos_.size()); }
  // `live` is null if no document is deleted.
  void finish(const BitSet* live);

 private:
  struct Compressor;

  void flush_block();

  SectionWriter& out_;
  std::unique_ptr<Compressor> compressor_;
  const size_t block_bytes_;
  uint64_t compressed_bytes_ = 0;
  std::string ids_, routings_, block_;
  std::vector<uint32_t> id_offsets_{0}, routing_offsets_{0}, source_offsets_;
  std::vector<int64_t> seq_nos_, versions_, terms_;
  std::vector<SourceBlock> blocks_;
  uint32_t block_first_ = 0;
};

class StoredFieldsReader {
 public:
  explicit StoredFieldsReader(const SectionFile& file);

  uint32_t max_doc() const noexcept { return max_doc_; }
  // Returns the document with this id, or max_doc() if there is none.
  uint32_t find(std::string_view id) const;
  std::string_view id(uint32_t doc) const {
    return ids_.substr(id_offsets_[doc], id_offsets_[doc + 1] - id_offsets_[doc]);
  }
  std::string_view routing(uint32_t doc) const {
    if (routing_offsets_.empty()) return {};
    return routings_.substr(routing_offsets_[doc], routing_offsets_[doc + 1] - routing_offsets_[doc]);
  }
  int64_t seq_no(uint32_t doc) const { return seq_nos_[doc]; }
  int64_t version(uint32_t doc) const { return versions_[doc]; }
  int64_t term(uint32_t doc) const { return terms_[doc]; }
  std::string source(uint32_t doc) const;
  // The uncompressed size of all sources.
  uint64_t source_bytes() const noexcept;

 private:
  friend class SourceCursor;
  bool has_valid_id_table() const;
  bool has_valid_blocks() const;

  // Unique in this process.
  const uint64_t number_;
  const SectionFile& file_;
  uint32_t max_doc_;
  std::string_view ids_, routings_, sources_;
  std::span<const uint32_t> id_offsets_, routing_offsets_, source_offsets_, table_;
  PackedLongs seq_nos_, versions_, terms_;
  std::span<const SourceBlock> blocks_;
  std::unique_ptr<ZSTD_DDict_s, size_t (*)(ZSTD_DDict_s*)> dictionary_;  // null if there is none
};

// Reads sources. Keeps the last block, so ascending documents are fast.
class SourceCursor {
 public:
  // `cached`: use the block cache, for single documents that may soon be read again.
  explicit SourceCursor(const StoredFieldsReader& reader, bool cached = false) : reader_(reader), cached_(cached) {}
  // Valid until the next call.
  std::string_view source(uint32_t doc);

 private:
  void load(size_t block);
  std::shared_ptr<const char[]> unpack(size_t block) const;

  const StoredFieldsReader& reader_;
  const bool cached_;
  size_t block_ = SIZE_MAX;
  std::shared_ptr<const char[]> bytes_;
};

// Caches decompressed blocks of sources that hits were read from, for all segments of the process. Decompressing a
// block takes longer than many searches, and some documents are found again and again. Merges bypass the cache, because
// they read each block once. Holds 2,048 blocks, mostly of 4 KiB. Thread-safe.
namespace source_cache {

using Block = std::shared_ptr<const char[]>;

// `reader` is the unique number of a reader. Returns null if the block is not cached.
Block find(uint64_t reader, size_t block);
// Replaces the oldest block of the cache set.
void put(uint64_t reader, size_t block, const Block& bytes, size_t size);

}  // namespace source_cache
}  // namespace diagon
