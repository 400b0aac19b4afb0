#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// Verifies the pages of a file against their checksums, each when it is read from the disk. Thread-safe.
//
// A page is ready if it is verified and was in memory a short time ago. The kernel does not report the pages that it
// evicts, so the owner calls expire() now and then. The next read of each page then asks the kernel.
//
// Pages have 16 KiB. A cold hit reads about three pages for each of its columns, so larger pages would waste reads.
// Smaller ones would cost more system calls in a scan.
class Pages {
 public:
  static constexpr size_t kBytes = 16 * 1024;

  enum class Storage { kMemory, kMapped, kRemote };
  // See diagon_block_loader.
  using Loader = int32_t (*)(const char* path, int64_t path_length, int64_t offset, int64_t length);
  static void set_loader(Loader loader) noexcept;

  static uint64_t count(uint64_t bytes) noexcept { return (bytes + kBytes - 1) / kBytes; }
  static uint32_t checksum(std::string_view page) noexcept;
  // Makes a part of a file readable without verifying it. A failure of the loader is no Error, so that lenient queries
  // do not ignore it.
  static void fetch(Storage storage, const std::string& path, const char* file, std::string_view part);

  // `body` starts at the first byte of the file. A u32 checksum for each of its pages follows it. is_written: this
  // process has just written the file, so its pages in memory need no verification.
  Pages(Storage storage, std::string path, std::string_view body, bool is_written);

  // Must be called before bytes of the body are read. Starts the reads of all their pages at once. Throws kCorruptIndex
  // if a page is damaged, and WorkerThreadRequired if the thread may not wait for the disk.
  void need(const void* bytes, size_t size) const {
    const auto offset = static_cast<size_t>(static_cast<const char*>(bytes) - body_.data());
    if (offset % kBytes + size > kBytes || !has(ready_, offset / kBytes)) [[unlikely]]
      read(offset, size);
  }
  // Verifies the pages [first, end) again.
  void verify(size_t first, size_t end) const;
  // No page of a mapped file is ready afterwards.
  void expire() const noexcept;

 private:
  using Bits = std::vector<std::atomic<uint64_t>>;  // by page

  static bool has(const Bits& bits, size_t page) noexcept {
    return (bits[page / 64].load(std::memory_order_acquire) >> (page % 64) & 1) != 0;
  }
  std::string_view bytes_of(size_t first, size_t end) const noexcept;
  std::string_view checksums_of(size_t first, size_t end) const noexcept;
  void read(size_t offset, size_t size) const;
  bool is_ready(size_t page) const;
  void verify(size_t page) const;

  const Storage storage_;
  const std::string path_;
  const std::string_view body_;
  mutable Bits verified_, ready_;
};

// While it exists, this thread does not wait for pages that are on the disk. Pages::need starts their
// reads and throws WorkerThreadRequired instead.
class NoDiskWait {
 public:
  NoDiskWait() noexcept;
  ~NoDiskWait();
  NoDiskWait(const NoDiskWait&) = delete;

  static bool is_active() noexcept;
};

}  // namespace diagon
