#include "base/allocation_guard.h"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <new>
#include <utility>

#include "base/cancellation.h"
#include "base/clock.h"
#include "base/group_memory.h"
#include "base/scheduler.h"

namespace diagon {
namespace {

using Work = AllocationGuard::Work;

constexpr size_t kCheckInterval = AllocationGuard::kCheckInterval;
constexpr size_t kAdmissionInterval = size_t{1} << 20;
constexpr size_t kUnguarded = SIZE_MAX;
constexpr int64_t kWatchNanos = 10'000'000;

std::atomic<uint64_t> process_limit{0};
std::atomic<size_t> bytes_until_first_check{kCheckInterval};
thread_local size_t bytes_until_check = kUnguarded;
thread_local uint64_t allocated_bytes = 0;
thread_local bool is_guarded = false;
thread_local Work guarded_work = Work::kRequest;
constinit thread_local GroupMemory group_memory;

GroupMemory& open_group_memory() noexcept {
  if (!group_memory.is_open()) group_memory.open(scheduler::group(), guarded_work == Work::kRequest);
  return group_memory;
}

// Returns 0 if the kernel does not tell.
uint64_t anonymous_bytes() noexcept {
  unsigned long resident = 0, mapped = 0;
  if (FILE* file = std::fopen("/proc/self/statm", "re")) {
    if (std::fscanf(file, "%*u %lu %lu", &resident, &mapped) != 2) resident = mapped = 0;
    std::fclose(file);
  }
  return (resident - mapped) * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
}

// Includes the pages that large work has allocated and not touched yet. The rest of the process is not measured apart:
// it keeps its last size as long as the resident memory allows that.
uint64_t expected_bytes() noexcept {
  static std::atomic<uint64_t> rest{0};
  const uint64_t resident = anonymous_bytes(), held = GroupMemory::total(false);
  return (rest = std::clamp(rest.load(), resident - std::min(resident, held), resident)) + held;
}

uint64_t with_reserve(uint64_t limit) noexcept { return limit + limit / 16; }

// A trim walks the whole heap, so all threads share one in each second.
bool trim() noexcept {
  static std::atomic<time_t> trimmed{0};
  const time_t now = std::time(nullptr);
  return trimmed.exchange(now) != now && malloc_trim(0) != 0;
}

void admit_small(bool uses_reserve, uint64_t& next_check) {
  if (allocated_bytes < next_check) return;
  const uint64_t limit = process_limit.load(std::memory_order_relaxed);
  auto fits = [&] {
    const uint64_t resident = anonymous_bytes();
    if (resident > with_reserve(limit)) GroupMemory::revoke_largest();
    return resident <= (uses_reserve ? with_reserve(limit) : limit) + GroupMemory::total(true);
  };
  if (limit != 0 && !fits() && !(trim() && fits())) throw std::bad_alloc();
  next_check = allocated_bytes + kAdmissionInterval;
}

void check_process(size_t wanted) {
  uint64_t limit = process_limit.load(std::memory_order_relaxed);
  if (guarded_work == Work::kEssential) limit = with_reserve(limit);
  auto fits = [&] { return limit == 0 || (wanted <= limit && expected_bytes() <= limit - wanted); };
  bytes_until_check = is_guarded ? kCheckInterval : kUnguarded;  // so destructors may allocate after a refusal
  if (!is_guarded) return;
  CancellationScope::check();
  GroupMemory& own = open_group_memory();
  if (guarded_work == Work::kBackground && own.bytes() + wanted > limit / 32) limit -= limit / 8;
  if (own.is_revoked() || own.exceeds_enforced_share(wanted)) throw std::bad_alloc();
  // The allocator keeps freed memory, which must not count against a request.
  while (!fits() && (malloc_trim(0) == 0 || !fits())) {
    if (!own.reclaim(wanted)) throw std::bad_alloc();
  }
}

}  // namespace

AllocationGuard::AllocationGuard(Work work) noexcept : is_outermost_(!is_guarded) {
  if (!is_outermost_) return;
  is_guarded = true;
  guarded_work = work;
  bytes_until_check = bytes_until_first_check.load(std::memory_order_relaxed);
}

AllocationGuard::~AllocationGuard() {
  if (!is_outermost_) return;
  is_guarded = false;
  bytes_until_check = kUnguarded;
  if (group_memory.is_open()) group_memory.close();
}

AllocationGuard::Pause::Pause() noexcept
    : bytes_until_check_(std::exchange(bytes_until_check, kUnguarded)), allocated_bytes_(allocated_bytes) {}

AllocationGuard::Pause::~Pause() {
  bytes_until_check = bytes_until_check_ - std::min<uint64_t>(bytes_until_check_, allocated_bytes - allocated_bytes_);
}

void AllocationGuard::admit(size_t bytes) {
  if (bytes >= bytes_until_check) check_process(bytes);
}

void AllocationGuard::admit_growth() {
  thread_local uint64_t next_check = 0;
  admit_small(false, next_check);
}

void AllocationGuard::admit_call() {
  thread_local uint64_t next_check = 0;
  admit_small(true, next_check);
}

bool AllocationGuard::is_in_request() noexcept { return is_guarded && guarded_work == Work::kRequest; }

bool AllocationGuard::reclaim(uint64_t wanted) noexcept { return is_guarded && open_group_memory().reclaim(wanted); }

void AllocationGuard::check_revoked() {
  if (!group_memory.is_open() || !is_in_request()) return;
  thread_local int64_t next_nanos = 0;
  if (const int64_t now = coarse_nanos(); now >= next_nanos) {
    next_nanos = now + kWatchNanos;
    const uint64_t most = with_reserve(process_limit.load(std::memory_order_relaxed));
    auto fits = [most] { return most == 0 || anonymous_bytes() <= most; };
    if (!fits() && !(trim() && fits())) GroupMemory::revoke_largest();
  }
  if (group_memory.is_revoked()) throw std::bad_alloc();
}

void AllocationGuard::set_process_limit(uint64_t bytes, size_t unchecked_bytes) noexcept {
  process_limit = bytes;
  bytes_until_first_check = unchecked_bytes;
}

uint64_t thread_allocated_bytes() noexcept { return allocated_bytes; }

}  // namespace diagon

#ifndef DIAGON_SANITIZED

static constexpr size_t kHugePage = size_t{2} << 20;

// The allocator maps each large array anew. In a virtual machine, the faults of its small pages took 1.5 ms for each
// MB. The price of huge pages is up to one of them that an array has reserved and does not use.
[[gnu::noinline]] static void* allocate_large(size_t size) noexcept {
  if (!diagon::AllocationGuard::is_in_request()) return std::malloc(size);
  void* memory = nullptr;
  if (posix_memalign(&memory, kHugePage, size) != 0) return nullptr;
  madvise(memory, size, MADV_HUGEPAGE);
  return memory;
}

// Not inlined, so that a process without a large request pays only for one comparison.
[[gnu::noinline]] static void* charge(void* memory, int64_t sign) noexcept {
  if (diagon::group_memory.is_open()) diagon::group_memory.add(sign * static_cast<int64_t>(malloc_usable_size(memory)));
  return memory;
}

[[gnu::always_inline]] static inline void* allocate(size_t size) {
  void* memory = size < 2 * kHugePage ? std::malloc(size == 0 ? 1 : size) : allocate_large(size);
  if (memory == nullptr) throw std::bad_alloc();
  return diagon::GroupMemory::is_any_open() ? charge(memory, 1) : memory;
}

[[gnu::noinline]] static void* allocate_checked(size_t size) {
  diagon::check_process(size);
  void* memory = allocate(size);
  try {
    if (size >= diagon::kCheckInterval) diagon::check_process(0);  // another thread may have passed at the same time
  } catch (const std::bad_alloc&) {
    std::free(charge(memory, -1));
    throw;
  }
  return memory;
}

void* operator new(size_t size) {
  diagon::allocated_bytes += size;
  if (size >= diagon::bytes_until_check) return allocate_checked(size);
  diagon::bytes_until_check -= size;
  return allocate(size);
}

void operator delete(void* memory) noexcept {
  std::free(diagon::GroupMemory::is_any_open() ? charge(memory, -1) : memory);
}
void operator delete(void* memory, size_t) noexcept { operator delete(memory); }

// In a JVM, those of libstdc++ would not call the functions above.
void* operator new[](size_t size) { return operator new(size); }
void* operator new[](size_t size, const std::nothrow_t& tag) noexcept { return operator new(size, tag); }
void* operator new(size_t size, const std::nothrow_t&) noexcept {
  try {
    return operator new(size);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}
void operator delete[](void* memory) noexcept { operator delete(memory); }
void operator delete[](void* memory, size_t) noexcept { operator delete(memory); }

#endif
