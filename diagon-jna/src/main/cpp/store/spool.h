#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// A buffer that is appended to, and then read. Beyond 8 MiB it spills to an unlinked temporary file.
class Spool {
 public:
  // Never spills to a file.
  Spool() = default;
  // `beside` is a path in the directory of the temporary file.
  explicit Spool(std::string beside) : beside_(std::move(beside)) {}
  ~Spool();
  Spool(Spool&& other) noexcept;
  Spool& operator=(Spool&&) = delete;

  void append(std::string_view bytes) {
    memory_ += bytes;
    size_ += bytes.size();
    if (memory_.size() >= kMemory && !beside_.empty()) flush();
  }
  template <typename T>
  void append_array(const std::vector<T>& values) {
    append({reinterpret_cast<const char*>(values.data()), values.size() * sizeof(T)});
  }
  uint64_t size() const noexcept { return size_; }

  // Calls `take` with all appended bytes, in order and in parts.
  template <typename F>
  void read(F&& take) {
    for (uint64_t at = 0; at < in_file_; at += kMemory) {
      std::string part(std::min<uint64_t>(kMemory, in_file_ - at), '\0');
      copy(at, part.size(), part.data());
      take(std::string_view(part));
    }
    take(std::string_view(memory_));
  }
  // Copies some of the appended bytes.
  void copy(uint64_t at, size_t size, char* out) const;

 private:
  static constexpr size_t kMemory = 8 * 1024 * 1024;

  void flush();

  std::string beside_;
  std::string memory_;
  uint64_t size_ = 0;
  uint64_t in_file_ = 0;
  int descriptor_ = -1;
};

}  // namespace diagon
