#pragma once

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace diagon {

class CachedFile;

// The bytes [offset, offset + bytes) of a blob.
struct BlobRange {
  std::string repository, blob;
  uint64_t offset = 0, bytes = 0;
  auto operator<=>(const BlobRange&) const = default;
};

// While it exists, no cache evicts a page that this thread or its helpers have needed. Scopes may nest.
class CachePin {
 public:
  CachePin();
  ~CachePin();
  CachePin(const CachePin&) = delete;

  // Suspends the pins of the thread, for long work on local data. The pages that it has needed before may be evicted.
  class Pause {
   public:
    Pause();
    ~Pause();
    Pause(const Pause&) = delete;

   private:
    uint32_t depth_;
  };
};

// Keeps parts of remote files on the local disk, as chunks of sparse files. It starts empty. Thread-safe.
//
// Readers test one bit and take no lock, so the cache does not see their hits. It finds the unused chunks as LeanStore
// does (Leis et al., ICDE 2018). It cools the oldest chunks by clearing their bits. A read makes a cool chunk hot
// again. Otherwise the chunk is evicted, once every CachePin from before its cooling has ended.
//
// A chunk that the disk does not take goes into memory, and is mapped over its hole in each reader's mapping.
class PageCache {
 public:
  struct Options {
    std::string directory;
    uint64_t max_bytes = 0;
    // Running calls and the heads of open files may pin this much more. Beyond that, loads fail.
    uint64_t max_excess_bytes = 0;
    // A multiple of Pages::kBytes. A smaller request to a bucket takes as long and costs as much.
    uint64_t chunk_bytes = 256 << 10;
    // For the chunks that the disk does not take. Beyond that, loads fail.
    uint64_t max_memory_bytes = 128 << 20;
  };
  // Returns whether it has started a read. Any thread must then call finish() or fail() with the ticket, once.
  using Loader = std::function<bool(uint64_t ticket, const BlobRange& range)>;
  // Hits and misses count chunks. Reads of a page that is ready do not count.
  struct Stats {
    uint64_t bytes = 0, hits = 0, misses = 0, evicted_bytes = 0;
  };
  struct FileUse {
    BlobRange file;
    bool is_open = false;
    std::vector<uint64_t> hot_chunks;
  };

  PageCache(Options options, Loader loader);
  ~PageCache();

  void finish(uint64_t ticket, std::string_view bytes);
  void fail(uint64_t ticket, const std::string& reason);
  // Evicts chunks until at most `bytes` are left. Pinned chunks stay.
  void trim(uint64_t bytes);
  Stats stats() const;
  // The files whose blobs begin with the prefix.
  std::vector<FileUse> files(std::string_view prefix, bool with_chunks) const;
  // Loads chunks that another cache has, while this one has free space. Returns when they are there, or after the time.
  void warm(std::span<const FileUse> files, std::chrono::milliseconds limit);

 private:
  friend class CachedFile;
  friend class Misses;
  struct File;
  // The chunks [first, end) of a file. Those of a scan are the next to be cooled.
  struct Run {
    std::shared_ptr<File> file;
    uint64_t first, end;
    bool is_scan = false;
  };
  struct Load {
    Run run;
    bool is_over = false;
    std::string failure{};  // empty: none
  };
  enum State { kLoading, kHot, kCool, kKept, kStates };
  struct Chunk {
    std::shared_ptr<File> file;
    uint64_t number;
    std::shared_ptr<Load> load;  // only while it is loading
    bool is_scanned = false;     // a scan has loaded it, and has not read it yet
    State state = kLoading;
    uint32_t keepers = 0;
    uint64_t cooled = 0;                      // by the clock of the pins
    std::optional<uint64_t> memory_offset{};  // in memory_file_; none: the chunk is on the disk
  };
  using Chunks = std::list<Chunk>;
  using Loads = std::vector<std::shared_ptr<Load>>;
  // It lives as long as a reader, a chunk or a load has it.
  struct File {
    ~File();
    BlobRange range;
    std::string path;
    std::unordered_map<uint64_t, Chunks::iterator> chunks;
    std::vector<const CachedFile*> readers;
  };

  std::shared_ptr<File> open(const BlobRange& range);
  // Starts the loads of the missing chunks, and joins neighbours. Returns all loads that the runs wait for.
  Loads start(std::vector<Run> runs);
  void send(const std::shared_ptr<Load>& load);
  void await(const Loads& loads);
  void end_load(uint64_t ticket, const std::string& failure);
  BlobRange range_of(const Run& run) const;
  uint64_t bytes_of(const File& file, uint64_t chunk) const;
  void move_locked(Chunks::iterator chunk, State to, bool to_front = false);
  // These return false after a failure.
  bool write_to_memory_locked(Chunk& chunk, std::string_view bytes);
  bool map_locked(const Chunk& chunk, int descriptor, uint64_t offset) const noexcept;
  void remove_locked(Chunks::iterator chunk);
  void trim_locked(uint64_t bytes);

  const Options options_;
  const Loader loader_;
  mutable std::mutex mutex_;
  std::condition_variable loaded_;
  std::map<BlobRange, std::weak_ptr<File>> files_;
  std::array<Chunks, kStates> chunks_;  // the oldest first
  std::unordered_map<uint64_t, std::shared_ptr<Load>> loads_;
  uint64_t next_number_ = 0;  // of tickets and files
  uint64_t cool_bytes_ = 0;
  const int memory_file_;
  uint64_t memory_bytes_ = 0, memory_end_ = 0;
  Stats stats_;
};

}  // namespace diagon
