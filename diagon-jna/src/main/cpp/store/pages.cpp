#include "store/pages.h"

#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "base/error.h"

namespace diagon {
namespace {

// The most pages that a scan reads ahead, and that a thread verifies at once if it may not wait.
constexpr size_t kMaxPagesAhead = 64;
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

Pages::Pages(Storage storage, std::string path, std::string_view body)
    : storage_(storage), path_(std::move(path)), body_(body), verified_(count(body.size()) / 64 + 1) {}

std::string_view Pages::bytes_of(size_t first, size_t end) const noexcept {
  return body_.substr(first * kBytes, (end - first) * kBytes);
}

std::string_view Pages::checksums_of(size_t first, size_t end) const noexcept {
  return {body_.data() + body_.size() + first * sizeof(uint32_t), (end - first) * sizeof(uint32_t)};
}

void Pages::read(size_t first, size_t end) const {
  while (first < end && is_verified(first)) ++first;
  while (first < end && is_verified(end - 1)) --end;
  if (first == end) return;
  // Verified pages directly before these are the sign of a scan. It reads as many ahead, like the kernel does.
  size_t ahead = 0;
  while (storage_ == Storage::kMapped && ahead < std::min(first, kMaxPagesAhead) && is_verified(first - 1 - ahead))
    ++ahead;
  fetch(storage_, path_, body_.data(), checksums_of(first, end));
  fetch(storage_, path_, body_.data(), bytes_of(first, end + (ahead < 4 ? 0 : ahead)));
  if (no_wait_scopes > 0 && storage_ == Storage::kMapped &&
      (end - first > kMaxPagesAhead || !is_in_memory(bytes_of(first, end)) || !is_in_memory(checksums_of(first, end))))
    throw WorkerThreadRequired();
  for (size_t page = first; page < end; ++page) {
    if (!is_verified(page)) verify(page);
  }
}

void Pages::verify(size_t page) const {
  uint32_t expected;
  std::memcpy(&expected, checksums_of(page, page + 1).data(), sizeof(expected));
  if (checksum(bytes_of(page, page + 1)) != expected)
    fail_corrupt("checksum does not match in [" + path_ + "]: [page " + std::to_string(page) + "]");
  verified_[page / 64].fetch_or(uint64_t{1} << (page % 64), std::memory_order_release);
}

void Pages::verify() const {
  const size_t end = count(body_.size());
  fetch(storage_, path_, body_.data(), checksums_of(0, end));
  for (size_t page = 0; page < end; ++page) {
    if (page % kMaxPagesAhead == 0) fetch(storage_, path_, body_.data(), bytes_of(page, page + 2 * kMaxPagesAhead));
    verify(page);
  }
}

}  // namespace diagon
