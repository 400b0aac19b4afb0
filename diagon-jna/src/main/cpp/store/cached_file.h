#pragma once

#include <atomic>

#include "store/page_cache.h"

namespace diagon {

// One reader's use of a remote file in a PageCache. The caller has a CachePin. Thread-safe.
//
// Methods that load throw RemoteFailure. They throw WorkerThreadRequired instead of waiting within a NoDiskWait,
// run_if_cached or load_in_rounds.
class CachedFile {
 public:
  // The bytes [begin, end) of the file.
  struct Part {
    uint64_t begin, end;
  };

  CachedFile(std::shared_ptr<PageCache> cache, const BlobRange& range);
  ~CachedFile();
  CachedFile(const CachedFile&) = delete;

  const BlobRange& range() const noexcept { return file_->range; }
  // Of the sparse file. A byte that is not loaded reads as zero.
  const std::string& path() const noexcept { return file_->path; }
  uint64_t chunk_bytes() const noexcept { return cache_->options_.chunk_bytes; }

  // Returns when the part is in the sparse file. A miss may load more of the section, which contains the part.
  void load(Part wanted, Part section) const;
  // Loads the part, and keeps it as long as this object.
  void keep(Part wanted) const;
  // Loads the chunks of a part again, because they are damaged. It always waits.
  void repair(Part damaged) const;

  // The reader has mapped the whole sparse file here. The mapping outlives this object. Throws kIo.
  void attach(void* mapping, uint64_t bytes);
  // The reader has a bit for each page, which the cache clears before an eviction. The bits outlive this object.
  void track(std::span<std::atomic<uint64_t>> ready);
  // Sets the bits of a verified chunk, unless it was cooled since its load().
  void set_ready(uint64_t chunk) const;

 private:
  friend class PageCache;

  PageCache::Run run_of(Part part) const;
  PageCache::Run widen_locked(PageCache::Run missing, Part section) const;
  void set_ready_locked(uint64_t chunk, bool is_ready) const noexcept;

  const std::shared_ptr<PageCache> cache_;
  const std::shared_ptr<PageCache::File> file_;
  std::span<std::atomic<uint64_t>> ready_;  // guarded by the mutex of the cache, like the next members
  char* mapping_ = nullptr;
  mutable std::set<uint64_t> kept_;
};

// Returns false if the work has ended early, because it needs a page from a bucket. Work that has run for `max_wasted`
// waits for such pages instead.
bool run_if_cached(std::chrono::nanoseconds max_wasted, const std::function<void()>& work);

// Loads the pages that independent reads need, with few waits. A round calls each unfinished read(i), which ends at its
// first missing page. Then all these pages are loaded at once. So reads must be cheap and repeatable, and use one
// cache. Those with many dependent pages may stay unfinished.
void load_in_rounds(size_t reads, const std::function<void(size_t)>& read);

}  // namespace diagon
