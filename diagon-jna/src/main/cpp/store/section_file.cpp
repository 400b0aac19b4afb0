#include "store/section_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <set>

#include "base/error.h"

namespace diagon {
namespace {

constexpr size_t kFooter = 32;

std::atomic<SectionFile::Loader> block_loader{nullptr};

template <typename T>
void append_value(std::string& out, T value) {
  out.append(reinterpret_cast<const char*>(&value), sizeof(T));
}

template <typename T>
T read(std::string_view bytes, size_t at) {
  T value;
  std::memcpy(&value, bytes.data() + at, sizeof(T));
  return value;
}

}  // namespace

// The xxh3 of all bytes written so far.
struct SectionWriter::Checksum {
  Checksum() { XXH3_64bits_reset(&state); }
  XXH3_state_t state;
};

SectionWriter::SectionWriter(FileWriter* file) : file_(file), checksum_(std::make_unique<Checksum>()) {}
SectionWriter::~SectionWriter() = default;

void SectionWriter::append(std::string_view bytes) {
  XXH3_64bits_update(&checksum_->state, bytes.data(), bytes.size());
  size_ += bytes.size();
  if (file_ != nullptr)
    file_->write(bytes);
  else
    bytes_ += bytes;
}

void SectionWriter::begin(std::string_view name) {
  append_value(directory_, static_cast<uint32_t>(prefix_.size() + name.size()));
  directory_ += prefix_;
  directory_ += name;
  append_value(directory_, size_);
  section_ = size_;
}

void SectionWriter::end() {
  append_value(directory_, size_ - section_);
  static constexpr char kZeros[8] = {};
  append({kZeros, (8 - size_ % 8) % 8});
}

void SectionWriter::add(std::string_view name, std::string_view bytes) {
  begin(name);
  append(bytes);
  end();
}

void SectionWriter::add(std::string_view name, Spool& spool) {
  begin(name);
  spool.read([this](std::string_view part) { append(part); });
  end();
}

Spool SectionWriter::spool() const { return file_ == nullptr ? Spool() : Spool(file_->path()); }

std::string SectionWriter::finish() {
  uint64_t offset = size_, directory = directory_.size();
  append(directory_);
  std::string footer;
  append_value(footer, offset);
  append_value(footer, directory);
  append_value(footer, static_cast<uint64_t>(XXH3_64bits_digest(&checksum_->state)));
  append_value(footer, kSectionFileVersion);
  append_value(footer, kSectionFileMagic);
  append(footer);
  return std::move(bytes_);
}

std::shared_ptr<const SectionFile> SectionFile::of_bytes(std::string bytes, const std::string& what) {
  std::shared_ptr<SectionFile> file(new SectionFile);
  file->owned_ = std::move(bytes);
  file->bytes_ = file->owned_;
  file->open(what);
  return file;
}

std::shared_ptr<SectionFile> SectionFile::map_unopened(const std::string& path) {
  int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0)
    throw Error(errno == ENOENT ? ErrorCode::kCorruptIndex : ErrorCode::kIo,
                "cannot open file [" + path + "]: " + std::strerror(errno));
  struct stat status {};
  void* mapping = MAP_FAILED;
  if (::fstat(descriptor, &status) == 0 && status.st_size > 0) {
    mapping = ::mmap(nullptr, static_cast<size_t>(status.st_size), PROT_READ, MAP_SHARED, descriptor, 0);
  }
  ::close(descriptor);
  if (mapping == MAP_FAILED) throw Error(ErrorCode::kCorruptIndex, "cannot map file [" + path + "]");
  std::shared_ptr<SectionFile> file(new SectionFile);
  file->mapping_ = mapping;
  file->mapping_size_ = static_cast<size_t>(status.st_size);
  file->bytes_ = {static_cast<const char*>(mapping), file->mapping_size_};
  return file;
}

std::shared_ptr<const SectionFile> SectionFile::map(const std::string& path) {
  auto file = map_unopened(path);
  // Opening a file verifies its checksum, which reads all of it: read-ahead lets the disk work during the computation.
  // No advice is needed afterwards. The kernel's default read-ahead suits both merges, which read sequentially, and
  // fetches, which read single pages.
  ::madvise(file->mapping_, file->mapping_size_, MADV_WILLNEED);
  file->open(path);
  return file;
}

std::shared_ptr<const SectionFile> SectionFile::map_remote(const std::string& path) {
  auto file = map_unopened(path);
  file->remote_start_ = file->bytes_.data();
  file->open(path);
  return file;
}

void SectionFile::set_loader(Loader loader) noexcept { block_loader = loader; }

void SectionFile::load(std::string_view part) const {
  if (!is_remote() || part.empty()) return;
  Loader loader = block_loader;
  if (loader == nullptr || loader(what_.data(), std::ssize(what_), part.data() - remote_start_, std::ssize(part)) != 0)
    throw std::runtime_error("blocks cannot be loaded [" + what_ + "]");
}

SectionFile::~SectionFile() {
  if (mapping_ != nullptr) ::munmap(mapping_, mapping_size_);
}

void SectionFile::open(const std::string& what) {
  what_ = what;
  if (bytes_.size() < kFooter) corrupt("file is truncated", std::to_string(bytes_.size()));
  size_t footer = bytes_.size() - kFooter;
  load(bytes_.substr(footer));
  if (read<uint32_t>(bytes_, footer + 28) != kSectionFileMagic) corrupt("file has no footer", "magic");
  uint32_t version = read<uint32_t>(bytes_, footer + 24);
  if (version > kSectionFileVersion)
    corrupt("file has a newer format version than this engine reads", std::to_string(version));
  if (version < kSectionFileVersion)
    corrupt("file has an older format version than this engine reads", std::to_string(version));
  if (!is_remote()) verify();
  auto at = read<uint64_t>(bytes_, footer);
  auto size = read<uint64_t>(bytes_, footer + 8);
  if (at > footer || size != footer - at) corrupt("directory is out of bounds", std::to_string(at));
  load(bytes_.substr(at, size));
  while (at < footer) {
    if (footer - at < 4) corrupt("directory is cut off", std::to_string(at));
    auto length = read<uint32_t>(bytes_, at);
    if (footer - at < 4 + 16 + static_cast<uint64_t>(length)) corrupt("directory is cut off", std::to_string(at));
    std::string name(bytes_.substr(at + 4, length));
    auto offset = read<uint64_t>(bytes_, at + 4 + length);
    auto bytes = read<uint64_t>(bytes_, at + 12 + length);
    if (offset > footer || bytes > footer - offset) corrupt("section is out of bounds", name);
    if (offset % 8 != 0) corrupt("section is not aligned", name);
    sections_.emplace(std::move(name), bytes_.substr(offset, bytes));
    at += 20 + length;
  }
}

void SectionFile::verify() const {
  size_t footer = bytes_.size() - kFooter;
  if (XXH3_64bits(bytes_.data(), footer) != read<uint64_t>(bytes_, footer + 16))
    corrupt("checksum does not match", "xxh3");
}

std::string_view SectionFile::section(std::string_view name) const {
  std::string_view bytes = unloaded_section(name);
  load(bytes);
  return bytes;
}

std::string_view SectionFile::unloaded_section(std::string_view name) const {
  auto found = sections_.find(name);
  return found == sections_.end() ? std::string_view{} : found->second;
}

// The name of a field may contain '/'. The name of a part, after the last '/', never does.
std::vector<std::string> SectionFile::children(std::string_view prefix) const {
  std::set<std::string> names;
  for (auto at = sections_.lower_bound(prefix); at != sections_.end() && at->first.starts_with(prefix); ++at) {
    std::string_view name = std::string_view(at->first).substr(prefix.size());
    names.emplace(name.substr(0, name.rfind('/')));
  }
  return {names.begin(), names.end()};
}

uint64_t SectionFile::bytes_of(std::string_view prefix) const {
  uint64_t sum = 0;
  for (auto at = sections_.lower_bound(prefix); at != sections_.end() && at->first.starts_with(prefix); ++at)
    sum += at->second.size();
  return sum;
}

std::shared_ptr<const SectionFile> SectionFile::with_prefix(std::string_view prefix) const {
  std::shared_ptr<SectionFile> part(new SectionFile);
  part->what_ = what_;
  part->remote_start_ = remote_start_;
  for (auto at = sections_.lower_bound(prefix); at != sections_.end() && at->first.starts_with(prefix); ++at)
    part->sections_.emplace(at->first.substr(prefix.size()), at->second);
  return part;
}

void SectionFile::corrupt(std::string_view reason, std::string_view detail) const {
  throw Error(ErrorCode::kCorruptIndex, std::string(reason) + " in [" + what_ + "]: [" + std::string(detail) + "]");
}

}  // namespace diagon
