#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/cancellation.h"
#include "base/error.h"
#include "base/memory.h"
#include "store/file_writer.h"
#include "store/pages.h"
#include "store/spool.h"

namespace diagon {

class PageCache;
struct BlobRange;

// The container format of all files of a shard: named sections, each aligned to 8 bytes, so that readers use arrays in
// place in the mapped file.
//
//   sections   the bytes of each section, padded with zeros to a multiple of 8. The small ones come last
//   directory  u64 offset of the small sections; then for each section: u32 length of its name, name, u64 offset,
//              u64 size, and a copy of its last 8 bytes
//   checksums  u32 for each page of the sections and the directory, see Pages
//   footer     u64 offset and u64 size of the directory, u64 checksum, u32 version, u32 magic
//
// All integers are little-endian. The checksum in the footer is the 64-bit xxh3 of the bytes between the directory and
// itself, so the footer identifies the content of the file. Opening a large file reads only the footer and the
// directory. Every version ends with its number and the magic.
//
// Everything from the small sections on is the head. Readers of fields open with the head alone, which a single request
// fetches from a bucket.
inline constexpr uint32_t kOldestFileVersion = 9, kNewestFileVersion = 10;
// From this version on, columns may have a ValueIndex, and dictionaries an index of trigrams. A merge into it adds
// StoredOffsets.
inline constexpr uint32_t kIndexesFileVersion = 10;
inline constexpr uint32_t kSectionFileMagic = 0x4E474944;  // "DIGN"
inline constexpr size_t kFooterBytes = 32;

// Sets the version of the files that this process begins from now on. The default is the oldest, which every node of a
// cluster reads. Throws kUnsupportedFormat. Thread-safe.
void set_written_file_version(uint32_t version);
uint32_t written_file_version() noexcept;

// Writes a section file, either to memory or directly to a file.
class SectionWriter {
 public:
  SectionWriter() = default;
  // The file is open. The caller closes it after finish().
  explicit SectionWriter(FileWriter& file) : file_(&file) {}

  uint32_t version() const noexcept { return version_; }
  // The names of all following sections start with the prefix.
  void set_prefix(std::string prefix) { prefix_ = std::move(prefix); }
  // Appends a section. Names are unique.
  void add(std::string_view name, std::string_view bytes);
  template <typename T>
  void add_array(std::string_view name, const std::vector<T>& values) {
    add(name, std::string_view(reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)));
  }
  template <typename T>
  void add_value(std::string_view name, const T& value) {
    add(name, std::string_view(reinterpret_cast<const char*>(&value), sizeof(T)));
  }
  void add(std::string_view name, Spool& spool);
  // Writes a section in parts: begin(), any number of append(), end(). Only one section at a time.
  void begin(std::string_view name);
  void append(std::string_view bytes);
  void end();
  // Fails if the merge that writes the file was stopped. For work that writes nothing for a long time.
  void check_stopped() const {
    CancellationScope::check();
    if (file_ != nullptr) file_->check_stopped();
  }
  // Returns a buffer for data that grows while another section is written. It is in memory if this writer writes to
  // memory, otherwise it spills to a temporary file.
  Spool spool() const;
  // Writes the directory and the footer. Returns the whole file if it is in memory, otherwise an empty string. The
  // writer must not be used afterwards.
  std::string finish();

 private:
  struct Entry {
    std::string name;
    uint64_t offset = 0, size = 0;  // the offset of a small section is within small_
    std::array<char, 8> last{};
    bool is_small = true;
  };

  void append_to_pages(std::string_view bytes);
  void write(std::string_view bytes);
  void end_page(std::string_view page);

  uint32_t version_ = written_file_version();
  FileWriter* file_ = nullptr;
  std::string prefix_;
  std::string bytes_;  // the file, if it is written to memory
  std::vector<Entry> entries_;
  std::string small_, page_, checksums_;
  uint64_t size_ = 0;
};

// A section whose bytes may not be verified yet. Valid as long as its file.
class Section {
 public:
  Section() = default;
  Section(std::string_view bytes, uint64_t last_word, const Pages* pages, bool is_trusted)
      : bytes_(bytes), last_word_(last_word), pages_(pages), is_trusted_(is_trusted) {}

  size_t size() const noexcept { return bytes_.size(); }
  // Call need() before reading from here.
  const char* data() const noexcept { return bytes_.data(); }
  // See Pages::need. The bytes are within the section.
  void need(const void* bytes, size_t size) const {
    if (pages_ != nullptr) pages_->need(bytes, size, bytes_);
  }
  // Returns verified bytes. Throws kCorruptIndex if they are not within the section.
  std::string_view read(uint64_t offset, uint64_t size) const {
    if (offset > bytes_.size() || size > bytes_.size() - offset) fail_corrupt("an offset is beyond its section");
    need(bytes_.data() + offset, size);
    return {bytes_.data() + offset, size};
  }
  std::string_view read() const { return read(0, size()); }
  // Like read(), for a reader that uses the bytes after its call. See Pages::keep.
  std::string_view keep() const {
    if (pages_ != nullptr) pages_->keep(bytes_);
    return bytes_;
  }
  // The last 8 bytes. It reads no page.
  uint64_t last_word() const noexcept { return last_word_; }
  // Whether this process wrote the file, so that readers need not check its content.
  bool is_trusted() const noexcept { return is_trusted_; }

 private:
  std::string_view bytes_;
  uint64_t last_word_ = 0;
  const Pages* pages_ = nullptr;
  bool is_trusted_ = true;
};

// An open section file, in memory or mapped. Immutable. The functions that open one throw kCorruptIndex if its footer
// or its directory is damaged, and kUnsupportedFormat if it has an unknown version.
class SectionFile {
 public:
  // `what` names the file in messages.
  static std::shared_ptr<const SectionFile> of_bytes(std::string bytes, const std::string& what);
  static std::shared_ptr<const SectionFile> map(const std::string& path);
  // Loads the head. The other pages are loaded when they are needed. Throws RemoteFailure, also for a damaged file.
  static std::shared_ptr<const SectionFile> map_remote(const std::shared_ptr<PageCache>& cache, const BlobRange& range,
                                                       uint64_t head_bytes);
  // These open what this process has just written, and trust it. The first finishes a writer that writes to memory.
  static std::shared_ptr<const SectionFile> of_written(SectionWriter& writer);
  static std::shared_ptr<const SectionFile> map_written(const std::string& path, const std::string& what);
  ~SectionFile();
  SectionFile(const SectionFile&) = delete;
  SectionFile& operator=(const SectionFile&) = delete;

  // Returns an empty section if there is none with the name.
  Section section(std::string_view name) const;
  bool has(std::string_view name) const { return section(name).data() != nullptr; }
  // Reads a whole section. Throws kCorruptIndex if the size is not a multiple of sizeof(T).
  template <typename T>
  std::span<const T> array(std::string_view name) const {
    std::string_view bytes = section(name).keep();
    if (bytes.size() % sizeof(T) != 0) corrupt("section has a partial element", name);
    return {reinterpret_cast<const T*>(bytes.data()), bytes.size() / sizeof(T)};
  }
  // Throws kCorruptIndex unless the section is one T.
  template <typename T>
  const T& value(std::string_view name) const {
    const std::span<const T> values = array<T>(name);
    if (values.size() != 1) corrupt("section has the wrong size", name);
    return values[0];
  }
  // For all section names that start with the prefix, returns the part between the prefix and the last '/', in
  // ascending order and without duplicates.
  std::vector<std::string_view> children(std::string_view prefix) const;

  // Returns the size of all sections whose names start with the prefix.
  uint64_t bytes_of(std::string_view prefix) const;
  // Returns the sections that were written with the prefix, under the names without it. Valid as long as this file.
  std::shared_ptr<const SectionFile> with_prefix(std::string_view prefix) const;

  std::string_view bytes() const noexcept { return bytes_; }
  uint32_t version() const noexcept;
  uint64_t head_bytes() const noexcept { return head_bytes_; }
  // Null for a local file.
  const BlobRange* remote() const noexcept;
  // Reads the whole file. Throws kCorruptIndex if any byte is damaged.
  void verify() const { verify(0, bytes_.size()); }
  // Verifies a part of the file again, and returns it. It is shorter than `size` at the end of the file.
  std::string_view verify(uint64_t offset, uint64_t size) const;
  // See Pages::expire.
  void expire_pages() const noexcept { pages_->expire(); }

 private:
  struct Entry {
    std::string_view name, bytes;
    uint64_t last_word;
  };

  SectionFile();
  static std::shared_ptr<const SectionFile> map(const std::string& path, const std::string& what, bool is_trusted,
                                                std::unique_ptr<CachedFile> remote);
  static std::shared_ptr<const SectionFile> of_bytes(std::string bytes, const std::string& what, bool is_trusted);
  void open(const std::string& what, Pages::Storage storage, bool is_trusted);
  void read_directory(std::string_view directory);
  std::span<const Entry> starting_with(std::string_view prefix) const;
  [[noreturn]] void corrupt(std::string_view reason, std::string_view detail) const;

  std::string what_;
  std::string owned_;
  void* mapping_ = nullptr;
  std::optional<TrackedMap> tracked_map_;
  std::string_view bytes_;
  size_t body_size_ = 0;  // of the sections and the directory
  uint64_t head_bytes_ = 0;
  std::unique_ptr<const Pages> pages_;
  std::unique_ptr<CachedFile> remote_;
  const Pages* checked_ = nullptr;  // pages_, or null if the file was written to memory
  bool is_trusted_ = false;
  std::vector<Entry> sections_;  // in ascending order
  TrackedMemory held_{MemoryCategory::kShards};
};

}  // namespace diagon
