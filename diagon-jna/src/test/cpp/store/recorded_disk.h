#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// Simulates power failures and a full disk. It intercepts the system calls of this program for the files of one
// directory. From these it builds any state that a power failure may leave: each file has something between its last
// synced and its last written content, and any of the creations, renames and removals since the last sync of the
// directory may be missing. There can only be one at a time, and only the threads of the test may write to the
// directory.
class RecordedDisk {
 public:
  explicit RecordedDisk(std::string directory);
  ~RecordedDisk();
  RecordedDisk(const RecordedDisk&) = delete;
  RecordedDisk& operator=(const RecordedDisk&) = delete;

  // The number of system calls so far. The power may fail at any of them.
  size_t calls() const { return calls_.size(); }
  // Fails writes with ENOSPC after this many more bytes.
  void fill_after(size_t bytes) { room_ = bytes; }
  void make_room() { room_.reset(); }
  // Runs the action once, in the middle of the next system call that writes.
  void on_next_write(std::function<void()> action) { on_write_ = std::move(action); }

  // Writes a possible state after a power failure before this system call to an empty directory.
  void cut(size_t calls, std::mt19937& random, const std::string& target) const;

  // Called by the intercepted system calls.
  static RecordedDisk* active();
  void opened(int descriptor, const char* path, int flags);
  void closed(int descriptor) { descriptors_.erase(descriptor); }
  // Returns how many bytes fit, or -1 if the disk is full.
  ssize_t before_write(int descriptor, size_t bytes);
  void written(int descriptor, std::string_view bytes);
  void synced(int descriptor);
  void renamed(const char* from, const char* to);
  void removed(const char* path);

 private:
  enum class Kind { kCreate, kWrite, kSync, kSyncDirectory, kRename, kRemove };
  struct Call {
    Kind kind;
    std::string name;
    std::string bytes;  // the data of a write, or the new name of a rename
  };

  std::optional<std::string> name_of(const char* path) const;

  const std::string directory_;
  std::vector<Call> calls_;
  std::map<int, std::string> descriptors_;  // file names by descriptor; empty for the directory
  std::optional<size_t> room_;
  std::function<void()> on_write_;
};

}  // namespace diagon
