#include "store/file_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <utility>

#include "store/directory.h"
#include "store/rate_limiter.h"

namespace diagon {
namespace {

// Linux caches each write of this size in one huge page, if the file system can. Searches that read a mapped file at
// random then miss the TLB less often. A smaller buffer would save memory for each flush and merge.
constexpr size_t kBuffer = 2 * 1024 * 1024;

}  // namespace

FileWriter::FileWriter(std::string path, RateLimiter* limit)
    : path_(std::move(path)), limit_(limit), descriptor_(open_file(path_, O_WRONLY | O_CREAT | O_TRUNC)) {}

FileWriter::~FileWriter() {
  if (descriptor_ < 0) return;
  ::close(descriptor_);
  remove_file(path_);
}

void FileWriter::write(std::string_view bytes) {
  while (buffer_.size() + bytes.size() >= kBuffer) {
    size_t taken = kBuffer - buffer_.size();
    if (taken == kBuffer) {
      put(bytes.substr(0, taken));
    } else {
      buffer_ += bytes.substr(0, taken);
      put(buffer_);
      buffer_.clear();
    }
    bytes.remove_prefix(taken);
  }
  buffer_ += bytes;
}

void FileWriter::put(std::string_view bytes) {
  if (limit_ != nullptr) limit_->acquire(bytes.size());
  write_all(descriptor_, path_, bytes);
}

void FileWriter::check_stopped() const {
  if (limit_ != nullptr) limit_->acquire(0);
}

void FileWriter::close() {
  put(buffer_);
  ::close(std::exchange(descriptor_, -1));
}

}  // namespace diagon
