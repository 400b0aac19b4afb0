#include "store/cached_file.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "store/pages.h"

namespace diagon {

// While it exists, this thread notes the chunks that it lacks, and does not wait for them.
class Misses {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Misses(Clock::time_point end = Clock::time_point::max())
      : end_(end), outer_(std::exchange(current_, this)) {}
  ~Misses() { current_ = outer_; }

  // Returns false if the thread has to load the run itself.
  static bool note(const std::shared_ptr<PageCache>& cache, const PageCache::Run& run) {
    if (current_ == nullptr || Clock::now() >= current_->end_) return false;
    current_->cache_ = cache;
    current_->runs_.push_back(run);
    return true;
  }

  template <typename F>
  bool completes(F&& work) {
    try {
      work();
      return true;
    } catch (const WorkerThreadRequired&) {
      if (NoDiskWait::is_active()) throw;
      return false;
    }
  }

  void load() {
    if (cache_ != nullptr) cache_->await(cache_->start(std::move(runs_)));
  }

 private:
  static inline thread_local Misses* current_ = nullptr;
  const Clock::time_point end_;
  Misses* const outer_;
  std::shared_ptr<PageCache> cache_;
  std::vector<PageCache::Run> runs_;
};

bool run_if_cached(std::chrono::nanoseconds max_wasted, const std::function<void()>& work) {
  return Misses(Misses::Clock::now() + max_wasted).completes(work);
}

void load_in_rounds(size_t reads, const std::function<void(size_t)>& read) {
  constexpr int kMaxRounds = 32;
  std::vector<size_t> unfinished(reads);
  std::iota(unfinished.begin(), unfinished.end(), 0);
  for (int round = 0; round < kMaxRounds && !unfinished.empty(); ++round) {
    Misses misses;
    std::erase_if(unfinished, [&](size_t i) { return misses.completes([&] { read(i); }); });
    misses.load();
  }
}

CachedFile::CachedFile(std::shared_ptr<PageCache> cache, const BlobRange& range)
    : cache_(std::move(cache)), file_(cache_->open(range)) {
  const std::lock_guard lock(cache_->mutex_);
  file_->readers.push_back(this);
}

CachedFile::~CachedFile() {
  const std::lock_guard lock(cache_->mutex_);
  std::erase(file_->readers, this);
  for (uint64_t number : kept_) {
    if (const auto chunk = file_->chunks.at(number); --chunk->keepers == 0) cache_->move_locked(chunk, PageCache::kHot);
  }
}

PageCache::Run CachedFile::run_of(Part part) const {
  return {file_, part.begin / chunk_bytes(), (part.end + chunk_bytes() - 1) / chunk_bytes()};
}

// A small section comes whole, which saves the rounds of its index or of a binary search. Chunks directly before the
// missing ones are the sign of a scan. It reads three times as many ahead.
PageCache::Run CachedFile::widen_locked(PageCache::Run missing, Part section) const {
  constexpr uint64_t kSmallSectionChunks = 4, kScanChunks = 8, kMaxChunksBefore = 32;
  const PageCache::Run all = run_of(section);
  if (all.end - all.first <= kSmallSectionChunks) return all;
  uint64_t before = 0;
  while (before < std::min(missing.first - all.first, kMaxChunksBefore) &&
         file_->chunks.contains(missing.first - 1 - before))
    ++before;
  // Read-ahead evicts other chunks, so it is limited to an eighth of the cache.
  const uint64_t ahead = before < 2 ? 0 : std::min(3 * before, cache_->options_.max_bytes / 8 / chunk_bytes());
  missing.end = std::min(missing.end + ahead, all.end);
  missing.is_scan = before >= kScanChunks;
  return missing;
}

void CachedFile::load(Part wanted, Part section) const {
  PageCache::Run run = run_of(wanted), missing{file_, run.end, run.end};
  std::unique_lock lock(cache_->mutex_);
  for (uint64_t number = run.end; number-- > run.first;) {
    const auto found = file_->chunks.find(number);
    if (found == file_->chunks.end() || found->second->state == PageCache::kLoading) {
      missing.first = number;
    } else if (found->second->state != PageCache::kKept) {
      // After its first read, a chunk of a scan is the next to be cooled. So a scan evicts its own chunks before the
      // working set.
      cache_->move_locked(found->second, PageCache::kHot, std::exchange(found->second->is_scanned, false));
      ++cache_->stats_.hits;
    }
  }
  if (missing.first == missing.end) return;
  run = widen_locked(missing, section);
  lock.unlock();
  if (Misses::note(cache_, run)) throw WorkerThreadRequired();
  // The load starts even if this thread may not wait. It then runs while the call moves to a worker thread.
  const PageCache::Loads loads = cache_->start({run});
  if (NoDiskWait::is_active()) throw WorkerThreadRequired();
  cache_->await(loads);
}

void CachedFile::keep(Part wanted) const {
  const CachePin pin;
  load(wanted, wanted);
  const PageCache::Run run = run_of(wanted);
  const std::lock_guard lock(cache_->mutex_);
  for (uint64_t number = run.first; number < run.end; ++number) {
    const auto chunk = file_->chunks.at(number);
    if (kept_.insert(number).second && chunk->keepers++ == 0) cache_->move_locked(chunk, PageCache::kKept);
  }
}

void CachedFile::repair(Part damaged) const {
  if (NoDiskWait::is_active()) throw WorkerThreadRequired();
  const AllocationGuard::Pause pause;
  PageCache::Loads loads;
  for (PageCache::Run run = run_of(damaged); run.first < run.end; ++run.first)
    cache_->send(loads.emplace_back(new PageCache::Load{{file_, run.first, run.first + 1}}));
  cache_->await(loads);
}

void CachedFile::attach(void* mapping, uint64_t bytes) {
  if (bytes != range().bytes) throw Error(ErrorCode::kIo, "file of the cache has another size [" + path() + "]");
  const std::lock_guard lock(cache_->mutex_);
  mapping_ = static_cast<char*>(mapping);
  for (const auto& [number, chunk] : file_->chunks) {
    if (chunk->memory_offset && !cache_->map_locked(*chunk, cache_->memory_file_, *chunk->memory_offset))
      throw Error(ErrorCode::kIo, "cannot map file [" + path() + "]");
  }
}

void CachedFile::track(std::span<std::atomic<uint64_t>> ready) {
  const std::lock_guard lock(cache_->mutex_);
  ready_ = ready;
}

void CachedFile::set_ready(uint64_t chunk) const {
  const std::lock_guard lock(cache_->mutex_);
  if (file_->chunks.at(chunk)->state != PageCache::kCool) set_ready_locked(chunk, true);
}

void CachedFile::set_ready_locked(uint64_t chunk, bool is_ready) const noexcept {
  const uint64_t pages = chunk_bytes() / Pages::kBytes;
  for (uint64_t page = chunk * pages; page < std::min((chunk + 1) * pages, ready_.size() * 64); ++page) {
    const uint64_t bit = uint64_t{1} << page % 64;
    is_ready ? ready_[page / 64] |= bit : ready_[page / 64] &= ~bit;
  }
}

}  // namespace diagon
