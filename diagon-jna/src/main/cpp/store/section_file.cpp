#include "store/section_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>

#include "base/allocation_guard.h"
#include "store/cached_file.h"

namespace diagon {
namespace {

// A file up to this size is verified when it is opened, because one read fetches all of it.
constexpr size_t kSmallFileBytes = 256 * 1024;
// A section up to the first size goes into the head. A larger head would save rounds of a cold search, but each open
// segment keeps its head in the cache. So a full head takes only sections up to the second size.
constexpr size_t kSmallSectionBytes = 4096, kTinySectionBytes = 64, kFullHeadBytes = 512 * 1024;
constexpr size_t kEntryBytes = 28;  // in the directory, without the name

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

std::atomic<uint32_t> written_version{kOldestFileVersion};

// A later version may compute its checksums in another way, so none covers the number. A damaged number is therefore
// taken for an unknown one, but an unknown file is never taken for a damaged one.
void require_known_version(uint32_t version, const std::string& what) {
  if (version >= kOldestFileVersion && version <= kNewestFileVersion) return;
  throw Error(ErrorCode::kUnsupportedFormat,
              "this version does not read the format [" + std::to_string(version) + "] of [" + what + "]: start the " +
                  (version > kNewestFileVersion ? "newer" : "older") + " version that has written it");
}

}  // namespace

void set_written_file_version(uint32_t version) {
  require_known_version(version, "new files");
  written_version = version;
}

uint32_t written_file_version() noexcept { return written_version; }

void SectionWriter::write(std::string_view bytes) {
  if (file_ != nullptr)
    file_->write(bytes);
  else
    bytes_ += bytes;
}

void SectionWriter::end_page(std::string_view page) {
  append_value(checksums_, Pages::checksum(page));
  write(page);
}

void SectionWriter::append_to_pages(std::string_view bytes) {
  size_ += bytes.size();
  while (page_.size() + bytes.size() >= Pages::kBytes) {
    const std::string_view taken = bytes.substr(0, Pages::kBytes - page_.size());
    end_page(page_.empty() ? taken : page_ += taken);
    page_.clear();
    bytes.remove_prefix(taken.size());
  }
  page_ += bytes;
}

void SectionWriter::begin(std::string_view name) { entries_.push_back({prefix_ + std::string(name), small_.size()}); }

void SectionWriter::append(std::string_view bytes) {
  Entry& entry = entries_.back();
  entry.size += bytes.size();
  const auto taken = std::min(std::ssize(bytes), std::ssize(entry.last));
  std::copy(bytes.end() - taken, bytes.end(), std::shift_left(entry.last.begin(), entry.last.end(), taken));
  if (entry.is_small && entry.size > (entry.offset < kFullHeadBytes ? kSmallSectionBytes : kTinySectionBytes)) {
    const uint64_t begin = std::exchange(entry.offset, size_);
    append_to_pages(std::string_view(small_).substr(begin));
    small_.resize(begin);
    entry.is_small = false;
  }
  entry.is_small ? void(small_ += bytes) : append_to_pages(bytes);
}

void SectionWriter::end() {
  static constexpr char kZeros[8] = {};
  append_to_pages({kZeros, -size_ % 8});
  small_.append(kZeros, -small_.size() % 8);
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
  std::string directory;
  append_value(directory, size_);
  for (const Entry& entry : entries_) {
    append_value(directory, static_cast<uint32_t>(entry.name.size()));
    directory += entry.name;
    append_value(directory, entry.offset + (entry.is_small ? size_ : 0));
    append_value(directory, entry.size);
    append_value(directory, entry.last);
  }
  append_to_pages(small_);
  const uint64_t offset = size_;
  append_to_pages(directory);
  if (!page_.empty()) end_page(page_);
  std::string end = std::move(checksums_);
  append_value(end, offset);
  append_value(end, uint64_t{directory.size()});
  append_value(end, uint64_t{XXH3_64bits(end.data(), end.size())});
  append_value(end, version_);
  append_value(end, kSectionFileMagic);
  write(end);
  return std::move(bytes_);
}

std::shared_ptr<const SectionFile> SectionFile::of_bytes(std::string bytes, const std::string& what) {
  return of_bytes(std::move(bytes), what, false);
}

std::shared_ptr<const SectionFile> SectionFile::of_written(SectionWriter& writer) {
  return of_bytes(writer.finish(), "memory", true);
}

std::shared_ptr<const SectionFile> SectionFile::map(const std::string& path) { return map(path, path, false, nullptr); }

std::shared_ptr<const SectionFile> SectionFile::map_remote(const std::shared_ptr<PageCache>& cache,
                                                           const BlobRange& range, uint64_t head_bytes) {
  const CachedFile::Part head{range.bytes - std::min(range.bytes, std::max(head_bytes, kFooterBytes)), range.bytes};
  for (bool is_repair = false;; is_repair = true) {
    auto remote = std::make_unique<CachedFile>(cache, range);
    remote->keep(head);
    if (is_repair) remote->repair(head);
    try {
      const std::string path = remote->path();
      return map(path, range.blob, false, std::move(remote));
    } catch (const Error& damaged) {
      const bool is_unknown = damaged.code() == ErrorCode::kUnsupportedFormat;
      if (is_repair) throw RemoteFailure(is_unknown ? damaged.code() : ErrorCode::kRepository, damaged.what());
    }
  }
}

std::shared_ptr<const SectionFile> SectionFile::map_written(const std::string& path, const std::string& what) {
  try {
    return map(path, what, true, nullptr);
  } catch (const std::bad_alloc&) {
    ::unlink(path.c_str());  // the writer still has the content, and writes a new file at its next attempt
    throw Error(ErrorCode::kCircuitBreaking, kMemoryExhausted);
  }
}

std::shared_ptr<const SectionFile> SectionFile::of_bytes(std::string bytes, const std::string& what, bool is_trusted) {
  std::shared_ptr<SectionFile> file(new SectionFile);
  file->owned_ = std::move(bytes);
  file->bytes_ = file->owned_;
  file->open(what, Pages::Storage::kMemory, is_trusted);
  return file;
}

std::shared_ptr<const SectionFile> SectionFile::map(const std::string& path, const std::string& what, bool is_trusted,
                                                    std::unique_ptr<CachedFile> remote) {
  std::shared_ptr<SectionFile> file(new SectionFile);
  file->tracked_map_.emplace();
  int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0)
    throw Error(errno == ENOENT ? ErrorCode::kCorruptIndex : ErrorCode::kIo,
                "cannot open file [" + path + "]: " + std::strerror(errno));
  struct stat status {};
  void* mapping = MAP_FAILED;
  const bool has_status = ::fstat(descriptor, &status) == 0;
  if (has_status && status.st_size > 0) {
    mapping = ::mmap(nullptr, static_cast<size_t>(status.st_size), PROT_READ, MAP_SHARED, descriptor, 0);
  }
  const int error = errno;
  ::close(descriptor);
  if (has_status && status.st_size == 0) fail_corrupt("file is empty [" + path + "]");
  // The process may be out of mappings or of address space. That says nothing about the file.
  if (mapping == MAP_FAILED) throw Error(ErrorCode::kIo, "cannot map file [" + path + "]: " + std::strerror(error));
  file->mapping_ = mapping;
  file->bytes_ = {static_cast<const char*>(mapping), static_cast<size_t>(status.st_size)};
  file->remote_ = std::move(remote);
  if (file->remote_ != nullptr) file->remote_->attach(mapping, file->bytes_.size());
  file->open(what, Pages::Storage::kMapped, is_trusted);
  return file;
}

const BlobRange* SectionFile::remote() const noexcept { return remote_ == nullptr ? nullptr : &remote_->range(); }

SectionFile::SectionFile() = default;

SectionFile::~SectionFile() {
  remote_.reset();  // the cache changes the mapping until then
  if (mapping_ != nullptr) ::munmap(mapping_, bytes_.size());
}

uint32_t SectionFile::version() const noexcept { return read<uint32_t>(bytes_, bytes_.size() - kFooterBytes + 24); }

void SectionFile::open(const std::string& what, Pages::Storage storage, bool is_trusted) {
  what_ = what;
  if (bytes_.size() < kFooterBytes) corrupt("file is truncated", std::to_string(bytes_.size()));
  const size_t footer = bytes_.size() - kFooterBytes;
  Pages::fetch(storage, bytes_.substr(footer));
  if (read<uint32_t>(bytes_, footer + 28) != kSectionFileMagic) corrupt("file has no footer", "magic");
  require_known_version(version(), what_);
  const auto at = read<uint64_t>(bytes_, footer), size = read<uint64_t>(bytes_, footer + 8);
  body_size_ = at + size;
  if (at > footer || size > footer - at || body_size_ + Pages::count(body_size_) * sizeof(uint32_t) != footer)
    corrupt("directory is out of bounds", std::to_string(at));
  if (remote_ != nullptr) remote_->keep({at, bytes_.size()});
  pages_ = std::make_unique<Pages>(storage, what_, bytes_.substr(0, body_size_), is_trusted, remote_.get());
  is_trusted_ = is_trusted;
  if (!is_trusted || storage != Pages::Storage::kMemory) checked_ = pages_.get();
  if (!is_trusted && remote_ == nullptr && bytes_.size() <= kSmallFileBytes) verify();
  read_directory(Section(bytes_.substr(at, size), 0, checked_, is_trusted_).read());
}

void SectionFile::read_directory(std::string_view directory) {
  if (directory.size() < 8 || read<uint64_t>(directory, 0) > body_size_) corrupt("directory is cut off", "head");
  head_bytes_ = bytes_.size() - read<uint64_t>(directory, 0);
  directory.remove_prefix(8);
  while (!directory.empty()) {
    if (directory.size() < kEntryBytes || directory.size() - kEntryBytes < read<uint32_t>(directory, 0))
      corrupt("directory is cut off", std::to_string(directory.size()));
    const std::string_view name = directory.substr(4, read<uint32_t>(directory, 0));
    const auto offset = read<uint64_t>(directory, 4 + name.size()), size = read<uint64_t>(directory, 12 + name.size());
    if (offset > body_size_ || size > body_size_ - offset) corrupt("section is out of bounds", name);
    if (offset % 8 != 0) corrupt("section is not aligned", name);
    sections_.push_back({name, bytes_.substr(offset, size), read<uint64_t>(directory, 20 + name.size())});
    directory.remove_prefix(kEntryBytes + name.size());
  }
  std::ranges::sort(sections_, {}, &Entry::name);
  constexpr size_t kMappingBytes = 8 << 10;  // of page tables
  held_.set(sections_.capacity() * sizeof(Entry) + (mapping_ != nullptr ? kMappingBytes : 0));
}

std::string_view SectionFile::verify(uint64_t offset, uint64_t size) const {
  const std::string_view part = bytes_.substr(offset, size);
  pages_->verify(offset / Pages::kBytes, Pages::count(std::min(offset + part.size(), body_size_)));
  if (offset + part.size() < bytes_.size()) return part;
  const size_t checksum = bytes_.size() - 16;
  if (XXH3_64bits(bytes_.data() + body_size_, checksum - body_size_) != read<uint64_t>(bytes_, checksum))
    corrupt("checksum does not match", "footer");
  return part;
}

Section SectionFile::section(std::string_view name) const {
  auto found = std::ranges::lower_bound(sections_, name, {}, &Entry::name);
  return found == sections_.end() || found->name != name
             ? Section()
             : Section(found->bytes, found->last_word, checked_, is_trusted_);
}

std::span<const SectionFile::Entry> SectionFile::starting_with(std::string_view prefix) const {
  auto begin = std::ranges::lower_bound(sections_, prefix, {}, &Entry::name);
  return {begin, std::partition_point(begin, sections_.end(),
                                      [prefix](const Entry& entry) { return entry.name.starts_with(prefix); })};
}

// The name of a field may contain '/'. The name of a part, after the last '/', never does.
std::vector<std::string_view> SectionFile::children(std::string_view prefix) const {
  std::vector<std::string_view> names;
  for (const Entry& entry : starting_with(prefix)) {
    const std::string_view name = entry.name.substr(prefix.size());
    names.push_back(name.substr(0, name.rfind('/')));
  }
  std::ranges::sort(names);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

uint64_t SectionFile::bytes_of(std::string_view prefix) const {
  uint64_t sum = 0;
  for (const Entry& entry : starting_with(prefix)) sum += entry.bytes.size();
  return sum;
}

std::shared_ptr<const SectionFile> SectionFile::with_prefix(std::string_view prefix) const {
  std::shared_ptr<SectionFile> part(new SectionFile);
  part->what_ = what_;
  part->checked_ = checked_;
  part->is_trusted_ = is_trusted_;
  for (const auto& [name, bytes, last_word] : starting_with(prefix))
    part->sections_.push_back({name.substr(prefix.size()), bytes, last_word});
  return part;
}

void SectionFile::corrupt(std::string_view reason, std::string_view detail) const {
  fail_corrupt(std::string(reason) + " in [" + what_ + "]: [" + std::string(detail) + "]");
}

}  // namespace diagon
