#include "segment/records.h"

#define ZSTD_STATIC_LINKING_ONLY  // declares ZSTD_createDDict_byReference, which the shared library exports too
#include <zdict.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "encoding/packing.h"

namespace diagon {
namespace {

// Such a record has a block of its own.
constexpr size_t kLargeRecordBytes = 256 << 10;
// The time to decompress a block grows with its compressed size, and small blocks compress worse. So prose gets small
// blocks, which cost it a few percent of space, and repetitive records get large ones.
constexpr RecordBlockSize kBlocks{1 << 10, 8 << 10, 512}, kDenseBlocks{8 << 10, 16 << 10, 2 << 10},
    kBlocksWithoutDictionary{16 << 10, 16 << 10, 0};
// A record is found by skipping those before it in its block.
constexpr uint64_t kMaxBlockDocs = 512;
// Segments without a dictionary are soon merged, and the merge compresses better.
constexpr int kFastLevel = 1;
// Copying ends the block before it early. So fewer blocks are compressed again.
constexpr uint64_t kMinCopiedBlocks = 8;

// For fewer bytes of records, a copy of the dictionary costs more than it saves. For fewer, none is trained.
constexpr uint64_t kMinBytesWithDictionary = 256 << 10, kMinTrainedBytes = 2 << 20;
constexpr size_t kDictionaryBytes = 32 << 10, kSampleBytes = 1 << 20, kMaxSampleOfRecord = 4 << 10,
                 kSampleBlockBytes = 3 << 10;

uint64_t next_reader_id() {
  static std::atomic<uint64_t> last{0};
  return ++last;
}

// Holds 2,048 blocks for all segments of the process. A new block replaces the oldest of its set. Its bytes stay only
// from its second read on: most blocks are read once, and their memory is best reused while the processor caches it.
class BlockCache {
 public:
  template <typename F>
  static std::shared_ptr<const std::string> get(uint64_t reader, uint64_t block, F&& decompress) {
    thread_local Entry last;  // the hits of a scroll share blocks
    if (last.reader == reader && last.block == block) return last.bytes;
    static std::array<Set, kSets> sets;
    const uint64_t mixed = (reader * 0x9E3779B97F4A7C15ULL) ^ (block * 0xC2B2AE3D27D4EB4FULL);
    Set& set = sets[(mixed ^ (mixed >> 32)) % kSets];
    auto find = [&] {
      return std::ranges::find_if(set.entries,
                                  [&](const Entry& each) { return each.reader == reader && each.block == block; });
    };
    std::unique_lock lock(set.mutex);
    if (const auto entry = find(); entry != set.entries.end() && entry->bytes != nullptr) return entry->bytes;
    lock.unlock();
    std::shared_ptr<const std::string> bytes = decompress();
    if (bytes->size() > kMaxBytes) return bytes;
    last = {reader, block, bytes};
    lock.lock();
    if (const auto entry = find(); entry != set.entries.end())
      entry->bytes = bytes;
    else
      set.entries[set.next++ % set.entries.size()] = {reader, block, nullptr};
    return bytes;
  }

 private:
  static constexpr size_t kSets = 512;
  static constexpr size_t kMaxBytes = 20 * 1024;  // of a block, which bounds the cache

  struct Entry {
    uint64_t reader = 0, block = 0;
    std::shared_ptr<const std::string> bytes;  // null if the block was read once
  };
  struct Set {
    std::mutex mutex;
    std::array<Entry, 4> entries;
    size_t next = 0;
  };
};

// A thread's copy of the dictionary that it uses most, with room for a block behind it. zstd decompresses a quarter
// faster into that room, because it needs no branch for the matches in the dictionary. And the segments of a shard
// share the copy, so it stays in the cache of the processor.
class ThreadDictionary {
 public:
  static constexpr size_t kRoomBytes = 32 << 10;

  // Returns the digested dictionary of a reader, or null if this has another one.
  const ZSTD_DDict* find(uint64_t reader, const Section& dictionary) {
    uint64_t& known = readers_[reader % readers_.size()];
    if (known != reader) {
      if (dictionary.size() == 0 || dictionary.size() > kDictionaryBytes) return nullptr;
      if (const std::string_view bytes = dictionary.read(); bytes != std::string_view(bytes_.data(), size_)) {
        if (++misses_ < kMissesPerCopy) return nullptr;
        bytes_.resize(kDictionaryBytes + kRoomBytes);
        size_ = bytes.copy(bytes_.data(), bytes.size());
        digested_.reset(ZSTD_createDDict_byReference(bytes_.data(), size_));
        readers_.fill(0);
      }
      known = reader;
    }
    misses_ = 0;
    return digested_.get();
  }
  char* room() noexcept { return bytes_.data() + size_; }

 private:
  static constexpr uint32_t kMissesPerCopy = 32;  // a copy takes as long as a few blocks

  std::string bytes_;
  size_t size_ = 0;  // of the dictionary
  std::unique_ptr<ZSTD_DDict, size_t (*)(ZSTD_DDict*)> digested_{nullptr, ZSTD_freeDDict};
  std::array<uint64_t, 128> readers_{};  // some that have this dictionary
  uint32_t misses_ = 0;                  // in a row
};

}  // namespace

struct RecordReader::Dictionary {
  explicit Dictionary(std::string_view bytes) : digested(ZSTD_createDDict(bytes.data(), bytes.size()), ZSTD_freeDDict) {
    if (digested == nullptr) fail_corrupt("dictionary of stored sources cannot be read");
  }
  std::unique_ptr<ZSTD_DDict, size_t (*)(ZSTD_DDict*)> digested;
};

RecordReader::RecordReader(const SectionFile& file, uint32_t max_doc)
    : id_(next_reader_id()),
      max_doc_(max_doc),
      meta_(file.value<RecordsMeta>("s/records/meta")),
      dictionary_(file.section("s/records/dictionary")),
      blocks_(file.section("s/records/blocks")) {
  if (meta_.blocks > max_doc || max_doc > meta_.blocks * kMaxBlockDocs || meta_.blocks > blocks_.size())
    fail_corrupt("stored sources do not match their documents");
  offsets_ = PackedLongs(file.section("s/records/offsets"), meta_.blocks + 1);
  first_docs_ = PackedLongs(file.section("s/records/first_docs"), meta_.blocks + 1, max_doc);
}

RecordReader::~RecordReader() = default;

std::string_view RecordReader::frame(uint64_t block) const {
  const uint64_t begin = offsets_[block];
  return blocks_.read(begin, offsets_[block + 1] - begin);
}

std::shared_ptr<const std::string> RecordReader::decompress(uint64_t block) const {
  constexpr uint64_t kMaxRatio = 1 << 16;  // more than zstd reaches
  const std::string_view compressed = frame(block);
  const uint64_t size = ZSTD_getFrameContentSize(compressed.data(), compressed.size());
  if (size > std::min<uint64_t>(compressed.size() * kMaxRatio, INT32_MAX))
    fail_corrupt("stored block has the wrong size [" + std::to_string(block) + "]");
  auto decompress_to = [&](char* out, size_t capacity, const ZSTD_DDict* digested) {
    thread_local std::unique_ptr<ZSTD_DCtx, size_t (*)(ZSTD_DCtx*)> context(ZSTD_createDCtx(), ZSTD_freeDCtx);
    if (ZSTD_decompress_usingDDict(context.get(), out, capacity, compressed.data(), compressed.size(), digested) !=
        size)
      fail_corrupt("cannot decompress stored block [" + std::to_string(block) + "]");
  };
  thread_local ThreadDictionary own;
  if (const ZSTD_DDict* digested = size <= own.kRoomBytes ? own.find(id_, dictionary_) : nullptr) {
    decompress_to(own.room(), own.kRoomBytes, digested);
    return std::make_shared<std::string>(own.room(), size);
  }
  const ZSTD_DDict* digested =
      dictionary_.size() == 0
          ? nullptr
          : digested_.get([this] { return std::make_unique<Dictionary>(dictionary_.read()); }).digested.get();
  const AllocationGuard guard(AllocationGuard::Work::kEssential);  // a forged frame may claim 2 GB
  auto bytes = std::make_shared<std::string>(size, '\0');
  decompress_to(bytes->data(), size, digested);
  return bytes;
}

std::string_view RecordCursor::record(uint32_t doc) {
  if (doc < next_ || doc >= end_) {
    const uint64_t blocks = reader_.meta_.blocks, guess = doc * blocks / reader_.max_doc_;
    const uint64_t block =
        reader_.first_docs_.partition_point_near(1, blocks, guess, [doc](uint64_t first) { return first <= doc; }) - 1;
    auto decompress = [&] { return reader_.decompress(block); };
    end_ = 0;
    block_ = cache_ == Cache::kUse ? BlockCache::get(reader_.id_, block, decompress) : decompress();
    rest_ = *block_;
    next_ = reader_.first_docs_[block];
    end_ = reader_.first_docs_[block + 1];
  }
  for (; next_ < doc && !rest_.empty(); ++next_) take_string(rest_);
  ++next_;
  return take_string(rest_);
}

void RecordCursor::release_large_block() noexcept {
  if (block_ == nullptr || block_->size() < kLargeRecordBytes) return;
  block_ = nullptr;
  end_ = 0;
}

struct RecordWriter::Compressor {
  Compressor(int level, std::string_view dictionary)
      : context(ZSTD_createCCtx(), ZSTD_freeCCtx),
        digested(dictionary.empty() ? nullptr : ZSTD_createCDict(dictionary.data(), dictionary.size(), level),
                 ZSTD_freeCDict) {
    if (context == nullptr || (digested == nullptr && !dictionary.empty())) throw std::bad_alloc();
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_compressionLevel, kFastLevel);
    ZSTD_CCtx_setParameter(context.get(), ZSTD_c_dictIDFlag, 0);
    ZSTD_CCtx_refCDict(context.get(), digested.get());
  }

  std::string_view compress(std::string_view block) {
    out.resize(std::max(out.size(), ZSTD_compressBound(block.size())));
    const size_t size = ZSTD_compress2(context.get(), out.data(), out.size(), block.data(), block.size());
    if (ZSTD_isError(size))
      throw Error(ErrorCode::kInternal, std::string("cannot compress sources: ") + ZSTD_getErrorName(size));
    return {out.data(), size};
  }

  std::unique_ptr<ZSTD_CCtx, size_t (*)(ZSTD_CCtx*)> context;
  std::unique_ptr<ZSTD_CDict, size_t (*)(ZSTD_CDict*)> digested;
  std::string out;
};

RecordWriter::RecordWriter(SectionWriter& out, const RecordOptions& options, uint64_t bytes)
    : out_(out),
      dictionary_(bytes < kMinBytesWithDictionary ? std::string_view() : options.dictionary),
      sizes_(dictionary_.empty()                          ? kBlocksWithoutDictionary
             : options.level < RecordOptions::kDenseLevel ? kBlocks
                                                          : kDenseBlocks),
      compressor_(std::make_unique<Compressor>(options.level, dictionary_)) {
  if (!dictionary_.empty()) out_.add("s/records/dictionary", dictionary_);
  out_.begin("s/records/blocks");
}

RecordWriter::~RecordWriter() = default;

void RecordWriter::add(std::string_view record) {
  if (record.size() >= kLargeRecordBytes) flush_block();
  append_string(record, block_);
  if (++block_docs_ == kMaxBlockDocs || block_.size() >= block_bytes_) flush_block();
}

void RecordWriter::add_block(std::string_view frame, uint64_t docs) {
  offsets_.add(std::exchange(offset_, offset_ + frame.size()));
  first_docs_.add(std::exchange(docs_, docs_ + docs));
  out_.append(frame);
  ++meta_.blocks;
}

void RecordWriter::flush_block() {
  if (block_docs_ == 0) return;
  const std::string_view frame = compressor_->compress(block_);
  add_block(frame, std::exchange(block_docs_, 0));
  block_bytes_ = std::clamp(sizes_.compressed * block_.size() / frame.size(), sizes_.min, sizes_.max);
  meta_.bytes += block_.size();
  block_.clear();
}

bool RecordWriter::try_copy(const RecordReader& from) {
  if (from.meta_.blocks < kMinCopiedBlocks || from.dictionary_.read() != dictionary_) return false;
  flush_block();
  for (uint64_t block = 0; block < from.meta_.blocks; ++block)
    add_block(from.frame(block), from.first_docs_[block + 1] - from.first_docs_[block]);
  meta_.bytes += from.meta_.bytes;
  return true;
}

void RecordWriter::finish() {
  flush_block();
  out_.end();
  offsets_.add(offset_);
  first_docs_.add(docs_);
  offsets_.finish("s/records/offsets", out_);
  first_docs_.finish("s/records/first_docs", out_);
  out_.add_value("s/records/meta", meta_);
}

std::string train_dictionary(const std::vector<std::pair<const RecordReader*, uint32_t>>& readers_and_sizes) {
  uint64_t bytes = 0, docs = 0;
  for (const auto& [reader, size] : readers_and_sizes) {
    bytes += reader->meta().bytes;
    docs += size;
  }
  if (bytes < kMinTrainedBytes || docs == 0) return {};
  // Documents at equal distances, just enough to fill the sample.
  const uint64_t average = std::clamp<uint64_t>(bytes / docs, 1, kMaxSampleOfRecord);
  const uint64_t step = std::max<uint64_t>(docs * average / kSampleBytes, 1);
  std::string sample;
  std::vector<size_t> sizes;
  for (const auto& [reader, size] : readers_and_sizes) {
    RecordCursor records(*reader, RecordCursor::Cache::kBypass);
    for (uint64_t doc = 0; doc < size && sample.size() < 2 * kSampleBytes; doc += step) {
      const std::string_view record = records.record(static_cast<uint32_t>(doc)).substr(0, kMaxSampleOfRecord);
      // A sample is about a block, so that the dictionary has the statistics of blocks.
      if (sizes.empty() || sizes.back() >= kSampleBlockBytes) sizes.push_back(0);
      const size_t before = sample.size();
      append_string(record, sample);
      sizes.back() += sample.size() - before;
    }
  }
  std::string dictionary(kDictionaryBytes, '\0');
  const size_t size = ZDICT_trainFromBuffer(dictionary.data(), dictionary.size(), sample.data(), sizes.data(),
                                            static_cast<unsigned>(sizes.size()));
  if (ZDICT_isError(size)) return {};  // there are too few samples, or they have too little in common
  dictionary.resize(size);
  return dictionary;
}

}  // namespace diagon
