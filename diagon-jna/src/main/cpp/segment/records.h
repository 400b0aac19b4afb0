#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/lazy.h"
#include "encoding/packed_longs.h"

namespace diagon {

// The records of the sources of a segment, see source_shape.h. They consist of these sections "s/records/…":
//
//   dictionary  a zstd dictionary. Small segments have none
//   blocks      zstd frames. Each has whole records as strings, see append_string
//   offsets     PackedLongs: where each block begins, and the end of the last one
//   first_docs  PackedLongs: the first document of each block, and the number of documents
//   meta        a RecordsMeta
//
// All segments of a shard share the dictionary of the first one that was large enough to train it. So a record is
// compressed once, and merges copy its block. A dictionary for each segment would follow changes of the data, but
// compressing again took more than half of the time of a merge.
struct RecordsMeta {
  uint64_t blocks;
  uint64_t bytes;  // uncompressed
};

struct RecordOptions {
  int level = 3;  // of zstd. From kDenseLevel on, blocks are larger too
  static constexpr int kDenseLevel = 4;
  std::string dictionary;  // of the shard; may be empty
};

// Every method may throw kCorruptIndex. Thread-safe.
class RecordReader {
 public:
  RecordReader(const SectionFile& file, uint32_t max_doc);
  ~RecordReader();

  std::string_view dictionary() const { return dictionary_.read(); }
  const RecordsMeta& meta() const noexcept { return meta_; }
  static std::string_view dictionary_of(const SectionFile& file) { return file.section("s/records/dictionary").read(); }

 private:
  friend class RecordCursor;
  friend class RecordWriter;
  struct Dictionary;

  std::string_view frame(uint64_t block) const;
  std::shared_ptr<const std::string> decompress(uint64_t block) const;

  const uint64_t id_;  // unique in this process
  const uint32_t max_doc_;
  RecordsMeta meta_;
  Section dictionary_, blocks_;
  PackedLongs offsets_, first_docs_;
  Lazy<Dictionary> digested_;
};

// Reads records. Keeps the last block, so ascending documents are fast.
class RecordCursor {
 public:
  // A process keeps the blocks of hits in a cache, because some documents are found again and again, and decompressing
  // a block takes longer than many searches. Merges read each block once.
  enum class Cache { kUse, kBypass };

  RecordCursor(const RecordReader& reader, Cache cache) : reader_(reader), cache_(cache) {}
  // Valid until the next call.
  std::string_view record(uint32_t doc);
  // Ends the last record. A merge has a cursor for each input, and must not hold a large document of each.
  void release_large_block() noexcept;

 private:
  const RecordReader& reader_;
  const Cache cache_;
  std::shared_ptr<const std::string> block_;
  std::string_view rest_;  // of the block, from the record of next_ on
  uint64_t next_ = 0, end_ = 0;
};

// A block ends after `min` to `max` bytes, so that it compresses to about `compressed` bytes.
struct RecordBlockSize {
  size_t min, max, compressed;
};

class RecordWriter {
 public:
  // Starts the section of blocks, so `out` takes no other section until finish(). `bytes` is about the size of all
  // records.
  RecordWriter(SectionWriter& out, const RecordOptions& options, uint64_t bytes);
  ~RecordWriter();

  void add(std::string_view record);
  // Adds all records of a segment by copying its blocks. Returns false, and adds nothing, if they are to be compressed
  // again.
  bool try_copy(const RecordReader& from);
  void finish();

 private:
  struct Compressor;

  void flush_block();
  void add_block(std::string_view frame, uint64_t docs);

  SectionWriter& out_;
  const std::string_view dictionary_;
  const RecordBlockSize sizes_;
  size_t block_bytes_ = sizes_.min;  // of the next block
  std::unique_ptr<Compressor> compressor_;
  RecordsMeta meta_{};
  PackedLongsWriter offsets_, first_docs_;
  std::string block_;
  uint64_t offset_ = 0, docs_ = 0, block_docs_ = 0;
};

// Trains a zstd dictionary on a sample of the records. With it, small blocks compress as well as large ones, and
// reading a document decompresses less. Returns an empty string if there is too little data.
std::string train_dictionary(const std::vector<std::pair<const RecordReader*, uint32_t>>& readers_and_sizes);

}  // namespace diagon
