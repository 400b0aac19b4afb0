#include "store/page_cache.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <tuple>
#include <utility>

#include "base/allocation_guard.h"
#include "base/error.h"
#include "store/cached_file.h"

namespace diagon {
namespace {

// Longer runs are split. Parallel requests are faster than one, but each has a price.
constexpr uint64_t kMaxChunksOfLoad = 8;

// The start of the outermost CachePin of a thread. All of them form a list.
class ThreadPin {
 public:
  ThreadPin() {
    const std::lock_guard lock(mutex_);
    next_ = std::exchange(first_, this);
  }
  ~ThreadPin() {
    const std::lock_guard lock(mutex_);
    ThreadPin** link = &first_;
    while (*link != this) link = &(*link)->next_;
    *link = next_;
  }

  void enter() noexcept {
    if (depth_++ == 0) start_ = clock_.load();
  }
  void leave() noexcept {
    if (--depth_ == 0) start_.store(UINT64_MAX, std::memory_order_release);
  }
  uint32_t suspend() noexcept {
    start_.store(UINT64_MAX, std::memory_order_release);
    return std::exchange(depth_, 0);
  }
  void resume(uint32_t depth) noexcept {
    if ((depth_ = depth) != 0) start_ = clock_.load();
  }
  static uint64_t tick() noexcept { return clock_++; }
  static uint64_t oldest() {
    const std::lock_guard lock(mutex_);
    uint64_t least = UINT64_MAX;
    for (const ThreadPin* pin = first_; pin != nullptr; pin = pin->next_) least = std::min(least, pin->start_.load());
    return least;
  }

 private:
  static inline std::mutex mutex_;
  static inline ThreadPin* first_ = nullptr;
  static inline std::atomic<uint64_t> clock_{0};
  ThreadPin* next_;
  std::atomic<uint64_t> start_{UINT64_MAX};
  uint32_t depth_ = 0;
};

thread_local ThreadPin thread_pin;

// Returns 0, or the errno of a failure. No file stays open, because a cache may have 100,000 of them.
template <typename F>
int change_file(const std::string& path, int flags, F&& succeeds) noexcept {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CLOEXEC | flags, 0644);
  if (descriptor < 0) return errno;
  errno = ENOSPC;  // for a short write
  const int error = succeeds(descriptor) ? 0 : errno;
  ::close(descriptor);
  return error;
}

bool write_at(int descriptor, std::string_view bytes, uint64_t offset) noexcept {
  return ::pwrite(descriptor, bytes.data(), bytes.size(), static_cast<off_t>(offset)) == std::ssize(bytes);
}

bool punch_hole(int descriptor, uint64_t offset, uint64_t bytes) noexcept {
  return ::fallocate(descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(offset),
                     static_cast<off_t>(bytes)) == 0;
}

std::string write_failure(const std::string& path, int error) {
  return "cannot write to the cache [" + path + "]: " + std::strerror(error);
}

}  // namespace

CachePin::CachePin() { thread_pin.enter(); }
CachePin::~CachePin() { thread_pin.leave(); }
CachePin::Pause::Pause() : depth_(thread_pin.suspend()) {}
CachePin::Pause::~Pause() { thread_pin.resume(depth_); }

PageCache::File::~File() { ::unlink(path.c_str()); }

PageCache::PageCache(Options options, Loader loader)
    : options_(std::move(options)),
      loader_(std::move(loader)),
      memory_file_(::memfd_create("diagon-cache", MFD_CLOEXEC)) {}

PageCache::~PageCache() { ::close(memory_file_); }

std::shared_ptr<PageCache::File> PageCache::open(const BlobRange& range) {
  const std::lock_guard lock(mutex_);
  if (auto known = files_[range].lock()) return known;
  auto file = std::make_shared<File>();
  file->range = range;
  file->path = options_.directory + "/" + std::to_string(next_number_++);
  if (const int error = change_file(file->path, O_CREAT | O_TRUNC, [&](int descriptor) {
        return ::ftruncate(descriptor, static_cast<off_t>(range.bytes)) == 0;
      }))
    throw RemoteFailure(ErrorCode::kRepository, write_failure(file->path, error));
  files_[range] = file;
  return file;
}

uint64_t PageCache::bytes_of(const File& file, uint64_t chunk) const {
  return std::min(options_.chunk_bytes, file.range.bytes - chunk * options_.chunk_bytes);
}

BlobRange PageCache::range_of(const Run& run) const {
  BlobRange range = run.file->range;
  range.offset += run.first * options_.chunk_bytes;
  range.bytes = std::min(run.end * options_.chunk_bytes, range.bytes) - run.first * options_.chunk_bytes;
  return range;
}

PageCache::Loads PageCache::start(std::vector<Run> runs) {
  const AllocationGuard::Pause pause;  // a chunk whose load is not sent would be awaited for ever
  // By path and not by address, so that a simulation repeats the order of the loads.
  std::ranges::sort(runs, {}, [](const Run& run) { return std::tie(run.file->path, run.first); });
  Loads started, awaited;
  bool is_full = false;
  std::unique_lock lock(mutex_);
  for (const Run& run : runs) {
    for (uint64_t number = run.first; number < run.end && !is_full; ++number) {
      if (const auto known = run.file->chunks.find(number); known != run.file->chunks.end()) {
        if (known->second->load != nullptr) awaited.push_back(known->second->load);
        continue;
      }
      const uint64_t bytes = bytes_of(*run.file, number);
      trim_locked(options_.max_bytes - std::min(bytes, options_.max_bytes));
      if ((is_full = stats_.bytes + bytes > options_.max_bytes + options_.max_excess_bytes)) break;
      const Run* last = started.empty() ? nullptr : &started.back()->run;
      if (last == nullptr || last->file != run.file || last->end != number || number - last->first == kMaxChunksOfLoad)
        awaited.push_back(started.emplace_back(std::make_shared<Load>(Load{{run.file, number, number}})));
      ++started.back()->run.end;
      run.file->chunks[number] =
          chunks_[kLoading].insert(chunks_[kLoading].end(), {run.file, number, started.back(), run.is_scan});
      stats_.bytes += bytes;
      ++stats_.misses;
    }
  }
  // The loader may call finish() or fail() at once, and both lock the mutex. The loads are sent even if the cache is
  // full, because other threads may already wait for their chunks.
  lock.unlock();
  for (const auto& load : started) send(load);
  if (is_full)
    throw RemoteFailure(ErrorCode::kCircuitBreaking,
                        "[file cache] running requests need much more than [diagon.search.file-cache-size] of [" +
                            std::to_string(options_.max_bytes) + "] bytes");
  return awaited;
}

void PageCache::send(const std::shared_ptr<Load>& load) {
  std::unique_lock lock(mutex_);
  const uint64_t ticket = next_number_++;
  loads_[ticket] = load;
  lock.unlock();
  if (!loader_(ticket, range_of(load->run))) fail(ticket, "node is stopping");
}

void PageCache::await(const Loads& loads) {
  std::unique_lock lock(mutex_);
  for (const auto& load : loads) {
    loaded_.wait(lock, [&] { return load->is_over; });
    if (!load->failure.empty()) throw RemoteFailure(ErrorCode::kRepository, load->failure);
  }
}

void PageCache::finish(uint64_t ticket, std::string_view bytes) {
  std::unique_lock lock(mutex_);
  const Run run = loads_.at(ticket)->run;
  lock.unlock();
  if (bytes.size() != range_of(run).bytes) return fail(ticket, "blob [" + run.file->range.blob + "] is cut off");
  // The write holds no lock, so other readers do not wait for the disk. A loading chunk is never evicted.
  const int error = change_file(
      run.file->path, 0, [&](int descriptor) { return write_at(descriptor, bytes, run.first * options_.chunk_bytes); });
  lock.lock();
  if (error != 0) trim_locked(stats_.bytes - memory_bytes_);  // makes room on the disk, or else in memory
  bool is_stored = true;
  for (uint64_t number = run.first; number < run.end && is_stored; ++number) {
    const auto found = run.file->chunks.find(number);
    // A repair must also rewrite a chunk in memory, because readers map that copy instead of the file.
    if (found == run.file->chunks.end() || (error == 0 && !found->second->memory_offset)) continue;
    const auto part = bytes.substr((number - run.first) * options_.chunk_bytes, options_.chunk_bytes);
    is_stored = write_to_memory_locked(*found->second, part);
  }
  lock.unlock();
  end_load(ticket, is_stored ? "" : write_failure(run.file->path, error == 0 ? ENOMEM : error));
}

bool PageCache::write_to_memory_locked(Chunk& chunk, std::string_view bytes) {
  if (!chunk.memory_offset && memory_bytes_ + bytes.size() > options_.max_memory_bytes) return false;
  if (!write_at(memory_file_, bytes, chunk.memory_offset.value_or(memory_end_))) return false;
  if (!chunk.memory_offset) {
    chunk.memory_offset = std::exchange(memory_end_, memory_end_ + options_.chunk_bytes);
    memory_bytes_ += bytes.size();
  }
  return map_locked(chunk, memory_file_, *chunk.memory_offset);
}

bool PageCache::map_locked(const Chunk& chunk, int descriptor, uint64_t offset) const noexcept {
  return std::ranges::all_of(chunk.file->readers, [&](const CachedFile* reader) {
    return reader->mapping_ == nullptr ||
           ::mmap(reader->mapping_ + chunk.number * options_.chunk_bytes, bytes_of(*chunk.file, chunk.number),
                  PROT_READ, MAP_SHARED | MAP_FIXED, descriptor, static_cast<off_t>(offset)) != MAP_FAILED;
  });
}

void PageCache::fail(uint64_t ticket, const std::string& reason) { end_load(ticket, "cannot load pages: " + reason); }

void PageCache::end_load(uint64_t ticket, const std::string& failure) {
  const std::lock_guard lock(mutex_);
  const std::shared_ptr<Load> load = loads_.at(ticket);
  loads_.erase(ticket);
  for (uint64_t number = load->run.first; number < load->run.end; ++number) {
    const auto found = load->run.file->chunks.find(number);
    if (found == load->run.file->chunks.end() || found->second->load != load) continue;  // the load is a repair
    found->second->load = nullptr;
    failure.empty() ? move_locked(found->second, kHot, found->second->is_scanned) : remove_locked(found->second);
  }
  load->failure = failure;
  load->is_over = true;
  loaded_.notify_all();
}

void PageCache::move_locked(Chunks::iterator chunk, State to, bool to_front) {
  if (chunk->state == kCool) cool_bytes_ -= bytes_of(*chunk->file, chunk->number);
  if (to == kCool) cool_bytes_ += bytes_of(*chunk->file, chunk->number);
  chunks_[to].splice(to_front ? chunks_[to].begin() : chunks_[to].end(), chunks_[chunk->state], chunk);
  chunk->state = to;
}

void PageCache::remove_locked(Chunks::iterator chunk) {
  bool is_remapped = false;
  change_file(chunk->file->path, 0, [&](int descriptor) {
    const uint64_t offset = chunk->number * options_.chunk_bytes;
    if (chunk->memory_offset) is_remapped = map_locked(*chunk, descriptor, offset);
    return punch_hole(descriptor, offset, options_.chunk_bytes);
  });
  // A reader that still maps the memory would find zeros after the next load. So the memory stays, and keeps counting.
  if (chunk->memory_offset && (is_remapped || chunk->file->readers.empty())) {
    punch_hole(memory_file_, *chunk->memory_offset, options_.chunk_bytes);
    memory_bytes_ -= bytes_of(*chunk->file, chunk->number);
  }
  // The move only takes the chunk out of cool_bytes_.
  move_locked(chunk, kLoading);
  stats_.bytes -= bytes_of(*chunk->file, chunk->number);
  chunk->file->chunks.erase(chunk->number);
  chunks_[kLoading].erase(chunk);
}

// A quarter of a full cache is cool. With less, a large call would find too few chunks that it does not pin itself.
// With more, more chunks would be verified again.
void PageCache::trim_locked(uint64_t bytes) {
  while (stats_.bytes - cool_bytes_ > bytes - bytes / 4 && !chunks_[kHot].empty()) {
    const auto chunk = chunks_[kHot].begin();
    for (const CachedFile* reader : chunk->file->readers) reader->set_ready_locked(chunk->number, false);
    // The clock ticks after the bits are cleared. So a pin with a later start cannot have seen them set.
    chunk->cooled = ThreadPin::tick();
    move_locked(chunk, kCool);
  }
  const uint64_t oldest_pin = stats_.bytes > bytes ? ThreadPin::oldest() : 0;
  // The list is in the order of cooling. If the first chunk is pinned, all others are too.
  for (Chunks& cool = chunks_[kCool]; stats_.bytes > bytes && !cool.empty() && cool.front().cooled < oldest_pin;) {
    stats_.evicted_bytes += bytes_of(*cool.front().file, cool.front().number);
    remove_locked(cool.begin());
  }
}

void PageCache::trim(uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  if (stats_.bytes > bytes) trim_locked(bytes);
  std::erase_if(files_, [](const auto& entry) { return entry.second.expired(); });
}

PageCache::Stats PageCache::stats() const {
  const std::lock_guard lock(mutex_);
  return stats_;
}

std::vector<PageCache::FileUse> PageCache::files(std::string_view prefix, bool with_chunks) const {
  const std::lock_guard lock(mutex_);
  std::vector<FileUse> uses;
  for (const auto& [range, known] : files_) {
    const auto file = known.lock();
    if (file == nullptr || !range.blob.starts_with(prefix)) continue;
    uses.push_back({range, !file->readers.empty(), {}});
    if (!with_chunks) continue;
    for (const auto& [number, chunk] : file->chunks) {
      if (chunk->state != kCool) uses.back().hot_chunks.push_back(number);
    }
  }
  return uses;
}

void PageCache::warm(std::span<const FileUse> files, std::chrono::milliseconds limit) {
  constexpr size_t kChunksAtOnce = 128;  // more would delay the loads of searches
  const auto end = std::chrono::steady_clock::now() + limit;
  std::vector<Run> runs;
  for (const FileUse& use : files) {
    const auto file = open(use.file);
    for (uint64_t number : std::set(use.hot_chunks.begin(), use.hot_chunks.end())) {
      if (number < (use.file.bytes + options_.chunk_bytes - 1) / options_.chunk_bytes)
        runs.push_back({file, number, number + 1});
    }
  }
  for (std::span<const Run> rest = runs; !rest.empty() && std::chrono::steady_clock::now() < end;) {
    const uint64_t room = (options_.max_bytes - std::min(stats().bytes, options_.max_bytes)) / options_.chunk_bytes;
    const auto part = rest.first(std::min({kChunksAtOnce, rest.size(), room}));
    if (part.empty()) return;
    const Loads loads = start({part.begin(), part.end()});
    rest = rest.subspan(part.size());
    std::unique_lock lock(mutex_);
    loaded_.wait_until(lock, end, [&] { return std::ranges::all_of(loads, &Load::is_over); });
  }
}

}  // namespace diagon
