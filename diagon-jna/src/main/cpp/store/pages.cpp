#include "store/pages.h"

#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include "base/error.h"
#include "store/cached_file.h"

namespace diagon {
namespace {

// The most pages that a scan reads ahead, and that a thread verifies at once if it may not wait.
constexpr size_t kMaxPagesAhead = 64;
// A divisor of 64. More pages save system calls in a scan, but the kernel looks each one up.
constexpr size_t kRenewedTogether = 16;
// The kernel ignores the part of an advice that exceeds its read-ahead, which is at least this much.
constexpr size_t kAdviceBytes = 128 * 1024;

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

bool matches(std::string_view page, std::string_view stored_checksum) {
  const uint32_t actual = Pages::checksum(page);
  return std::memcmp(&actual, stored_checksum.data(), sizeof(actual)) == 0;
}

}  // namespace

NoDiskWait::NoDiskWait() noexcept { ++no_wait_scopes; }
NoDiskWait::~NoDiskWait() { --no_wait_scopes; }
bool NoDiskWait::is_active() noexcept { return no_wait_scopes > 0; }

uint32_t Pages::checksum(std::string_view page) noexcept {
  return static_cast<uint32_t>(XXH3_64bits(page.data(), page.size()));
}

// A fault on a page that is being read does not read the pages around it. So the advice also limits what is read.
void Pages::fetch(Storage storage, std::string_view part) {
  if (part.empty() || storage != Storage::kMapped) return;
  part = aligned(part);
  for (size_t at = 0; at < part.size(); at += kAdviceBytes)
    ::madvise(const_cast<char*>(part.data() + at), std::min(kAdviceBytes, part.size() - at), MADV_WILLNEED);
}

Pages::Pages(Storage storage, std::string path, std::string_view body, bool is_written, CachedFile* remote)
    : storage_(storage),
      path_(std::move(path)),
      body_(body),
      remote_(remote),
      verified_(count(body.size()) / 64 + 1),
      ready_(verified_.size()) {
  for (size_t i = 0; is_written && i < ready_.size(); ++i) ready_[i] = verified_[i] = UINT64_MAX;
  if (remote != nullptr) remote->track(ready_);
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

void Pages::keep(std::string_view bytes) const {
  const auto offset = static_cast<size_t>(bytes.data() - body_.data());
  if (remote_ != nullptr && !bytes.empty()) remote_->keep({offset, offset + bytes.size()});
  need(bytes.data(), bytes.size(), bytes);
}

// verified_ stays empty, because the cache may replace a chunk whenever it is not ready.
void Pages::read_remote(size_t first, size_t end, std::string_view section) const {
  const auto begin = static_cast<size_t>(section.data() - body_.data());
  const CachedFile::Part wanted{first * kBytes, std::min(end * kBytes, body_.size())};
  remote_->load(wanted, {std::min(begin, wanted.begin), std::max(begin + section.size(), wanted.end)});
  const size_t pages = remote_->chunk_bytes() / kBytes;
  for (size_t from = first / pages * pages; from < end; from += pages) {
    const size_t to = std::min<size_t>(from + pages, count(body_.size()));
    if (has(ready_, from)) continue;
    if (no_wait_scopes > 0 && (end - first > kMaxPagesAhead || !is_in_memory(bytes_of(from, to))))
      throw WorkerThreadRequired();
    if (!is_intact(from, to)) {
      remote_->repair({from * kBytes, from * kBytes + 1});
      remote_->repair({body_.size() + from * sizeof(uint32_t), body_.size() + to * sizeof(uint32_t)});
      if (!is_intact(from, to))
        throw RemoteFailure(ErrorCode::kRepository, "blob [" + path_ + "] is damaged: checksum does not match");
    }
    remote_->set_ready(from / pages);
  }
}

bool Pages::is_intact(size_t first, size_t end) const {
  if (!can_read(bytes_of(first, end)) || !can_read(checksums_of(first, end))) return false;
  while (first < end && matches(bytes_of(first, first + 1), checksums_of(first, first + 1))) ++first;
  return first == end;
}

void Pages::read(size_t offset, size_t size, std::string_view section) const {
  if (size == 0) return;
  size_t first = offset / kBytes, end = count(offset + size);
  while (first < end && is_ready(first)) first += ready_[first / 64] == UINT64_MAX ? 64 - first % 64 : 1;
  if (first >= end) return;
  if (remote_ != nullptr) return read_remote(first, end, section);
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
  fetch(storage_, checksums_of(first, end));
  fetch(storage_, bytes_of(first, fetched_end));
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
  if (!matches(bytes_of(page, page + 1), checksums_of(page, page + 1)))
    fail_corrupt("checksum does not match in [" + path_ + "]: [page " + std::to_string(page) + "]");
  for (Bits* bits : {&verified_, &ready_}) (*bits)[page / 64] |= uint64_t{1} << page % 64;
}

void Pages::verify(size_t first, size_t end) const {
  if (first >= end) return;
  if (remote_ != nullptr) return read_remote(first, end, body_);
  fetch(storage_, checksums_of(first, end));
  for (size_t page = first; page < end; ++page) {
    if ((page - first) % kMaxPagesAhead == 0) fetch(storage_, bytes_of(page, std::min(page + 2 * kMaxPagesAhead, end)));
    verify(page);
  }
}

}  // namespace diagon
