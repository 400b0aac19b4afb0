#include "store/pages.h"

#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "base/error.h"

namespace diagon {
namespace {

// The most pages that a scan reads ahead, and that a thread verifies at once if it may not wait.
constexpr size_t kMaxPagesAhead = 64;
// A divisor of 64. More pages save system calls in a scan, but the kernel looks each one up.
constexpr size_t kRenewedTogether = 16;
// The kernel ignores the part of an advice that exceeds its read-ahead, which is at least this much.
constexpr size_t kAdviceBytes = 128 * 1024;

std::atomic<Pages::Loader> block_loader{nullptr};
thread_local uint32_t no_wait_scopes = 0;

// Extends the bytes backwards to the start of a page of the operating system.
std::string_view aligned(std::string_view bytes) {
  static const auto page = static_cast<uintptr_t>(::sysconf(_SC_PAGESIZE));
  const size_t before = reinterpret_cast<uintptr_t>(bytes.data()) % page;
  return {bytes.data() - before, bytes.size() + before};
}

bool is_in_memory(std::string_view bytes) {
  bytes = aligned(bytes);
  std::array<unsigned char, kMaxPagesAhead * Pages::kBytes / 4096 + 1> resident;
  resident.fill(1);
  return ::mincore(const_cast<char*>(bytes.data()), bytes.size(), resident.data()) == 0 &&
         std::ranges::all_of(resident, [](unsigned char flags) { return (flags & 1) != 0; });
}

// Waits until the bytes are in memory. Returns false where reading them would raise SIGBUS: the disk has failed, or the
// file was truncated. Kernels before Linux 5.14 reject the advice, and then this returns true.
bool can_read(std::string_view bytes) {
  bytes = aligned(bytes);
  return ::madvise(const_cast<char*>(bytes.data()), bytes.size(), MADV_POPULATE_READ) == 0 || errno != EFAULT;
}

}  // namespace

NoDiskWait::NoDiskWait() noexcept { ++no_wait_scopes; }
NoDiskWait::~NoDiskWait() { --no_wait_scopes; }
bool NoDiskWait::is_active() noexcept { return no_wait_scopes > 0; }

void Pages::set_loader(Loader loader) noexcept { block_loader = loader; }

uint32_t Pages::checksum(std::string_view page) noexcept {
  return static_cast<uint32_t>(XXH3_64bits(page.data(), page.size()));
}

// A fault on a page that is being read does not read the pages around it. So the advice also limits what is read.
void Pages::fetch(Storage storage, const std::string& path, const char* file, std::string_view part) {
  if (part.empty()) return;
  if (storage == Storage::kMapped) {
    part = aligned(part);
    for (size_t at = 0; at < part.size(); at += kAdviceBytes)
      ::madvise(const_cast<char*>(part.data() + at), std::min(kAdviceBytes, part.size() - at), MADV_WILLNEED);
  } else if (storage == Storage::kRemote) {
    const Loader loader = block_loader;
    if (loader == nullptr || loader(path.data(), std::ssize(path), part.data() - file, std::ssize(part)) != 0)
      throw std::runtime_error("blocks cannot be loaded [" + path + "]");
  }
}

Pages::Pages(Storage storage, std::string path, std::string_view body, bool is_written)
    : storage_(storage),
      path_(std::move(path)),
      body_(body),
      verified_(count(body.size()) / 64 + 1),
      ready_(verified_.size()) {
  for (size_t i = 0; is_written && i < ready_.size(); ++i) ready_[i] = verified_[i] = UINT64_MAX;
}

void Pages::expire() const noexcept {
  for (size_t i = 0; storage_ == Storage::kMapped && i < ready_.size(); ++i)
    ready_[i].store(0, std::memory_order_relaxed);
}

// Asks the kernel about an expired page. The same system call mostly renews its neighbours too.
bool Pages::is_ready(size_t page) const {
  if (has(ready_, page)) return true;
  if (storage_ != Storage::kMapped || !has(verified_, page)) return false;
  for (const size_t pages : {kRenewedTogether, size_t{1}}) {
    const size_t first = page / pages * pages;
    if (!is_in_memory(bytes_of(first, first + pages))) continue;
    ready_[page / 64] |= verified_[page / 64] & ((uint64_t{1} << pages) - 1) << first % 64;
    return true;
  }
  verified_[page / 64] &= ~(uint64_t{1} << page % 64);
  return false;
}

std::string_view Pages::bytes_of(size_t first, size_t end) const noexcept {
  return body_.substr(first * kBytes, (end - first) * kBytes);
}

std::string_view Pages::checksums_of(size_t first, size_t end) const noexcept {
  return {body_.data() + body_.size() + first * sizeof(uint32_t), (end - first) * sizeof(uint32_t)};
}

void Pages::read(size_t offset, size_t size) const {
  if (size == 0) return;
  size_t first = offset / kBytes, end = count(offset + size);
  while (first < end && is_ready(first)) first += ready_[first / 64] == UINT64_MAX ? 64 - first % 64 : 1;
  if (first >= end) return;
  // Each evicted page must be noticed before the reads bring it back. So is_ready also asks for the pages ahead.
  size_t last = first;
  for (size_t page = first + 1; page < end; ++page) last = is_ready(page) ? last : page;
  end = last + 1;
  // Ready pages directly before these are the sign of a scan. It reads as many ahead, like the kernel does.
  size_t ahead = 0;
  while (storage_ == Storage::kMapped && ahead < std::min(first, kMaxPagesAhead) && has(ready_, first - 1 - ahead))
    ++ahead;
  const size_t fetched_end = std::min<size_t>(end + (ahead < 4 ? 0 : ahead), count(body_.size()));
  for (size_t page = end; page < fetched_end; ++page) is_ready(page);
  fetch(storage_, path_, body_.data(), checksums_of(first, end));
  fetch(storage_, path_, body_.data(), bytes_of(first, fetched_end));
  if (no_wait_scopes > 0 && storage_ == Storage::kMapped &&
      (end - first > kMaxPagesAhead || !is_in_memory(bytes_of(first, end)) || !is_in_memory(checksums_of(first, end))))
    throw WorkerThreadRequired();
  for (size_t page = first; page < end; ++page) {
    if (!has(verified_, page)) verify(page);
  }
}

void Pages::verify(size_t page) const {
  if (storage_ == Storage::kMapped && !(can_read(bytes_of(page, page + 1)) && can_read(checksums_of(page, page + 1))))
    throw Error(ErrorCode::kIo, "cannot read file [" + path_ + "]: [page " + std::to_string(page) + "]");
  uint32_t expected;
  std::memcpy(&expected, checksums_of(page, page + 1).data(), sizeof(expected));
  if (checksum(bytes_of(page, page + 1)) != expected)
    fail_corrupt("checksum does not match in [" + path_ + "]: [page " + std::to_string(page) + "]");
  for (Bits* bits : {&verified_, &ready_}) (*bits)[page / 64] |= uint64_t{1} << page % 64;
}

void Pages::verify(size_t first, size_t end) const {
  if (first < end) fetch(storage_, path_, body_.data(), checksums_of(first, end));
  for (size_t page = first; page < end; ++page) {
    if ((page - first) % kMaxPagesAhead == 0)
      fetch(storage_, path_, body_.data(), bytes_of(page, page + 2 * kMaxPagesAhead));
    verify(page);
  }
}

}  // namespace diagon
