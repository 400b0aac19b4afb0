#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "store/file_writer.h"
#include "store/spool.h"

namespace diagon {

// The container format of all files of a shard: named sections, each aligned to 8 bytes, so that readers use arrays in
// place in the mapped file.
//
//   sections   the bytes of each section, padded with zeros to a multiple of 8
//   directory  for each section: u32 length of its name, name, u64 offset, u64 size
//   footer     u64 offset and u64 size of the directory, u64 checksum, u32 version, u32 magic
//
// All integers are little-endian. The checksum is the 64-bit xxh3 of everything before the footer. It is verified
// whenever a file is opened, so that a file that is damaged, or truncated by a crash, is rejected with kCorruptIndex. A
// reader accepts only its own version of the format.
inline constexpr uint32_t kSectionFileVersion = 6;
inline constexpr uint32_t kSectionFileMagic = 0x4E474944;  // "DIGN"

// Writes a section file, either to memory or directly to a file.
class SectionWriter {
 public:
  SectionWriter() : SectionWriter(nullptr) {}
  // The file is open. The caller closes it after finish().
  explicit SectionWriter(FileWriter& file) : SectionWriter(&file) {}
  ~SectionWriter();

  // The names of all following sections start with the prefix.
  void set_prefix(std::string prefix) { prefix_ = std::move(prefix); }
  // Appends a section. Names are unique.
  void add(std::string_view name, std::string_view bytes);
  template <typename T>
  void add_array(std::string_view name, const std::vector<T>& values) {
    add(name, std::string_view(reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)));
  }
  void add(std::string_view name, Spool& spool);
  // Writes a section in parts: begin(), any number of append(), end(). Only one section at a time.
  void begin(std::string_view name);
  void append(std::string_view bytes);
  void end();
  // Fails if the merge that writes the file was stopped. For work that writes nothing for a long time.
  void check_stopped() const {
    if (file_ != nullptr) file_->check_stopped();
  }
  // Returns a buffer for data that grows while another section is written. It is in memory if this writer writes to
  // memory, otherwise it spills to a temporary file.
  Spool spool() const;
  // Writes the directory and the footer. Returns the whole file if it is in memory, otherwise an empty string. The
  // writer must not be used afterwards.
  std::string finish();

 private:
  struct Checksum;

  explicit SectionWriter(FileWriter* file);

  FileWriter* file_;
  std::string prefix_;
  std::string bytes_;  // the file, if it is written to memory
  std::string directory_;
  uint64_t size_ = 0;
  uint64_t section_ = 0;  // offset of the current section
  std::unique_ptr<Checksum> checksum_;
};

// An open section file, in memory or mapped. Immutable.
class SectionFile {
 public:
  // Throws kCorruptIndex if the footer or the checksum is wrong. `what` names the file in the message.
  static std::shared_ptr<const SectionFile> of_bytes(std::string bytes, const std::string& what);
  static std::shared_ptr<const SectionFile> map(const std::string& path);
  // Maps a sparse file, whose sections are loaded when they are asked for. The loader verifies the bytes that it
  // writes.
  static std::shared_ptr<const SectionFile> map_remote(const std::string& path);
  // See diagon_block_loader.
  using Loader = int32_t (*)(const char* path, int64_t path_length, int64_t offset, int64_t length);
  static void set_loader(Loader loader) noexcept;
  ~SectionFile();
  SectionFile(const SectionFile&) = delete;
  SectionFile& operator=(const SectionFile&) = delete;

  // Returns an empty string if there is no such section.
  std::string_view section(std::string_view name) const;
  // The same, but the caller has to load() each part of the section before it reads the part.
  std::string_view unloaded_section(std::string_view name) const;
  // Makes a part of a remote file readable. A failure is no Error, so that lenient queries do not ignore it.
  void load(std::string_view part) const;
  bool is_remote() const noexcept { return remote_start_ != nullptr; }
  bool has(std::string_view name) const { return sections_.contains(name); }
  // Throws kCorruptIndex if the size is not a multiple of sizeof(T).
  template <typename T>
  std::span<const T> array(std::string_view name) const {
    std::string_view bytes = section(name);
    if (bytes.size() % sizeof(T) != 0) corrupt("section has a partial element", name);
    return {reinterpret_cast<const T*>(bytes.data()), bytes.size() / sizeof(T)};
  }
  // For all section names that start with the prefix, returns the part between the prefix and the last '/', in
  // ascending order and without duplicates.
  std::vector<std::string> children(std::string_view prefix) const;

  // Returns the size of all sections whose names start with the prefix.
  uint64_t bytes_of(std::string_view prefix) const;
  // Returns the sections that were written with the prefix, under the names without it. Valid as long as this file.
  std::shared_ptr<const SectionFile> with_prefix(std::string_view prefix) const;

  std::string_view bytes() const noexcept { return bytes_; }
  bool mapped() const noexcept { return mapping_ != nullptr; }
  void verify() const;

 private:
  SectionFile() = default;
  static std::shared_ptr<SectionFile> map_unopened(const std::string& path);
  void open(const std::string& what);
  [[noreturn]] void corrupt(std::string_view reason, std::string_view detail) const;

  std::string what_;
  std::string owned_;
  void* mapping_ = nullptr;
  size_t mapping_size_ = 0;
  std::string_view bytes_;
  const char* remote_start_ = nullptr;  // the first byte of a remote file
  std::map<std::string, std::string_view, std::less<>> sections_;
};

}  // namespace diagon
