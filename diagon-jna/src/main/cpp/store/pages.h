#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

class CachedFile;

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

  enum class Storage { kMemory, kMapped };

  static uint64_t count(uint64_t bytes) noexcept { return (bytes + kBytes - 1) / kBytes; }
  static uint32_t checksum(std::string_view page) noexcept;
  // Starts to read a part of a file from the disk.
  static void fetch(Storage storage, std::string_view part);

  // `body` starts at the first byte of the file. A u32 checksum for each of its pages follows it. is_written: this
  // process has just written the file, so its pages in memory need no verification. `remote` loads the pages of a
  // sparse file, and is null for others.
  Pages(Storage storage, std::string path, std::string_view body, bool is_written, CachedFile* remote);

  // Must be called before bytes of the body are read. Starts the reads of all their pages at once. Throws kCorruptIndex
  // if a page is damaged, and WorkerThreadRequired if the thread may not wait for the disk. A remote file throws
  // RemoteFailure, and may load more of the section around the bytes. They stay readable until the CachePin of the
  // thread ends.
  void need(const void* bytes, size_t size, const std::string_view& section) const {
    const auto offset = static_cast<size_t>(static_cast<const char*>(bytes) - body_.data());
    if (offset % kBytes + size > kBytes || !has(ready_, offset / kBytes)) [[unlikely]]
      read(offset, size, section);
  }
  // Like need(), but the bytes stay readable as long as this object.
  void keep(std::string_view bytes) const;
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
  void read(size_t offset, size_t size, std::string_view section) const;
  void read_remote(size_t first, size_t end, std::string_view section) const;
  bool is_intact(size_t first, size_t end) const;
  bool is_ready(size_t page) const;
  void verify(size_t page) const;

  const Storage storage_;
  const std::string path_;
  const std::string_view body_;
  const CachedFile* const remote_;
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
