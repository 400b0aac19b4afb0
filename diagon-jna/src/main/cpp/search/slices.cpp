#include "search/slices.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <exception>
#include <future>
#include <optional>
#include <vector>

#include "analysis/library_tokens.h"
#include "base/allocation_guard.h"
#include "base/cancellation.h"
#include "base/memory.h"
#include "base/scheduler.h"
#include "search/usage.h"

namespace diagon {
namespace {

std::atomic<uint32_t> searching_threads{0};

// Hands out the slices of a snapshot in ascending order. Thread-safe.
class SliceQueue {
 public:
  explicit SliceQueue(const Snapshot& snapshot) : snapshot_(snapshot), segments_(snapshot.segment_count()) {}

  std::optional<Slice> next() noexcept {
    for (uint64_t at = position_.load(std::memory_order_relaxed); at >> 32 < segments_;) {
      const size_t segment = at >> 32;
      const uint32_t from = static_cast<uint32_t>(at), max_doc = snapshot_.segment(segment).max_doc();
      const uint32_t to = from + std::min(slice_docs_, max_doc - from);
      const uint64_t after = to < max_doc ? at + slice_docs_ : uint64_t{segment + 1} << 32;
      if (!position_.compare_exchange_weak(at, after, std::memory_order_relaxed)) continue;
      if (from < to) return Slice{segment, from, to};
      at = after;
    }
    return std::nullopt;
  }
  void stop() noexcept { position_ = uint64_t{segments_} << 32; }
  // Returns the documents from this slice on, divided by those before it.
  double remaining_ratio(const Slice& slice) const {
    const double before = snapshot_.base_of(slice.segment) + slice.from;
    return (snapshot_.base_of(segments_ - 1) + snapshot_.segment(segments_ - 1).max_doc() - before) / before;
  }

 private:
  const Snapshot& snapshot_;
  const size_t segments_;
  const uint32_t slice_docs_ = slice_settings().slice_docs;
  std::atomic<uint64_t> position_{0};  // segment << 32 | document
};

// A helper needs the stack that DepthGuard assumes. std::async takes the default size, which depends on `ulimit -s`.
bool enlarge_default_stack() noexcept {
  constexpr size_t kHelperStackBytes = size_t{32} << 20;
  pthread_attr_t attributes;
  if (::pthread_getattr_default_np(&attributes) != 0) return false;
  const bool is_set = ::pthread_attr_setstacksize(&attributes, kHelperStackBytes) == 0 &&
                      ::pthread_setattr_default_np(&attributes) == 0;
  ::pthread_attr_destroy(&attributes);
  return is_set;
}

// The helper threads of one pass. The destructor stops them and waits for them.
class HelperThreads {
 public:
  explicit HelperThreads(SliceQueue& queue) : queue_(queue) {}
  ~HelperThreads() { queue_.stop(); }

  // Starts a thread that searches `first` and then takes slices from the queue. Returns false if that has failed.
  bool try_start(const std::function<SliceSearch()>& new_helper, const Slice& first) {
    static const bool has_stack = enlarge_default_stack();
    if (!has_stack) return false;
    try {
      SliceSearch search = new_helper();
      if (search == nullptr) return false;
      threads_.reserve(threads_.size() + 1);
      threads_.push_back(std::async(std::launch::async, run, std::ref(queue_), std::move(search), first,
                                    scheduler::group(), MemoryOwner::current, ::gettid(), CancellationScope::flag(),
                                    std::make_unique<SearchingThread>()));
      return true;
    } catch (const std::exception&) {  // memory or threads are short
      return false;
    }
  }
  void join() {
    for (auto& thread : threads_) add_usage({}, thread.get());
  }

 private:
  static SearchUsage run(SliceQueue& queue, const SliceSearch& search, const Slice& first, diagon_group group,
                         MemoryOwner* owner, id_t parent, const volatile int32_t* cancelled,
                         std::unique_ptr<SearchingThread>) {
    scheduler::adopt(group);
    MemoryOwner::current = owner;
    const AnalysisScope scope;
    const CancellationScope cancellation(cancelled);
    const AllocationGuard guard;
    try {
      for (std::optional<Slice> slice = first; slice; slice = queue.next()) {
        if (!search(*slice)) queue.stop();
        if (searching_threads > slice_settings().max_threads) break;
        // The host lowers the priority of a long search.
        if (const int nice = ::getpriority(PRIO_PROCESS, parent); nice > 0) ::setpriority(PRIO_PROCESS, 0, nice);
      }
    } catch (...) {
      queue.stop();
      throw;
    }
    return thread_usage();
  }

  SliceQueue& queue_;
  std::vector<std::future<SearchUsage>> threads_;  // the destructor of a future waits for its thread
};

}  // namespace

SliceSettings& slice_settings() noexcept {
  static SliceSettings settings;
  return settings;
}

SearchingThread::SearchingThread() noexcept { ++searching_threads; }
SearchingThread::~SearchingThread() { --searching_threads; }

void search_slices(const Snapshot& snapshot, const SliceSearch& own, const std::function<SliceSearch()>& new_helper,
                   std::chrono::nanoseconds helper_cost) {
  using Clock = std::chrono::steady_clock;
  const SliceSettings& settings = slice_settings();
  SliceQueue queue(snapshot);
  HelperThreads helpers(queue);
  bool may_start = new_helper != nullptr && settings.max_threads > 1;
  const Clock::time_point start = may_start ? Clock::now() : Clock::time_point();
  auto wants_helper = [&](const Slice& slice) {
    if (!may_start || searching_threads >= settings.max_threads) return false;
    const std::chrono::nanoseconds least = settings.min_remaining;
    // The first slices also pay for cold caches, so they may not decide alone.
    const auto elapsed = Clock::now() - start;
    return elapsed >= least / 8 &&
           (least.count() == 0 || elapsed * queue.remaining_ratio(slice) >= least + 4 * helper_cost);
  };
  bool has_searched = false;  // since the last helper has started
  while (const auto slice = queue.next()) {
    if (std::exchange(has_searched, false) && wants_helper(*slice) &&
        (may_start = helpers.try_start(new_helper, *slice)))
      continue;
    if (!own(*slice)) queue.stop();
    has_searched = true;
  }
  helpers.join();
}

}  // namespace diagon
