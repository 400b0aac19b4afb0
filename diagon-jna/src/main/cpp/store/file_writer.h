#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace diagon {

class RateLimiter;

// Writes a new file sequentially through a buffer. Fails like write_file. The destructor removes a file that was not
// closed, since a partial file only wastes space.
class FileWriter {
 public:
  // Without a limiter the file is written at full speed. The limiter must outlive the writer.
  explicit FileWriter(std::string path, RateLimiter* limit = nullptr);
  ~FileWriter();
  FileWriter(const FileWriter&) = delete;
  FileWriter& operator=(const FileWriter&) = delete;

  void write(std::string_view bytes);
  // Fails if its limiter was stopped.
  void check_stopped() const;
  // Writes the rest of the buffer and closes the file. A power failure may lose the file until sync_file() is called.
  void close();
  const std::string& path() const noexcept { return path_; }

 private:
  void put(std::string_view bytes);

  const std::string path_;
  RateLimiter* const limit_;
  int descriptor_;
  std::string buffer_;
};

}  // namespace diagon
