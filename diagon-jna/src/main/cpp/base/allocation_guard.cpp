#include "base/allocation_guard.h"

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <new>

#include "base/group_memory.h"
#include "base/scheduler.h"

namespace diagon {
namespace {

// A check takes about 10 us, and filling this many bytes takes milliseconds.
constexpr size_t kCheckInterval = size_t{8} << 20;
constexpr size_t kUnguarded = SIZE_MAX;

std::atomic<uint64_t> process_limit{0};
thread_local size_t bytes_until_check = kUnguarded;
thread_local uint64_t allocated_bytes = 0;
thread_local bool is_guarded = false, is_essential = false;
constinit thread_local GroupMemory group_memory;

GroupMemory& open_group_memory() noexcept {
  if (!group_memory.is_open()) group_memory.open(scheduler::group(), !is_essential);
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

void check_process(size_t wanted) {
  uint64_t limit = process_limit.load(std::memory_order_relaxed);
  if (is_essential) limit += limit / 16;
  auto fits = [&] { return limit == 0 || (wanted <= limit && anonymous_bytes() <= limit - wanted); };
  bytes_until_check = is_guarded ? kCheckInterval : kUnguarded;  // so destructors may allocate after a refusal
  if (!is_guarded) return;
  GroupMemory& own = open_group_memory();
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
  is_essential = work == Work::kEssential;
  bytes_until_check = kCheckInterval;
}

AllocationGuard::~AllocationGuard() {
  if (!is_outermost_) return;
  is_guarded = false;
  bytes_until_check = kUnguarded;
  if (group_memory.is_open()) group_memory.close();
}

AllocationGuard::Pause::Pause() noexcept : bytes_until_check_(bytes_until_check) { bytes_until_check = kUnguarded; }
AllocationGuard::Pause::~Pause() { bytes_until_check = bytes_until_check_; }

void AllocationGuard::admit(size_t bytes) {
  if (bytes >= kCheckInterval) check_process(bytes);
}

bool AllocationGuard::reclaim(uint64_t wanted) noexcept { return is_guarded && open_group_memory().reclaim(wanted); }

void AllocationGuard::check_revoked() {
  if (GroupMemory::is_any_open() && group_memory.is_revoked()) throw std::bad_alloc();
}

void AllocationGuard::set_process_limit(uint64_t bytes) noexcept { process_limit = bytes; }

uint64_t thread_allocated_bytes() noexcept { return allocated_bytes; }

}  // namespace diagon

#ifndef DIAGON_SANITIZED

static constexpr size_t kHugePage = size_t{2} << 20;

// The allocator maps each large array anew. In a virtual machine, the faults of its small pages took 1.5 ms for each
// MB. The price of huge pages is up to one of them that an array has reserved and does not use.
[[gnu::noinline]] static void* allocate_large(size_t size) noexcept {
  if (!diagon::is_guarded || diagon::is_essential) return std::malloc(size);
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

void* operator new(size_t size) {
  diagon::allocated_bytes += size;
  if (size < diagon::bytes_until_check)
    diagon::bytes_until_check -= size;
  else
    diagon::check_process(size);
  void* memory = size < 2 * kHugePage ? std::malloc(size == 0 ? 1 : size) : allocate_large(size);
  if (memory == nullptr) throw std::bad_alloc();
  return diagon::GroupMemory::is_any_open() ? charge(memory, 1) : memory;
}

void operator delete(void* memory) noexcept {
  std::free(diagon::GroupMemory::is_any_open() ? charge(memory, -1) : memory);
}
void operator delete(void* memory, size_t) noexcept { operator delete(memory); }

// In a JVM, those of libstdc++ would not call the functions above.
void* operator new[](size_t size) { return operator new(size); }
void operator delete[](void* memory) noexcept { operator delete(memory); }
void operator delete[](void* memory, size_t) noexcept { operator delete(memory); }

#endif
